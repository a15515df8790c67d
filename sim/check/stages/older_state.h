/* The experiment that restores a checkpoint which is not the latest, as a user does to undo a bad release.
 *
 * The job then repeats work that it has committed. No sink can rule out duplicates there, and one that refuses
 * to go on loses nothing. So the only finding is a row that is missing although the job has finished.
 *
 * A whole check of a Flink sink or job crashes it after its second or third checkpoint, and
 * restores the checkpoint before that one, as you would to undo a bad release. Rows keep arriving
 * meanwhile, so the restored job cuts its batches elsewhere. A sink that skips a batch or
 * checkpoint by its number then loses rows.
 *
 * Only that loss is a finding, and only if the job finishes and the same crash is harmless with the
 * latest checkpoint. Duplicates cannot be avoided there, and a sink may refuse to start. If no such
 * run can be judged, a pass lists the restore as not tested. `--without latest-state` judges such
 * restores by the whole guarantee. */
#ifndef SIM_CHECK_STAGES_OLDER_STATE_H
#define SIM_CHECK_STAGES_OLDER_STATE_H

#include "sim/check/stages/stage.h"

/* Only a whole check makes it, and only if that has no finding so far. */
/* Sets `*is_unjudged` if it was tried, and no run with such a restore counts. A pass must say so. */
MUST_USE enum status older_state_run(struct stages *stages, bool *is_unjudged);

#endif
