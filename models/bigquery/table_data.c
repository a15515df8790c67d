/* What is kept of a row, and tabledata.list, by which a real client reads rows back. A simulated run
 * keeps only the digest of a row and whose record it is. */
#include "models/bigquery/state.h"
#include "models/bigquery/values/cell.h"
#include "models/bigquery/values/row_json.h"
#include "models/clause_probe.h"
#include "models/freedoms.h"
#include "sim/core/outputs.h"

#define NUMERIC_NAMES_MAX 4096u /* bytes; further columns are compared as text */
#define PAGE_ROWS_MAX     10000u
#define PAGE_BYTES_MAX    (UINT64_C(10) << 20)

static struct bytes
json_of(struct model_scratch *scratch, struct port_list columns, struct bytes stored)
{
    struct byte_writer writer = {0};
    row_json_print(columns, stored, &writer);
    byte_writer_init(&writer, scratch_take(scratch, writer.size), writer.size);
    row_json_print(columns, stored, &writer);
    return byte_writer_view(&writer);
}

/* A row that is not empty, with the member BIGQUERY_NUMERIC_COLUMNS if it needs one. */
static struct bytes
with_numeric_columns(struct model_scratch *scratch, struct port_list columns, struct bytes json)
{
    struct bytes names = {0};
    for (uint32_t i = 0; i < columns.count; i++) {
        const struct bigquery_table_field_schema *column = bigquery_column(columns, i);
        if ((column->type == BIGQUERY_FIELD_FLOAT || cell_scale(column->type) > 0) &&
            bigquery_is_identifier(column->name) && names.size < NUMERIC_NAMES_MAX) {
            names = scratch_join(
                scratch, names, scratch_join(scratch, column->name, BYTES_LITERAL(" ")));
        }
    }
    return names.size == 0 ? json
                           : scratch_format(scratch,
                                            "%.*s,\"" BIGQUERY_NUMERIC_COLUMNS "\":\"%.*s\"}",
                                            (int)json.size - 1,
                                            (const char *)json.data,
                                            (int)names.size - 1,
                                            (const char *)names.data);
}

/* So that a report can name the field that is wrong. */
static void keep_stray(struct bigquery *state, uint64_t digest, struct bytes json)
{
    struct world_stray *stray = bigquery_take(state, sizeof(*stray));
    *stray = (struct world_stray){state->env.world->strays, digest, bigquery_keep(state, json)};
    state->env.world->strays = stray;
}

struct table_row
bigquery_row_of(struct bigquery *state, struct port_list columns, struct bytes stored)
{
    if (!state->env.world->served) {
        const struct bytes value = stored.size == 0 ? BIGQUERY_NULL_ROW : stored;
        const struct model_content content = model_content_of(&state->env, value);
        if (content.record == 0 && state->env.input_or_null != NULL) {
            keep_stray(state, content.digest, json_of(&state->scratch, columns, stored));
        }
        return (struct table_row){.content = content};
    }
    struct row_details *details = bigquery_take(state, sizeof(*details));
    struct bytes *json = &details->json;
    details->ingested = state->converter.now;
    struct model_scratch scratch = {.arena = state->scratch.arena};
    *json = json_of(&scratch, columns, stored);
    *json = bigquery_keep(
        state, stored.size == 0 ? *json : with_numeric_columns(&scratch, columns, *json));
    scratch_reset(&scratch);
    return (struct table_row){model_content_of(&state->env, *json), details};
}

/* Few tables are ever read by a statement, so rows are kept in one form until then. */
struct bytes
bigquery_stored_row(struct bigquery *state, struct port_list columns, struct row_details *row)
{
    if (row->stored_for != columns.items) {
        struct model_scratch scratch = {.arena = state->scratch.arena};
        struct row_parser parser = {.scratch = &scratch,
                                    .ignores_unknown = true,
                                    .takes_json_as_text = true,
                                    .is_printed = true};
        struct bytes stored = {0};
        /* Only the placeholders of table_rows, and rows of a table that was replaced, do not fit. */
        (void)row_json_store(&parser, columns, row->json, &stored);
        row->stored = bigquery_keep(state, stored);
        row->stored_for = columns.items;
        scratch_reset(&scratch);
    }
    return row->stored;
}

