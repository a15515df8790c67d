/* The model of a PostgreSQL server, for real clients.
 *
 * - The server notices a lost connection at once, and is back at once after a restart. A real one
 *   may hold locks for longer.
 * - DDL is part of its transaction, and others wait for a table that is being created or dropped.
 *   There are no other table locks, so `TRUNCATE` acts like `DELETE`.
 * - An entry of a unique index has at most 2,704 bytes after compression. The compressed size is
 *   estimated.
 * - Under `SERIALIZABLE`, any committed change of a table that a writing transaction has read
 *   aborts it. A real server aborts fewer.
 * - Under `serve`, a late round trip takes effect as soon as a statement waits for a lock.
 * - A statement that has waited for a lock starts again. Rows without `ORDER BY` come in the order
 *   of their first insert.
 * - The time zone is UTC, and texts sort by their bytes. Dates must be in ISO format. `jsonb` is
 *   not normalised.
 * - A message has at most 32 MiB, a `COPY` 64 MiB, and an expression 100 levels. */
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
