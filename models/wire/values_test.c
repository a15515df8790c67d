/* Which encodings of a value are accepted, each beside a corruption that is not.
 * link: product
 */
#include "models/wire/values.h"

#include "sinks/base/test.h"

static bool matches(const char *expected, struct stored_field stored)
{
    struct text_pool pool = {0};
    const bool result = values_match(&pool, bytes_of_text(expected), stored);
    text_pool_fini(&pool);
    return result;
}

static void json_is_compared_by_value(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        /* expected, the same, different */
        {"1", "\"1.0\"", "-1"},
        {"1.50", "15e-1", "\"1.5x\""},
        {"0", "-0.0", "\"\""},
        {"0", "\"0\"", ""},
        {"0", "0e0", "1e-60"},
        {"9007199254740993", "\"9007199254740993\"", "9007199254740992"},
        {"1e300", "\"1e+300\"", "1e301"},
        {"true", "\"true\"", "false"},
        {"\"caf\\u00e9\"", "\"café\"", "\"cafe\""},
        {"\"007\"", "\"007\"", "7"},
        {"\"\"", "\"\"", ""},
        {"\"null\"", "\"null\"", "null"},
        {"null", "", "\"null\""},
        {"", "null", "0"},
        {"\"1970-01-01T01:00:01+01:00\"", "\"1000000\"", "\"1000\""},
        {"\"2026-01-01 01:00:00.5+01\"",
         "\"2026-01-01T00:00:00.500000000Z\"",
         "\"2026-01-01T00:00:00.500000001Z\""},
        {"\"2026-01-01T00:00:00.1234567Z\"",
         "\"2026-01-01T00:00:00.123456700Z\"",
         "\"2026-01-01T00:00:00.123456Z\""},
        {"\"12:00:00.5\"", "\"12:00:00.500000\"", "\"12:00:00\""},
        {"[]", "", "[1]"},
        {"[1,2]", "[\"1\",\"2\"]", "[2,1]"},
        {"[1,2]", "\"[1, 2]\"", "[1]"},
        {"{\"a\":1,\"b\":[2]}", "{\"b\":[2],\"\\u0061\":1}", "{\"a\":1}"},
        {"{\"a\":1,\"b\":null}", "{\"a\":1,\"c\":null}", "{\"a\":1,\"c\":2}"},
        {"{}", "", "[{\"key\":\"a\"}]"},
        {"{\"a\":1}", "[{\"key\":\"a\",\"value\":\"1\"}]", "[{\"key\":\"a\",\"value\":2}]"},
        {"{\"a\":null}", "[{\"key\":\"a\"}]", "[{\"key\":\"a\"},{\"key\":\"a\"}]"},
        {"{}", "\"{ }\"", "\"{\""},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        for (size_t k = 1; k <= 2; k++) {
            if (matches(cases[i][0], (struct stored_field){.data = bytes_of_text(cases[i][k])}) !=
                (k == 1)) {
                fail_msg("%s against %s", cases[i][0], cases[i][k]);
            }
        }
    }
}

#define CELL(literal) ((struct stored_field){.data = BYTES_LITERAL(literal), .is_raw = true})

static void cells_may_be_text_or_binary(void **state)
{
    (void)state;
    assert_true(matches("258", CELL("258")));
    assert_true(matches("258", CELL("\0\0\0\0\0\0\1\2")));
    assert_false(matches("258", CELL("\2\1\0\0\0\0\0\0")));
    assert_true(matches("-2", CELL("\xff\xff\xff\xfe")));
    assert_false(matches("4294967294", CELL("\xff\xff\xff\xfe")));
    assert_true(matches("1.5", CELL("\x3f\xf8\0\0\0\0\0\0")));
    assert_false(matches("9007199254740993", CELL("\x43\x40\0\0\0\0\0\0")));
    assert_true(matches("-128", CELL("\x80")));
    assert_false(matches("49", CELL("1")));
    assert_true(matches("258", CELL("\1\2")));
    assert_true(matches("1.5", CELL("\x3f\xc0\0\0")));
    assert_false(matches("16777217", CELL("\x4b\x80\0\0")));
    assert_true(matches("-2.58", CELL("\0\0\0\2\xfe\xfe")));
    assert_true(matches("0.00", CELL("\0\0\0\2\0")));
    assert_false(matches("-2.58", CELL("\0\0\0\1\xfe\xfe")));
    assert_true(matches("\"1970-01-03\"", CELL("\0\0\0\2")));
    assert_true(matches("\"00:00:00.002\"", CELL("\0\0\0\2")));
    assert_true(matches("\"1970-01-01 00:00:00.258Z\"", CELL("\0\0\0\0\0\0\1\2")));
    assert_false(matches("\"1970-01-01 00:00:00.2581Z\"", CELL("\0\0\0\0\0\0\1\2")));
    assert_true(matches("true", CELL("\xff")));
    assert_false(matches("true", CELL("\0")));
    assert_true(matches("\"/wA=\"", CELL("\xff\0")));
    assert_false(matches("\"/wA=\"", CELL("\xff")));
    assert_true(matches("null", CELL("")));
    assert_false(matches("null", CELL("null")));
    assert_false(matches("0", CELL("")));
}

TEST_MAIN(values, TEST(json_is_compared_by_value), TEST(cells_may_be_text_or_binary))
