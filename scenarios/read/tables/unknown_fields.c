/* Removes the fields that a table lacks from its rows, as `bq load --ignore_unknown_values` does. */
#include "models/values/json_span.h"
#include "scenarios/read/tables/user_table.h"

#include <stdlib.h>

struct pruning {
    struct byte_writer kept;
    uint8_t *name; /* room for the longest key */
    size_t name_capacity;
    bool has_dropped;
};

/* NOLINTBEGIN(misc-no-recursion): valid columns are at most BIGQUERY_NESTING_MAX deep */
static void prune_object(struct pruning *pruning, struct port_list columns, struct bytes object);

static void prune_value(struct pruning *pruning, struct port_list columns, struct bytes value)
{
    if (columns.count > 0 && span_is(value, '{')) {
        prune_object(pruning, columns, value);
    } else if (columns.count > 0 && span_is(value, '[')) {
        struct bytes item;
        byte_writer_u8(&pruning->kept, '[');
        for (size_t count = 0; span_next_item(&value, &item); count++) {
            byte_writer_text(&pruning->kept, count > 0 ? "," : "");
            prune_value(pruning, span_is(item, '{') ? columns : (struct port_list){0}, item);
        }
        byte_writer_u8(&pruning->kept, ']');
    } else {
        byte_writer_bytes(&pruning->kept, value);
    }
}

static void prune_object(struct pruning *pruning, struct port_list columns, struct bytes object)
{
    struct bytes key;
    struct bytes value;
    const char *before = "";
    byte_writer_u8(&pruning->kept, '{');
    while (span_next_member(&object, &key, &value)) {
        struct byte_writer name;
        byte_writer_init(&name, pruning->name, pruning->name_capacity);
        span_unescape(key, &name);
        const uint32_t index = bigquery_find_column(columns, byte_writer_view(&name), 0);
        if (index == columns.count) {
            pruning->has_dropped = true;
            continue;
        }
        const struct bigquery_table_field_schema *column = bigquery_column(columns, index);
        byte_writer_text(&pruning->kept, before);
        byte_writer_bytes(&pruning->kept, key);
        byte_writer_u8(&pruning->kept, ':');
        prune_value(pruning, column->fields, value);
        before = ",";
    }
    byte_writer_u8(&pruning->kept, '}');
}
/* NOLINTEND(misc-no-recursion) */

enum err user_table_drop_unknown(struct reader *reader,
                                 const struct user_table *table,
                                 struct record_file *file,
                                 uint32_t *changed_count)
{
    struct sink_record *records = scenario_take(reader->memory, file->count * sizeof(*records));
    struct bytes *texts = scenario_take(reader->memory, file->count * sizeof(*texts));
    if (records == NULL || texts == NULL) {
        return reader_out_of_memory(reader);
    }
    *changed_count = 0;
    for (uint32_t i = 0; i < file->count; i++) {
        const struct bytes row = file->records[i].value;
        struct pruning pruning = {.name = malloc(row.size), .name_capacity = row.size};
        uint8_t *kept = scenario_take(reader->memory, row.size);
        if (kept == NULL || pruning.name == NULL) {
            free(pruning.name);
            return reader_out_of_memory(reader);
        }
        byte_writer_init(&pruning.kept, kept, row.size);
        if (span_parse(row).size > 0) {
            prune_object(&pruning, table->schema->fields, row);
        }
        free(pruning.name);
        records[i] = file->records[i];
        records[i].value = pruning.has_dropped ? byte_writer_view(&pruning.kept) : row;
        texts[i] = records[i].value;
        *changed_count += pruning.has_dropped ? 1 : 0;
    }
    file->records = records;
    file->texts = texts;
    return ERR_OK;
}
