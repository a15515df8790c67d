/* Uses the readers of BigQuery's load jobs. What they do not support is unreadable, not damaged. */
#include "scenarios/read/records/containers.h"

#include "models/bigquery/avro.h"
#include "models/bigquery/formats/parquet.h"
#include "models/formats/csv.h"
#include "models/values/json_span.h"
#include "scenarios/read/records/typed_rows.h"
#include "sim/os/words.h"
#include "sim/os/workers.h"

#include <string.h>

/* Beyond the readers' own limits. Pages that stay untouched cost nothing. */
#define ARENA_SIZE      ((size_t)1 << 30)
#define CSV_COLUMNS_MAX 1024u
#define TOO_LARGE       "a payload with more than 1,048,576 rows or 128 MiB"

struct table {
    struct text_pool *pool;
    struct arena arena;
    struct model_scratch scratch;
    struct buffer rows;
    size_t size;
};

static void table_init(struct table *table, struct text_pool *pool)
{
    *table = (struct table){.pool = pool, .scratch = {.arena = &table->arena}};
    void *memory = workers_memory(ARENA_SIZE); /* malloc would fill it under MALLOC_PERTURB_ */
    CHECK(memory != NULL);
    arena_init(&table->arena, memory, ARENA_SIZE, ARENA_SIZE);
}

static bool is_full(const struct table *table)
{
    return table->size > PAYLOAD_SIZE_MAX ||
           BUFFER_COUNT(&table->rows, struct bytes) > PAYLOAD_ROWS_MAX;
}

struct payload containers_finish(struct text_pool *pool, struct buffer *rows)
{
    const uint32_t count = BUFFER_COUNT(rows, struct bytes);
    struct bytes *items = text_memory(pool, count + (size_t)1, sizeof(*items));
    for (uint32_t i = 0; i < count; i++) {
        items[i] = *BUFFER_AT(rows, struct bytes, i);
    }
    buffer_fini(rows);
    return count > PAYLOAD_ROWS_MAX
               ? containers_too_large(TOO_LARGE)
               : (struct payload){.kind = PAYLOAD_ROWS, .rows = {items, count}};
}

static struct payload table_finish(struct table *table)
{
    const bool is_too_large = is_full(table);
    const struct payload payload = containers_finish(table->pool, &table->rows);
    workers_memory_free(table->arena.memory, ARENA_SIZE);
    return is_too_large ? containers_too_large(TOO_LARGE) : payload;
}

/* Give room to a writer that has measured a row. False if there is none. */
static bool begin_row(struct table *table, struct byte_writer *writer)
{
    table->size += writer->size;
    if (is_full(table)) {
        return false;
    }
    byte_writer_init(writer, text_memory(table->pool, writer->size, 1), writer->size);
    *BUFFER_ADD(&table->rows, struct bytes) = (struct bytes){writer->data, writer->capacity};
    return true;
}

static bool add_stored_row(struct table *table, struct typed_file file, struct bytes row)
{
    struct byte_writer writer = {0};
    typed_rows_print(&file, row, &writer);
    if (!begin_row(table, &writer)) {
        return false;
    }
    typed_rows_print(&file, row, &writer);
    return true;
}

static enum typed_shape avro_shape(const void *context, const void *item)
{
    (void)context;
    const struct avro_column *column = item;
    return column->is_map                      ? SHAPE_MAP
           : column->is_wrapper                ? SHAPE_WRAPPER
           : column->encoding == ENCODED_FLOAT ? SHAPE_FLOAT32
                                               : SHAPE_PLAIN;
}

static enum typed_shape parquet_shape(const void *context, const void *item)
{
    const struct parquet_file *file = context;
    const struct parquet_node *node = item;
    if (node->children == NULL) {
        return file->leaves[node->first_leaf].type == PARQUET_FLOAT ? SHAPE_FLOAT32 : SHAPE_PLAIN;
    }
    return node->role == PARQUET_ROLE_PAIRS    ? SHAPE_MAP
           : node->role == PARQUET_ROLE_AROUND ? SHAPE_WRAPPER
                                               : SHAPE_PLAIN;
}

struct payload containers_read_avro(struct text_pool *pool, struct bytes data)
{
    struct table table;
    table_init(&table, pool);
    struct avro_file file = {.scratch = &table.scratch, .wraps_values = true};
    enum err err = avro_open(&file, data);
    for (bool found = true; err == ERR_OK && found;) {
        struct bytes row = {0};
        err = avro_next(&file, &row, &found);
        found = err == ERR_OK && found &&
                add_stored_row(&table, (struct typed_file){file.columns, &file, avro_shape}, row);
    }
    const struct payload payload = table_finish(&table);
    if (err == ERR_TRUNCATED) {
        return containers_fail(PAYLOAD_DAMAGED, "an Avro container that is cut off");
    }
    return err == ERR_OK ? payload
                         : containers_fail(PAYLOAD_UNREADABLE,
                                           "an Avro container that is malformed, or has a codec "
                                           "or type that sinkproof does not read");
}

