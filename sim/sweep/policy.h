/* How the seeds of a sweep draw order: by their own, by priority schedules (sim/core/search/pct.h), or some
 * in one way and some in the other. */
#ifndef SIM_SWEEP_POLICY_H
#define SIM_SWEEP_POLICY_H

#include "reports/records.h"
#include "scenarios/read/load/scenario.h"
#include "scenarios/read/options.h"
#include "sim/core/search/pct.h"
#include "sim/sweep/summary.h"

/* Set the scenario's policy as the options ask for it. The steps that change points are spread over
 * are the most that some trial runs make, so they are the scenario's and not the sweep's. STATUS_OK,
 * or STATUS_INTERNAL with a line on standard error. */
MUST_USE enum status policy_prepare(const struct options *options, struct scenario *scenario);

/* Fill the record of a sweep: how many runs by each, and what that is worth. */
void policy_report(const struct scenario_policy *policy,
                   const struct summary *summary,
                   struct report_run *run);

#endif
