/* Writes a user's table as the BigQuery sinks send it, for compare.py to read with other libraries.
 *
 * Usage: encode_rows SCHEMA ROWS
 * Prints lines of hex: the DescriptorProto, the Avro header, and for each row its protobuf message
 * and its Avro block. */
#include "scenarios/read/load/record_file.h"
#include "scenarios/read/tables/user_table.h"
#include "sinks/bigquery/file_loads/avro.h"
#include "sinks/bigquery/schema.h"

#define BUFFER_SIZE ((size_t)8 << 20)

static const uint8_t marker[AVRO_SYNC_SIZE] = "sinkproof-avro-";

static struct byte_writer writer_of(size_t buffer)
{
    static uint8_t buffers[2][BUFFER_SIZE];
    struct byte_writer writer;
    byte_writer_init(&writer, buffers[buffer], BUFFER_SIZE);
    return writer;
}

static void print_hex(const struct byte_writer *writer)
{
    CHECK(!writer->overflowed);
    for (size_t i = 0; i < writer->size; i++) {
        (void)printf("%02x", writer->data[i]);
    }
    (void)putchar('\n');
}

static void print_schema(const struct bigquery_table_schema *table)
{
    const struct allocator heap = allocator_of_malloc();
    struct bigquery_schema schema = {0};
    struct byte_writer writer = writer_of(0);
    port_encode(&bigquery_table_schema_message, table, &writer);
    const enum err err = bigquery_schema_read(&schema, &heap, byte_writer_view(&writer), 1);
    CHECK(err == ERR_OK);
    writer = writer_of(1);
    port_encode(&bigquery_descriptor_message, &schema.descriptor, &writer);
    print_hex(&writer);
    bigquery_schema_release(&schema, &heap);
    writer = writer_of(0);
    avro_write_header(table, marker, &writer);
    print_hex(&writer);
}

static void print_row(const struct bigquery_table_schema *table, struct bytes stored)
{
    struct byte_writer message = writer_of(0);
    struct byte_writer datum = writer_of(1);
    user_table_serialize(table->fields, stored, &message);
    print_hex(&message);
    const enum err err = avro_write_row(table, byte_writer_view(&message), &datum);
    CHECK(err == ERR_OK);
    struct byte_writer block = writer_of(0);
    avro_write_block(1, byte_writer_view(&datum), marker, &block);
    print_hex(&block);
}

int main(int argc, char **argv)
{
    struct scenario_store store = {0};
    struct scenario_fault fault = {"usage: encode_rows SCHEMA ROWS"};
    struct reader reader = {.fault = &fault, .memory = &store};
    const struct record_file_options options = {.path = argv[argc - 1]};
    struct record_file file;
    struct user_table table = {0};
    struct source_log log;
    if (argc != 3 ||
        schema_file_load(&reader, argv[1], (struct bytes){0}, &table.schema, NULL) != ERR_OK ||
        user_table_read(&reader, &table, &options, &file, &log) != ERR_OK) {
        (void)fprintf(stderr, "%s\n", fault.message);
        return 2;
    }
    user_table_warn(&log, stderr);
    print_schema(table.schema);
    for (uint32_t i = 0; log.flawed_count == 0 && i < table.row_count; i++) {
        print_row(table.schema, table.rows[i]);
    }
    scenario_give_all(&store);
    return log.flawed_count > 0;
}
