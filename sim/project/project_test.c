/* The commands that use sinkproof.yaml, through the command line.
 *
 * link: binary sim/os/workshop_testkit sim/os/process
 * link: sim/os/text
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

static void flags_override_the_file_and_the_worst_status_counts(void **state)
{
    workshop_must(*state, "$SINKPROOF check", 2);
    workshop_says(*state, "sinkproof init");
    workshop_write(*state,
                   "sinkproof.yaml",
                   "defaults: {seeds: 1-30, jobs: 1, json: r.json}\nchecks:\n"
                   "  good: {target: pubsub-at-least-once}\n"
                   "  odd: {target: pubsub-at-least-once, set: {absent: 1}}\n");
    workshop_must(*state, "$SINKPROOF check", 2);
    workshop_says(*state, "in 30 runs");
    workshop_says(*state, "Checks:\n  good: no finding\n  odd: no verdict\n");
    workshop_must(*state,
                  "mkdir a && cd a && $SINKPROOF check good --seeds 1-20 --config "
                  "../sinkproof.yaml --json own.json",
                  0);
    workshop_says(*state, "in 20 runs");
    workshop_must(*state, "test -s r.good.json && test -s own.json", 0);
    workshop_must(*state, "$SINKPROOF check pubsub-at-least-once --seeds 1-10", 0);
    workshop_says(*state, "in 10 runs");
}

/* The sink drops its records only if it gets the check's variable. */
static void the_printed_replay_command_has_the_checks_variables(void **state)
{
    workshop_write(
        *state,
        "sink.py",
        "import os, sinkproof\n"
        "assert os.environ['MODE'] == 'deaf'\n"
        "class Writer(sinkproof.Writer):\n"
        "    def write(self, row): pass\n"
        "    def flush(self, end_of_input): pass\n"
        "class Deaf(sinkproof.Sink):\n"
        "    contract = sinkproof.Contract(service='pubsub', guarantee='at-least-once',\n"
        "        key='id', destination='projects/p/topics/t')\n"
        "    def create_writer(self, context): return Writer()\n");
    workshop_write(
        *state,
        "my.yaml",
        "checks:\n  deaf: {target: sink.py, env: {MODE: deaf}, jobs: 1, strict: true}\n");
    workshop_must(
        *state, "mkdir a && cd a && $SINKPROOF check --config ../my.yaml --stop-at any", 1);
    workshop_must(
        *state,
        "cd a && $SINKPROOF show --config ../my.yaml loss | sed -n 's/^ *replay: //p' | tee line",
        0);
    workshop_says(*state, ".json --check deaf --config ../my.yaml\n");
    workshop_must(*state, "cd a && sh line", 1);
    workshop_says(*state, "loss/");
    workshop_must(*state, "$SINKPROOF replay a.json --config my.yaml --check absent", 2);
    workshop_says(*state, "my.yaml has no check \"absent\"");
}

static void a_target_names_its_check_only_with_config(void **state)
{
    workshop_write(*state,
                   "sinkproof.yaml",
                   "checks: {a: {target: pubsub-at-least-once, seeds: 1-20}, b: {command: bin/b}}");
    workshop_must(*state, "$SINKPROOF check pubsub-at-least-once --config sinkproof.yaml", 0);
    workshop_says(*state, "in 20 runs");
    workshop_must(*state, "$SINKPROOF check b", 2);
    workshop_says(*state, "there is no program bin/b; build or install it first");
}

static void git_keeps_the_saved_failures_of_each_template(void **state)
{
    workshop_must(
        *state,
        "command -v git || exit 0; for kind in worker python sql connect java job; do"
        " $SINKPROOF new-sink --language $kind $kind && cd $kind && git init -q &&"
        " mkdir -p sinkproof-failures/a/.findings && cd sinkproof-failures &&"
        " touch old.json a/new.json a/new.trace a/.findings/a.json &&"
        " test \"$(git ls-files -o --exclude-standard | xargs)\" = 'a/new.json old.json' &&"
        " cd ../.. || exit; done",
        0);
}

TEST_MAIN(project,
          WORKSHOP_TEST(the_printed_replay_command_has_the_checks_variables),
          WORKSHOP_TEST(a_target_names_its_check_only_with_config),
          WORKSHOP_TEST(git_keeps_the_saved_failures_of_each_template),
          WORKSHOP_TEST(flags_override_the_file_and_the_worst_status_counts))
