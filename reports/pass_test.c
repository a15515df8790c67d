/* The summary of a check that holds.
 * link: product reports/report_testkit
 */
#include "reports/pass.h"

#include "reports/report_testkit.h"
#include "reports/text.h"
#include "reports/windows.h"
#include "sinks/base/test.h"

#include <stdlib.h>
#include <string.h>

#define LONG 5000

static char *lines_of(const struct report_run *run)
{
    FILE *file = tmpfile();
    assert_non_null(file);
    report_pass_lines(file, run, false);
    return kit_read(file);
}

static void assert_has(const char *text, const char *part)
{
    if (strstr(text, part) == NULL) {
        fail_msg("no \"%s\" in:\n%s", part, text);
    }
}

static void a_plain_pass_says_what_it_tried_and_assumes(void **state)
{
    (void)state;
    const struct report_condition conditions[] = {
        {.name = "restarts", .sentence = "it restarts", .state = "assumed"},
        {.name = "latest-state", .sentence = "it restores, and replays", .state = "assumed"},
        {.name = "bad-rows", .sentence = "it may stop", .state = "assumed", .is_exception = true},
    };
    const struct report_scope scope = {.tried = {5000, 16, UINT64_C(7200000000000), 2310, 1, 96}};
    const struct report_run run = {
        .runs = 1000, .conditions = conditions, .condition_count = 3, .scope_or_null = &scope};
    char *text = lines_of(&run);
    assert_string_equal(text,
                        "  tried:      up to 5,000 records, 16 subtasks and outages of 2 h; "
                        "2,310 crashes, 1 rescale, 96 rejected rows\n"
                        "  not tested: whether it restores, and replays\n"
                        "  --verbose lists the other conditions, and all that was not tested.\n");
    free(text);
}

static void a_brief_pass_keeps_what_limits_it(void **state)
{
    (void)state;
    const struct report_condition conditions[] = {
        {.name = "latest-state", .sentence = "it restores", .state = "assumed"},
        {.name = "commits-kept", .sentence = "commits stay", .state = "assumed"},
        {.name = "no-zombies", .sentence = "none runs", .state = "lifted"},
    };
    const struct report_window_line lines[] = {
        {.label = "window", .text = "an hour"},
        {.label = "", .text = "replay: it", .is_detail = true},
    };
    const struct report_count counts[] = {{.name = "it threw", .count = 3}};
    const struct report_scope scope = {
        .windows_or_null = &(struct report_windows){.lines = lines, .line_count = 2},
        .limits = (const char *[]){"only keys"},
        .limit_count = 1,
        .gaps = (const char *[]){"large rows"},
        .gap_count = 1,
        .restarts = counts,
        .restart_count = 1,
        .notes = counts,
        .note_count = 1,
    };
    const struct report_run run = {
        .runs = 1000, .conditions = conditions, .condition_count = 3, .scope_or_null = &scope};
    FILE *file = tmpfile();
    assert_non_null(file);
    report_pass_lines(file, &run, true);
    char *text = kit_read(file);
    assert_has(text,
               "  window:     an hour\n"
               "  LIFTED:     no-zombies, by --without\n"
               "  not tested: only keys\n"
               "  not tested: whether commits stay\n"
               "  not tested: whether it restores\n"
               "  tried: ");
    assert_has(text, "  not tested: large rows\n");
    assert_null(strstr(text, "it threw"));
    free(text);
}

static void a_pass_names_the_conditions_that_settings_decide(void **state)
{
    (void)state;
    const struct report_condition conditions[] = {
        {.name = "exactly-once-barriers", .sentence = "barriers align", .state = "assumed"},
        {.name = "commits-kept", .sentence = "commits stay", .state = "lifted"},
        {.name = "transaction-timeout", .sentence = "it commits in time", .state = "assumed"},
    };
    const struct report_scope scope = {0};
    const struct report_run run = {
        .runs = 1000, .conditions = conditions, .condition_count = 3, .scope_or_null = &scope};
    char *text = lines_of(&run);
    assert_has(
        text,
        "  not tested: whether it commits in time\n  not tested: whether barriers align\n  --");
    free(text);
}

