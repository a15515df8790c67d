/* The life of a transaction. A prepared one is journalled as a resource without a value.
 *
 *   state      | error          | COMMIT      | PREPARE TRANSACTION | end of session
 *   implicit   | rolled back    | committed   | rolled back         | rolled back
 *   block      | failed         | committed   | prepared            | rolled back
 *   failed     | failed         | rolled back | rolled back         | rolled back
 *   prepared   | only COMMIT PREPARED and ROLLBACK PREPARED end it */
#include "models/clause_probe.h"
#include "models/postgres/postgres.h"
#include "models/postgres/state.h"
#include "sim/core/clock.h"
#include "sinks/base/format.h"

#define GID_BYTES_MAX 199u

/* A program compares the server's time with its own, so both must be those of the run. */
static nanos wall_now(const struct postgres *model)
{
    const struct model_env *env = &model->target.env;
    return env->world == NULL
               ? CLOCK_BASE
               : clock_wall(&env->world->nodes[env->node].clock, world_now(env->world));
}

struct pg_transaction *pg_begin(struct postgres *model, struct pg_session *session)
{
    if (session->transaction_or_null == NULL) {
        session->transaction_or_null = pg_take(model, sizeof(struct pg_transaction));
        *session->transaction_or_null =
            (struct pg_transaction){.session_or_null = session,
                                    .settings = session->settings,
                                    .session_settings = session->settings,
                                    .started = wall_now(model)};
    }
    return session->transaction_or_null;
}

struct pg_value pg_start_time(struct postgres *model, const struct pg_transaction *transaction)
{
    return pg_instant(&model->work, PG_TIMESTAMPTZ, (int64_t)(transaction->started / NANOS_PER_US));
}

void pg_rollback(struct postgres *model, struct pg_session *session)
{
    struct pg_transaction *transaction = session->transaction_or_null;
    if (transaction != NULL) {
        pg_undo(model, transaction, NULL);
        session->settings = transaction->session_settings;
        session->transaction_or_null = NULL;
    }
}

/* The locks since the last savepoint are released at once. */
void pg_abort(struct postgres *model, struct pg_session *session)
{
    struct pg_transaction *transaction = session->transaction_or_null;
    if (transaction != NULL && transaction->is_block) {
        pg_undo(model,
                transaction,
                transaction->savepoints == NULL ? NULL : transaction->savepoints->mark);
        transaction->is_failed = true;
    } else {
        pg_rollback(model, session);
    }
}

/* Coarser than PostgreSQL's predicate locks: any change of a table that it has read is a conflict. */
static void check_reads(struct postgres *model, const struct pg_transaction *transaction)
{
    for (const struct pg_table *table = tree_from(&model->tables, BYTES_LITERAL(""));
         table != NULL && transaction->settings.isolation == PG_SERIALIZABLE;
         table = tree_after(&model->tables, table->node.key)) {
        if ((transaction->tables_read >> table->number % 64 & 1) != 0 &&
            table->changed_at > transaction->snapshot && !table->is_catalog) {
            pg_fail(&model->work,
                    "40001",
                    "could not serialize access due to read/write dependencies among transactions");
        }
    }
}

static void leave(struct postgres *model, struct pg_session *session, bool loses_connection)
{
    model->has_committed = true;
    session->transaction_or_null = NULL;
    if (loses_connection) {
        pg_end_session(model, session, "08006", NULL);
    }
}

void postgres_note_asynchronous_commit(const struct model_env *env)
{
    const struct bytes text =
        BYTES_LITERAL("synchronous_commit is off, but the sink's delivery guarantee needs it on: a "
                      "crash of the server can lose acknowledged commits");
    world_note(env->world,
               (struct journal_entry){.kind = HOST_CONTRACT,
                                      .code = CONTRACT_CONDITION_BROKEN,
                                      .lane = env->world->nodes[env->node].lane,
                                      .resource = world_resource(env->world, text)});
}

/* A commit of nothing but DDL meets no fault, so scripts count only the commits of rows. */
static bool has_row_change(const struct pg_transaction *transaction)
{
    const struct pg_change *change = transaction->changes;
    while (change != NULL && change->row_or_null == NULL) {
        change = change->previous;
    }
    return change != NULL;
}

