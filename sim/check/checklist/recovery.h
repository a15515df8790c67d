/* Presses on the code with which a sink recovers from a failure.
 *
 * Failures after which the sink does the same, from the same lines and after a similar pause, are taken to
 * have one handler. One failure of each handler is repeated with several requests in flight, under
 * preemption, and with a second failure in the handler's first and last request.
 *
 * Recovery. For up to eight ways in which the sink handles a failure, that failure is repeated with
 * several requests in flight, with other orders of threads, and with a second failure inside the
 * handler. `--quick` leaves this out.
 *
 * Retries. The report names a call that fails the job at a transient failure which another call
 * retries. It also names a call that ignores a retry setting which other calls follow. */
#ifndef SIM_CHECK_CHECKLIST_RECOVERY_H
#define SIM_CHECK_CHECKLIST_RECOVERY_H

#include "sim/check/checklist/cells.h"

/* Zeroed, it knows nothing. */
struct recovery {
    struct buffer handlers;
    struct buffer crowds;
};

void recovery_fini(struct recovery *recovery);

/* Note the requests of a job that overlap others of their call. */
void recovery_see_job(struct recovery *recovery,
                      const struct cells *cells,
                      const struct small_job *job,
                      const struct sighting *sighting);

/* Note the handler that the failure of a cell has reached, if it is new. */
void recovery_see_cell(struct recovery *recovery,
                       const struct cells *cells,
                       const struct cell *cell,
                       const struct sighting *sighting);

/* Add the cells of the handlers that do most. */
void recovery_press(struct recovery *recovery, struct cells *cells);

#endif