static void each_limit_has_its_own_line_and_is_whole(void **state)
{
    (void)state;
    char advice[LONG] = {0};
    memset(advice, 'x', LONG - 1);
    const struct report_scope scope = {
        .covers_or_null = "the table",
        .limits = (const char *const[]){"two\nlines", advice},
        .limit_count = 2,
        .repeated = 32,
        .agreed = 30,
    };
    const struct report_run run = {
        .runs = 1000, .limited = 4, .limit = "memory", .scope_or_null = &scope};
    char *text = lines_of(&run);
    assert_ptr_equal(strstr(text, "  covers:     the table\n  not tested: two"), text);
    assert_null(strstr(text, "\nlines"));
    assert_has(text, advice);
    assert_has(text,
               "x\n  not tested: a limit ended 4 more runs: memory\n  not tested: 2 of 32 runs");
    free(text);
}

static void a_pass_names_what_its_user_can_change_and_counts_nothing_else(void **state)
{
    (void)state;
    const char *const untested[] = {"large rows", "a missing volatile"};
    const struct report_source unreached[] = {
        {.words = "A:1"}, {.words = "A:2"}, {.words = "A:3"}, {.words = "A:4"}};
    const struct report_count counts[] = {{.name = "rare", .count = 1},
                                          {.name = "often", .count = 9}};
    const struct report_condition condition = {
        .name = "bad-rows", .sentence = "none is bad", .state = "not ensured", .stops = 1};
    const struct report_scope scope = {
        .untested = untested,
        .untested_count = 2,
        .gaps = untested,
        .gap_count = 1,
        .never_ran = unreached,
        .never_ran_count = 4,
        .restarts = counts,
        .restart_count = 2,
        .notes = counts,
        .note_count = 2,
    };
    const struct report_run run = {
        .runs = 1000, .conditions = &condition, .condition_count = 1, .scope_or_null = &scope};
    char *text = lines_of(&run);
    assert_has(text, "  LIFTED:     bad-rows, by your settings or records\n");
    assert_has(text,
               "  not tested: large rows\n"
               "  never ran:  A:1\n  never ran:  A:2\n  never ran:  A:3\n"
               "  restarts:   the sink caused 10, 9 of them when often\n"
               "  not judged: the job ended for good in 1 run as bad-rows allows\n"
               "  not judged: rare (1 run)\n  not judged: often (9 runs)\n"
               "  --verbose lists the other conditions, more code that never ran, and ");
    free(text);
}

static void only_a_whole_check_says_that_it_holds(void **state)
{
    (void)state;
    struct report_scope scope = {.guarantee = "at-least-once", .places_or_null = "orders"};
    const struct report_run run = {.scenario = "check/worker",
                                   .verdict = REPORT_HOLDS,
                                   .runs = 2,
                                   .shard_count = 1,
                                   .oracles = (const char *[]){"liveness", "at-least-once"},
                                   .oracle_count = 2,
                                   .scope_or_null = &scope};
    assert_string_equal(report_verdict_words(&run), "holds");
    scope.is_shortened = true;
    FILE *file = tmpfile();
    assert_non_null(file);
    report_text_check(file, &run, (struct report_view){.detail = REPORT_DETAIL_BRIEF});
    char *text = kit_read(file);
    assert_has(text,
               "check/worker: no finding: at-least-once, in 2 runs\n  judged:     loss, stalls; in "
               "orders\n");
    free(text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_plain_pass_says_what_it_tried_and_assumes),
        cmocka_unit_test(only_a_whole_check_says_that_it_holds),
        cmocka_unit_test(a_brief_pass_keeps_what_limits_it),
        cmocka_unit_test(a_pass_names_the_conditions_that_settings_decide),
        cmocka_unit_test(each_limit_has_its_own_line_and_is_whole),
        cmocka_unit_test(a_pass_names_what_its_user_can_change_and_counts_nothing_else),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
