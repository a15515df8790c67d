/* The step summary: whole texts of small literals.
 * link: product reports/report_testkit
 */
#include "reports/step_summary.h"

#include "reports/report_testkit.h"
#include "sinks/base/test.h"

#include <stdlib.h>
#include <string.h>

static void a_summary_is_the_text_of_the_terminal(void **state)
{
    (void)state;
    const struct report_run runs[] = {kit_failing(), kit_holding(), kit_inconclusive()};
    FILE *file = tmpfile();
    assert_non_null(file);
    assert_true(report_step_summary_runs(file, runs, 3, NULL, (struct report_view){0}));
    kit_assert_golden(file, "sweeps.md");
}

/* Goal: a summary has a size that it may not exceed. */
static void a_long_report_is_cut_at_the_end_of_a_line(void **state)
{
    (void)state;
    const size_t count = 4000;
    struct report_run *runs = calloc(count, sizeof *runs);
    assert_non_null(runs);
    for (size_t i = 0; i < count; i++) {
        runs[i] = kit_failing();
    }
    FILE *file = tmpfile();
    assert_non_null(file);
    assert_true(report_step_summary_runs(file, runs, count, NULL, (struct report_view){0}));
    char *text = kit_read(file);
    assert_non_null(strstr(text, "\n</pre>\n\nThe log has the rest.\n"));
    assert_true(strlen(text) < (size_t)1024 * 1024);
    free(text);
    free(runs);
}

static void claims_that_are_not_as_expected_are_behind_a_fold(void **state)
{
    (void)state;
    const struct report_claim claims[] = {
        {.as_expected = true},
        {.id = "A-2",
         .sink = "s",
         .condition = KIT_HOSTILE,
         .property = "q",
         .expected = REPORT_HOLDS,
         .verdict = REPORT_FAILS,
         .why = "broken",
         .has_witness = true,
         .witness_tape = "t<1>",
         .witness_message = "m"},
    };
    FILE *file = tmpfile();
    assert_non_null(file);
    assert_true(report_step_summary_claims(file, claims, 2));
    char *text = kit_read(file);
    assert_string_equal(text,
                        "## sinkproof: 1 of 2 claims as expected\n"
                        "\n<details><summary>A-2: s: q</summary>\n\n<pre>\n"
                        "  fails, expected holds\n"
                        "  condition: a\\x01\\xff&lt;b&gt;&amp;&quot;']]&gt;\n|*\n"
                        "  why: broken\n  witness: m\nt&lt;1&gt;\n</pre>\n</details>\n");
    free(text);
}

TEST_MAIN(step_summary,
          TEST(a_summary_is_the_text_of_the_terminal),
          TEST(a_long_report_is_cut_at_the_end_of_a_line),
          TEST(claims_that_are_not_as_expected_are_behind_a_fold))
