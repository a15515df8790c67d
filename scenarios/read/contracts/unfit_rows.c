#include "scenarios/read/contracts/unfit_rows.h"

#include "scenarios/read/contracts/field_changes.h"
#include "scenarios/read/load/json_rows.h"
#include "scenarios/read/tables/user_table.h"

bool unfit_rows_are_known(const struct hosted_type *type)
{
    return type->service == &hosted_bigquery && type->fields_or_null == NULL &&
           type->terms.added.count == 0 && strcmp(type->key.name, type->key.stored_name) == 0 &&
           type->declared.changelog == CHANGELOG_NONE && !field_changes_exist(&type->declared);
}

/* A REQUIRED column that no row has is one that the sink fills. */
static bool has_all_required(struct port_list columns, const struct source_log *log)
{
    struct text_pool scratch = {0};
    bool has = true;
    for (uint32_t i = 0; has && i < columns.count; i++) {
        const struct bigquery_table_field_schema *column = columns.items[i];
        const char *name = text_copy(&scratch, column->name);
        has = column->mode != BIGQUERY_FIELD_REQUIRED;
        for (uint32_t k = 0; !has && k < log->record_count; k++) {
            has = json_row_field(log->records[k].record.value, name).size > 0;
        }
    }
    text_pool_fini(&scratch);
    return has;
}

enum err unfit_rows_mark(struct build *build, const struct hosted_type *type)
{
    if (!build->log->json_rows || !unfit_rows_are_known(type)) {
        return ERR_OK;
    }
    struct user_table table = {.schema = build->scenario->schema_or_null};
    const struct bytes given = build_value_of(build, FIELD_SINK_SCHEMA)->text;
    const struct bytes text = given.size > 0 ? given : bytes_of_text(type->schema);
    json_t *root =
        table.schema != NULL ? NULL : json_loadb((const char *)text.data, text.size, 0, NULL);
    const enum err err =
        root == NULL ? ERR_OK : schema_file_convert(build->reader, root, &table.schema);
    json_decref(root);
    return err == ERR_OK && table.schema != NULL &&
                   (build->scenario->schema_or_null != NULL ||
                    has_all_required(table.schema->fields, build->log))
               ? user_table_fill(build->reader, &table, build->log)
               : err;
}
