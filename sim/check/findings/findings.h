/* Turns what a sweep of generated scenarios found into violations with files that `replay` takes. */
#ifndef SIM_CHECK_FINDINGS_FINDINGS_H
#define SIM_CHECK_FINDINGS_FINDINGS_H

#include "sim/check/check.h"
#include "sim/sweep/summary.h"

/* Fill run->violations. A finding that no saved file shows is shrunk and saved under --out.
 * Any status other than STATUS_OK
 * comes with a line on standard error. *shown counts those that were reproduced. */
MUST_USE enum status findings_collect(struct check *check,
                                      const struct summary *summary,
                                      struct report_run *run,
                                      uint32_t *shown);

/* Repeat the run of a saved file in a fresh process, and report its finding in `one`. */
MUST_USE enum status findings_report_file(struct check *check,
                                          const struct summary_finding *finding,
                                          const char *path,
                                          struct report_run *one);

/* Whether a violation that does not repeat may come from what earlier runs left in the sink's process. */
bool findings_may_be_refuted(const struct generator *generator);

/* The `conclude` of a sweep whose context is the check: shrink what findings_collect will report. */
void findings_shrink_early(void *context, const struct summary *summary);

/* Once run->violations is complete: count the runs of each cause, add known bugs and how to accept it, and sort by
 * severity. */
void findings_finish(struct check *check, const struct summary *summary, struct report_run *run);

/* Save the scenario of a seed under --out. Returns its path, or NULL with a line on standard error. */
const char *findings_save_seed(struct check *check, uint64_t seed);

/* Repeat some runs of a plugin, and void the verdict if they differ. STATUS_OK,
 * STATUS_NONDETERMINISM, or STATUS_INTERNAL with a line on standard error. */
MUST_USE enum status findings_check_determinism(struct check *check, struct report_run *run);

#endif
