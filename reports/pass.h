/* A check that holds, in at most a dozen lines: the verdict, and what limits it. Each line names as
 * many items as fit and counts the others. */
#ifndef REPORTS_PASS_H
#define REPORTS_PASS_H

#include "reports/records.h"

#include <stdio.h>

#define REPORT_PASS_LINES 12

/* "exactly-once, in 1,000 runs", without a newline. The run must have a scope. */
void report_pass_claim(FILE *file, const struct report_run *run);

/* The line on how large the runs were. */
void report_pass_tried(FILE *file, const struct report_scope *scope);

/* Every condition, untested thing, note and caution. */
void report_pass_terms(FILE *file, const struct report_run *run);

/* The line on the conditions that the runs did not keep, if there are any. */
void report_pass_not_ensured(FILE *file, const struct report_run *run);

/* All lines below the verdict. */
void report_pass_lines(FILE *file, const struct report_run *run);

/* All the code that never ran, a line for each place. */
void report_pass_never_ran(FILE *file, const struct report_scope *scope);

#endif
