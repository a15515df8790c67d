/* What a check covered, collected for its report. */
#ifndef SIM_CHECK_VERDICT_SCOPE_H
#define SIM_CHECK_VERDICT_SCOPE_H

#include "reports/records.h"
#include "sim/check/findings/saved_stage.h"
#include "sim/sweep/summary.h"

/* Call after the sweep has been reviewed. The result lives as long as the session. */
struct report_scope *scope_of(struct generator *generator,
                              const struct summary *summary,
                              const struct report_checklist *checklist_or_null,
                              const struct report_run *run);

/* Add what became of the saved failures that do not fail. */
void scope_add_saved(struct text_pool *texts,
                     struct report_scope *scope,
                     const struct saved *saved);

/* Add the lines of a hosted sink that no run reached, and write the files of --coverage. STATUS_OK, or
 * STATUS_USAGE with a line on standard error. */
MUST_USE enum status scope_add_never_ran(struct session *session, struct report_scope *scope);

#endif
