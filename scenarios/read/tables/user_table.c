/* The expected rows come straight from the user's JSON, not through protobuf or Avro, so a sink that
 * converts a value wrongly stores another row. */
#include "scenarios/read/tables/user_table.h"

#include "models/bigquery/values/row_json.h"
#include "scenarios/read/load/record_index.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdlib.h>

#define NOW_MICROS   INT64_C(1767225600000000) /* 2026-01-01, for defaults of missing keys */
#define FLAWS_LISTED 10u

/* Working memory for one row. A short string such as "" can take a whole aligned allocation. */
#define WORK_BASE     ((size_t)4 << 20)
#define WORK_PER_BYTE 16u

static bool take_room(struct scenario_store *memory, struct byte_writer *writer)
{
    const size_t size = writer->size;
    uint8_t *data = scenario_take(memory, size + 1);
    byte_writer_init(writer, data, data == NULL ? 0 : size);
    return data != NULL;
}

/* The text goes to terminals, and its field names are the user's. NULL: no memory. */
static const char *flaw_of(struct scenario_store *memory, const struct field_error *error)
{
    struct byte_writer writer = {0};
    field_error_write(error, &writer);
    if (!take_room(memory, &writer)) {
        return NULL;
    }
    field_error_write(error, &writer);
    for (size_t i = 0; i < writer.size; i++) {
        writer.data[i] = writer.data[i] < ' ' || writer.data[i] == 0x7f ? '?' : writer.data[i];
    }
    return (const char *)writer.data;
}

/* False: no memory. */
static bool convert(struct scenario_store *memory,
                    struct arena *arena,
                    struct port_list columns,
                    struct source_record *record,
                    struct bytes *row)
{
    struct model_scratch scratch = {.arena = arena};
    struct row_parser parser = {.scratch = &scratch, .now = NOW_MICROS};
    struct byte_writer writer = {0};
    arena_reset(arena);
    bool fits = row_json_parse(&parser, columns, record->record.value, &writer);
    if (fits) {
        scratch_reset(&scratch);
        if (!take_room(memory, &writer)) {
            return false;
        }
        fits = row_json_parse(&parser, columns, record->record.value, &writer);
    }
    if (fits) {
        *row = byte_writer_view(&writer);
        return true;
    }
    record->traits = RECORD_POISON_SERIALIZER;
    record->flaw_or_null = flaw_of(memory, &parser.error);
    return record->flaw_or_null != NULL;
}

static bool
convert_all(struct scenario_store *memory, struct user_table *table, struct source_record *records)
{
    size_t longest = 0;
    for (uint32_t i = 0; i < table->row_count; i++) {
        longest = records[i].record.value.size > longest ? records[i].record.value.size : longest;
    }
    const size_t size = WORK_BASE + WORK_PER_BYTE * longest;
    void *work = longest < SIZE_MAX / WORK_PER_BYTE / 2 ? malloc(size) : NULL;
    if (work == NULL) {
        return false;
    }
    struct arena arena;
    bool ok = true;
    arena_init(&arena, work, size, size);
    for (uint32_t i = 0; ok && i < table->row_count; i++) {
        ok = convert(memory, &arena, table->schema->fields, &records[i], &table->rows[i]);
    }
    free(work);
    return ok;
}

enum err user_table_fill(struct reader *reader, struct user_table *table, struct source_log *log)
{
    struct source_record *records =
        scenario_take(reader->memory, log->record_count * sizeof(*records));
    table->row_count = log->record_count;
    table->rows = scenario_take(reader->memory, log->record_count * sizeof(table->rows[0]));
    if (records == NULL || table->rows == NULL) {
        return reader_out_of_memory(reader);
    }
    log->records = memcpy(records, log->records, log->record_count * sizeof(*records));
    if (!convert_all(reader->memory, table, records)) {
        return reader_out_of_memory(reader);
    }
    struct record_index seen = {0};
    const enum err err = record_index_init(reader, log->record_count, &seen);
    for (uint32_t i = 0; err == ERR_OK && i < log->record_count; i++) {
        const uint64_t digest = digest_bytes(table->rows[i]);
        if (records[i].flaw_or_null != NULL) {
            log->flawed_count++;
        } else if (!record_index_add(&seen, digest, i + 1)) {
            const struct source_record *first = &records[record_index_find(&seen, digest) - 1];
            records[i].record.value = first->record.value;
            records[i].digest = first->digest;
            records[i].traits = first->traits;
            log->equal_payloads = true;
        }
    }
    return err;
}

