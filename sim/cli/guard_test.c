/* A sink that crashes or hangs costs its own run: the sweep goes on, and the finding has a seed, a
 * tape and a last event. The sink is the template of new-sink with a bug written into it; where
 * there is no compiler the test is skipped.
 * link: binary sim/os/workshop_testkit sim/os/process sim/os/text
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

/* Build the sink with a bug in its handler of responses, and sweep its own scenario. */
static void sweep_fails(struct workshop *workshop, const char *bug, const char *seeds)
{
    if (workshop_run(workshop, "cc --version") != 0) {
        skip();
    }
    workshop_must(workshop, "\"$SINKPROOF\" new-sink mine", 0);
    const char *handler = "    if (answer->outcome == PORT_OUTCOME_OK)";
    const char *planted = text_format(&workshop->texts, "%s %s", bug, handler);
    const char *source = workshop_read(workshop, "mine/sink.c");
    workshop_write(workshop, "mine/sink.c", workshop_edit(workshop, source, handler, planted));
    workshop_must(workshop, "make -s -C mine SINKPROOF=\"$SINKPROOF\" MAKEFLAGS=", 0);
    workshop_must(workshop,
                  text_format(&workshop->texts,
                              "\"$SINKPROOF\" run mine/scenario.json --sink mine/libmine.so"
                              " --seeds %s --hang-after 500ms",
                              seeds),
                  1);
}

static void a_sink_that_crashes_is_a_violation_with_a_tape(void **state)
{
    struct workshop *workshop = *state;
    sweep_fails(workshop, "if (answer->outcome != PORT_OUTCOME_OK) { __builtin_trap(); }", "1-40");
    workshop_says(workshop, "broken: crash");
    workshop_says(workshop, "40 runs");
    workshop_says(workshop, "of signal");
    workshop_says(workshop, "decided by: ");
}

static void a_sink_that_hangs_is_a_violation_with_its_seed(void **state)
{
    struct workshop *workshop = *state;
    sweep_fails(workshop, "if (answer->outcome != PORT_OUTCOME_OK) { for (;;) {} }", "1-2");
    workshop_says(workshop, "broken: hang");
    workshop_says(workshop, "2 runs");
}

TEST_MAIN(guard,
          WORKSHOP_TEST(a_sink_that_crashes_is_a_violation_with_a_tape),
          WORKSHOP_TEST(a_sink_that_hangs_is_a_violation_with_its_seed))
