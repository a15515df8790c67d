/* Makes the child look like a new process to the attempts that open next.
 *
 * A real new process would take seconds, and the threads of the old one cannot be parked: they hold the
 * locks of libraries, and some serve every client. So they get an hour to end, in which all their
 * requests are refused. That hour does not pass for the job, and is not in its journal. */
#ifndef SIM_HOSTED_EXCHANGE_RESTART_H
#define SIM_HOSTED_EXCHANGE_RESTART_H

#include "sim/hosted/attempts/driver.h"

/* Before an operator opens. If no attempt is live, a crash or the tape may replace the process. */
void restart_prepare_open(const struct hosted_operator *op);

/* Let the threads of all earlier attempts end, and record which of them fell silent. */
void restart_clean_up(struct hosted *hosted);

#endif
