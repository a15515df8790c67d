/* The manual lists the rows of the table of excuses. To write that list again, run this test with WRITE_MANUAL=1.
 * judge_test.c has a worker for each row.
 * link: product
 */
#include "sim/judge/excuse/excuses.h"

#include "sim/os/files.h"
#include "sinks/base/test.h"

#include <stdlib.h>
#include <string.h>

static const char page_path[] = "docs/advanced/worker-rules.md";
static const char heading[] = "| Rule | Applies if | Result |\n|---|---|---|\n";

static const char *result_of(enum excuse_outcome outcome)
{
    static const char *const results[] = {[OUTCOME_FINDING] = "finding",
                                          [OUTCOME_EXPLAINED] = "allowed",
                                          [ASK_CHANGES] = "`changes/`",
                                          [ASK_TIMING] = "`other-rows/` or `changes/`",
                                          [ASK_UNJUDGED] = "`unjudged/`",
                                          [ASK_DEAD_LETTERS] = "`dead-letters/`",
                                          [ASK_UNTRIED] = "`untried/`",
                                          [ASK_EXTRA_ROWS] = "`extra-rows/`",
                                          [ASK_SHARD] = "`shard/`",
                                          [ASK_SELECTS] = "`selects/`",
                                          [ASK_DRIFTS] = "`drifts/`",
                                          [ASK_OUTDATED] = "`outdated/`",
                                          [ASK_COUNTS_TWICE] = "`counts-twice/`"};
    assert_in_range(outcome, 0, ARRAY_COUNT(results) - 1);
    return results[outcome];
}

static void the_manual_lists_each_row(void **)
{
    struct text_pool pool = {0};
    struct bytes content = {0};
    assert_int_equal(file_read(&pool, page_path, &content), ERR_OK);
    const char *page = text_copy(&pool, content);
    const char *start = strstr(page, heading);
    assert_non_null(start);
    const char *end = strstr(start, "\n\n");
    assert_non_null(end);
    const char *wanted = text_format(&pool, "%.*s%s", (int)(start - page), page, heading);
    for (size_t i = 0; excuses_row_or_null(i) != NULL; i++) {
        const struct excuse_rule *row = excuses_row_or_null(i);
        wanted = text_format(
            &pool, "%s| %s | %s | %s |\n", wanted, row->name, row->reason, result_of(row->outcome));
    }
    wanted = text_format(&pool, "%s%s", wanted, end + 1);
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): a test has one thread */
    if (getenv("WRITE_MANUAL") != NULL) {
        assert_int_equal(file_write(page_path, bytes_of_text(wanted)), ERR_OK);
    } else if (strcmp(page, wanted) != 0) {
        fail_msg("%s is out of date; run this test with WRITE_MANUAL=1", page_path);
    }
    text_pool_fini(&pool);
}

TEST_MAIN(excuses, TEST(the_manual_lists_each_row))
