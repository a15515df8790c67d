/* What a worker asks for that sinkproof does not serve. The worker then meets a failure that production does
 * not have, so such a run proves nothing, unless the runs without faults met the same. */
#ifndef SIM_WORKER_LACKS_H
#define SIM_WORKER_LACKS_H

#include "sim/worker/instance.h"

/* Call both at the end of a run. The first remembers its lacks as usual ones, and makes a question of each, since
 * the call may have been an effect or led to one. The second returns one that is not usual, as a clause; or NULL. */
void lacks_keep(struct worker *worker);
const char *lacks_find_new(struct worker *worker);

#endif
