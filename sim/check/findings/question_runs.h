/* The run that shows an open question. It is found, shrunk, saved and explained as that of any finding is. */
#ifndef SIM_CHECK_FINDINGS_QUESTION_RUNS_H
#define SIM_CHECK_FINDINGS_QUESTION_RUNS_H

#include "sim/check/check.h"

/* A question that no run has raised has this seed. */
#define QUESTION_WITHOUT_RUN UINT64_MAX

/* After the run of a probe was counted: keep it for each question that it is the first probe to raise. */
void question_runs_keep_witness(struct stages *stages, const struct probe *probe);

/* Tell later runs which questions the verdict already has. */
void question_runs_post(const struct stages *stages);

/* Add a run to the report of a question, unless it does not repeat. `sharers` questions share the time. */
void question_runs_add(struct check *check,
                       const struct summary_finding *finding,
                       uint32_t sharers,
                       struct report_violation *question);

/* The same for a run that the asker has saved. If that has a violation, its steps are shown. */
void question_runs_add_file(struct check *check,
                            const char *path,
                            struct report_violation *question);

#endif
