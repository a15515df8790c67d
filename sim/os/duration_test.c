/* Durations as people type them, and as sinkproof prints them.
 *
 * link: product
 */
#include "sim/os/duration.h"

#include "reports/timeline.h"
#include "sim/check/windows/words.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

static nanos parsed(const char *text)
{
    nanos duration = 0;
    if (duration_parse(text, &duration) != ERR_OK) {
        fail_msg("\"%s\" was refused", text);
    }
    return duration;
}

static void the_usual_forms_are_read(void **state)
{
    static const char *const forms[] = {"90m",
                                        "90 min",
                                        "90 mins",
                                        " 90 Minutes ",
                                        "1.5h",
                                        "1.5 hrs",
                                        "1h30m",
                                        "1 h 30 min",
                                        "5400s",
                                        "5400000ms",
                                        "5400000000us",
                                        "PT1H30M",
                                        "0.0625d"};
    (void)state;
    for (size_t i = 0; i < ARRAY_COUNT(forms); i++) {
        assert_int_equal(parsed(forms[i]), MINUTES(90));
    }
    assert_int_equal(parsed("2 weeks"), DAYS(14));
    assert_int_equal(parsed("1ms"), MS(1));
    assert_true(parsed("18446744073709551615h") == TIME_NEVER);
}

/* "1M" may mean a month, and "1,500s" has two readings. */
static void an_unclear_form_is_refused(void **state)
{
    static const char *const forms[] = {
        "",    " ",      "s",      "10", "0s", "1ns",     "-1s", "1h30", "30m1h", "1h1h",
        "1.h", "1.2.3s", "1,500s", "1M", "1y", "1 month", "P1M", "1e3s", "1:30",  "1.0000000001s"};
    nanos duration = 7;
    (void)state;
    for (size_t i = 0; i < ARRAY_COUNT(forms); i++) {
        assert_int_equal(duration_parse(forms[i], &duration), ERR_INVALID);
        assert_int_equal(duration, 7);
    }
    assert_int_equal(duration_parse_or_zero("0", &duration), ERR_OK);
    assert_int_equal(duration, 0);
}

/* Reports round down, by less than a tenth. */
static void every_printed_duration_is_read(void **state)
{
    (void)state;
    for (uint64_t seed = 0; seed < 2000; seed++) {
        struct text_pool texts = {0};
        const nanos duration = MS(1 + (digest_mix(seed) >> (29 + seed % 35)));
        char text[REPORT_DURATION_SIZE];
        report_duration(duration, text);
        assert_in_range(parsed(text), duration - duration / 10, duration);
        assert_in_range(
            parsed(window_duration_text(&texts, duration)), duration - duration / 10, duration);
        text_pool_fini(&texts);
    }
}

TEST_MAIN(duration,
          TEST(the_usual_forms_are_read),
          TEST(an_unclear_form_is_refused),
          TEST(every_printed_duration_is_read))
