/* Any bytes are a container of Avro or an error; and rows that the sink writes are those that the model
 * reads, the same as if they had been appended. The first byte picks which: even, and the rest is a file;
 * odd, and the rest makes a schema and rows. */
#include "models/bigquery/avro.h"
#include "models/bigquery/values/binding.h"
#include "models/bigquery/values/row_json.h"
#include "sim/tests/fuzz/target.h"
#include "sinks/bigquery/file_loads/avro.h"
#include "sinks/bigquery/schema.h"

#include <stdlib.h>

#define COLUMNS_MAX   8u
#define ROW_SIZE_MAX  64u
#define FILE_SIZE_MAX 32768u
#define MEMORY_SIZE   ((size_t)1 << 28)

/* --- any bytes ----------------------------------------------------------------------------------- */

static void read_all(struct model_scratch *scratch, struct bytes source)
{
    struct avro_file file = {.scratch = scratch};
    struct bytes row = {0};
    bool found = true;
    enum err err = avro_open(&file, source);
    while (err == ERR_OK && found) {
        struct byte_writer nowhere = {0};
        row_json_print(file.columns, row, &nowhere);
        err = avro_next(&file, &row, &found);
    }
    CHECK(err == ERR_OK || err == ERR_INVALID || err == ERR_TRUNCATED);
}

/* --- what was written ----------------------------------------------------------------------------- */

/* A schema of the first bytes; names are letters. A record has the columns before it. */
static struct bytes make_schema(struct model_scratch *scratch, struct byte_reader *reader)
{
    static const uint8_t names[] = "abcdefgh";
    static const struct bigquery_field_element_type element = {BIGQUERY_FIELD_DATE};
    struct bigquery_table_field_schema fields[COLUMNS_MAX];
    const void *items[COLUMNS_MAX];
    const uint32_t count = 1 + byte_reader_u8(reader) % COLUMNS_MAX;
    for (uint32_t i = 0; i < count; i++) {
        const uint8_t byte = byte_reader_u8(reader);
        const uint32_t type = 1u + byte % (BIGQUERY_FIELD_TYPE_END - (i == 0 ? 2u : 1u));
        fields[i] = (struct bigquery_table_field_schema){
            .name = {names + i, 1},
            .type = type,
            .mode = byte / 16u % BIGQUERY_FIELD_MODE_END,
            .fields = {items, type == BIGQUERY_FIELD_RECORD ? i : 0},
            .range_element_type = type == BIGQUERY_FIELD_RANGE ? &element : NULL,
        };
        items[i] = &fields[i];
    }
    return scratch_encode(
        scratch, &bigquery_table_schema_message, &(struct bigquery_table_schema){{items, count}});
}

static void
check_row(struct model_scratch *scratch, const struct bigquery_schema *schema, struct bytes row)
{
    static const uint8_t sync[AVRO_SYNC_SIZE] = "sync";
    const struct port_list columns = schema->table->fields;
    struct binder binder = {.scratch = scratch, .descriptor = schema->proto.proto_descriptor};
    struct binding *binding = binding_of_descriptor(&binder, columns, columns);
    struct converter converter = {.scratch = {.arena = scratch->arena}};
    struct byte_writer data;
    struct byte_writer whole;
    struct bytes appended = {0};
    CHECK(binder.fit == SCHEMA_FITS);
    const bool is_appended = binding_convert(binding, &converter, row, &appended);
    appended = scratch_join(scratch, appended, (struct bytes){0});
    byte_writer_init(&data, scratch_take(scratch, FILE_SIZE_MAX), FILE_SIZE_MAX);
    byte_writer_init(&whole, scratch_take(scratch, FILE_SIZE_MAX), FILE_SIZE_MAX);
    if (avro_write_row(schema->table, row, &data) == ERR_OK) {
        struct avro_file file = {.scratch = scratch};
        struct bytes loaded = {0};
        bool found = false;
        avro_write_header(schema->table, sync, &whole);
        avro_write_block(1, byte_writer_view(&data), sync, &whole);
        CHECK(avro_open(&file, byte_writer_view(&whole)) == ERR_OK);
        binding = binding_of_file(scratch,
                                  (struct file_columns){columns, columns, file.columns, false},
                                  &(struct field_error){0});
        CHECK(binding != NULL);
        const bool is_loaded = avro_next(&file, &loaded, &found) == ERR_OK &&
                               binding_convert(binding, &converter, loaded, &loaded);
        CHECK(is_loaded == is_appended);
        CHECK(!is_loaded || bytes_equal(loaded, appended));
    }
    scratch_reset(&converter.scratch);
    scratch_reset(scratch);
}

static void check_written(struct model_scratch *scratch, struct bytes source)
{
    const struct allocator allocator = allocator_of_malloc();
    struct bigquery_schema schema = {.version = 0};
    struct byte_reader reader;
    byte_reader_init(&reader, source);
    CHECK(bigquery_schema_read(&schema, &allocator, make_schema(scratch, &reader), 1) == ERR_OK);
    while (byte_reader_left(&reader) > 0) {
        const size_t wanted = byte_reader_u8(&reader) % ROW_SIZE_MAX;
        const size_t left = byte_reader_left(&reader);
        check_row(scratch, &schema, byte_reader_bytes(&reader, wanted < left ? wanted : left));
    }
    bigquery_schema_release(&schema, &allocator);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static max_align_t memory[MEMORY_SIZE / sizeof(max_align_t)];
    struct arena arena;
    struct model_scratch scratch = {.arena = &arena};
    if (size == 0) {
        return 0;
    }
    arena_init(&arena, memory, sizeof(memory), sizeof(memory));
    /* A copy of exactly this size, so that a read past the end shows. */
    uint8_t *copy = malloc(size > 1 ? size - 1 : 1);
    CHECK(copy != NULL);
    memcpy(copy, data + 1, size - 1);
    if (data[0] % 2 == 0) {
        read_all(&scratch, (struct bytes){copy, size - 1});
    } else {
        check_written(&scratch, (struct bytes){copy, size - 1});
    }
    free(copy);
    return 0;
}
