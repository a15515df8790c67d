/* The dead tasks of a Kafka Connect sink as one report. They share a cause and a remedy, and differ
 * only in the call and its failure. Each keeps its own id. */
#ifndef REPORTS_DEAD_TASKS_H
#define REPORTS_DEAD_TASKS_H

#include "reports/checklist.h"
#include "reports/failure.h"

bool dead_tasks_include(const struct report_violation *violation);

/* How many findings at the start of a sorted list are dead tasks. */
size_t dead_tasks_count(const struct report_violation *violations, size_t count);

/* A table of them all, one run as an example, and the lines to copy. */
void dead_tasks_lines(const struct report_violation *violations,
                      size_t count,
                      const struct report_checklist *checklist_or_null,
                      void *context,
                      failure_line *take);

#endif
