/* Samples that concern one entity, as an insert and its update do.
 *
 * A message of such a follower has the marker of the message that it follows. So a copy with that marker is
 * the follower's if it has the follower's signature: a value that no entity has before that message. */
#ifndef SIM_JUDGE_LEARNED_ENTITIES_H
#define SIM_JUDGE_LEARNED_ENTITIES_H

#include "sim/judge/learned/reference.h"

#define ENTITIES_PER_GROUP 3u /* that have had the same messages */

/* Whether a sample has the same id as an earlier one, which is a text with a place for the marker. */
bool entities_share_id(struct part earlier, struct part later);

/* In the run, some entities have had all their messages and others only the first few. Give a follower its
 * signatures. False if its messages have changed nothing. */
bool entities_learn(struct reference *reference, struct holdings *run, uint32_t sample);

/* The latest message of an entity whose signature a copy has; or the entity's first. */
record_id entities_author(const struct reference *reference,
                          const struct holdings *run,
                          const struct copy *copy);

/* A follower's effect must keep what the earlier messages of its entity have stored. */
void entities_compare_fields(struct reference *reference);

#endif
