/* The model of a PostgreSQL server, for real clients. */
#ifndef MODELS_POSTGRES_POSTGRES_H
#define MODELS_POSTGRES_POSTGRES_H

#include "sim/core/model.h"

extern const struct model_type postgres_model;

bool postgres_has_lock_waits(const void *state);

/* Journal that the client's own setting breaks the condition commits-kept. */
void postgres_note_asynchronous_commit(const struct model_env *env);

/* Run further CREATE statements, without faults. Returns the error, or nothing. */
struct bytes postgres_create(void *state, struct bytes ddl);

/* The same, but INSERT is allowed too. */
struct bytes postgres_populate(void *state, struct bytes sql);

/* What is wrong with these values of the options `ddl` and `tables`; empty if nothing is. The text
 * and all work are in the arena. */
struct bytes postgres_check_schema(struct arena *arena, struct bytes ddl, struct bytes tables);

#endif