void pg_commit(struct postgres *model, struct pg_session *session)
{
    struct pg_transaction *transaction = session->transaction_or_null;
    if (transaction == NULL || transaction->changes == NULL) {
        session->transaction_or_null = NULL;
        return;
    }
    check_reads(model, transaction);
    const bool is_asynchronous =
        transaction->settings.is_asynchronous && pg_has_judged_change(model, transaction);
    const struct world *world = model->target.env.world;
    if (is_asynchronous && world->served && world->reading_or_null == NULL) {
        /* `serve` has no conditions. */
        pg_fail(&model->work, PG_NOT_MODELLED, "a commit with synchronous_commit = off");
    }
    const bool has_rows = has_row_change(transaction);
    const bool loses_connection = pg_ok(&model->work) && has_rows && pg_risk_commit(model, session);
    if (!pg_ok(&model->work)) {
        pg_rollback(model, session);
        return;
    }
    if (is_asynchronous) {
        postgres_note_asynchronous_commit(&model->target.env);
    }
    if (has_rows && pg_loses_commit(model)) {
        pg_undo(model, transaction, NULL);
    } else {
        pg_publish(model, transaction);
    }
    leave(model, session, loses_connection);
}

/* Add the transaction to pg_prepared_xacts, or remove it. */
static void
list(struct postgres *model, struct pg_transaction *prepared, const struct pg_session *session)
{
    struct pg_transaction own = {.snapshot = model->commit_count};
    if (prepared->listing_or_null != NULL) {
        pg_replace(model, &own, prepared->listing_or_null, NULL);
    } else {
        const struct pg_value cells[] = {pg_integer(&model->work, (int64_t)model->commit_count),
                                         pg_value_of(prepared->node.key),
                                         pg_start_time(model, prepared),
                                         pg_value_of(session->user),
                                         pg_value_of(session->database)};
        prepared->listing_or_null = pg_insert(model, &own, model->prepared_view, cells);
    }
    pg_publish(model, &own);
}

void pg_prepare(struct postgres *model, struct pg_session *session, struct bytes gid)
{
    struct pg_work *work = &model->work;
    struct pg_transaction *transaction = session->transaction_or_null;
    const uint64_t max = model->target.env.options[PG_OPTION_PREPARED_MAX].number;
    if (gid.size > GID_BYTES_MAX) {
        pg_fail(work, "22023", "transaction identifier \"%.*s\" is too long", FORMAT_BYTES(gid));
    } else if (max == 0) {
        pg_fail(work, "55000", "prepared transactions are disabled");
    } else if (tree_find(&model->prepared, gid) != NULL) {
        pg_fail(
            work, "42710", "transaction identifier \"%.*s\" is already in use", FORMAT_BYTES(gid));
    } else if (model->prepared_count >= max) {
        pg_fail(work, "53200", "maximum number of prepared transactions reached");
    }
    check_reads(model, transaction);
    const bool loses_connection = pg_ok(work) && pg_risk_commit(model, session);
    if (!pg_ok(work)) {
        pg_rollback(model, session);
        return;
    }
    CLAUSE_APPLIES("PG-09");
    transaction->node.key = scratch_keep(&work->scratch, gid);
    transaction->session_or_null = NULL;
    transaction->resource =
        world_resource(model->target.env.world,
                       scratch_format(&work->scratch, "transaction '%.*s'", FORMAT_BYTES(gid)));
    tree_insert(&model->prepared, &transaction->node);
    model->prepared_count++;
    list(model, transaction, session);
    target_note(&model->target, WORLD_CREATED, transaction->resource, TARGET_CAUSE_NONE);
    leave(model, session, loses_connection);
}

static void finish(struct postgres *model,
                   struct pg_transaction *prepared,
                   const struct pg_session *session,
                   enum target_cause cause)
{
    tree_remove(&model->prepared, &prepared->node);
    model->prepared_count--;
    list(model, prepared, session);
    target_note(&model->target, WORLD_REMOVED, prepared->resource, cause);
    if (cause == TARGET_COMMITTED) {
        pg_publish(model, prepared);
    } else {
        pg_undo(model, prepared, NULL);
    }
}

void pg_finish_prepared(struct postgres *model,
                        struct pg_session *session,
                        struct bytes gid,
                        bool commits)
{
    struct pg_transaction *prepared = tree_find(&model->prepared, gid);
    if (prepared != NULL && commits && pg_loses_prepared(model)) {
        finish(model, prepared, session, TARGET_HEURISTIC);
        prepared = NULL;
    }
    if (prepared == NULL) {
        CLAUSE_APPLIES("PG-10");
        pg_fail(&model->work,
                "42704",
                "prepared transaction with identifier \"%.*s\" does not exist",
                FORMAT_BYTES(gid));
        return;
    }
    const bool loses_connection = commits && pg_risk_commit(model, session);
    if (pg_ok(&model->work)) {
        finish(model, prepared, session, commits ? TARGET_COMMITTED : TARGET_ABORTED);
        model->has_committed = true;
    }
    if (loses_connection) {
        pg_end_session(model, session, "08006", NULL);
    }
}
