/* Any bytes are records or one line that says why not, and every row that is read is valid JSON. */
#include "scenarios/read/load/record_file.h"
#include "scenarios/read/load/scenario_reader.h"
#include "sim/tests/fuzz/target.h"

static void check_records(const struct record_file *file, bool keyed)
{
    CHECK(file->count > 0);
    for (uint32_t i = 0; file->is_rows && i < file->count; i++) {
        const struct bytes row = file->records[i].value;
        json_t *parsed = json_loadb(
            (const char *)row.data, row.size, JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL, NULL);
        CHECK(json_is_object(parsed));
        json_decref(parsed);
        CHECK((file->records[i].key.size > 0) == keyed);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const keys[] = {NULL, "a.b"};
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
        struct scenario_store store = {0};
        struct scenario_fault fault;
        struct reader reader = {.fault = &fault, .memory = &store};
        const struct record_file_options options = {
            .path = "fuzz", .key_or_null = keys[i], .finds_changes = true};
        struct record_file file;
        if (record_file_parse(&reader, &options, (struct bytes){data, size}, &file) == ERR_OK) {
            check_records(&file, keys[i] != NULL);
        } else {
            CHECK(strncmp(fault.message, "fuzz: ", 6) == 0);
            CHECK(bytes_is_utf8(bytes_of_text(fault.message)));
            CHECK(strchr(fault.message, '\n') == NULL);
        }
        scenario_give_all(&store);
    }
    return 0;
}