struct payload containers_read_parquet(struct text_pool *pool, struct bytes data)
{
    const struct bytes magic = BYTES_LITERAL("PAR1");
    if (data.size < 2 * magic.size ||
        !bytes_equal((struct bytes){data.data + data.size - magic.size, magic.size}, magic)) {
        return containers_fail(PAYLOAD_DAMAGED, "a Parquet file without its footer");
    }
    struct table table;
    table_init(&table, pool);
    struct parquet_file file = {.scratch = &table.scratch, .takes_any_names = true};
    enum err err = parquet_open(&file, data);
    for (bool found = true; err == ERR_OK && found;) {
        struct bytes row = {0};
        err = parquet_next(&file, &row, &found);
        found =
            err == ERR_OK && found &&
            add_stored_row(&table, (struct typed_file){file.columns, &file, parquet_shape}, row);
    }
    const char *problem =
        text_format(pool, "a Parquet file (%s)", file.problem == NULL ? "" : file.problem);
    parquet_close(&file);
    const struct payload payload = table_finish(&table);
    return err == ERR_OK ? payload : containers_fail(PAYLOAD_UNREADABLE, problem);
}

/* --- CSV --------------------------------------------------------------------------------------- */

static void
print_csv_row(const struct bytes *names, const struct csv_record *record, struct byte_writer *json)
{
    byte_writer_u8(json, '{');
    for (uint32_t i = 0; i < record->count; i++) {
        span_quote(names[i], json);
        byte_writer_u8(json, ':');
        span_quote(record->fields[i].text, json);
        byte_writer_u8(json, ',');
    }
    byte_writer_text(json, "\"" PAYLOAD_UNTYPED "\":true}");
}

static bool is_header(const struct csv_record *record, const char *key_or_null)
{
    bool has_key = false;
    for (uint32_t i = 0; key_or_null != NULL && i < record->count; i++) {
        has_key |= words_equal(record->fields[i].text, key_or_null);
    }
    return has_key;
}

/* Without a header, a row that lacks its last field may leave the cell out. */
static bool fits(const struct csv_record *record, uint32_t count, bool has_header)
{
    return record->count == count || (!has_header && count > 2 && record->count == count - 1);
}

/* Any text that is offered may get here, so most are ruled out before memory is mapped for a table. */
static bool may_be_csv(struct csv_file file, const struct payload_hints *hints)
{
    struct csv_field fields[64];
    struct csv_record record = {.fields = fields, .capacity = ARRAY_COUNT(fields)};
    if (!csv_next(&file, NULL, &record) || record.problem != CSV_SOUND) {
        return false;
    }
    const char *key = hints->key_or_null;
    return record.count > record.capacity || fits(&record, hints->column_count, false) ||
           is_header(&record, key) || (key != NULL && strchr(key, '"') != NULL);
}

/* False unless every record has a cell for each column. */
static bool read_csv(struct table *table,
                     struct csv_file file,
                     const struct payload_hints *hints,
                     bool *has_header)
{
    struct csv_record record = {
        .fields = SCRATCH_NEW(&table->scratch, struct csv_field, CSV_COLUMNS_MAX),
        .capacity = CSV_COLUMNS_MAX,
    };
    struct bytes *names = SCRATCH_NEW(&table->scratch, struct bytes, CSV_COLUMNS_MAX);
    if (!csv_next(&file, &table->scratch, &record) || record.count > CSV_COLUMNS_MAX ||
        record.problem != CSV_SOUND) {
        return false;
    }
    *has_header = is_header(&record, hints->key_or_null);
    const uint32_t count = *has_header ? record.count : hints->column_count;
    if (count > CSV_COLUMNS_MAX || !fits(&record, count, *has_header)) {
        return false;
    }
    for (uint32_t i = 0; i < count; i++) {
        names[i] = *has_header ? record.fields[i].text : bytes_of_text(hints->columns[i]);
    }
    for (bool found = !*has_header || csv_next(&file, &table->scratch, &record); found;
         found = csv_next(&file, &table->scratch, &record)) {
        if (record.problem != CSV_SOUND || !fits(&record, count, *has_header)) {
            return false;
        }
        struct byte_writer writer = {0};
        print_csv_row(names, &record, &writer);
        if (!begin_row(table, &writer)) {
            break;
        }
        print_csv_row(names, &record, &writer);
    }
    return true;
}

struct payload
containers_read_csv(struct text_pool *pool, struct bytes data, const struct payload_hints *hints)
{
    static const uint8_t delimiters[] = {',', '\t', ';', '|'};
    for (size_t i = 0; i < ARRAY_COUNT(delimiters) && memchr(data.data, 0, data.size) == NULL;
         i++) {
        const struct csv_file file = {.rest = data,
                                      .delimiter = {&delimiters[i], 1},
                                      .quote = '"',
                                      .allows_quoted_newlines = true};
        if (!may_be_csv(file, hints)) {
            continue;
        }
        struct table table;
        bool has_header = false;
        table_init(&table, pool);
        const bool is_csv = read_csv(&table, file, hints, &has_header);
        struct payload payload = table_finish(&table);
        if (is_csv) {
            payload.is_guess = !has_header;
            return payload;
        }
    }
    return containers_fail(PAYLOAD_UNREADABLE, "a payload in an unknown format");
}

struct payload containers_too_large(const char *problem)
{
    return (struct payload){.kind = PAYLOAD_UNREADABLE, .problem = problem, .is_too_large = true};
}
