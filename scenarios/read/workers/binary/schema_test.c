/* The cases of binary-messages.toml decode every type with the formats' own libraries.
 *
 * link: product
 */
#include "scenarios/read/workers/binary/schema.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <string.h>

#define AVRO                                                                                       \
    BYTES_LITERAL(                                                                                 \
        "{\"type\":\"record\",\"name\":\"a.R\",\"fields\":[{\"name\":\"n\",\"type\":\"int\"},"     \
        "{\"name\":\"next\",\"type\":[\"null\",\"R\"]}]}")
/* message R { required int32 n = 1; optional R next = 2; } */
#define PROTOBUF                                                                                   \
    BYTES_LITERAL("\x0a\x22\x22\x20\x0a\x01R\x12\x09\x0a\x01n\x18\x01\x20\x02\x28\x05"             \
                  "\x12\x10\x0a\x04next\x18\x02\x20\x01\x28\x0b\x32\x02.R")
#define SAMPLE "{\"n\":150,\"next\":{\"n\":1}}"

/* The encoding, or the problem. */
static struct bytes encode(struct text_pool *pool, struct bytes content, const char *sample)
{
    struct message_schema schema = {0};
    struct bytes message = bytes_of_text(sample);
    const char *problem = message_schema_read(pool, content, "", &schema);
    problem = problem != NULL ? problem : message_schema_encode(pool, &schema, &message);
    if (problem != NULL) {
        assert_ptr_equal(message.data, sample);
        assert_null(strchr(problem, '\n'));
    }
    return problem != NULL ? bytes_of_text(problem) : message;
}

static void a_recursive_type_is_encoded(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    assert_bytes_equal(encode(&pool, AVRO, SAMPLE), BYTES_LITERAL("\xac\x02\x02\x02\x00"));
    assert_bytes_equal(encode(&pool, AVRO, "{\"next\":{\"a.R\":{\"n\":1}},\"n\":150}"),
                       encode(&pool, AVRO, SAMPLE));
    assert_bytes_equal(encode(&pool, PROTOBUF, SAMPLE),
                       BYTES_LITERAL("\x08\x96\x01\x12\x02\x08\x01"));
    text_pool_fini(&pool);
}

static void a_decimal_is_a_number_or_the_bytes_of_avros_json(void **state)
{
    (void)state;
    const struct bytes type = BYTES_LITERAL(
        "{\"type\":\"bytes\",\"logicalType\":\"decimal\",\"precision\":6,\"scale\":1}");
    struct text_pool pool = {0};
    assert_bytes_equal(encode(&pool, type, "\"09\""), BYTES_LITERAL("\x04\x30\x39"));
    assert_bytes_equal(encode(&pool, type, "\"1234.5\""), BYTES_LITERAL("\x04\x30\x39"));
    assert_bytes_equal(encode(&pool, type, "\"9\""), BYTES_LITERAL("\x02\x5a"));
    assert_bytes_equal(encode(&pool, type, "\"09.0\""), BYTES_LITERAL("\x02\x5a"));
    text_pool_fini(&pool);
}

static void numbers_and_times_may_be_written_as_text(void **state)
{
    (void)state;
    const struct bytes nanos =
        BYTES_LITERAL("{\"type\":\"long\",\"logicalType\":\"timestamp-nanos\"}");
    /* message R { optional double d = 1; optional uint32 u = 2; } */
    const struct bytes numbers =
        BYTES_LITERAL("\x0a\x1b\x22\x19\x0a\x01R\x12\x09\x0a\x01"
                      "d\x18\x01\x20\x01\x28\x01\x12\x09\x0a\x01u\x18\x02\x20\x01\x28\x0d");
    struct text_pool pool = {0};
    assert_bytes_equal(encode(&pool, nanos, "\"1970-01-01T00:00:00.00000102Z\""),
                       BYTES_LITERAL("\xf8\x0f"));
    assert_bytes_equal(encode(&pool, numbers, "{\"d\":\"2\",\"u\":1e2}"),
                       BYTES_LITERAL("\x09\0\0\0\0\0\0\0\x40\x10\x64"));
    text_pool_fini(&pool);
}

static void expect_problem(struct bytes content, const char *const sample_and_problem[2])
{
    struct text_pool pool = {0};
    const char *problem = text_copy(&pool, encode(&pool, content, sample_and_problem[0]));
    if (strstr(problem, sample_and_problem[1]) == NULL) {
        fail_msg("%s: %s", sample_and_problem[0], problem);
    }
    text_pool_fini(&pool);
}

static void a_value_that_does_not_fit_is_named(void **state)
{
    (void)state;
    static const char *const mistakes[][2] = {
        {"{}", "$.n is missing"},
        {"{\"n\":1.5}", "$.n is 1.5"},
        {"{\"n\":1,\"next\":{\"n\":2147483648}}", "$.next.n is 2147483648"},
        {"{\"n\":1,\"m\":2}", "$.m is 2; allowed: only the fields of"},
        {"[]", "$ is []"},
        {"n", "not JSON"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(mistakes); i++) {
        expect_problem(AVRO, mistakes[i]);
        expect_problem(PROTOBUF, mistakes[i]);
    }
}

static void a_bad_schema_is_explained(void **state)
{
    (void)state;
    static const char *const mistakes[][3] = {
        {"syntax = \"proto3\";", "{}", "--descriptor_set_out"},
        {"{\"type\":\n\"int\";}", "1", "line 2"},
        {"[\"null\",\"Other\"]", "null", "\"Other\" is not defined"},
        {"{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"r\",\"type\":[\"R\",\"R\"],"
         "\"default\":{}}]}",
         "{}",
         "100 levels"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(mistakes); i++) {
        expect_problem(bytes_of_text(mistakes[i][0]), &mistakes[i][1]);
    }
}

static void a_damaged_schema_gives_a_message_or_one_line(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 4000; seed++) {
        struct text_pool pool = {0};
        struct bytes content = seed % 2 == 0 ? AVRO : PROTOBUF;
        uint8_t *copy = (uint8_t *)text_copy(&pool, content);
        copy[digest_mix(seed) % content.size] = (uint8_t)(digest_mix(seed) >> 32);
        content.data = copy;
        assert_true(encode(&pool, content, SAMPLE).size > 0);
        text_pool_fini(&pool);
    }
}

TEST_MAIN(message_schema,
          TEST(a_recursive_type_is_encoded),
          TEST(a_decimal_is_a_number_or_the_bytes_of_avros_json),
          TEST(numbers_and_times_may_be_written_as_text),
          TEST(a_value_that_does_not_fit_is_named),
          TEST(a_bad_schema_is_explained),
          TEST(a_damaged_schema_gives_a_message_or_one_line))
