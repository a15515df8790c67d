/* The result of `check`, `replay` or `serve` as one page that needs no other file and has no script. */
#ifndef REPORTS_HTML_RESULT_H
#define REPORTS_HTML_RESULT_H

#include "reports/records.h"

#include <stdio.h>

/* False if the file could not be written. */
bool report_html_result(FILE *file, const struct report_run *run);

#endif
