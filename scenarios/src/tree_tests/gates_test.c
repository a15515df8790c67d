/* tools/gates, which runs the steps of `make check-full`, with a stand-in for make.
 *
 * link: binary scenarios/src/base/workshop_testkit scenarios/src/base/process
 * link: scenarios/src/base/text
 */
#include "scenarios/src/base/workshop_testkit.h"
#include "sinks/base/test.h"

#define GATES "MAKEFLAGS= MAKE=build/make \"$ROOT/tools/gates\" --resume "

/* The stand-in logs its variable and target, and runs build/TARGET.sh if there is one. */
static struct workshop *prepare(void **state)
{
    struct workshop *workshop = *state;
    workshop_must(workshop, "mkdir -p tree/build && echo 1 >tree/source", 0);
    workshop_write(workshop,
                   "tree/build/make",
                   "#!/bin/sh\n"
                   "shift 2; printf '%s;' \"$*\" >>../made\n"
                   "for target; do :; done\n"
                   "[ ! -e build/$target.sh ] || sh build/$target.sh\n");
    workshop_must(workshop, "chmod +x tree/build/make", 0);
    return workshop;
}

static void
assert_makes(struct workshop *workshop, const char *command, int status, const char *made)
{
    workshop_must(workshop, text_format(&workshop->texts, ": >made; cd tree; %s", command), status);
    assert_string_equal(workshop_read(workshop, "made"), made);
}

static void only_steps_that_have_not_passed_run_again(void **state)
{
    struct workshop *workshop = prepare(state);
    workshop_write(workshop, "tree/build/a.sh", "echo 5 0 >build/a.tally");
    workshop_write(workshop, "tree/build/b.sh", "exit 1");
    assert_makes(workshop, GATES "a b c", 1, "a;b;c;");
    workshop_says(workshop, "6 passed, 1 failed");
    assert_makes(workshop, "rm build/b.sh; " GATES "a b c", 0, "b;");
    workshop_says(workshop, "7 passed, 0 failed");
    assert_makes(
        workshop, "mkdir sinkproof-failures; : >sinkproof-failures/x; " GATES "a b c", 0, "");
}

static void a_larger_budget_repeats_only_its_step(void **state)
{
    struct workshop *workshop = prepare(state);
    assert_makes(workshop, GATES "a b,N=1", 0, "a;N=1 b;");
    assert_makes(workshop, GATES "a b,N=2", 0, "N=2 b;");
}

static void other_sources_or_settings_repeat_every_step(void **state)
{
    struct workshop *workshop = prepare(state);
    assert_makes(workshop, GATES "a b", 0, "a;b;");
    assert_makes(workshop, "GATES_SETTINGS=ONLY=x " GATES "a b", 0, "a;b;");
    assert_makes(workshop, "echo 2 >source; " GATES "a b", 0, "a;b;");
}

static void a_step_during_which_the_sources_changed_is_not_remembered(void **state)
{
    struct workshop *workshop = prepare(state);
    workshop_write(workshop, "tree/build/b.sh", "echo 2 >source");
    assert_makes(workshop, GATES "a b", 0, "a;b;");
    assert_makes(workshop, "rm build/b.sh; echo 1 >source; " GATES "a b", 0, "b;");
}

#define WORKSHOP_TEST(function)                                                                    \
    cmocka_unit_test_setup_teardown(function, workshop_open, workshop_close)

TEST_MAIN(gates,
          WORKSHOP_TEST(only_steps_that_have_not_passed_run_again),
          WORKSHOP_TEST(a_larger_budget_repeats_only_its_step),
          WORKSHOP_TEST(other_sources_or_settings_repeat_every_step),
          WORKSHOP_TEST(a_step_during_which_the_sources_changed_is_not_remembered))
