/* What `help`, `list` and `schema` print uses the terms of the manual, and cites no document that is
 * not shipped. Clause sentences are left out: they are part of the fingerprint of stored results.
 *
 * link: binary sim/os/workshop_testkit sim/os/process
 * link: sim/os/text
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

static const struct {
    const char *pattern; /* for grep -E */
    const char *instead;
} banned[] = {
    {"the heal\\b", "when faults stop"},
    {"(the|a|each|one) half (that|is|of the sink)", "operator"},
    {"\\bis calm\\b", "is fault-free"},
    {"(^| )envelopes?( |$)", "committable"},
    {"[Ww]hat becomes of", "the outcome of"},
    {"the words differ", "the first property does not imply the second"},
    {"behind the back|said to who|of nobody.s", "a plain description"},
    {"\\b(ADR-[0-9]|DESIGN\\b|sinks [0-9]+\\.[0-9]|[Ss]ection [0-9])",
     "a clause or a shipped page"},
};

static void no_banned_phrase_is_printed(void **state)
{
    struct workshop *workshop = *state;
    workshop_must(workshop,
                  "(cd \"$ROOT\" && $SINKPROOF help all && $SINKPROOF schema && $SINKPROOF list && "
                  "$SINKPROOF gate published && for what in scenarios sinks models oracles claims "
                  "sites marks fields; do $SINKPROOF list $what || exit; done) >all.txt",
                  0);
    uint32_t found = 0;
    for (size_t i = 0; i < ARRAY_COUNT(banned); i++) {
        const char *command =
            text_format(&workshop->texts, "grep -m 5 -E '%s' all.txt", banned[i].pattern);
        if (workshop_run(workshop, command) != 1) {
            print_error("write \"%s\" in:\n%s", banned[i].instead, workshop->output);
            found++;
        }
    }
    assert_int_equal(found, 0);
}

TEST_MAIN(wording,
          cmocka_unit_test_setup_teardown(no_banned_phrase_is_printed,
                                          workshop_open,
                                          workshop_close))
