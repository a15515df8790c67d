/* Completes the result of a run, and posts it on the board. */
#ifndef SIM_HOSTED_OBSERVERS_OUTCOME_H
#define SIM_HOSTED_OBSERVERS_OUTCOME_H

#include "sim/hosted/attempts/driver.h"

/* Before each event: record the digest so far, to compare a repetition with. */
void outcome_sample_event(struct hosted *hosted);

/* Replace the verdict and its findings by a limit. */
void outcome_make_limit(struct result *result, const char *why);
void outcome_judge_reading(struct hosted *hosted, struct result *result);
void outcome_note_other_resources(struct hosted *hosted);

/* Leave the run's notes, sample and violation for the review. */
void outcome_post(struct hosted *hosted, const struct result *result);

/* The first finding of a run and the end of its journal, for a violation that may not come again. */
struct traced_run;
const char *review_violation(const struct traced_run *run, const struct result *result);

#endif
