/* Reports each question that the user has not answered as a finding with status 2.
 *
 * Runs raise some questions. The trial run, the plan and the stages raise others, which pass through the same
 * summary, so that one rule matches all of them with the answers. */
#ifndef SIM_CHECK_VERDICT_OPEN_QUESTIONS_H
#define SIM_CHECK_VERDICT_OPEN_QUESTIONS_H

#include "sim/check/check.h"
#include "sim/check/windows/windows.h"

/* Add the trial run's open questions to its lines, so that a user need not wait for the runs to learn of them. */
void open_questions_announce(struct generator *generator, const struct accepted *accepted);

/* Fill run->questions, mark the entries of run->accepted that answer one, and withhold a pass if one is open. The
 * stages must still be open. */
void open_questions_report(struct check *check,
                           const struct summary *of_runs,
                           const struct windows *windows_or_null,
                           struct report_run *run);

/* The same for a check that has made no runs. */
void open_questions_list(struct text_pool *texts,
                         const struct report_question *asked_or_null,
                         const struct accepted *accepted,
                         struct report_run *run);

#endif
