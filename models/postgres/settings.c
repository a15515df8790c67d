/* SET and SHOW. A setting that would change a result, and that the model lacks, is refused. */
#include "models/postgres/sql.h"
#include "models/values/scan.h"
#include "sinks/base/format.h"

const char *const pg_reported_settings[] = {"server_version",
                                            "15.0",
                                            "server_encoding",
                                            "UTF8",
                                            "client_encoding",
                                            "UTF8",
                                            "DateStyle",
                                            "ISO, MDY",
                                            "TimeZone",
                                            "UTC",
                                            "integer_datetimes",
                                            "on",
                                            "standard_conforming_strings",
                                            "on",
                                            NULL};

static const char *const isolations[] = {"read committed", "repeatable read", "serializable"};

static void parse_modes(struct pg_statement *statement, struct pg_settings *settings)
{
    while (statement->tokens.kind != PG_TOKEN_END && pg_ok(statement->work)) {
        if (pg_accept(statement, "read only")) {
            settings->is_read_only = true;
        } else if (pg_accept(statement, "read write")) {
            settings->is_read_only = false;
        } else if (!pg_accept(statement, ",") && !pg_accept(statement, "not deferrable") &&
                   !pg_accept(statement, "deferrable")) {
            pg_expect(statement, "isolation level");
            settings->isolation =
                pg_accept(statement, isolations[PG_SERIALIZABLE])      ? PG_SERIALIZABLE
                : pg_accept(statement, isolations[PG_REPEATABLE_READ]) ? PG_REPEATABLE_READ
                                                                       : PG_READ_COMMITTED;
            if (settings->isolation == PG_READ_COMMITTED &&
                !pg_accept(statement, "read uncommitted")) {
                pg_expect(statement, isolations[PG_READ_COMMITTED]);
            }
        }
    }
}

static bool parse_duration(struct bytes text, nanos *duration)
{
    int64_t count = 0;
    const bool has_count = scan_number(&text, 7, &count);
    scan_spaces(&text);
    const nanos unit = text.size == 0 || pg_is_among(text, "ms") ? MS(1)
                       : pg_is_among(text, "s")                  ? SECONDS(1)
                       : pg_is_among(text, "min")                ? MINUTES(1)
                                                                 : 0;
    *duration = (uint64_t)count * unit;
    return has_count && unit > 0;
}

