/* --without each: lift one condition at a time, to show which ones a sink needs. */
#ifndef SIM_CHECK_EACH_H
#define SIM_CHECK_EACH_H

#include "reports/records.h"
#include "sim/check/check.h"

/* Print a result for each condition, and note it in the conditions of `run`, the record of the check
 * that kept them all. A condition that is needed is no failure: STATUS_OK, or another status with a
 * line on standard error. */
MUST_USE enum status each_lift(struct check *check, struct report_run *run);

#endif
