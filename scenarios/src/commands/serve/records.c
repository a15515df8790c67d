/* Keys and expectations. */
#include "scenarios/src/commands/serve/records.h"

#include "scenarios/src/base/text_file.h"
#include "scenarios/src/base/words.h"
#include "scenarios/src/setup/load/record_file.h"
#include "scenarios/src/setup/load/scenario_reader.h"

#include <inttypes.h>

#define EXPECTED_SIZE_MAX ((size_t)512 << 20)

void records_init(struct records *records, const struct allocator *allocator)
{
    *records = (struct records){0};
    map_init(&records->ids, allocator);
}

void records_fini(struct records *records)
{
    map_fini(&records->ids);
    buffer_fini(&records->items);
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
    if (record->last_request == 0) {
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

struct bytes records_key(const struct records *records, record_id id)
{
    struct bytes key = {0};
    uint64_t found = 0;
    for (uint32_t cursor = 0; map_next(&records->ids, &cursor, &key, &found);) {
        if (found == id) {
            return key;
        }
    }
    UNREACHABLE();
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

static enum err expect_one(struct records *records,
                           struct reader *reader,
                           struct bytes key,
                           struct bytes row,
                           uint32_t number)
{
    const record_id id = records_intern(records, key);
    if (id == 0) {
        return reader_out_of_memory(reader);
    }
    if (key.size == 0 || records_at(records, id)->is_expected) {
        struct text_pool texts = {0};
        const enum err err = reader_say(
            reader,
            ERR_INVALID,
            "",
            "record %" PRIu32
            ": the key \"%s\" is %s; --key must name a field that identifies each record",
            number,
            words_printable(&texts, key),
            key.size == 0 ? "empty" : "not unique");
        text_pool_fini(&texts);
        return err;
    }
    records_at(records, id)->is_expected = true;
    records_at(records, id)->row = records->keeps_rows ? text_copy(&records->rows, row) : NULL;
    *BUFFER_ADD(&records->expected, record_id) = id;
    return ERR_OK;
}

enum err records_expect(struct records *records,
                        struct bytes content,
                        const char *name,
                        const char *key_or_null,
                        struct scenario_fault *fault)
{
    struct scenario_store memory = {0};
    struct reader reader = {.name = name, .fault = fault, .memory = &memory};
    const struct record_file_options options = {.path = name, .key_or_null = key_or_null};
    const uint32_t count_before = BUFFER_COUNT(&records->expected, record_id);
    struct record_file file = {0};
    enum err err = record_file_parse(&reader, &options, content, &file);
    if (err == ERR_OK && !file.has_keys) {
        err = reader_say(
            &reader, ERR_INVALID, "", "name the field that identifies a record with --key");
    }
    for (uint32_t i = 0; err == ERR_OK && i < file.count; i++) {
        const struct sink_record *record = &file.records[i];
        err = expect_one(records,
                         &reader,
                         key_or_null != NULL ? record->key : record->value,
                         record->value,
                         i + 1);
    }
    for (uint32_t i = BUFFER_COUNT(&records->expected, record_id);
         err != ERR_OK && i > count_before;
         i--) {
        records_at(records, *BUFFER_AT(&records->expected, record_id, i - 1))->is_expected = false;
        records->expected.size -= sizeof(record_id);
    }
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
