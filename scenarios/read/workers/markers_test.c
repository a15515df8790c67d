/* The unique numbers by which a worker's rows are followed.
 * link: scenarios/read/workers/markers sim/os/text sim/os/words
 * link: sim/os/buffer models/values/json_span sim/os/escape
 */
#include "scenarios/read/workers/markers.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

static void every_marker_is_found_between_other_digits(void **state)
{
    (void)state;
    for (uint32_t row = 1; row <= MARKER_ROWS_MAX; row++) {
        struct text_pool pool = {0};
        struct bytes rest = markers_fill(&pool, BYTES_LITERAL("135{n}7 {n}"), row);
        assert_int_equal(markers_next(&rest), row);
        assert_int_equal(markers_next(&rest), row);
        assert_int_equal(markers_next(&rest), 0);
        text_pool_fini(&pool);
    }
}

static void a_marker_with_one_wrong_digit_is_none(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 5000; seed++) {
        struct text_pool pool = {0};
        const uint64_t random = digest_mix(seed);
        const uint32_t row = 1 + (uint32_t)(random % MARKER_ROWS_MAX);
        char *text = text_copy(&pool, markers_fill(&pool, BYTES_LITERAL("{n}"), row));
        char *digit = &text[(random >> 20) % 10];
        *digit = (char)('0' + (*digit - '0' + 1 + (int)((random >> 40) % 9)) % 10);
        struct bytes rest = bytes_of_text(text);
        assert_int_equal(markers_next(&rest), 0);
        text_pool_fini(&pool);
    }
}

static void a_place_keeps_the_form_of_its_value(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {"{\"a\":7,\"b\":{\"c\":\"x\"},\"d\":\"12\"}",
         "d,a,b.c,a",
         "{\"a\":{n},\"b\":{\"c\":\"x-{n}\"},\"d\":\"{n}\"}"},
        {"{\"a\":\"123e4567-e89b-42d3-a456-426614174000\"}",
         "a",
         "{\"a\":\"123e4567-e89b-42d3-a456-42{n}\"}"},
        {"{\"a\":1.5}", "a", ""},
        {"{\"a\":1}", "a,b", ""},
        {"{\"a\":1}", "a.b", ""},
    };
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct bytes made =
            markers_add_places(&pool, bytes_of_text(cases[i][0]), cases[i][1]);
        assert_string_equal(text_copy(&pool, made), cases[i][2]);
    }
    text_pool_fini(&pool);
}

static void ids_are_suggested_first_and_categories_never(void **state)
{
    (void)state;
    const struct bytes samples[] = {
        BYTES_LITERAL("{\"paid\":3,\"shop_id\":1,\"eventId\":\"a\",\"order\":{\"id\":1}}"),
        BYTES_LITERAL("{\"paid\":4,\"shop_id\":1,\"eventId\":\"b\",\"order\":{\"id\":2}}")};
    struct text_pool pool = {0};
    const char *const *lists = markers_suggest_fields(&pool, samples, 2);
    assert_string_equal(lists[0], "eventId,order.id");
    assert_string_equal(lists[1], "paid");
    assert_null(lists[2]);
    text_pool_fini(&pool);
}

TEST_MAIN(markers,
          TEST(every_marker_is_found_between_other_digits),
          TEST(a_marker_with_one_wrong_digit_is_none),
          TEST(a_place_keeps_the_form_of_its_value),
          TEST(ids_are_suggested_first_and_categories_never))