bool bigquery_rejects_row(struct bigquery *state,
                          const struct table *table,
                          struct bytes stored,
                          struct field_error *error)
{
    if (!outputs_may_reject(&state->env)) {
        return false;
    }
    const struct row_details *row = bigquery_row_of(state, table->columns, stored).details_or_null;
    CHECK(row != NULL);
    if (!outputs_rejects(
            &state->env, world_resource_name(state->env.world, table->resource), row->json)) {
        return false;
    }
    CLAUSE_APPLIES("BQW-17");
    const struct bigquery_table_field_schema *column =
        table->columns.items[table->columns.count - 1];
    *error = (struct field_error){
        .problem = "the value is not valid for the column", .path = {column->name}, .depth = 1};
    return true;
}

struct page {
    struct bytes *rows;
    uint32_t count;
    uint32_t capacity;
    uint64_t bytes;
};

static bool add_to_page(struct page *page, const struct table_row *row)
{
    if (page->count == page->capacity || page->bytes >= PAGE_BYTES_MAX) {
        return false;
    }
    page->rows[page->count] = row->details_or_null->json;
    page->bytes += page->rows[page->count++].size;
    return true;
}

/* Appended rows come first, then those that have a primary key. */
struct bigquery_table_data bigquery_page_of(struct bigquery *state,
                                            const struct table *table,
                                            uint64_t start,
                                            uint32_t count_max)
{
    const bool is_limited = count_max > 0 && count_max < PAGE_ROWS_MAX;
    struct page page = {.capacity = is_limited ? count_max : PAGE_ROWS_MAX};
    page.rows = SCRATCH_NEW(&state->scratch, struct bytes, page.capacity);
    uint64_t total = table->rows.count;
    uint64_t next = start;
    while (next < total && add_to_page(&page, &table->rows.items[next])) {
        next++;
    }
    for (const struct keyed_row *keyed = table->keys; keyed != NULL; keyed = keyed->next) {
        if (keyed->present && total++ >= start) {
            (void)add_to_page(&page, &keyed->row);
        }
    }
    return (struct bigquery_table_data){
        .total_rows = total, .rows = {page.rows, page.count}, .schema = &table->schemas->schema};
}

void bigquery_list_table_data(struct bigquery *state,
                              const struct model_request *request,
                              struct model_replies *replies)
{
    const struct bigquery_list_table_data_request *list = request->payload;
    const struct bigquery_table_reference reference = {
        list->project_id, list->dataset_id, list->table_id};
    if (!state->env.world->served) {
        (void)model_fail(replies, PORT_UNIMPLEMENTED, "rows are kept only by `sinkproof serve`");
        return;
    }
    struct table *table = bigquery_find_table(state, &reference, request, replies);
    struct partition partition;
    if (table == NULL ||
        !bigquery_accepts(state,
                          bigquery_read_decorator(state, table, list->table_id, &partition),
                          request,
                          replies)) {
        return;
    }
    struct table part = {.schemas = table->schemas};
    for (uint32_t i = 0; partition.is_set && i < table->rows.count; i++) {
        if (bigquery_is_in_partition(
                state, table, table->rows.items[i].details_or_null, partition)) {
            bigquery_contents_add(state, &part.rows, table->rows.items[i]);
        }
    }
    struct bigquery_table_data *data = scratch_take(&state->scratch, sizeof(*data));
    *data = bigquery_page_of(
        state, partition.is_set ? &part : table, list->start_index, list->max_results);
    data->rows.count = freedom_draw(&state->env, data->rows.count).count;
    bigquery_contents_release(state, &part.rows);
    model_reply(replies, PORT_OK, data);
}
