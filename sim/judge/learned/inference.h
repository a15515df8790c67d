/* Infers the effects of each sample from runs without faults. Those runs may have the bug too, so an effect
 * that most messages of a sample have is owed by all, and so is one that another key overwrites. */
#ifndef SIM_JUDGE_LEARNED_INFERENCE_H
#define SIM_JUDGE_LEARNED_INFERENCE_H

#include "sim/judge/learned/survey.h"

/* Add the kinds and the effects to a surveyed reference. */
void inference_find_effects(struct reference *reference, const struct survey *survey);

/* Settle the roles, once the totals are known. */
void inference_finish(struct reference *reference);

#endif
