/* The files that a command's results are written to, beside its text: JSON, JUnit XML, SARIF, step
 * summary. */
#ifndef SIM_SWEEP_RUN_REPORTS_H
#define SIM_SWEEP_RUN_REPORTS_H

#include "reports/records.h"
#include "sim/sweep/session.h"

/* Whether all files that are asked for can be made; asked before long work. */
MUST_USE enum status run_reports_check(const struct options *options);

/* Fill what a record says of its scenario for reports: its file, as seen from the current folder, and
 * the oracles that judge. */
void run_reports_describe(struct session *session,
                          const struct scenario *scenario,
                          const char *word,
                          struct report_run *run);

/* Write them. STATUS_OK, or STATUS_USAGE with a line on standard error. */
MUST_USE enum status run_reports_write(struct session *session,
                                       const struct report_run *runs,
                                       size_t count,
                                       const struct report_baseline *baseline_or_null);
MUST_USE enum status run_reports_write_claims(const struct options *options,
                                              const struct report_claim *claims,
                                              size_t count);

/* A path without the current folder before it, so that it means the same in another clone. */
const char *run_reports_path(struct text_pool *texts, const char *path);

#endif
