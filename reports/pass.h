/* A check that holds: what it covers, and each limit that its user can act on. Every item has a line
 * of its own, and none is cut off. */
#ifndef REPORTS_PASS_H
#define REPORTS_PASS_H

#include "reports/records.h"
#include "sinks/base/check.h"

#include <stdio.h>

/* One line under a label. Control characters are escaped. */
void report_pass_line(FILE *file, const char *label, const char *format, ...) PRINTF_LIKE(3, 4);

/* The line on which part of a job the verdict is about, if the scope says so. */
void report_pass_covers(FILE *file, const struct report_scope *scope);

/* "exactly-once, in 1,000 runs", without a newline. The run must have a scope. */
void report_pass_claim(FILE *file, const struct report_run *run);

/* The line on how large the runs were. */
void report_pass_tried(FILE *file, const struct report_scope *scope);

/* Every condition, and all that was not tested or not judged. */
void report_pass_terms(FILE *file, const struct report_run *run);

/* A line for each condition that the runs did not keep. */
void report_pass_breaches(FILE *file, const struct report_run *run);

/* All lines below the verdict. */
void report_pass_lines(FILE *file, const struct report_run *run, bool is_brief);

/* The two parts of a brief pass: what concerns this program, and what any check with these flags would say. */
void report_pass_own_lines(FILE *file, const struct report_run *run);
void report_pass_fixed_lines(FILE *file, const struct report_run *run);

/* All the code that never ran, a line for each place. */
void report_pass_never_ran(FILE *file, const struct report_scope *scope);

/* As in "65 % of 3,012 lines, and 36 of 97 exception handlers". */
#define REPORT_SHARE_SIZE 128u
void report_pass_share(const struct report_code_share *share, char text[REPORT_SHARE_SIZE]);

#endif
