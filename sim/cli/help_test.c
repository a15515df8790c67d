/* link: binary sim/os/workshop_testkit sim/os/process
 * link: sim/os/text
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

static void check_starts_with_examples_and_groups_every_flag(void **state)
{
    workshop_must(*state, "$SINKPROOF help check >help", 0);
    workshop_must(*state, "test $(head -5 help | grep -c '^  sinkproof check ') = 4", 0);
    workshop_must(*state, "grep -A9 '^the search:' help | grep -e --seeds", 0);
    workshop_must(*state, "grep -A9 '^options:' help", 1);
    workshop_must(*state, "grep -E '.{101}' help", 1);
}

static void the_short_help_fits_a_screen_and_each_kind_has_its_own(void **state)
{
    workshop_must(*state, "$SINKPROOF check --help >help && test $(wc -l <help) -le 24", 0);
    workshop_must(
        *state, "$SINKPROOF help worker | grep -oE '^  --(queue|flink) ' | xargs echo =", 0);
    workshop_says(*state, "= --queue\n");
    workshop_must(*state, "$SINKPROOF help sql | grep -oE '^  --(queue|flink) ' | xargs echo =", 0);
    workshop_says(*state, "= --flink\n");
}

static void the_overview_has_the_everyday_commands_and_points_to_the_rest(void **state)
{
    workshop_must(*state, "$SINKPROOF help | awk '/^  [^ ]/ { print $1 }' | xargs echo =", 0);
    workshop_says(*state, "= init check show debug accept replay new-sink help\n");
    workshop_must(*state, "$SINKPROOF help | grep '^sinkproof help all '", 0);
    workshop_must(*state, "$SINKPROOF help all | grep '^  serve '", 0);
}

static void each_flag_is_in_the_help_of_a_command(void **state)
{
    workshop_must(*state,
                  "sed -n 's/^[XW]([A-Z_]*, \"\\(-[a-z-]*\\)\".*/\\1/p' "
                  "\"$ROOT/scenarios/read/options.def\" | sort >all && grep -xe --checklist all",
                  0);
    workshop_must(
        *state,
        "for name in $($SINKPROOF help all | awk '/^  [a-z]/ && $1 != \"help\" { print $1 }');"
        " do $SINKPROOF help $name; done | awk '/^  -/ { print $1 }' | sort -u | diff all -",
        0);
}

static void no_description_speaks_of_another_command(void **state)
{
    workshop_must(
        *state,
        "for name in $($SINKPROOF help all | awk '/^  [a-z]/ && $1 != \"help\" { print $1 }');"
        " do $SINKPROOF help $name || exit; done | tr -s ' \\n' ' ' >help",
        0);
    workshop_must(*state, "grep -oiE 'for (check|serve|matrix|gate|rejudge|timing)\\b.' help", 1);
    workshop_must(*state, "$SINKPROOF help serve | grep -e '--hang-after.*default 10m$'", 0);
    workshop_must(*state, "$SINKPROOF help check | grep -e '--hang-after.*default 20s$'", 0);
}

static void completion_follows_the_help(void **state)
{
    workshop_write(*state,
                   "complete",
                   ". \"$ROOT/tools/package/completion.bash\"; COMP_WORDS=(sinkproof $1); "
                   "COMP_CWORD=2; _sinkproof \"$SINKPROOF\" \"$3\" \"$2\"; echo \"<$COMPREPLY>\"");
    workshop_must(
        *state,
        "{ bash complete check check --verb; bash complete list list ora;"
        " bash complete check --tls pubsub-; bash complete check --json pubsub-; } | xargs",
        0);
    workshop_says(*state, "<--verbose> <oracles> <pubsub-at-least-once> <>");
}

TEST_MAIN(help,
          WORKSHOP_TEST(check_starts_with_examples_and_groups_every_flag),
          WORKSHOP_TEST(the_short_help_fits_a_screen_and_each_kind_has_its_own),
          WORKSHOP_TEST(the_overview_has_the_everyday_commands_and_points_to_the_rest),
          WORKSHOP_TEST(each_flag_is_in_the_help_of_a_command),
          WORKSHOP_TEST(no_description_speaks_of_another_command),
          WORKSHOP_TEST(completion_follows_the_help))
