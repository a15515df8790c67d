/* The first line is a BigQuery schema and the rest are rows. Any bytes are refused in one line, or
 * give rows that each have a flaw or can be printed and written as Avro. */
#include "models/bigquery/values/row_json.h"
#include "models/values/json_span.h"
#include "scenarios/read/tables/user_table.h"
#include "sim/tests/fuzz/target.h"
#include "sinks/bigquery/file_loads/avro.h"

static void check_row(const struct bigquery_table_schema *schema, struct bytes stored)
{
    static uint8_t room[1 << 20];
    struct byte_writer writer;
    byte_writer_init(&writer, room, sizeof(room));
    row_json_print(schema->fields, stored, &writer);
    CHECK(writer.overflowed || span_is(span_parse(byte_writer_view(&writer)), '{'));
    byte_writer_init(&writer, room, sizeof(room));
    user_table_serialize(schema->fields, stored, &writer);
    if (!writer.overflowed) {
        struct byte_writer counter = {0};
        const enum err err = avro_write_row(schema, byte_writer_view(&writer), &counter);
        CHECK(err == ERR_OK);
    }
}

static enum err check_table(struct reader *reader, json_t *schema, struct bytes rows)
{
    const struct record_file_options options = {.path = "fuzz", .format = RECORD_FORMAT_ROWS};
    struct user_table table = {0};
    struct record_file file;
    struct source_log log = {0};
    enum err err = schema_file_convert(reader, schema, &table.schema);
    err = err == ERR_OK ? record_file_parse(reader, &options, rows, &file) : err;
    err = err == ERR_OK ? user_table_fill_from(reader, &table, &file, &log) : err;
    for (uint32_t i = 0; err == ERR_OK && i < log.record_count; i++) {
        const char *flaw = log.records[i].flaw_or_null;
        if (flaw == NULL) {
            check_row(table.schema, table.rows[i]);
        } else {
            CHECK(bytes_is_utf8(bytes_of_text(flaw)) && strchr(flaw, '\n') == NULL);
        }
    }
    return err == ERR_OK ? user_table_set_keys(reader, &table, "a.b", &file) : err;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const uint8_t *end = size == 0 ? NULL : memchr(data, '\n', size);
    if (end == NULL) {
        return 0;
    }
    const size_t first = (size_t)(end - data);
    struct scenario_store store = {0};
    struct scenario_fault fault;
    struct reader reader = {.name = "fuzz", .fault = &fault, .memory = &store};
    json_t *schema = json_loadb((const char *)data, first, 0, NULL);
    if (check_table(&reader, schema, (struct bytes){end, size - first}) != ERR_OK) {
        CHECK(bytes_is_utf8(bytes_of_text(fault.message)));
        CHECK(strchr(fault.message, '\n') == NULL);
    }
    json_decref(schema);
    scenario_give_all(&store);
    return 0;
}
