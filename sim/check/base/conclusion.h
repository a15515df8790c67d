/* What a check with --base adds to its result. */
#ifndef SIM_CHECK_BASE_CONCLUSION_H
#define SIM_CHECK_BASE_CONCLUSION_H

#include "sim/check/check.h"

/* Once the run has its scope, and before its questions are reported: restore the base's state with the new build, ask
 * about the changed lines that never ran, and describe the change. Without --base, it does nothing. */
void conclusion_add(struct check *check, struct report_scope *scope, struct report_run *run);

#endif
