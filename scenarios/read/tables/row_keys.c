/* Takes the keys of a user's rows from their stored values, as the table compares them. So ID and id
 * are one column, and two spellings of one timestamp are one key. */
#include "models/bigquery/values/cell.h"
#include "models/values/json_span.h"
#include "scenarios/read/tables/user_table.h"

#include <inttypes.h>

/* Follow a path such as customer.id through the columns and a stored row. NULL: it names no single
 * scalar. The value's number is 0 if the row has NULL there. */
static const struct bigquery_table_field_schema *
follow(struct port_list columns, const char *path, struct bytes row, struct row_field *value)
{
    for (;;) {
        const struct bytes name = {(const uint8_t *)path, strcspn(path, ".")};
        const uint32_t index = bigquery_find_column(columns, name, 0);
        if (index == columns.count ||
            bigquery_column(columns, index)->mode == BIGQUERY_FIELD_REPEATED) {
            return NULL;
        }
        const struct bigquery_table_field_schema *column = bigquery_column(columns, index);
        *value = row_find_field(row, index + 1);
        columns = bigquery_children(column);
        if (path[name.size] == '\0') {
            return columns.count == 0 ? column : NULL;
        }
        row = value->bytes;
        path += name.size + 1;
    }
}

static enum err
print_key(struct reader *reader, uint32_t type, const struct row_field *value, struct bytes *key)
{
    struct byte_writer writer = {0};
    cell_print(type, value, &writer);
    uint8_t *text = scenario_take(reader->memory, writer.size);
    if (text == NULL) {
        return reader_out_of_memory(reader);
    }
    byte_writer_init(&writer, text, writer.size);
    cell_print(type, value, &writer);
    /* An empty string keeps its quotes, since an empty key means none. */
    const struct bytes quoted = byte_writer_view(&writer);
    *key = span_raw(quoted).size > 0 ? span_raw(quoted) : quoted;
    return ERR_OK;
}

enum err user_table_set_keys(struct reader *reader,
                             const struct user_table *table,
                             const char *path,
                             struct record_file *file)
{
    struct sink_record *records = scenario_take(reader->memory, file->count * sizeof(*records));
    if (records == NULL) {
        return reader_out_of_memory(reader);
    }
    file->records = memcpy(records, file->records, file->count * sizeof(*records));
    file->has_keys = true;
    enum err err = ERR_OK;
    for (uint32_t i = 0; err == ERR_OK && i < file->count; i++) {
        struct row_field value = {0};
        const struct bigquery_table_field_schema *column =
            follow(table->schema->fields, path, table->rows[i], &value);
        if (column == NULL) {
            err = reader_say(reader,
                             ERR_INVALID,
                             path,
                             "the key must be a scalar column of the schema, and not REPEATED");
        } else if (table->rows[i].data == NULL) {
            records[i].key = records[i].value; /* it does not fit, so it changes no row */
        } else if (value.number == 0) {
            err = reader_say(
                reader, ERR_INVALID, path, "the key of record %" PRIu32 " is NULL", i + 1);
        } else {
            err = print_key(reader, column->type, &value, &records[i].key);
        }
    }
    return err;
}
