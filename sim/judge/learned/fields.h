/* What the fields of an effect follow, as far as all messages of a sample agree in them. */
#ifndef SIM_JUDGE_LEARNED_FIELDS_H
#define SIM_JUDGE_LEARNED_FIELDS_H

#include "sim/judge/learned/reference.h"
#include "sim/judge/learned/study.h"

/* Mask the fields in which a further copy differs, and add those that are new. */
void fields_merge(struct text_pool *pool,
                  struct effect *effect,
                  struct part part,
                  struct part message);

/* Whether an effect that is owed has a constant or a fixed place, which may yet follow the input. */
bool fields_may_follow_more(const struct reference *reference);

/* Learn from a run with other values in its messages or its setup: a constant that changes is compared. */
void fields_see_variants(struct reference *reference,
                         struct holdings *run,
                         enum experiment_kind kind);

/* So is a constant that is another for another sample. */
void fields_see_samples(struct reference *reference);

/* Apply the user's flags. */
void fields_finish(struct reference *reference);

#endif
