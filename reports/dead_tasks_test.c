/* The one report of all dead tasks.
 * link: product
 */
#include "reports/dead_tasks.h"

#include "reports/findings.h"
#include "sinks/base/test.h"

#include <string.h>

#define TEXT_SIZE 4096u

static void keep(void *context, enum failure_part part, const char *line)
{
    (void)part;
    (void)snprintf((char *)context + strlen(context), TEXT_SIZE - strlen(context), "%s\n", line);
}

static struct report_violation finding(const char *id, uint32_t severity, uint64_t seed)
{
    return (struct report_violation){.cause_or_null = id,
                                     .accept_or_null = id,
                                     .severity = severity,
                                     .seed = seed,
                                     .runs = seed,
                                     .triggers_or_null = "http_429,timeout",
                                     .command = "",
                                     .summary.title = "title"};
}

static void dead_tasks_follow_other_harm_in_one_table(void **state)
{
    (void)state;
    struct report_violation all[] = {finding("stall/InsertAll/task-dies", 5, 1),
                                     finding("stall/put/hangs", 5, 2),
                                     finding("stall/task-dies", 5, 3),
                                     finding("leak/threads", 6, 4),
                                     finding("loss/put/never-sent", 1, 5)};
    report_findings_sort(all, 5);
    assert_int_equal(dead_tasks_count(all + 1, 4), 0);
    assert_int_equal(dead_tasks_count(all + 2, 3), 2);
    char text[TEXT_SIZE] = "";
    dead_tasks_lines(all + 2, 2, NULL, text, keep);
    assert_string_equal(strchr(text, '\n') + 1,
                        "      call          runs  failures\n"
                        "      InsertAll        1  http_429, timeout\n"
                        "      (no request)     3  http_429, timeout\n"
                        "    to accept them, add these lines to the file that --accept names:\n"
                        "      stall/InsertAll/task-dies\n"
                        "      stall/task-dies\n");
}

static struct report_cell cell_of(const char *site, const char *failure, bool dies)
{
    return (struct report_cell){.call = "writer Query",
                                .site = site,
                                .failure = failure,
                                .reaction = dies ? REACTION_DID_HARM : REACTION_RETRIED,
                                .finding = dies ? "stall/Query/task-dies" : ""};
}

static void sites_are_listed_only_if_they_react_differently(void **state)
{
    (void)state;
    const struct report_violation dead = finding("stall/Query/task-dies", 5, 1);
    struct report_cell cells[] = {cell_of("DELETE", "http_429", true),
                                  cell_of("DELETE", "timeout", true),
                                  cell_of("DELETE", "timeout", true),
                                  cell_of("MERGE", "timeout", true),
                                  cell_of("MERGE", "http_429", true)};
    const struct report_checklist checklist = {.cells = cells, .cell_count = 5};
    char text[TEXT_SIZE] = "";
    dead_tasks_lines(&dead, 1, &checklist, text, keep);
    assert_null(strstr(text, "site:"));
    cells[4] = cell_of("MERGE", "http_429", false);
    dead_tasks_lines(&dead, 1, &checklist, text, keep);
    assert_non_null(strstr(text,
                           "                          site: DELETE\n"
                           "                          dies there of: http_429, timeout\n"
                           "                          site: MERGE\n"
                           "                          dies there of: timeout\n"));
}

TEST_MAIN(dead_tasks,
          TEST(dead_tasks_follow_other_harm_in_one_table),
          TEST(sites_are_listed_only_if_they_react_differently))
