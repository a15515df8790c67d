/* The order of a check's runs. After the trial run, the checklist, the seeds and the windows take
 * turns, so that a bug which one of them finds quickly does not wait for the others.
 *
 * The stage that has done least work goes next. Work is counted, not timed, and the size of a turn
 * does not depend on --jobs. So the order is the same on every machine.
 *
 * --- How long a check goes on ---
 *
 * - none: 100 runs after the last new finding or trigger (40 for a worker, 10,000 for a sink in C),
 *   once as many seeds and the windows have run; or at a hang
 * - `--seeds`, `--for`, `--shard`, `--json`, `--baseline`, `--coverage`: after its last seed, or
 *   when its time is over
 * - `--stop-at` with an oracle, a harm or `any`: at the first such finding, which may be a saved
 *   failure
 *
 * Without these flags, a check also ends 5 million events after its first finding. An accepted
 * finding never ends a check.
 *
 * --- Time limits ---
 *
 * With `--time-limit`, the last tenth of the time is kept for shrinking and for repeated runs. A
 * pass says what is missing, also in `evidence[].check.gaps` of `--json`.
 *
 * The result is inconclusive if the limit allowed fewer than 16 runs, or cut off a window that you
 * require. `--time-limit` cannot be combined with `--remedies` or `--without each`.
 *
 * A check can overrun its limit. It always completes the trial runs, the batch of cells or the
 * window that it has begun, and the confirmation of each finding in a new process. */
#ifndef SIM_CHECK_STAGES_SCHEDULE_H
#define SIM_CHECK_STAGES_SCHEDULE_H

#include "sim/check/verdict/result.h"

/* Open the stages, and run those that the options select. Another status than STATUS_OK comes with a
 * line on standard error, and ends the check without a report. */
MUST_USE enum status schedule_run(struct check *check, struct check_evidence *evidence);

#endif
