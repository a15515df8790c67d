/* Chooses a statement by its first words, and runs those that control transactions. */
#include "models/clause_probe.h"
#include "models/postgres/sql.h"
#include "sinks/base/format.h"

#define QUOTED_MAX 200u /* bytes of a statement in a message */

/* For a statement that takes no snapshot. */
static bool is_due(struct pg_statement *statement, const char *tag)
{
    if (statement->tokens.kind != PG_TOKEN_END) {
        pg_unexpected(statement);
    }
    statement->tag = tag == NULL ? statement->tag : bytes_of_text(tag);
    return statement->executes && pg_ok(statement->work);
}

bool pg_starts(struct pg_statement *statement)
{
    struct pg_transaction *transaction = statement->transaction;
    if (!is_due(statement, NULL)) {
        return false;
    }
    if (transaction->snapshot == 0 || transaction->settings.isolation == PG_READ_COMMITTED) {
        transaction->snapshot = statement->model->commit_count;
    }
    if (statement->table_or_null != NULL) {
        pg_await_table(statement->model, transaction, statement->table_or_null->node.key);
    }
    return pg_ok(statement->work);
}

bool pg_starts_writing(struct pg_statement *statement)
{
    if (!pg_starts(statement)) {
        return false;
    }
    if (statement->transaction->settings.is_read_only) {
        pg_fail(statement->work, "25006", "cannot write in a read-only transaction");
    } else if (statement->table_or_null != NULL && statement->table_or_null->is_catalog) {
        pg_fail(statement->work, "55000", "cannot change a system view");
    } else if (statement->session->wait.number == 0) {
        pg_risk_write(statement->model, statement->session);
    }
    return pg_ok(statement->work);
}

static void skip_noise(struct pg_statement *statement)
{
    if (!pg_accept(statement, "work")) {
        (void)pg_accept(statement, "transaction");
    }
}

static void begin_block(struct pg_statement *statement, const char *tag)
{
    pg_set_modes(statement, &statement->transaction->settings);
    if (is_due(statement, tag)) {

        statement->transaction->is_block = true;
    }
}

static void run_begin(struct pg_statement *statement)
{
    skip_noise(statement);
    begin_block(statement, "BEGIN");
}

static void run_start(struct pg_statement *statement)
{
    begin_block(statement, "START TRANSACTION");
}

/* Ending a failed transaction is no error, whatever the statement asks for. */
static bool ends_failed(struct pg_statement *statement)
{
    if (!statement->transaction->is_failed) {
        return false;
    }
    CLAUSE_APPLIES("PG-03");
    pg_rollback(statement->model, statement->session);
    statement->tag = BYTES_LITERAL("ROLLBACK");
    return true;
}

static void run_commit(struct pg_statement *statement)
{
    skip_noise(statement);
    if (is_due(statement, "COMMIT") && !ends_failed(statement)) {
        pg_commit(statement->model, statement->session);
    }
}

static void run_prepare(struct pg_statement *statement)
{
    const struct bytes gid = pg_expect_string(statement);
    if (!is_due(statement, "PREPARE TRANSACTION") || ends_failed(statement)) {
        return;
    }
    if (statement->transaction->is_block || statement->transaction->changes != NULL) {
        pg_prepare(statement->model, statement->session, gid);
    } else {
        statement->tag = BYTES_LITERAL("ROLLBACK");
    }
}

static void finish_prepared(struct pg_statement *statement, const char *tag, bool commits)
{
    const struct bytes gid = pg_expect_string(statement);
    if (!is_due(statement, tag)) {
        return;
    }
    if (statement->transaction->is_block || statement->transaction->changes != NULL) {
        pg_fail(statement->work, "25001", "%s cannot run inside a transaction block", tag);
    } else {
        pg_finish_prepared(statement->model, statement->session, gid, commits);
    }
}

static void run_commit_prepared(struct pg_statement *statement)
{
    finish_prepared(statement, "COMMIT PREPARED", true);
}

static void run_rollback_prepared(struct pg_statement *statement)
{
    finish_prepared(statement, "ROLLBACK PREPARED", false);
}

static bool is_due_in_block(struct pg_statement *statement, const char *tag)
{
    if (is_due(statement, tag) && !statement->transaction->is_block) {
        pg_fail(statement->work, "25P01", "savepoints can only be used in transaction blocks");
    }
    return is_due(statement, tag);
}

static void run_savepoint(struct pg_statement *statement)
{
    struct pg_transaction *transaction = statement->transaction;
    const struct bytes name = pg_expect_name(statement);
    if (is_due_in_block(statement, "SAVEPOINT")) {
        struct pg_savepoint *savepoint = pg_take(statement->model, sizeof(*savepoint));
        *savepoint = (struct pg_savepoint){transaction->savepoints,
                                           scratch_keep(&statement->work->scratch, name),
                                           transaction->changes};
        transaction->savepoints = savepoint;
    }
}

