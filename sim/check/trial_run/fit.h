/* The trial run: whether our rows, our table and the class path fit a hosted sink. It has no faults. */
#ifndef SIM_CHECK_TRIAL_RUN_FIT_H
#define SIM_CHECK_TRIAL_RUN_FIT_H

#include "sim/check/stages/stage.h"

/* STATUS_USAGE, explained on standard error, if the job cannot start or rejects every plain row. A
 * failure that needs one value of the other samples becomes a finding, whose run is named after it. */
MUST_USE enum status fit_stage(struct stages *stages);

/* Count a trial run that has failed towards the verdict. That is for when no other run has a finding. */
MUST_USE enum status fit_count_failure(struct stages *stages);

#endif
