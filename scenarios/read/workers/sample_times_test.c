/* The places for a time in a sample.
 * link: scenarios/read/workers/sample_times
 * link: sim/os/text sim/os/words sim/os/buffer sim/os/escape
 */
#include "scenarios/read/workers/sample_times.h"

#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <string.h>

#define LEAP_DAY (UINT64_C(1835395205) * NANOS_PER_S + 7008009) /* 2028-02-29T00:00:05Z */

static const char *filled(struct text_pool *pool, const char *sample, nanos time)
{
    struct sample_times times = {0};
    struct bytes text = bytes_of_text(sample);
    assert_null(sample_times_mark(pool, &times, &text));
    assert_string_equal(text_copy(pool, sample_times_show(pool, &times, text)), sample);
    return text_copy(pool, sample_times_fill(pool, &times, text, time));
}

static void each_place_gets_the_time_in_its_own_format(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"\"{time}\"", "\"2028-02-29T00:00:05.007Z\""},
        {"{time:s},{time:ns},{time:ms},{time:us}",
         "1835395205,1835395205007008009,1835395205007,1835395205007008"},
        {"{time:yyyy-MM-dd}|{time:sql}", "2028-02-29|2028-02-29 00:00:05.007"},
        {"{time:dd.MM.yyyy 'at' HH:mm}", "29.02.2028 at 00:00"},
        {"{time:yyyyMMdd'T'HHmmss.SSSSSSxxx}", "20280229T000005.007008+00:00"},
        {"{time: 5} {timer} {time:\"a\"} {time", "{time: 5} {timer} {time:\"a\"} {time"},
    };
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_string_equal(filled(&pool, cases[i][0], LEAP_DAY), cases[i][1]);
    }
    text_pool_fini(&pool);
}

static void a_format_that_is_unknown_or_too_short_is_refused_at_its_place(void **state)
{
    (void)state;
    static const char *const places[] = {
        "{time:millis}", "{time:HH}", "{time:yyyy-MM-dd'T}", "{time:--------}"};
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(places); i++) {
        struct bytes text = bytes_of_text(text_format(&pool, "{time}\n%s", places[i]));
        const char *problem = sample_times_mark(&pool, &(struct sample_times){0}, &text);
        assert_non_null(problem);
        assert_ptr_equal(strstr(problem, places[i]), problem);
        assert_int_equal(text.size, strlen("{time}\n"));
    }
    text_pool_fini(&pool);
}

/* Texts are drawn from the pieces of places, and any that is accepted must come back unchanged. */
static void marking_and_showing_give_any_text_back(void **state)
{
    (void)state;
    static const char *const pieces[] = {
        "{time", ":", "}", "ms", "sql", "yyyy-MM-dd", "'", " ", "\"", "{time}", "{time:s}", "x"};
    uint32_t marked = 0;
    for (uint64_t seed = 1; seed <= 4000; seed++) {
        struct text_pool pool = {0};
        const char *sample = "";
        for (uint64_t i = 0; i < 1 + seed % 9; i++) {
            const uint64_t draw = digest_mix(digest_fold(seed, i)) % ARRAY_COUNT(pieces);
            sample = text_format(&pool, "%s%s", sample, pieces[draw]);
        }
        struct sample_times times = {0};
        struct bytes text = bytes_of_text(sample);
        if (sample_times_mark(&pool, &times, &text) == NULL) {
            marked += times.count > 0;
            assert_string_equal(text_copy(&pool, sample_times_show(&pool, &times, text)), sample);
            assert_null(
                strstr(text_copy(&pool, sample_times_fill(&pool, &times, text, 0)), "2013"));
        }
        text_pool_fini(&pool);
    }
    assert_true(marked > 1000);
}

static void a_time_that_stands_still_is_found_with_its_place(void **state)
{
    (void)state;
    static const char *const cases[][3] = {
        {"{\"at\":1700000000000}", "1700000000000", "{time:ms}"},
        {"a,1700000000", "1700000000", "{time:s}"},
        {"{\"n\":1700000000,\"at\":\"2024-05-06T07:08:09Z\"}", "2024-05-06T07:08:09", "{time}"},
        {"{\"id\":\"a1700000000\",\"cents\":17000000000,\"day\":\"2024-05-06\"}", "", ""},
    };
    struct text_pool pool = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct fixed_time found = sample_times_find_fixed(bytes_of_text(cases[i][0]));
        assert_string_equal(text_copy(&pool, found.value), cases[i][1]);
        assert_string_equal(found.place, cases[i][2]);
    }
    text_pool_fini(&pool);
}

TEST_MAIN(sample_times,
          TEST(each_place_gets_the_time_in_its_own_format),
          TEST(a_format_that_is_unknown_or_too_short_is_refused_at_its_place),
          TEST(marking_and_showing_give_any_text_back),
          TEST(a_time_that_stands_still_is_found_with_its_place))
