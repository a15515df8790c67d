/* What all reports of a check say about causes: their ids, their order, and which are accepted. */
#ifndef REPORTS_FINDINGS_H
#define REPORTS_FINDINGS_H

#include "reports/records.h"

#include <stdio.h>

#define REPORT_BASELINE_LIMIT                                                                      \
    "the baseline has no ids of findings, so it hides new bugs that break the same oracles; "      \
    "write it again with --json"

/* By severity, then by seed, then by id. Dead tasks come after other stalls. */
void report_findings_sort(struct report_violation *violations, size_t count);

/* Whether a run or a saved failure had the cause. */
bool report_accepted_occurred(const struct report_accepted *accepted);

/* Whether it accepts a finding or answers a question of the run, or is only too narrow for one. */
bool report_accepted_is_used(const struct report_run *run, const struct report_accepted *entry);

/* Whether the violations of the run were told apart by cause, or some causes were accepted. */
bool report_has_causes(const struct report_run *run);

/* The number of accepted findings that occurred. */
size_t report_accepted_count(const struct report_run *run);

/* " except for 2 accepted findings", to follow "holds"; nothing if none occurred. */
void report_accepted_clause(FILE *file, const struct report_run *run);

/* A line for each entry of the file, and one on the runs that they affected. */
void report_accepted_lines(FILE *file, const struct report_run *run);

/* Only the ids, and the answers that could be narrower. */
void report_accepted_brief(FILE *file, const struct report_run *run);

/* In place of an oracle, for a finding of a job's plan. */
#define REPORT_ORACLE_PLAN "plan"

/* Make the verdict "fails" if there is such a finding. No count of runs shows it. */
void report_judge_plan(struct report_run *run);

/* Likewise for a question. */
#define REPORT_ORACLE_QUESTION "question"

/* A question as a finding without a run. It borrows the texts. */
struct report_violation report_of_question(struct text_pool *texts,
                                           const struct report_question *question);

/* Take the verdict from a run that would hold, if it has an open question. */
void report_judge_questions(struct report_run *run);

/* Whether only its open questions stand between a run and a pass. */
bool report_lacks_only_answers(const struct report_run *run);

#endif
