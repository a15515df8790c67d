/* Which destinations of a job are exactly-once, given its sinks and when their rows appeared.
 *
 * link: product
 */
#include "sim/worker/learning/job_guarantees.h"

#include "sinks/base/test.h"

static const struct job_destination staged = {"topics/staged", .is_staged = true};
static const struct job_destination timely = {"topics/timely", .is_staged = false};
static const struct job_destination early = {"topics/early", .is_early = true};

static void expect(struct flink_graph graph,
                   struct job_destination first,
                   struct job_destination second,
                   const char *exactly_once)
{
    struct text_pool pool = {0};
    struct job_guarantees guarantees = {.destinations = {first, second}, .count = 2};
    graph.count = 1;
    job_guarantees_decide(&guarantees, &graph);
    const char *list = job_guarantees_list(&guarantees, &pool, true, true);
    assert_string_equal(list == NULL ? "" : list, exactly_once);
    text_pool_fini(&pool);
}

static void a_sink_without_commits_does_not_lower_the_guarantee_of_another(void **state)
{
    (void)state;
    expect((struct flink_graph){.sink_count = 2, .committing_count = 1}, timely, early, "timely");
}

static void rows_that_merely_follow_a_checkpoint_are_not_exactly_once(void **state)
{
    (void)state;
    expect((struct flink_graph){.sink_count = 1}, timely, early, "");
    expect((struct flink_graph){.sink_count = 2, .committing_count = 1}, timely, staged, "staged");
}

static void a_write_from_an_operator_does_not_get_the_promise_of_the_sink(void **state)
{
    (void)state;
    const struct flink_graph graph = {
        .sink_count = 1, .committing_count = 1, .exactly_once_count = 1};
    expect(graph, early, staged, "staged");
    expect(graph, timely, staged, "timely, staged");
}

static void a_sink_may_keep_its_promise_without_waiting_for_checkpoints(void **state)
{
    (void)state;
    expect((struct flink_graph){.sink_count = 2, .committing_count = 2, .exactly_once_count = 1},
           early,
           staged,
           "early, staged");
}

TEST_MAIN(job_guarantees,
          TEST(a_sink_without_commits_does_not_lower_the_guarantee_of_another),
          TEST(rows_that_merely_follow_a_checkpoint_are_not_exactly_once),
          TEST(a_write_from_an_operator_does_not_get_the_promise_of_the_sink),
          TEST(a_sink_may_keep_its_promise_without_waiting_for_checkpoints))
