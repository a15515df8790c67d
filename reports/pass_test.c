/* The summary of a check that holds.
 * link: reports/pass reports/certificate reports/escape reports/records reports/timeline
 * link: reports/report_testkit
 */
#include "reports/pass.h"

#include "reports/report_testkit.h"
#include "sinks/base/test.h"

#include <stdlib.h>
#include <string.h>

#define MANY 40

static char *lines_of(const struct report_run *run)
{
    FILE *file = tmpfile();
    assert_non_null(file);
    report_pass_lines(file, run);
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
                        "  tried:      up to 5,000 rows, 16 subtasks and outages of 2 h; "
                        "2,310 crashes, 1 rescale, 96 rejected rows\n"
                        "  assumes:    it restores; 1 more condition and 1 exception\n"
                        "  --verbose and --json have the rest.\n");
    free(text);
}

static void a_pass_begins_with_the_conditions_that_settings_decide(void **state)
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
    assert_ptr_equal(
        strstr(text, "  make sure:  it commits in time\n  make sure:  barriers align\n  tried: "),
        text);
    free(text);
}

/* Every list is long and has line breaks, and each is still named or counted. */
static void all_that_limits_a_verdict_fits_a_dozen_lines(void **state)
{
    (void)state;
    const char *words[MANY];
    struct report_count counts[MANY];
    struct report_source unreached[MANY];
    struct report_condition conditions[MANY];
    for (size_t i = 0; i < MANY; i++) {
        words[i] = "a line\nthat is so long that no second one fits beside it: why";
        counts[i] = (struct report_count){.name = words[i], .count = i + 1};
        unreached[i] = (struct report_source){.words = words[i]};
        conditions[i] = (struct report_condition){
            .name = i == MANY - 1 ? "last" : "some",
            .sentence = words[i],
            .state = i < 3 ? "lifted" : "not ensured",
            .stops = 1,
        };
    }
    const struct report_scope scope = {
        .untested = words,
        .untested_count = MANY,
        .never_ran = unreached,
        .never_ran_count = MANY - 1,
        .cautions = (const char *const[]){"only keys were compared"},
        .caution_count = 1,
        .restarts = counts,
        .restart_count = MANY,
        .notes = counts,
        .note_count = MANY - 2,
        .repeated = 32,
        .agreed = 30,
    };
    const struct report_run run = {
        .runs = 1000,
        .limited = 4,
        .limit = "memory",
        .not_judged = words,
        .not_judged_count = MANY - 3,
        .conditions = conditions,
        .condition_count = MANY,
        .scope_or_null = &scope,
    };
    char *text = lines_of(&run);
    size_t lines = 1; /* the verdict */
    for (const char *at = text; *at != '\0'; at++) {
        lines += *at == '\n' ? 1 : 0;
    }
    assert_int_equal(lines, REPORT_PASS_LINES);
    static const char *const parts[] = {
        "; and 39 more\n  not judged: ",
        "; and 36 more\n  never ran: ",
        ", and 38 more\n  assumes: ",
        "3 LIFTED",
        "NOT ENSURED: some: ",
        "; last: ",
        "only keys were compared; a limit ended 4 more runs: memory; 2 of 32 runs differed",
        "the sink caused 820, 40 of them",
        "the job ended for good in 1 run",
        "(1 run); and 37 more\n",
    };
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        assert_has(text, parts[i]);
    }
    free(text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_plain_pass_says_what_it_tried_and_assumes),
        cmocka_unit_test(a_pass_begins_with_the_conditions_that_settings_decide),
        cmocka_unit_test(all_that_limits_a_verdict_fits_a_dozen_lines),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
