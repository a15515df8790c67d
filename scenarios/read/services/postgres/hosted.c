/* A PostgreSQL table as the destination of a hosted sink. */
#include "models/postgres/postgres.h"
#include "scenarios/read/contracts/service.h"
#include "scenarios/read/tables/ddl_samples.h"
#include "sinks/base/format.h"

#include <stdlib.h>

static const struct wiring_rule rules[] = {
    {.scope = "table-kept", .condition = "nobody else writes to the table's rows"},
    {.scope = "commits-kept",
     .condition = "the server keeps every commit, which takes synchronous_commit and no failover "
                  "to an asynchronous standby",
     .set = "model.loses_commits=-",
     .without = "model.loses_commits=true faults.kinds+=resource"},
    {.scope = "durable-prepare",
     .condition = "max_prepared_transactions is large enough, and nobody else rolls a prepared "
                  "transaction back",
     .when = "committer!=none",
     .set = "model.loses_prepared=-",
     .without = "model.loses_prepared=true faults.kinds+=resource"},
    {0},
};

/*  The arena is far larger than parsing needs; its unused pages are never touched. */
static enum err check_schema(struct reader *reader, const struct hosted_model *model)
{
    const size_t capacity = ((size_t)1 << 20) + model->schema.size * 4096;
    struct arena arena;
    arena_init(&arena, memory_resize(NULL, capacity), capacity, capacity);
    const struct bytes problem = postgres_check_schema(&arena, model->schema, model->destinations);
    const enum err err = problem.size == 0
                             ? ERR_OK
                             : reader_say(reader,
                                          ERR_INVALID,
                                          "schema",
                                          "%.*s; --server private gives it to a real PostgreSQL",
                                          FORMAT_BYTES(problem));
    free(arena.memory);
    return err;
}

static enum err prepare(struct reader *reader, struct hosted_model *model)
{
    hosted_model_set(model, "tables", model->destinations);
    if (!hosted_model_option(model, "ddl")->given) {
        hosted_model_set(model, "ddl", model->schema);
    }
    return check_schema(reader, model);
}

static const char *quoted(struct text_pool *pool, const char *name)
{
    const char *text = "";
    for (; *name != '\0'; name++) {
        text = text_format(pool, "%s%s%c", text, *name == '"' ? "\"" : "", *name);
    }
    return text_format(pool, "\"%s\"", text);
}

static const char *infer_schema(struct text_pool *pool,
                                const char *const *destinations,
                                const struct hosted_column *columns,
                                uint32_t count)
{
    static const char *const types[COLUMN_KIND_COUNT] = {
        "text", "boolean", "bigint", "double precision", "text", "jsonb"};
    const char *list = "";
    const char *key = "";
    for (uint32_t i = 0; i < count; i++) {
        list = text_format(pool,
                           "%s%s%s %s",
                           list,
                           i == 0 ? "" : ", ",
                           quoted(pool, columns[i].name),
                           types[columns[i].kind]);
        if (columns[i].is_key) {
            key = text_format(
                pool, "%s%s%s", key, key[0] == '\0' ? "" : ", ", quoted(pool, columns[i].name));
        }
    }
    const char *ddl = "";
    for (const char *const *name = destinations; *name != NULL; name++) {
        const char *dot = strchr(*name, '.');
        const char *table = quoted(pool, dot == NULL ? *name : dot + 1);
        if (dot != NULL) {
            const char *schema = quoted(pool, text_format(pool, "%.*s", (int)(dot - *name), *name));
            ddl = text_format(pool, "%sCREATE SCHEMA IF NOT EXISTS %s;", ddl, schema);
            table = text_format(pool, "%s.%s", schema, table);
        }
        ddl = text_format(pool,
                          "%sCREATE TABLE %s (%s%s%s%s);",
                          ddl,
                          table,
                          list,
                          key[0] == '\0' ? "" : ", PRIMARY KEY (",
                          key,
                          key[0] == '\0' ? "" : ")");
    }
    return ddl;
}

const struct hosted_service hosted_postgres = {
    .destination_form = "TABLE",
    .rules = rules,
    .rejects_rows = true,
    .has_rows_by_key = true,

    .guesses_key = true,
    .missing_or_null = "model.ddl='-- no tables'",
    .prepare = prepare,
    .sample_or_null = ddl_sample_row,
    .infer_schema = infer_schema,
};