/* NULL if the statement is not to run. */
static struct pg_savepoint *expect_savepoint(struct pg_statement *statement, const char *tag)
{
    (void)pg_accept(statement, "savepoint");
    const struct bytes name = pg_expect_name(statement);
    if (!is_due_in_block(statement, tag)) {
        return NULL;
    }
    struct pg_savepoint *savepoint = statement->transaction->savepoints;
    while (savepoint != NULL && !bytes_equal(savepoint->name, name)) {
        savepoint = savepoint->previous;
    }
    if (savepoint == NULL) {
        pg_fail(statement->work, "3B001", "savepoint \"%.*s\" does not exist", FORMAT_BYTES(name));
    }
    return savepoint;
}

static void run_release(struct pg_statement *statement)
{
    const struct pg_savepoint *savepoint = expect_savepoint(statement, "RELEASE");
    if (savepoint != NULL) {
        statement->transaction->savepoints = savepoint->previous;
    }
}

static void run_rollback(struct pg_statement *statement)
{
    skip_noise(statement);
    if (!pg_accept(statement, "to")) {
        if (is_due(statement, "ROLLBACK")) {
            pg_rollback(statement->model, statement->session);
        }
        return;
    }
    struct pg_savepoint *savepoint = expect_savepoint(statement, "ROLLBACK");
    if (savepoint != NULL) {
        pg_undo(statement->model, statement->transaction, savepoint->mark);
        statement->transaction->savepoints = savepoint;
        statement->transaction->is_failed = false;
    }
}

static void run_deallocate(struct pg_statement *statement)
{
    struct tree *statements = &statement->session->statements;
    (void)pg_accept(statement, "prepare");
    if (pg_accept(statement, "all")) {
        if (is_due(statement, "DEALLOCATE ALL")) {
            pg_forget_all(statement->model, statements);
        }
        return;
    }
    const struct bytes name = pg_expect_name(statement);
    if (is_due(statement, "DEALLOCATE")) {
        if (tree_find(statements, name) == NULL) {
            pg_fail(statement->work,
                    "26000",
                    "prepared statement \"%.*s\" does not exist",
                    FORMAT_BYTES(name));
        }
        pg_forget(statement->model, statements, tree_find(statements, name));
    }
}

static void dispatch(struct pg_statement *statement)
{
    static const struct {
        const char *words;
        void (*run)(struct pg_statement *statement);
        enum {
            UTILITY = 0,
            QUERY,
            EXIT
        } class;
    } kinds[] = {
        {"insert", pg_run_insert, QUERY},
        {"select", pg_run_select, QUERY},
        {"update", pg_run_update, QUERY},
        {"delete", pg_run_delete, QUERY},
        {"copy", pg_run_copy, QUERY},
        {"begin", run_begin, UTILITY},
        {"start transaction", run_start, UTILITY},
        {"commit prepared", run_commit_prepared, UTILITY},
        {"commit", run_commit, EXIT},
        {"end", run_commit, EXIT},
        {"rollback prepared", run_rollback_prepared, UTILITY},
        {"rollback", run_rollback, EXIT},
        {"abort", run_rollback, EXIT},
        {"prepare transaction", run_prepare, EXIT},
        {"savepoint", run_savepoint, UTILITY},
        {"release", run_release, UTILITY},
        {"set", pg_run_set, UTILITY},
        {"show", pg_run_show, UTILITY},
        {"deallocate", run_deallocate, UTILITY},
        {"create", pg_run_create, UTILITY},
        {"drop", pg_run_drop, UTILITY},
        {"truncate", pg_run_truncate, UTILITY},
    };
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        if (!pg_accept(statement, kinds[i].words)) {
            continue;
        }
        if (statement->transaction->is_failed && kinds[i].class != EXIT) {
            CLAUSE_APPLIES("PG-03");
            pg_fail(
                statement->work,
                "25P02",
                "current transaction is aborted, commands ignored until end of transaction block");
            return;
        }
        if (kinds[i].class == QUERY && statement->transaction->snapshot == 0) {
            statement->transaction->snapshot =
                statement->model->commit_count; /* even if it fails */
        }
        kinds[i].run(statement);
        return;
    }
    if (statement->tokens.kind != PG_TOKEN_END) {
        pg_unexpected(statement);
    }
}

void pg_run(struct pg_statement *statement)
{
    struct pg_work *work = statement->work;
    if (!bytes_is_utf8(statement->text)) {
        pg_fail(work, "22021", "invalid byte sequence for encoding \"UTF8\"");
    }
    if (!pg_ok(work)) {
        return;
    }
    statement->tokens = pg_tokens_of(statement->text);
    statement->transaction = pg_begin(statement->model, statement->session);
    dispatch(statement);
    if (!pg_ok(work) && strcmp(work->sqlstate_or_null, PG_NOT_MODELLED) == 0) {
        const struct bytes quoted = format_into(scratch_take(&work->scratch, QUOTED_MAX),
                                                QUOTED_MAX,
                                                "%.*s",
                                                FORMAT_BYTES(statement->text));
        work->message = scratch_format(
            &work->scratch, "%.*s, in: %s", FORMAT_BYTES(work->message), (const char *)quoted.data);
    }
}
