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
 *   merged.c     joins the tables of shards */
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
