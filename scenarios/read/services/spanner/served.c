/* Serves Spanner's data API, and the admin calls that create an instance and a database. */
#include "models/bigquery/values/cell.h"
#include "models/spanner/spanner.h"
#include "models/values/json_span.h"
#include "scenarios/read/services/creations.h"
#include "scenarios/read/services/injected_status.h"
#include "scenarios/read/services/service.h"
#include "sim/os/words.h"
#include "sinks/port/spanner.h"

#include <strings.h>

#define NOTED_STATEMENTS_MAX 1000u

static const struct spanner_mutation_write *write_of(const struct spanner_mutation *mutation)
{
    const struct spanner_mutation_write *const writes[] = {
        mutation->insert, mutation->update, mutation->insert_or_update, mutation->replace};
    for (size_t i = 0; i < ARRAY_COUNT(writes); i++) {
        if (writes[i] != NULL) {
            return writes[i];
        }
    }
    return NULL;
}

/* The value of a column, or of the first one that is written; NULL if the mutation leaves it as it
 * is. The model reports one row at a time. */
static const struct spanner_value *
cell_of(struct text_pool *scratch, struct bytes value, const char *field_or_null)
{
    static const struct spanner_value null = {.has_null_value = true};
    const struct spanner_mutation *mutation =
        service_parse(scratch, &spanner_mutation_message, value);
    const struct spanner_mutation_write *write = mutation == NULL ? NULL : write_of(mutation);
    if (write == NULL || write->values.count != 1) {
        return NULL;
    }
    const struct spanner_list_value *row = write->values.items[0];
    for (uint32_t i = 0; i < write->columns.count && i < row->values.count; i++) {
        if (field_or_null == NULL ||
            strcasecmp(text_copy(scratch, write->columns.items[i]), field_or_null) == 0) {
            return row->values.items[i];
        }
    }
    return mutation->replace != NULL ? &null : NULL;
}

/* Spanner sends every type that suits a key as a string. */
static struct bytes
record_key(struct text_pool *scratch, struct bytes value, const char *field_or_null)
{
    const struct spanner_value *cell = cell_of(scratch, value, field_or_null);
    return cell != NULL ? cell->string_value : (struct bytes){0};
}

static void print_scalar(const struct spanner_value *cell, struct byte_writer *json)
{
    if (cell->has_string_value) {
        span_quote(cell->string_value, json);
    } else if (cell->has_number_value) {
        cell_print(BIGQUERY_FIELD_FLOAT, &(struct row_field){.integer = cell->number_value}, json);
    } else if (cell->has_bool_value) {
        byte_writer_text(json, cell->bool_value ? "true" : "false");
    } else {
        byte_writer_text(json, "null");
    }
}

static void print_cell(const struct spanner_value *cell, struct byte_writer *json)
{
    if (cell->list_value == NULL) {
        print_scalar(cell, json);
        return;
    }
    byte_writer_u8(json, '[');
    for (uint32_t i = 0; i < cell->list_value->values.count; i++) {
        byte_writer_text(json, i == 0 ? "" : ",");
        print_scalar(cell->list_value->values.items[i], json);
    }
    byte_writer_u8(json, ']');
}

static struct stored_field
record_field(struct text_pool *scratch, struct bytes value, const char *field)
{
    const struct spanner_value *cell = cell_of(scratch, value, field);
    if (cell == NULL) {
        return (struct stored_field){0};
    }
    struct byte_writer json = {0};
    print_cell(cell, &json); /* measures */
    byte_writer_init(&json, text_memory(scratch, json.size, 1), json.size);
    print_cell(cell, &json);
    return (struct stored_field){.data = byte_writer_view(&json),
                                 .is_numeric = cell->has_number_value};
}

/* A row is named TABLE(KEY). */
static struct bytes table_of(struct bytes resource)
{
    return words_split(&resource, '(');
}

static void add_details(struct text_pool *scratch,
                        uint16_t reason,
                        struct bytes resource,
                        struct rpc_status *status)
{
    (void)resource;
    if (reason != SPANNER_REASON_TOO_LARGE) {
        injected_status_complete(scratch, SPANNER_RETRY_DELAY, status);
    }
}

static const char *
request_note(struct text_pool *scratch, const struct port_method *method, const void *payload)
{
    struct port_texts statements = {0};
    if (method == &spanner_create_database_method) {
        statements = ((const struct spanner_create_database_request *)payload)->extra_statements;
    } else if (method == &spanner_update_database_ddl_method) {
        statements = ((const struct spanner_update_database_ddl_request *)payload)->statements;
    }
    const char *note = NULL;
    for (uint32_t i = 0; i < statements.count && i < NOTED_STATEMENTS_MAX; i++) {
        const char *ignored = spanner_ignored_ddl(statements.items[i]);
        if (ignored != NULL) {
            note = text_format(scratch,
                               "%s%s statement %u (%s)",
                               note == NULL ? method->name : note,
                               note == NULL ? ": accepted but not enforced:" : ",",
                               (unsigned)i + 1,
                               ignored);
        }
    }
    return note;
}

static const struct served_api apis[] = {
    {.name = "google.spanner.v1.Spanner"},
    {.name = "google.spanner.admin.database.v1.DatabaseAdmin"},
    {.name = "google.spanner.admin.instance.v1.InstanceAdmin"},
    {0},
};

const struct served_service served_spanner = {
    .model = &spanner_model,
    .apis = apis,
    .host_variable = "SPANNER_EMULATOR_HOST",
    .host_prefix = "",
    .default_options = "{\"sessions_deleted\": true}",
    .write_methods = "BatchWrite Commit",
    .destination_segments = 6,
    .create = spanner_creation,
    .record_key = record_key,
    .record_field = record_field,
    .updates = UPDATES_FIELDS,
    .retried_codes = PORT_CODE_BIT(PORT_ABORTED),
    .table_of = table_of,
    .request_note = request_note,
    .add_details = add_details,
};
