/* Gathers the questions of a check, and sets aside those that the user has answered. */
#ifndef SIM_CHECK_VERDICT_OPEN_QUESTIONS_H
#define SIM_CHECK_VERDICT_OPEN_QUESTIONS_H

#include "sim/check/generator/generator.h"
#include "sim/sweep/accepted.h"

/* Add the trial run's open questions to its lines, so that a user need not wait for the runs to learn of them. */
void open_questions_announce(struct generator *generator, const struct accepted *accepted);

/* Fill run->questions, mark the entries of run->accepted that answer one, and withhold a pass if one is open. */
void open_questions_report(struct generator *generator, struct report_run *run);

#endif
