/* Keys and expectations. */
#include "sim/serve/records.h"

#include "scenarios/read/load/record_file.h"
#include "scenarios/read/load/scenario_reader.h"
#include "scenarios/read/records/fields.h"
#include "scenarios/read/text_file.h"
#include "sim/os/words.h"

#include <inttypes.h>

/* A later version has the key of the first, then a NUL and its number in four bytes. */
#define VERSION_SUFFIX_SIZE 5u
#define EXPECTED_SIZE_MAX   ((size_t)512 << 20)

void records_init(struct records *records, const struct allocator *allocator)
{
    *records = (struct records){0};
    map_init(&records->ids, allocator);
    map_init(&records->last_versions, allocator);
}

void records_fini(struct records *records)
{
    map_fini(&records->ids);
    map_fini(&records->last_versions);
    buffer_fini(&records->items);
    buffer_fini(&records->members);
    buffer_fini(&records->expected);
    buffer_fini(&records->checkpoints);
    text_pool_fini(&records->rows);
}

record_id records_intern(struct records *records, struct bytes key)
{
    uint64_t id = 0;
    if (map_get(&records->ids, key, &id)) {
        return (record_id)id;
    }
    if (map_set(&records->ids, key, records->ids.count + 1) != ERR_OK) {
        return 0;
    }
    *BUFFER_ADD(&records->items, struct served_record) = (struct served_record){0};
    return records->ids.count;
}

void records_arrive(struct records *records, record_id id, uint32_t request)
{
    struct served_record *record = records_at(records, id);
    if (record->last_request == 0 || record->next != 0) {
        records->arrived_count++;
        records->last_request_size =
            request == records->last_request ? records->last_request_size + 1 : 1;
        records->last_request = request;
        if (records->last_request_size > records->largest_request) {
            records->largest_request = records->last_request_size;
        }
    }
    record->last_request = request;
}

record_id records_find_expected(const struct records *records, struct bytes key)
{
    uint64_t id = 0;
    return map_get(&records->ids, key, &id) && records_at(records, (record_id)id)->is_expected
               ? (record_id)id
               : 0;
}

struct bytes *records_keys(const struct records *records, struct text_pool *pool)
{
    struct bytes *keys = text_memory(pool, records->ids.count + (size_t)1, sizeof(*keys));
    struct bytes key = {0};
    uint64_t id = 0;
    for (uint32_t cursor = 0; map_next(&records->ids, &cursor, &key, &id);) {
        keys[id] = key;
    }
    return keys;
}

const char *
records_label(const struct records *records, record_id id, struct bytes key, struct text_pool *pool)
{
    const struct served_record *record = records_at(records, id);
    uint32_t version = record->next != 0;
    if (record->is_later_version) {
        key.size -= VERSION_SUFFIX_SIZE;
        version = bytes_u32_be(key.data + key.size + 1);
    }
    return text_format(pool,
                       "\"%s\"%s",
                       words_printable(pool, key),
                       version == 0 ? "" : text_format(pool, " (version %" PRIu32 ")", version));
}

const char *records_name(const struct records *records, record_id id, struct text_pool *pool)
{
    struct text_pool scratch = {0};
    const char *name =
        text_format(pool,
                    "record %s",
                    records_label(records, id, records_keys(records, &scratch)[id], &scratch));
    text_pool_fini(&scratch);
    return name;
}

bool records_read_file(struct text_pool *pool, const char *path_or_null, struct bytes *content)
{
    struct text_file text;
    if (path_or_null == NULL) {
        return true;
    }
    if (text_file_read(path_or_null, EXPECTED_SIZE_MAX, &text) != ERR_OK) {
        (void)fprintf(stderr, "sinkproof: --expect %s: %s\n", path_or_null, text.problem);
        return false;
    }
    *content = (struct bytes){(const uint8_t *)text_copy(pool, text_file_bytes(&text)), text.size};
    text_file_fini(&text);
    return true;
}

/* 0 when there is no room. */
static record_id
add_version(struct records *records, record_id first, struct bytes key, struct text_pool *scratch)
{
    const struct bytes name = {(const uint8_t *)&first, sizeof(first)};
    uint64_t last = (UINT64_C(1) << 32) | first; /* its number, and its id */
    (void)map_get(&records->last_versions, name, &last);
    const uint32_t number = (uint32_t)(last >> 32) + 1;
    struct byte_writer writer;
    byte_writer_init(&writer,
                     text_memory(scratch, key.size + VERSION_SUFFIX_SIZE, 1),
                     key.size + VERSION_SUFFIX_SIZE);
    byte_writer_bytes(&writer, key);
    byte_writer_u8(&writer, 0);
    byte_writer_u32_be(&writer, number);
    const record_id id = records_intern(records, byte_writer_view(&writer));
    if (id == 0 || map_set(&records->last_versions, name, (uint64_t)number << 32 | id) != ERR_OK) {
        return 0;
    }
    records_at(records, (record_id)last)->next = id;
    records_at(records, id)->is_later_version = true;
    records_at(records, id)->may_be_dropped = records_at(records, first)->mark != ROW_VALID;
    records->later_version_count++;
    return id;
}

