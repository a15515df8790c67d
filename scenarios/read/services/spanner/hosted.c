/* Spanner as the destination of a hosted sink. */
#include "scenarios/read/contracts/service.h"
#include "scenarios/read/tables/ddl_samples.h"
#include "sinks/port/spanner.h"

static const struct wiring_rule rules[] = {
    {.set = "model.sessions_deleted=-*3|true model.key_outages=-*7|true"},
    {.when = "faults.catalogue=true", .set = "model.sessions_deleted=true model.key_outages=true"},
    /* From a write, the last two would be about a row. The model has those of a lost session or key. */
    {.when = "$errors=own", .set = "faults.error_code=ABORTED*2|NOT_FOUND|FAILED_PRECONDITION"},
    {.when = "$errors=own faults.error_code!=ABORTED",
     .set = "faults.error_methods='CreateSession BatchCreateSessions'"},
    {.scope = "table-kept", .condition = "nobody else writes to the table's rows"},
    {0},
};

static enum err prepare(struct reader *reader, struct hosted_model *model)
{
    (void)reader;
    hosted_model_set(model, "database", service_destination(&served_spanner, model->destination));
    if (!hosted_model_option(model, "ddl")->given) {
        hosted_model_set(model, "ddl", model->schema);
    }
    return ERR_OK;
}

static const char *infer_schema(struct text_pool *pool,
                                const char *const *destinations,
                                const struct hosted_column *columns,
                                uint32_t count)
{
    static const char *const types[COLUMN_KIND_COUNT] = {
        "STRING(MAX)", "BOOL", "INT64", "FLOAT64", "STRING(MAX)", "JSON"};
    const char *list = "";
    const char *key = "";
    for (uint32_t i = 0; i < count; i++) {
        list = text_format(
            pool, "%s%s`%s` %s", list, i == 0 ? "" : ", ", columns[i].name, types[columns[i].kind]);
        if (columns[i].is_key) {
            key = text_format(pool, "%s%s`%s`", key, key[0] == '\0' ? "" : ", ", columns[i].name);
        }
    }
    const char *ddl = "";
    for (const char *const *name = destinations; *name != NULL; name++) {
        ddl = text_format(pool,
                          "%s%sCREATE TABLE `%s` (%s) PRIMARY KEY (%s)",
                          ddl,
                          ddl[0] == '\0' ? "" : "; ",
                          strrchr(*name, '/') + 1,
                          list,
                          key);
    }
    return ddl;
}

static bool is_delete(struct text_pool *scratch, struct bytes value)
{
    const struct spanner_mutation *mutation =
        service_parse(scratch, &spanner_mutation_message, value);
    return mutation != NULL && mutation->delete != NULL;
}

const struct hosted_service hosted_spanner = {
    .destination_form = "projects/PROJECT/instances/INSTANCE/databases/DATABASE/tables/TABLE",
    .rules = rules,
    .effects_name_last_segment = true,
    .rejects_rows = true,
    .has_rows_by_key = true,
    .is_delete_or_null = is_delete,
    .missing_or_null = "model.ddl='-- no tables'",
    .prepare = prepare,
    .sample_or_null = ddl_sample_row,
    .infer_schema = infer_schema,
};