enum err user_table_fill_from(struct reader *reader,
                              struct user_table *table,
                              const struct record_file *file,
                              struct source_log *log)
{
    struct source_record *records = scenario_take(reader->memory, file->count * sizeof(*records));
    if (records == NULL) {
        return reader_out_of_memory(reader);
    }
    for (uint32_t i = 0; i < file->count; i++) {
        records[i].record = file->records[i];
    }
    *log = (struct source_log){.records = records, .record_count = file->count};
    return user_table_fill(reader, table, log);
}

enum err user_table_read(struct reader *reader,
                         struct user_table *table,
                         const struct record_file_options *options,
                         struct record_file *file,
                         struct source_log *log)
{
    struct record_file_options rows = *options;
    rows.schema_or_null = table->schema;
    struct reader of_file = *reader;
    of_file.name = options->path;
    enum err err = record_file_read(reader, &rows, file);
    if (err == ERR_OK && table->ignores_unknown) {
        err = user_table_drop_unknown(&of_file, table, file, &table->rows_with_unknown);
    }
    err = err == ERR_OK ? user_table_fill_from(&of_file, table, file, log) : err;
    if (err == ERR_OK && !table->ignores_unknown && log->flawed_count > 0) {
        struct record_file pruned = *file;
        err = user_table_drop_unknown(&of_file, table, &pruned, &table->rows_with_unknown);
    }
    return err == ERR_OK && file->key_or_null != NULL
               ? user_table_set_keys(&of_file, table, file->key_or_null, file)
               : err;
}

/* NOLINTNEXTLINE(misc-no-recursion): valid columns are at most BIGQUERY_NESTING_MAX deep */
void user_table_serialize(struct port_list columns, struct bytes stored, struct byte_writer *writer)
{
    struct byte_reader reader;
    struct row_field field;
    byte_reader_init(&reader, stored);
    while (row_read_field(&reader, &field)) {
        const struct bigquery_table_field_schema *column =
            bigquery_column(columns, (uint32_t)field.number - 1);
        if (bigquery_children(column).count > 0) {
            const size_t start = row_begin_message(writer, field.number);
            user_table_serialize(bigquery_children(column), field.bytes, writer);
            row_end_message(writer, start);
            continue;
        }
        if (column->type == BIGQUERY_FIELD_DATETIME || column->type == BIGQUERY_FIELD_TIME) {
            field.integer =
                civil_pack((int64_t)field.integer, column->type == BIGQUERY_FIELD_DATETIME);
        }
        row_write_field(writer, &field);
    }
}

void user_table_warn(const struct source_log *log, FILE *file)
{
    if (log->flawed_count == 0) {
        return;
    }
    (void)fprintf(
        file,
        "sinkproof: warning: rows that do not fit the schema go to the failure policy (%" PRIu32
        " of %" PRIu32 "):\n",
        log->flawed_count,
        log->record_count);
    for (uint32_t i = 0, listed = 0; i < log->record_count && listed < FLAWS_LISTED; i++) {
        if (log->records[i].flaw_or_null != NULL) {
            (void)fprintf(file, "  record %" PRIu32 ": %s\n", i + 1, log->records[i].flaw_or_null);
            listed++;
        }
    }
    if (log->flawed_count > FLAWS_LISTED) {
        (void)fprintf(file, "  and %" PRIu32 " more\n", log->flawed_count - FLAWS_LISTED);
    }
}
