/* When the seeds of a default check end.
 *
 * link: product
 */
#include "sim/check/seeds/saturation.h"

#include "sinks/base/test.h"

#include <stdlib.h>

struct bench {
    struct saturation saturation;
    struct footprint run;
};

static struct bench *open_bench(void)
{
    struct bench *bench = memory_take(sizeof *bench);
    bench->saturation.patience = 8;
    bench->saturation.plain = 10;
    bench->saturation.most = 40;
    return bench;
}

static void run_seeds(struct bench *bench, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        saturation_see_seed(&bench->saturation, &bench->run);
    }
}

static void the_patience_begins_after_the_plain_seeds(void **state)
{
    (void)state;
    struct bench *bench = open_bench();
    assert_int_equal(saturation_goal(&bench->saturation), 18);
    bench->run.words[FOOTPRINT_BRANCHES][0] = 1;
    run_seeds(bench, 18);
    assert_int_equal(saturation_goal(&bench->saturation), 18);
    free(bench);
}

static void a_new_branch_or_event_prolongs_the_search_up_to_its_budget(void **state)
{
    (void)state;
    struct bench *bench = open_bench();
    run_seeds(bench, 17);
    bench->run.words[FOOTPRINT_BRANCHES][3] = 4;
    run_seeds(bench, 8);
    assert_int_equal(saturation_goal(&bench->saturation), 26);
    bench->run.words[FOOTPRINT_EVENTS][3] = 4;
    run_seeds(bench, 8);
    assert_int_equal(saturation_goal(&bench->saturation), 34);
    bench->run.words[FOOTPRINT_EVENTS][3] = 5;
    run_seeds(bench, 1);
    assert_int_equal(saturation_goal(&bench->saturation), 40);
    free(bench);
}

static void an_ordering_or_what_a_cell_has_reached_is_no_news(void **state)
{
    (void)state;
    struct bench *bench = open_bench();
    run_seeds(bench, 15);
    bench->run.words[FOOTPRINT_BRANCHES][0] = 1;
    saturation_see_probe(&bench->saturation, &bench->run);
    bench->run.words[FOOTPRINT_ORDERINGS][0] = 2;
    run_seeds(bench, 1);
    assert_int_equal(saturation_goal(&bench->saturation), 18);
    free(bench);
}

TEST_MAIN(saturation,
          TEST(the_patience_begins_after_the_plain_seeds),
          TEST(a_new_branch_or_event_prolongs_the_search_up_to_its_budget),
          TEST(an_ordering_or_what_a_cell_has_reached_is_no_news))