/* `files` has the same records once for each field of the key. */
static struct bytes key_at(const struct records *records,
                           const struct record_file *files,
                           uint32_t index,
                           struct text_pool *scratch)
{
    struct bytes fields[KEY_FIELDS_MAX] = {{0}};
    for (size_t i = 0; i < records->key.count; i++) {
        fields[i] = files[i].records[index].key;
    }
    return records->key.count == 0 ? files[0].records[index].value
                                   : keys_join(scratch, fields, records->key.count);
}

/* False when there is no room. */
static bool expect_one(struct records *records, const struct record_file *files, uint32_t index)
{
    const struct bytes row = files[0].records[index].value;
    struct text_pool scratch = {0};
    const struct bytes key = key_at(records, files, index, &scratch);
    record_id id = records_intern(records, key);
    if (id != 0 && records_at(records, id)->is_expected) {
        id = add_version(records, id, key, &scratch);
    }
    text_pool_fini(&scratch);
    if (id == 0) {
        return false;
    }
    struct served_record *record = records_at(records, id);
    record->is_expected = true;
    if (records->keeps_rows || records->key.count > 0) {
        record->row = text_copy(&records->rows, row);
    }
    record->is_delete = (files[0].is_changelog && files[0].records[index].change == SINK_DELETE) ||
                        (records->key.count > 0 && fields_mark_delete(row));
    records->has_deletes |= record->is_delete;
    *BUFFER_ADD(&records->expected, record_id) = id;
    return true;
}

static enum err read_files(const struct records *records,
                           struct reader *reader,
                           struct bytes content,
                           struct record_file *files)
{
    struct text_pool scratch = {0};
    const char *compared = "";
    for (size_t i = 0; i < records->compared.count; i++) {
        compared = text_format(&scratch, "%s%s ", compared, records->compared.items[i].name);
    }
    enum err err = ERR_OK;
    for (size_t i = 0; err == ERR_OK && (i == 0 || i < records->key.count); i++) {
        const struct record_file_options options = {
            .path = reader->name,
            .finds_changes = records->reads_changes,
            .data_fields_or_null = records->reads_changes ? compared : NULL,
            .key_or_null = records->key.count == 0 ? NULL : records->key.items[i].name};
        err = record_file_parse(reader, &options, content, &files[i]);
        if (err == ERR_OK && files[i].count != files[0].count) {
            err = reader_say(
                reader,
                ERR_INVALID,
                "",
                "an update changes a key of several fields; give it as a delete and an insert");
        }
    }
    text_pool_fini(&scratch);
    if (err == ERR_OK && !files[0].has_keys) {
        return reader_say(
            reader, ERR_INVALID, "", "name the field that identifies a record with --key");
    }
    for (uint32_t i = 0; err == ERR_OK && i < files[0].count; i++) {
        if (files[0].records[i].value.size == 0) {
            return reader_say(reader, ERR_INVALID, "", "record %" PRIu32 " is empty", i + 1);
        }
    }
    return err;
}

enum err records_expect(struct records *records,
                        struct bytes content,
                        const char *name,
                        struct scenario_fault *fault)
{
    struct scenario_store memory = {0};
    struct reader reader = {.name = name, .fault = fault, .memory = &memory};
    struct record_file files[KEY_FIELDS_MAX] = {{0}};
    enum err err = read_files(records, &reader, content, files);
    for (uint32_t i = 0; err == ERR_OK && i < files[0].count; i++) {
        err = expect_one(records, files, i) ? ERR_OK : reader_out_of_memory(&reader);
    }
    scenario_give_all(&memory);
    return err;
}

enum err records_mark(struct records *records,
                      const struct served_declarations *declared,
                      struct scenario_fault *fault)
{
    struct scenario_store memory = {0};
    struct text_pool scratch = {0};
    enum err err = ERR_OK;
    for (enum row_mark mark = ROW_BAD; err == ERR_OK && mark < ROW_MARK_COUNT; mark++) {
        struct reader reader = {
            .name = served_declarations_flag(mark), .fault = fault, .memory = &memory};
        struct record_file files[KEY_FIELDS_MAX] = {{0}};
        if (declared->rows[mark].size > 0) {
            err = read_files(records, &reader, declared->rows[mark], files);
        }
        for (uint32_t i = 0; err == ERR_OK && i < files[0].count; i++) {
            const record_id id = records_intern(records, key_at(records, files, i, &scratch));
            if (id == 0) {
                err = reader_out_of_memory(&reader);
            } else {
                records_at(records, id)->mark = (uint8_t)mark;
                records_at(records, id)->may_be_dropped = true;
            }
        }
    }
    text_pool_fini(&scratch);
    scenario_give_all(&memory);
    return err;
}

void records_cover(struct records *records, record_id id)
{
    struct served_record *record = records_at(records, id);
    if (record->covered_rank == 0) {
        record->covered_rank = ++records->covered_count;
    }
}
