/* Which scenarios `bench` measures. No test depends on a measured time.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

static void only_the_named_scenario_is_measured(void **state)
{
    assert_int_equal(workshop_open(state), 0);
    struct workshop *workshop = *state;
    workshop_must(workshop, "\"$SINKPROOF\" bench --quick cloudtasks/exactly-once-small >rows", 0);
    workshop_must(workshop, "grep '^cloudtasks_.*_swarm_events_per_s .* ratio ' rows", 0);
    workshop_must(workshop, "grep -v '^cloudtasks_' rows", 1);

    workshop_must(workshop, "\"$SINKPROOF\" bench --quick cloudtasks/missing", 2);
    workshop_says(workshop, "cloudtasks/missing: no such scenario");
    assert_int_equal(workshop_close(state), 0);
}

TEST_MAIN(bench, TEST(only_the_named_scenario_is_measured))
