/* Everything that a worker has stored by the end of a run, as the services hold it. */
#ifndef SIM_JUDGE_FINAL_STATE_H
#define SIM_JUDGE_FINAL_STATE_H

#include "sim/judge/learned/reference.h"

/* Each list has the last write first. It also has what was replaced or deleted, which its holding tells. */
struct final_state {
    struct holdings *run;
    struct copy **rows; /* by message */
    struct copy
        *unmarked; /* the rows that name no message, and deletions of such rows of the setup */
};

/* The reference must have its areas. The result lives in the run's pool. */
struct final_state *final_state_read(const struct reference *reference, struct holdings *run);

/* Put a part that names no message at the front of a list, if the worker has written it. */
void final_state_add_unmarked(struct text_pool *pool,
                              struct copy **list,
                              const struct holding *holding,
                              uint32_t part_index);

/* Likewise a row of a message, if it names that only as an example. */
void final_state_add_example(struct text_pool *pool, struct copy **list, const struct copy *row);

/* The last row that a message has for an effect, even if a later message has replaced it; or NULL. */
const struct copy *
final_state_row(const struct final_state *state, record_id record, const struct effect *effect);

/* Whether the rows of a message include one of this kind at the end. */
bool final_state_has_kind(const struct reference *reference,
                          const struct copy *rows,
                          const struct effect_kind *kind);

/* How many rows a message has for an effect at the end. */
uint32_t final_state_count(const struct copy *rows, const struct effect *effect);

#endif
