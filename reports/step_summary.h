/* Reports as a step summary: Markdown with a little HTML, as CI systems show it beside a build. That of
 * a check or a sweep is the terminal's report under a heading. No times: the same results are the same bytes. */
#ifndef REPORTS_STEP_SUMMARY_H
#define REPORTS_STEP_SUMMARY_H

#include "reports/text.h"

#include <stdio.h>

/* Write what is to be added to the summary. False when the stream gave out. */
bool report_step_summary_runs(FILE *file,
                              const struct report_run *runs,
                              size_t count,
                              const struct report_baseline *baseline_or_null,
                              struct report_view view);

bool report_step_summary_claims(FILE *file, const struct report_claim *claims, size_t count);

#endif
