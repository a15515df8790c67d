/* Where each effect belongs, and what a copy is that lies elsewhere.
 *
 * An area is a table, topic or queue, a folder of a bucket, or a column family. A dead letter lies in an area
 * that takes no ordinary rows, and is no sibling of one that does. Siblings are the areas whose names follow
 * the message or the data of --setup. An area that bad messages go to takes dead letters in any case. */
#ifndef SIM_JUDGE_LEARNED_AREAS_H
#define SIM_JUDGE_LEARNED_AREAS_H

#include "sim/judge/learned/reference.h"

/* Call for each copy of an effect in the survey. */
void areas_see_copy(struct text_pool *pool,
                    struct effect_area *area,
                    const struct holding *holding);

/* Call with the copies of a message whose values, or whose setup, were slightly changed. */
void areas_see_variant(struct reference *reference, uint32_t sample, const struct copy *copies);

/* Whether the name of an area follows the input, and could be that of this holding. */
bool areas_is_sibling(const struct effect_area *area, const struct holding *holding);

/* Call when the roles are final. */
void areas_list(struct reference *reference);

/* Whether a dead letter could be taken for a misplaced row. */
bool areas_may_hide_letters(const struct reference *reference);
void areas_see_bad_messages(struct reference *reference, struct holdings *run);

/* Whether --dead-letters names the place of a holding. */
bool areas_are_for_letters(const struct reference *reference, const struct holding *holding);

/* Set the effect and the placement of a copy. */
void areas_place(const struct reference *reference, uint32_t sample, struct copy *copy);

#endif