static bool apply(struct pg_settings *settings, struct bytes name, struct bytes value)
{
    static const struct {
        const char *names;
        const char *values_or_null; /* NULL: any */
    } harmless[] = {
        {"application_name|extra_float_digits|client_min_messages|work_mem|jit|intervalstyle",
         NULL},
        {"client_encoding", "utf8|utf-8|'utf-8'|unicode"},
        {"datestyle", "iso|iso, mdy"},
        {"timezone", "utc|etc/utc|gmt"},
        {"search_path", "public"},
        {"standard_conforming_strings", "on"},
        {"idle_in_transaction_session_timeout", "0"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(harmless); i++) {
        if (pg_is_among(name, harmless[i].names)) {
            return harmless[i].values_or_null == NULL ||
                   pg_is_among(value, harmless[i].values_or_null);
        }
    }
    if (pg_is_among(name, "synchronous_commit")) {
        settings->is_asynchronous = pg_is_among(value, "off|false|no|0");
        return settings->is_asynchronous ||
               pg_is_among(value, "on|true|yes|1|local|remote_write|remote_apply");
    }
    for (size_t i = 0; i < ARRAY_COUNT(isolations); i++) {
        if (pg_is_among(name, "default_transaction_isolation") &&
            pg_is_among(value, isolations[i])) {
            settings->isolation = (enum pg_isolation)i;
            return true;
        }
    }
    return (pg_is_among(name, "lock_timeout") && parse_duration(value, &settings->lock_timeout)) ||
           (pg_is_among(name, "statement_timeout") &&
            parse_duration(value, &settings->statement_timeout));
}

void pg_set(struct pg_work *work,
            struct pg_settings *settings,
            struct bytes name,
            struct bytes value)
{
    if (!apply(settings, name, value)) {
        pg_fail(work,
                PG_NOT_MODELLED,
                "the setting %.*s = %.*s",
                FORMAT_BYTES(name),
                FORMAT_BYTES(value));
    }
}

void pg_set_modes(struct pg_statement *statement, struct pg_settings *target)
{
    struct pg_settings settings = *target;
    parse_modes(statement, &settings);
    if (statement->executes && target != &statement->session->settings &&
        settings.isolation != target->isolation &&
        (statement->transaction->snapshot != 0 || statement->transaction->savepoints != NULL)) {
        pg_fail(statement->work,
                "25001",
                "SET TRANSACTION ISOLATION LEVEL must be called before any query or savepoint");
    }
    if (statement->executes && pg_ok(statement->work)) {
        *target = settings;
    }
}

void pg_run_set(struct pg_statement *statement)
{
    struct pg_settings *own = &statement->transaction->settings;
    statement->tag = BYTES_LITERAL("SET");
    if (pg_accept(statement, "transaction")) {
        pg_set_modes(statement, own);
        return;
    }
    if (pg_accept(statement, "session characteristics as transaction")) {
        pg_set_modes(statement, &statement->session->settings);
        return;
    }
    const bool is_local = !pg_accept(statement, "session") && pg_accept(statement, "local");
    const bool is_zone = pg_accept(statement, "time zone");
    const struct bytes name = is_zone ? BYTES_LITERAL("timezone") : pg_expect_name(statement);
    if (!is_zone && !pg_accept(statement, "to")) {
        pg_expect(statement, "=");
    }
    const struct bytes value = pg_tokens_take_content(&statement->tokens, statement->work);
    if (statement->tokens.kind != PG_TOKEN_END) {
        pg_unexpected(statement);
    }
    struct pg_settings local = *own;
    pg_set(statement->work, &local, name, value);
    const struct world *world = statement->model->target.env.world;
    if (local.is_asynchronous && world != NULL && world->served && world->reading_or_null == NULL) {
        /* Only `check` has a condition that this can break. */
        pg_fail(statement->work, PG_NOT_MODELLED, "the setting synchronous_commit = off");
    }
    if (statement->executes && pg_ok(statement->work)) {
        own->is_asynchronous = local.is_asynchronous;
        own->lock_timeout = local.lock_timeout;
        own->statement_timeout = local.statement_timeout;
        pg_set(statement->work, is_local ? &local : &statement->session->settings, name, value);
    }
}

void pg_run_show(struct pg_statement *statement)
{
    const struct bytes name = pg_accept(statement, "transaction isolation level")
                                  ? BYTES_LITERAL("transaction_isolation")
                                  : pg_expect_name(statement);
    struct pg_value value = {0};
    if (pg_is_among(name, "transaction_isolation")) {
        value = pg_value_of(bytes_of_text(isolations[statement->transaction->settings.isolation]));
    } else if (pg_is_among(name, "max_prepared_transactions") &&
               statement->model->target.env.options != NULL) {
        value = pg_integer(
            statement->work,
            (int64_t)statement->model->target.env.options[PG_OPTION_PREPARED_MAX].number);
    }
    for (const char *const *setting = pg_reported_settings; *setting != NULL; setting += 2) {
        value = pg_is_among(name, setting[0]) ? pg_value_of(bytes_of_text(setting[1])) : value;
    }
    if (!value.is_set) {
        pg_fail(statement->work, PG_NOT_MODELLED, "the setting %.*s", FORMAT_BYTES(name));
    }
    pg_add(statement, &statement->outputs, pg_constant(statement, PG_TEXT, value));
    statement->outputs.items[0]->name = name;
    statement->tag = BYTES_LITERAL("SHOW");
    if (statement->tokens.kind != PG_TOKEN_END) {
        pg_unexpected(statement);
    }
    pg_emit(statement, NULL);
}
