/* The layout of a result's page. tools/checks/result-page-check opens real ones in a browser.
 * link: product reports/report_testkit
 */
#include "reports/html_result.h"

#include "reports/html.h"
#include "reports/report_testkit.h"
#include "sinks/base/test.h"

#include <stdlib.h>
#include <string.h>

static void
quote_two_lines(const struct report_violation *violation, void *context, failure_line *take)
{
    take(context, FAILURE_PART_PLAIN, violation->source_or_null->words);
    take(context, FAILURE_PART_PLAIN, "       6 | if a < b:");
    take(context, FAILURE_PART_PLAIN, "  >    7 |     ack()");
}

static void the_line_to_look_at_is_quoted_as_text(void **state)
{
    (void)state;
    struct report_violation violation = kit_violations[0];
    violation.source_or_null = &(struct report_source){"w.py", 7, 7, "w.py:7 (handle)"};
    struct report_run run = kit_failing();
    run.violations = &violation;
    run.violation_count = 1;
    FILE *file = tmpfile();
    assert_true(report_html_result(file, &run, quote_two_lines));
    char *page = kit_read(file);
    assert_non_null(
        strstr(page, "     6 | if a &lt; b:\n<mark>&gt;    7 |     ack()</mark>\n</pre>"));
    free(page);
}

/* Five rows stay above the decisive one, and a sixth because its request ends among them. */
static void rows_well_before_the_decisive_one_are_folded(void **state)
{
    (void)state;
    const char *const lanes[] = {"source"};
    struct report_row rows[14];
    for (size_t i = 0; i < 14; i++) {
        rows[i] = (struct report_row){.words = i == 6 ? "sixth" : "step", .is_decisive = i == 12};
    }
    const struct report_request request = {.sent = 6, .effect = REPORT_NO_ROW, .heard = 8};
    const struct report_timeline timeline = {.title = "t",
                                             .lanes = lanes,
                                             .lane_count = 1,
                                             .rows = rows,
                                             .row_count = 14,
                                             .requests = &request,
                                             .request_count = 1,
                                             .parting = 14};
    FILE *file = tmpfile();
    html_timeline_folded(file, &timeline, "id", "fails");
    char *page = kit_read(file);
    assert_non_null(strstr(page, "<summary>6 earlier steps</summary>"));
    assert_true(strstr(page, ">sixth</text>") > strstr(page, "</details>"));
    free(page);
}

static void a_long_list_is_folded_and_keeps_every_item(void **state)
{
    (void)state;
    const char *const choices[] = {"a", "b", "c", "d", "e", "f", "g", "h"};
    struct report_violation violation = kit_violations[0];
    violation.choices = choices;
    violation.choice_count = sizeof choices / sizeof *choices;
    struct report_run run = kit_failing();
    run.violations = &violation;
    run.violation_count = 1;
    FILE *file = tmpfile();
    assert_true(report_html_result(file, &run, quote_two_lines));
    char *page = kit_read(file);
    assert_non_null(strstr(page,
                           "<div>f</div>\n<details><summary>2 more</summary><div>g</div>\n"
                           "<div>h</div>\n</details></dd>"));
    free(page);
}

static void a_band_covers_its_row_and_not_the_gap_after_it(void **state)
{
    (void)state;
    const char *const lanes[] = {"source"};
    const struct report_row rows[] = {
        {.kind = REPORT_ROW_EVENT, .words = "one line", .is_decisive = true},
        {.kind = REPORT_ROW_END,
         .words = "a text that is too long for a single line",
         .time_ns = UINT64_C(5000000000)},
    };
    const struct report_timeline timeline = {
        .title = "t", .lanes = lanes, .lane_count = 1, .rows = rows, .row_count = 2, .parting = 2};
    FILE *file = tmpfile();
    html_timeline(file, &timeline, "id", "fails");
    char *page = kit_read(file);
    assert_non_null(strstr(page, "height=\"26\" rx=\"4\"/><rect class=\"en ba\""));
    assert_non_null(strstr(page, "height=\"41\" rx=\"4\""));
    free(page);
}

static void a_label_breaks_between_words(void **state)
{
    (void)state;
    const char *const lanes[] = {"source"};
    const struct report_row row = {.kind = REPORT_ROW_EVENT,
                                   .words = "fails with ConcurrentModificationException in "
                                            "org.example.orders.BufferedOrdersWriter"};
    const struct report_timeline timeline = {
        .title = "t", .lanes = lanes, .lane_count = 1, .rows = &row, .row_count = 1, .parting = 1};
    FILE *file = tmpfile();
    html_timeline(file, &timeline, "id", "fails");
    char *page = kit_read(file);
    assert_non_null(strstr(page, ">ConcurrentModificationException in<"));
    assert_non_null(strstr(page, ">BufferedOrdersWriter<"));
    free(page);
}

TEST_MAIN(html_result,
          TEST(the_line_to_look_at_is_quoted_as_text),
          TEST(rows_well_before_the_decisive_one_are_folded),
          TEST(a_label_breaks_between_words),
          TEST(a_long_list_is_folded_and_keeps_every_item),
          TEST(a_band_covers_its_row_and_not_the_gap_after_it))
