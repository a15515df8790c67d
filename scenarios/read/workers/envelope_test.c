/* Samples with attributes and keys.
 * link: scenarios/read/workers/envelope scenarios/read/workers/markers
 * link: sim/os/text sim/os/words sim/os/buffer sim/os/escape
 */
#include "scenarios/read/workers/envelope.h"

#include "scenarios/read/workers/markers.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <string.h>

static void only_a_sample_with_data_at_its_top_is_unwrapped(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {"a,{n}", "a,{n}", "{n}"},
        {"{\"@data\":{\"a\":{n}},\"@key\":{n}}", "{\"a\":{n}}", "{n}"},
        {"{\"a\":{\"@data\":{n}}}", "{\"a\":{\"@data\":{n}}}", "{n}"},
        {"{\"@data\": {\"a\": 0.10}, \"@key\": \"k\\n\"}", "{\"a\": 0.10}", "k\n"},
        {"{\"@key\":null,\"@data\":\"{\\\"a\\\":{n}}\"}", "{\"a\":{n}}", ""},
        {"{\"@base64\": \"/3tubm5ubm5ubn0K\"}", "\xff{n}\n", "{n}"},
    };
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct bytes sample = bytes_of_text(cases[i][0]);
        struct feed_envelope envelope;
        assert_null(worker_envelope_open(&pool, &sample, &envelope));
        assert_string_equal(text_copy(&pool, sample), cases[i][1]);
        assert_string_equal(text_copy(&pool, envelope.key), cases[i][2]);
        assert_int_equal(envelope.has_key, cases[i][2][0] != '\0');
    }
    text_pool_fini(&pool);
}

static void a_message_without_data_has_the_attributes_of_its_present_sample(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    struct feed_envelope envelope;
    struct bytes sample = BYTES_LITERAL("{\"@attributes\": {\"id\": \"a\"}, \"@data\": \"\"}");
    assert_null(worker_envelope_open(&pool, &sample, &envelope));
    sample = markers_add_places(&pool, sample, "@attributes.id");
    assert_true(worker_envelope_has_only_attributes(sample));
    envelope = worker_envelope_fill(&pool, worker_envelope_for(&pool, envelope, sample), 7);
    struct bytes value = envelope.attributes[0].value;
    assert_int_equal(markers_next(&value), 7);
    sample = BYTES_LITERAL("{\"@attributes\": {\"id\": \"a\"}, \"@data\": \"{n}\"}");
    assert_null(worker_envelope_open(&pool, &sample, &envelope));
    assert_false(worker_envelope_has_only_attributes(sample));
    text_pool_fini(&pool);
}

static void a_mistake_is_named(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"{\"@data\":1,}", "is not JSON"},
        {"{\"@data\":1,\"@attributes\":[]}", "not an object"},
        {"{\"@data\":1,\"@attributes\":{\"age\":3}}", "\"age\" is not a string"},
        {"{\"@data\":1,\"attributes\":{}}", "\"attributes\" is unknown"},
    };
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct bytes sample = bytes_of_text(cases[i][0]);
        struct feed_envelope envelope;
        const char *problem = worker_envelope_open(&pool, &sample, &envelope);
        assert_true(problem != NULL && strstr(problem, cases[i][1]) != NULL);
    }
    text_pool_fini(&pool);
}

static void every_attribute_gets_its_marker_or_there_are_too_many(void **state)
{
    (void)state;
    for (uint32_t seed = 1; seed <= 400; seed++) {
        struct text_pool pool = {0};
        const uint32_t count = (uint32_t)(digest_mix(seed) % (ENVELOPE_ATTRIBUTES_MAX + 5));
        const char *members = "";
        for (unsigned i = 0; i < count; i++) {
            members = text_format(&pool, "%s%s\"a%u\":\"\\t{n}\"", members, i > 0 ? "," : "", i);
        }
        struct bytes sample =
            bytes_of_text(text_format(&pool, "{\"@attributes\":{%s},\"@data\":\"\"}", members));
        struct feed_envelope envelope;
        const bool is_read = worker_envelope_open(&pool, &sample, &envelope) == NULL;
        assert_int_equal(is_read, count <= ENVELOPE_ATTRIBUTES_MAX);
        envelope = worker_envelope_fill(&pool, envelope, seed);
        for (unsigned i = 0; is_read && i < count; i++) {
            struct feed_attribute attribute = envelope.attributes[i];
            assert_string_equal(text_copy(&pool, attribute.name), text_format(&pool, "a%u", i));
            assert_int_equal(markers_next(&attribute.value), seed);
        }
        text_pool_fini(&pool);
    }
}

TEST_MAIN(envelope,
          TEST(a_message_without_data_has_the_attributes_of_its_present_sample),
          TEST(only_a_sample_with_data_at_its_top_is_unwrapped),
          TEST(a_mistake_is_named),
          TEST(every_attribute_gets_its_marker_or_there_are_too_many))
