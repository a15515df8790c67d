/* An open question withholds the verdict, and has a place in every format.
 * link: product reports/report_testkit
 */
#include "reports/findings.h"
#include "reports/html_result.h"
#include "reports/json.h"
#include "reports/junit.h"
#include "reports/report_testkit.h"
#include "reports/sarif.h"
#include "reports/step_summary.h"
#include "reports/text.h"
#include "sinks/base/test.h"

#include <stdlib.h>
#include <string.h>

static void every_format_has_the_id_the_rows_and_the_line(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    const struct report_scope scope = {.guarantee = "at-least-once"};
    struct report_run run = {.scenario = "check/worker",
                             .profile = "observed",
                             .seeds = "1-2",
                             .file = "",
                             .expected_oracle = "",
                             .refusal = "",
                             .limit = "",
                             .expected = REPORT_HOLDS,
                             .verdict = REPORT_HOLDS,
                             .as_expected = true,
                             .shard_count = 1,
                             .crashes.name = "crashes",
                             .scope_or_null = &scope};
    const struct report_violation question = report_of_question(
        &texts,
        &(struct report_question){.id = question_id(&texts, "changes/orders.a b"),
                                  .text = "May <b> change?",
                                  .expected = "tries=1",
                                  .stored = "tries=2",
                                  .triggers = "redelivery,rejected",
                                  .file = "shop/worker.py",
                                  .line = 12});
    run.questions = &question;
    run.question_count = 1;
    report_judge_questions(&run);
    assert_int_equal(run.verdict, REPORT_INCONCLUSIVE);
    assert_string_equal(report_verdict_words(&run), "no verdict");
    FILE *files[] = {tmpfile(), tmpfile(), tmpfile(), tmpfile(), tmpfile(), tmpfile()};
    report_text_check(files[0], &run, (struct report_view){.detail = REPORT_DETAIL_BRIEF});
    assert_true(report_json_runs(files[1], &run, 1));
    assert_true(report_sarif_runs(
        files[2],
        &(struct report_sarif){.version = "", .clauses = "", .runs = &run, .run_count = 1}));
    assert_true(report_junit_runs(files[3], &run, 1));
    assert_true(report_step_summary_runs(files[4], &run, 1, NULL, (struct report_view){0}));
    assert_true(report_html_result(files[5], &run, NULL));
    for (size_t i = 0; i < ARRAY_COUNT(files); i++) {
        char *text = kit_read(files[i]);
        assert_non_null(strstr(text, "changes/orders.a-b"));
        assert_non_null(strstr(text, "tries=1"));
        assert_non_null(strstr(text, "tries=2"));
        assert_non_null(strstr(text, "redelivery"));
        assert_non_null(strstr(text, "worker.py:12"));
        assert_int_equal(strstr(text, "<b> change") != NULL, i < 3);
        free(text);
    }
    text_pool_fini(&texts);
}

static void different_names_get_different_ids(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    assert_string_not_equal(question_id(&texts, "changes/\xc3\xa4"),
                            question_id(&texts, "changes/\xc3\xb6"));
    const char *id = question_id(&texts, text_format(&texts, "changes/%0200d", 1));
    assert_string_not_equal(id, question_id(&texts, text_format(&texts, "changes/%0200d", 2)));
    assert_true(strlen(id) < QUESTION_ID_SIZE);
    assert_string_equal(question_id(&texts, id), id);
    text_pool_fini(&texts);
}

TEST_MAIN(question,
          TEST(every_format_has_the_id_the_rows_and_the_line),
          TEST(different_names_get_different_ids))
