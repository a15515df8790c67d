/* The stage of `check` in which each call of the sink meets each failure of the catalogue.
 *
 *   jobs.c       the small jobs in which the sink's calls are watched
 *   script.c     in a worker: the choices of one run
 *   sighting.c   in a worker: what that run's journal shows
 *   load.c       further jobs at the thresholds of a worker
 *   sites.c      the places in the sink that send requests
 *   cells.c      from what was seen to cells, and their order
 *   breadth.c    the cells that a verdict needs
 *   recovery.c   further cells for the code that handles a failure
 *   reactions.c  compares the calls with each other
 *   checklist.c  runs the cells within a budget
 *   merged.c     joins the tables of shards
 *
 * `check` learns the sink's call sites from small jobs: plain, restored, in batch mode, with other
 * option values, and with the contract's bad rows, new fields or missing destination. One has a
 * minute between checkpoints, unless you fix the interval, so that the sink's own timers fire. A
 * cell is one run:
 *
 * - Failures: Each call meets each failure that applies: at the start, during a restore, in
 *   mid-stream, while a checkpoint waits, at the end of input and in batch mode. No crash follows,
 *   since a replay hides dropped rows.
 * - Outages: If the sink retries, another cell repeats the failure until the job fails, for 20
 *   minutes or for 200 requests.
 * - Crashes: The job crashes after each request, response and checkpoint step. Further cells have
 *   failed checkpoints, lost notifications, rescaling, zombies and rebalances.
 * - Task failures: Another task of the job fails after each of those steps, so the sink is closed
 *   and not killed.
 * - Second crashes: The job crashes again at each step of a restore, and just before its next
 *   checkpoint completes.
 * - Queues: Each final error hits a request while a checkpoint waits and further small batches are
 *   queued.
 * - Threads: A final error arrives under each thread order.
 *
 * A cell counts only if the journal shows that its failure reached the call. `--html` and `--json`
 * (`evidence[].check.checklist`) have each cell's reaction, and `--checklist` and `--verbose` print
 * a summary. In JSON, a cell that stored a row twice has `"duplicates": true`.
 *
 * - `retried`: The sink sent the same rows again, or repeated a call without rows. The job did not
 *   restart.
 * - `went on`: The sink neither repeated the call nor failed the job, and no row was harmed.
 * - `failed the job`: The sink threw an exception, and the guarantee held after the restart.
 * - `recovered`: The guarantee held after a crash or another event.
 * - `dead-lettered`: A valid row went to the failure policy.
 * - `stopped`: The job ended for good, in a way that the contract allows.
 * - `hung`, `did harm`: The cell has a finding. It is saved like any other, with seed 0.
 * - `not run`: The budget ended before this cell.
 * - `not reached`: The run did not make the call at which the failure was aimed.
 *
 * Each call meets one final and one ambiguous failure before any call meets all. Crashes in the
 * commit cycle come next, then the other failures of writes, of reads, and outages. Each `--shard`
 * has a whole budget, so shards cover more cells. */
#ifndef SIM_CHECK_CHECKLIST_CHECKLIST_H
#define SIM_CHECK_CHECKLIST_CHECKLIST_H

#include "sim/check/stages/stage.h"

struct checklist;

/* NULL unless the options ask for the checklist. */
struct checklist *checklist_open(struct stages *stages);

/* Whether no run is left that the budget allows. */
bool checklist_is_done(const struct checklist *checklist);

/* An estimate, since runs add cells and differ in cost. It is 0 only if the checklist is done. */
uint64_t checklist_runs_left(const struct checklist *checklist);

/* Make up to `count` further runs. The statuses are those of stage_run. */
MUST_USE enum status checklist_continue(struct checklist *checklist, uint32_t count);

/* After the seeds, once it is done: add jobs for the call sites that only they have reached. These get a
 * budget of their own. */
void checklist_follow_seeds(struct checklist *checklist);

/* Returns the table, which lives as long as the session. */
const struct report_checklist *checklist_close(struct checklist *checklist);

#endif
