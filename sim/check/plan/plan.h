/* The stage without runs: what the plan of a SQL job shows. The functions do nothing for other sinks. */
#ifndef SIM_CHECK_PLAN_PLAN_H
#define SIM_CHECK_PLAN_PLAN_H

#include "sim/check/generator/generator.h"

/* Keep what an accepted finding describes out of the runs, so that its symptoms need no entries, which
 * could hide a bug of the connector. False, with a line on standard error, for a bad accept file. */
MUST_USE bool plan_pin_accepted(struct settings *settings, const struct options *options);

/* Whether a condition cannot matter to this table, so that reports leave it out. */
bool plan_rules_out(const struct settings *settings, const char *condition);

/* Name the findings on standard error, since the runs take a while. */
void plan_announce(struct generator *generator, const struct accepted *accepted);

/* Put the findings before those of the runs, and correct the verdict. */
void plan_report(struct generator *generator, struct report_run *run);

/* Likewise for one finding without a run that another stage has made. */
void plan_add_finding(struct text_pool *texts,
                      struct report_run *run,
                      const struct report_violation *finding);

#endif
