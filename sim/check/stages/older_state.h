/* The experiment that restores a checkpoint which is not the latest, as a user does to undo a bad release.
 *
 * The job then repeats work that it has committed. No sink can rule out duplicates there, and one that refuses
 * to go on loses nothing. So the only finding is a row that is missing although the job has finished. */
#ifndef SIM_CHECK_STAGES_OLDER_STATE_H
#define SIM_CHECK_STAGES_OLDER_STATE_H

#include "sim/check/stages/stage.h"

/* Only a whole check makes it, and only if that has no finding so far. */
/* Sets `*is_unjudged` if it was tried, and no run with such a restore counts. A pass must say so. */
MUST_USE enum status older_state_run(struct stages *stages, bool *is_unjudged);

#endif
