/* The man page can be generated, and docs/reference.md is current.
 *
 * link: binary sim/os/workshop_testkit sim/os/process
 * link: sim/os/text
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

static void the_manual_says_what_the_help_says(void **state)
{
    struct workshop *workshop = *state;
    workshop_must(workshop, "\"$ROOT/tools/man\" \"$SINKPROOF\" >page", 0);
    workshop_must(workshop, "grep -e '^\\.B sinkproof diff' -e '^\\.B .*seeds' page", 0);
    workshop_says(workshop, ".B sinkproof diff ");
    workshop_says(workshop, ".B \\-\\-seeds ");
    if (workshop_run(workshop, "command -v groff") == 0) {
        workshop_must(workshop, "groff -man -Tascii -ww page 2>&1 >/dev/null | grep .", 1);
    }
}

static void the_reference_says_what_the_binary_lists(void **state)
{
    struct workshop *workshop = *state;
    workshop_must(workshop, "cd \"$ROOT\" && tools/docs/reference \"$SINKPROOF\" --check", 0);
    workshop_must(workshop,
                  "mkdir docs && ln -s \"$ROOT/sim\" . &&"
                  " sed '/^| `tombstone_ttl`/d' \"$ROOT/docs/reference.md\" >docs/reference.md &&"
                  " \"$ROOT/tools/docs/reference\" \"$SINKPROOF\" --check",
                  1);
    workshop_says(workshop, "+| `tombstone_ttl` | 1 h to 9 d |");
}

TEST_MAIN(docs,
          WORKSHOP_TEST(the_manual_says_what_the_help_says),
          WORKSHOP_TEST(the_reference_says_what_the_binary_lists))
