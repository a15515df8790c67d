/* Which parts of a record may be odd, and what becomes of the row.
 *
 * link: product
 */
#include "scenarios/read/contracts/odd_records.h"

#include "models/values/json_span.h"
#include "sinks/base/test.h"

#include <string.h>

#define HELLO                                                                                      \
    "{\"name\":\"S\",\"service\":\"pubsub\",\"guarantee\":\"at-least-once\",\"key\":\"id\","       \
    "\"destination\":\"projects/p/topics/t\",\"committer\":\"none\",\"padding\":\"text\"}"
#define FIRST  "{\"id\":1,\"count\":2,\"day\":\"2026-01-01\",\"text\":\"a\",\"tags\":[7,8]}"
#define SECOND "{\"id\":2,\"count\":null,\"day\":\"2026-01-01\",\"text\":\"b\",\"tags\":[9]}"

#define PYTHON  1
#define CONNECT 3

static void read_type(struct text_pool *texts, int protocol, struct hosted_type *type)
{
    json_t *hello = json_loads(HELLO, 0, NULL);
    assert_int_equal(
        json_object_update_new(
            hello, json_pack("{si s[ss]}", "protocol", protocol, "rows", FIRST, SECOND)),
        0);
    assert_null(hosted_type_read(texts, hello, type));
    json_decref(hello);
}

static void only_what_the_samples_allow_is_changed(void **state)
{
    (void)state;
    static const struct {
        enum oddity oddity;
        const char *field;
        const char *value;
    } cases[] = {{ODD_FIELD_ABSENT, "count", ""},
                 {ODD_FIELD_NULL, "count", "null"},
                 {ODD_FIELD_EMPTY, "text", "\"\""},
                 {ODD_ELEMENT_ABSENT, "tags", "[]"},
                 {ODD_ELEMENT_REPEATED, "tags", "[7,8,7]"}};
    static const char *const fields[] = {"id", "count", "day", "text", "tags"};
    struct text_pool texts = {0};
    struct hosted_type type;
    read_type(&texts, CONNECT, &type);
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct bytes row = odd_records_row(&texts, &type, cases[i].oddity, type.rows[0]);
        assert_true(oddity_fits(&type, cases[i].oddity));
        assert_false(oddity_frees_record(cases[i].oddity));
        for (size_t k = 0; k < ARRAY_COUNT(fields); k++) {
            const struct bytes wanted = strcmp(fields[k], cases[i].field) == 0
                                            ? bytes_of_text(cases[i].value)
                                            : span_member(type.rows[0], fields[k]);
            assert_true(bytes_equal(span_member(row, fields[k]), wanted));
        }
    }
    text_pool_fini(&texts);
}

static void a_part_varies_only_where_it_exists_and_has_no_role(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct hosted_type type;
    read_type(&texts, PYTHON, &type);
    for (enum oddity oddity = ODD_NONE + 1; oddity < ODD_COUNT; oddity++) {
        assert_false(oddity_fits(&type, oddity));
    }
    read_type(&texts, CONNECT, &type);
    assert_true(oddity_fits(&type, ODD_VALUE_NULL) && oddity_fits(&type, ODD_TIMESTAMP_ZERO));
    type.declared.changelog = CHANGELOG_UPSERTS;
    assert_false(oddity_fits(&type, ODD_VALUE_NULL) || oddity_fits(&type, ODD_TIMESTAMP_ZERO));
    assert_true(oddity_fits(&type, ODD_HEADER_NULL));
    text_pool_fini(&texts);
}

static void an_ordinary_record_follows_each_odd_one(void **state)
{
    (void)state;
    struct source_record records[8] = {
        [5].record.split = 1, [6].record.split = 1, [7].record.split = 1};
    const struct source_log log = {
        .records = records, .record_count = 8, .split_starts = (const uint32_t[]){0, 5, 8}};
    for (uint32_t i = 0; i < log.record_count; i++) {
        assert_int_equal(odd_records_include(&log, i, false), i == 1 || i == 6);
        assert_int_equal(odd_records_include(&log, i, true), i == 0 || i == 3 || i == 5);
    }
}

TEST_MAIN(odd_records,
          TEST(only_what_the_samples_allow_is_changed),
          TEST(a_part_varies_only_where_it_exists_and_has_no_role),
          TEST(an_ordinary_record_follows_each_odd_one))
