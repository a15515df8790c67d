/* An answer covers the triggers and the length that it names, and no others.
 * link: product
 */
#include "sim/check/verdict/open_questions.h"

#include "sinks/base/test.h"

#include <string.h>

static struct report_run
conclude(struct text_pool *texts, const struct report_question *asked, const char *answers)
{
    struct accepted *accepted = text_memory(texts, 1, sizeof *accepted);
    assert_null(accepted_parse(texts, bytes_of_text(answers), accepted));
    struct report_run run = {.verdict = REPORT_HOLDS,
                             .accepted =
                                 text_memory(texts, accepted->count + 1, sizeof *run.accepted),
                             .accepted_count = accepted->count};
    open_questions_list(texts, asked, accepted, &run);
    assert_int_equal(run.verdict, run.question_count > 0 ? REPORT_INCONCLUSIVE : REPORT_HOLDS);
    return run;
}

static void an_answer_covers_only_its_triggers(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct report_question lookup = {.id = "changes/a", .text = "B?", .triggers = "failed-request"};
    const struct report_question both = {
        .id = "changes/a", .text = "A?", .triggers = "redelivery", .next = &lookup};
    struct report_run run = conclude(&texts, &both, "");
    assert_int_equal(run.question_count, 1);
    assert_string_equal(run.questions->accept_or_null,
                        "changes/a[failed-request,redelivery]  YOUR REASON");
    run = conclude(&texts, &both, "changes/a[redelivery]  meant");
    assert_int_equal(run.question_count, 1);
    assert_string_equal(run.questions->message, "B?");
    assert_string_equal(run.questions->triggers_or_null, "failed-request");
    assert_string_equal(run.questions->accept_or_null,
                        "changes/a[failed-request,redelivery]  meant");
    run = conclude(&texts, &both, run.questions->accept_or_null);
    assert_int_equal(run.question_count, 0);
    assert_true(run.accepted->is_answer);
    assert_null(run.accepted->narrower_or_null);
    assert_int_equal(conclude(&texts, &both, "changes/a[none]  always").question_count, 0);
    text_pool_fini(&texts);
}

static void an_answer_covers_only_longer_delays(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct report_question window = {.id = "window/x", .text = "Shorter?", .length = MINUTES(100)};
    assert_string_equal(conclude(&texts, &window, "").questions->accept_or_null,
                        "window/x[after=1h39m]  YOUR REASON");
    assert_int_equal(conclude(&texts, &window, "window/x[after=1h39m]  yes").question_count, 0);
    window.length = SECONDS(10);
    const struct report_run run = conclude(&texts, &window, "window/x[after=1h39m]  yes");
    assert_string_equal(run.questions->accept_or_null, "window/x[after=9s900ms]  yes");
    text_pool_fini(&texts);
}

static void a_stored_answer_counts_and_gets_a_narrower_line(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    const struct report_question filter = {.id = "filtered/sample",
                                           .text = "Meant?",
                                           .triggers = "sample.1a",
                                           .former_id = "filtered/sample-2"};
    const struct report_run run = conclude(&texts, &filter, "filtered/sample-2  tests");
    assert_int_equal(run.question_count, 0);
    assert_string_equal(run.accepted->narrower_or_null, "filtered/sample[sample.1a]");
    assert_int_equal(conclude(&texts, &filter, "filtered/sample-3  tests").question_count, 1);
    text_pool_fini(&texts);
}

static void more_questions_than_fit_still_withhold_the_verdict(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct report_question *all = NULL;
    const char *answers = "";
    for (uint32_t i = 0; i < 2 * SUMMARY_QUESTION_MAX; i++) {
        const char *id = text_format(&texts, "changes/%u", i);
        questions_add(&texts, &all, (struct report_question){.id = id, .text = "Meant?"});
        answers = i + 1 < 2 * SUMMARY_QUESTION_MAX ? text_format(&texts, "%s%s yes\n", answers, id)
                                                   : answers;
    }
    assert_int_equal(conclude(&texts, all, "").question_count, SUMMARY_QUESTION_MAX);
    assert_int_equal(conclude(&texts, all, answers).question_count, 1);
    text_pool_fini(&texts);
}

TEST_MAIN(open_questions,
          TEST(an_answer_covers_only_its_triggers),
          TEST(an_answer_covers_only_longer_delays),
          TEST(a_stored_answer_counts_and_gets_a_narrower_line),
          TEST(more_questions_than_fit_still_withhold_the_verdict))
