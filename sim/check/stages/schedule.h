/* The order of a check's runs. After the trial run, the checklist, the seeds and the windows take
 * turns, so that a bug which one of them finds quickly does not wait for the others.
 *
 * The stage that has done least work goes next. Work is counted, not timed, and the size of a turn
 * does not depend on --jobs. So the order is the same on every machine. */
#ifndef SIM_CHECK_STAGES_SCHEDULE_H
#define SIM_CHECK_STAGES_SCHEDULE_H

#include "sim/check/verdict/result.h"

/* Open the stages, and run those that the options select. Another status than STATUS_OK comes with a
 * line on standard error, and ends the check without a report. */
MUST_USE enum status schedule_run(struct check *check, struct check_evidence *evidence);

#endif
