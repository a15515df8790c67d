/* The row that stands for a whole file has every field, with its widest type.
 * link: product
 */
#include "scenarios/read/contracts/sample_row.h"

#include "models/values/json_span.h"
#include "sinks/base/test.h"

static const char *const cases[][3] = {
    {"{\"a\":1}", "{\"b\":\"x\",\"a\":2}", "{\"a\":1,\"b\":\"x\"}"},
    {"{\"a\":null,\"b\":1}", "{\"a\":true,\"b\":null}", "{\"a\":true,\"b\":1}"},
    {"{\"a\":1}", "{\"a\":2.5}", "{\"a\":2.5}"},
    {"{\"a\":{\"b\":1}}", "{\"a\":{\"c\":2}}", "{\"a\":{\"b\":1,\"c\":2}}"},
    {"{\"a\":[]}", "{\"a\":[null,{\"b\":1},{\"c\":2}]}", "{\"a\":[{\"b\":1,\"c\":2}]}"},
    {"{}", "{\"\\\"\":[]}", "{\"\\\"\":[]}"},
};

static void two_rows_give_the_fields_of_both(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct bytes row =
            sample_row_merge(&pool, bytes_of_text(cases[i][0]), bytes_of_text(cases[i][1]));
        assert_string_equal(text_copy(&pool, row), cases[i][2]);
    }
    text_pool_fini(&pool);
}

static void rows_of_any_types_give_json_that_a_repeat_does_not_change(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    const size_t count = ARRAY_COUNT(cases) * 3;
    for (size_t i = 0; i < count * count; i++) {
        const struct bytes first = bytes_of_text(cases[i / count / 3][i / count % 3]);
        const struct bytes second = bytes_of_text(cases[i % count / 3][i % 3]);
        const struct bytes row = sample_row_merge(&pool, first, second);
        assert_true(span_is(span_parse(row), '{'));
        assert_true(bytes_equal(sample_row_merge(&pool, row, second), row));
    }
    text_pool_fini(&pool);
}

TEST_MAIN(sample_row,
          TEST(two_rows_give_the_fields_of_both),
          TEST(rows_of_any_types_give_json_that_a_repeat_does_not_change))
