/* An open question, in the lines that every format has. */
#ifndef REPORTS_QUESTION_H
#define REPORTS_QUESTION_H

#include "reports/failure.h"
#include "reports/records.h"

/* The lines are safe to print, and have no newline. */
void question_lines(const struct report_question *question, void *context, failure_line *take);

/* Take the verdict from a run that would hold, if it has an open question. */
void question_withhold_verdict(struct report_run *run);

/* Whether only its open questions stand between a run and a pass. */
bool question_is_all_that_lacks(const struct report_run *run);

#endif
