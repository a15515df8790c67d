/* Broken lines among the samples of a worker.
 * link: scenarios/read/workers/sample_lines sim/os/text sim/os/words
 * link: sim/os/buffer sim/os/escape
 */
#include "scenarios/read/workers/sample_lines.h"

#include "sinks/base/test.h"

#include <string.h>

#define GOOD "{\"id\": {n}, \"big\": 123456789012345678901234567890, \"nul\": \"\\u0000\"}\n"

static void expect(const char *path, const char *content, const char *start_or_null)
{
    struct text_pool texts = {0};
    const char *problem = sample_lines_problem(&texts, path, bytes_of_text(content));
    assert_int_equal(problem == NULL, start_or_null == NULL);
    if (start_or_null != NULL) {
        assert_memory_equal(problem, start_or_null, strlen(start_or_null));
    }
    text_pool_fini(&texts);
}

static void a_broken_line_is_named_with_its_column(void **state)
{
    (void)state;
    expect("a.jsonl", GOOD "\r\n{\"id\": \"{n}\",}\r\n", "a.jsonl:3:14: ");
    expect("a.ndjson", "{'id': {n}}", "a.ndjson:1:2: ");
    expect("a.txt", "{\"id\": {n}},\n" GOOD, "a.txt:1:12: ");
    expect("a.jsonl", GOOD "\"id\": {n}}", "a.jsonl:2:");
}

static void other_formats_are_left_alone(void **state)
{
    (void)state;
    expect("a.jsonl", GOOD "\n[{n}]\n", NULL);
    expect("a.jsonl", "{n},sale\norder {n}\n", NULL);
    expect("a.edn", "{:id {n}}\n", NULL);
    expect("a.txt", GOOD "ping {n}\n", NULL);
}

static void each_truncation_of_a_line_is_an_error(void **state)
{
    (void)state;
    char line[] = GOOD;
    for (size_t size = strlen(GOOD) - 2; size > 0; size--) {
        line[size] = '\0';
        expect("a.jsonl", line, "a.jsonl:1:");
    }
}

TEST_MAIN(sample_lines,
          TEST(a_broken_line_is_named_with_its_column),
          TEST(other_formats_are_left_alone),
          TEST(each_truncation_of_a_line_is_an_error))
