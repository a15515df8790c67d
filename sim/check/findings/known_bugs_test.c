/* The data on known bugs, and which findings match it.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "sim/check/findings/known_bugs.h"

#include "reports/story/facts/preconditions.h"
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#include <string.h>

static const struct known_bug bug = {
    .software = "`Shop`",
    .versions = "1.2",
    .what = "rows are lost",
    .needs = "`buffer`",
    .avoid_or_null = "remove `buffer`",
    .jars = "shop-1.1.jar shop-1.2*.jar",
    .code = "com.shop",
    .models = "kafka",
    .findings = "loss/flush/*",
    .sql = "'buffer'",
    .names = "ShopWriter",
};

static struct report_violation violation_with(const char *cause, const char *names)
{
    static const char *const oracles[] = {"at-least-once"};
    return (struct report_violation){.oracles = oracles,
                                     .oracle_count = 1,
                                     .subject = "record 1",
                                     .tape = "",
                                     .message =
                                         "ShopWriter is named in a sentence, which proves nothing",
                                     .names_or_null = names,
                                     .decisive = "",
                                     .files_or_null = "com/shop/ShopWriter.java\n",
                                     .command = "sinkproof replay ShopWriter.json",
                                     .cause_or_null = cause};
}

static void a_finding_matches_by_version_id_and_signs(void **state)
{
    static const struct {
        struct known_subject subject;
        const char *cause;
        const char *names;
        bool matches;
    } cases[] = {
        {{" a.jar shop-1.2-x.jar", "'buffer' = '1'", "kafka"},
         "loss/flush/not-sent",
         "ShopWriter",
         true},
        {{" a.jar shop-1.3.jar", "'buffer' = '1'", "kafka"},
         "loss/flush/not-sent",
         "ShopWriter",
         false},
        {{" shop-1.1.jar", "'buffer' = '1'", "kafka"}, "loss/commit/not-sent", "ShopWriter", false},
        {{" shop-1.1.jar", "'other' = '1'", "kafka"}, "loss/flush/not-sent", "ShopWriter", false},
        {{" shop-1.1.jar", "'buffer' = '1'", "kafka"}, "loss/flush/not-sent", "OwnWriter", false},
        {{" shop-1.1.jar", "'buffer' = '1'", "kafka"}, NULL, "ShopWriter", false},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct report_violation violation = violation_with(cases[i].cause, cases[i].names);
        assert_int_equal(known_bug_matches(&bug, &cases[i].subject, &violation), cases[i].matches);
    }
}

static void a_match_needs_the_code_and_the_destination(void **state)
{
    static const char *const stack[] = {"at com.shop.ShopWriter.flush(ShopWriter.java:7)"};
    static const struct report_source own = {.file = "example/ShopWriter.java", .words = ""};
    struct known_subject subject = {" shop-1.1.jar", "'buffer'", "bigquery"};
    struct report_violation violation = violation_with("loss/flush/not-sent", "ShopWriter");
    (void)state;
    assert_false(known_bug_matches(&bug, &subject, &violation));
    subject.model = "kafka";
    assert_true(known_bug_matches(&bug, &subject, &violation));
    violation.files_or_null = "";
    assert_true(known_bug_matches(&bug, &subject, &violation));
    violation.source_or_null = &own;
    assert_false(known_bug_matches(&bug, &subject, &violation));
    violation.exception = stack;
    violation.exception_count = 1;
    assert_true(known_bug_matches(&bug, &subject, &violation));
}

static void a_match_needs_the_settings_oracles_and_upgrade(void **state)
{
    const struct known_subject subject = {" shop-1.1.jar", "'buffer'", "kafka"};
    struct report_violation violation = violation_with("loss/flush/not-sent", "ShopWriter");
    struct known_bug rule = bug;
    (void)state;
    rule.settings = "engine.runtime=batch";
    assert_false(known_bug_matches(&rule, &subject, &violation));
    violation.settings_or_null = "workload.records=2, engine.runtime=batch";
    assert_true(known_bug_matches(&rule, &subject, &violation));
    rule.needs_upgrade = true;
    assert_false(known_bug_matches(&rule, &subject, &violation));
    violation.has_upgrade = true;
    assert_true(known_bug_matches(&rule, &subject, &violation));
    rule.events = AFTER_RESTART AFTER_ZOMBIE;
    violation.names_or_null = AFTER_FAILURE AFTER_RESTART "\nShopWriter";
    assert_false(known_bug_matches(&rule, &subject, &violation));
    violation.names_or_null = AFTER_RESTART AFTER_ZOMBIE "\nShopWriter";
    assert_true(known_bug_matches(&rule, &subject, &violation));
    rule.oracles = "checkpoint-durable";
    assert_false(known_bug_matches(&rule, &subject, &violation));
    rule.oracles = "checkpoint-durable|at-least-once";
    assert_true(known_bug_matches(&rule, &subject, &violation));
}

/* Each rule meets the id of every planted bug, with its own jar and destination. The table of
 * cases does the same with real runs. A bug of the engine shows with any sink. */
static void no_planted_bug_is_taken_for_a_known_one(void **state)
{
    struct workshop *workshop = *state;
    struct text_pool *texts = &workshop->texts;
    struct bytes ids = {0};
    workshop_must(workshop,
                  "grep -h '^findings' \"$ROOT\"/tools/cases/table/planted-*.toml | grep -o "
                  "'[a-z]*/[^\"]*' >ids",
                  0);
    assert_int_equal(file_read(texts, text_format(texts, "%s/ids", workshop->folder), &ids),
                     ERR_OK);
    uint32_t alike = 0;
    while (ids.size > 0) {
        struct report_violation violation =
            violation_with(text_copy(texts, words_split(&ids, '\n')), "");
        violation.files_or_null = "example/KafkaWriter.java\n";
        for (size_t i = 0; i < known_bug_count; i++) {
            struct known_bug rule = known_bugs[i];
            if (rule.jars != NULL && rule.code[0] != '\0') {
                const struct known_subject subject = {"any.jar", "", rule.models};
                rule.sql = rule.settings = rule.names = rule.oracles = rule.events = NULL;
                rule.needs_upgrade = false;
                rule.jars = "*";
                assert_false(known_bug_matches(&rule, &subject, &violation));
                rule.code = "example";
                alike += known_bug_matches(&rule, &subject, &violation);
            }
        }
    }
    assert_true(alike > 0);
}

static void a_match_gets_three_lines_and_a_reason(void **state)
{
    struct text_pool texts = {0};
    struct report_violation violation = violation_with("loss/flush/not-sent", "");
    (void)state;
    known_bug_annotate(&texts, &bug, &violation);
    assert_int_equal(violation.known_count, 3);
    assert_non_null(strstr(violation.known[1], "unconfirmed"));
    assert_string_equal(violation.known[2], "to avoid it: remove buffer");
    assert_string_equal(violation.accept_or_null, "loss/flush/not-sent  Shop 1.2: rows are lost");
    text_pool_fini(&texts);
}

static void the_subject_has_the_jars_and_the_options_of_the_table(void **state)
{
    struct workshop *workshop = *state;
    struct text_pool *texts = &workshop->texts;
    workshop_must(workshop,
                  "mkdir lib && touch lib/a.jar lib/kafka.jar lib/jdbc.jar && echo "
                  "\"$PWD/lib/*:/x/c.jar\" >path",
                  0);
    const struct options options = {.classpath = text_format(texts, "@%s/path", workshop->folder)};
    const struct sql_table table = {.connector = "kafka", .option_names = "topic format"};
    const struct hosted_type type = {.served = &served_kafka, .sql_or_null = &table};
    const struct known_subject subject = known_subject_of(texts, &options, &type);
    assert_string_equal(subject.model, "kafka");
    assert_string_equal(subject.jars, " a.jar kafka.jar c.jar");
    assert_string_equal(subject.sql, "'kafka' topic format");
    const struct options worker = {.plugin_path = workshop->folder};
    assert_non_null(strstr(known_subject_of(texts, &worker, NULL).jars, " a.jar jdbc.jar"));
}

static void each_bug_is_complete(void **state)
{
    struct workshop *workshop = *state;
    for (const struct known_bug *at = known_bugs; at < known_bugs + known_bug_count; at++) {
        assert_true(at->software != NULL && at->versions != NULL && at->what != NULL);
        assert_true(at->needs != NULL && at->command != NULL);
        assert_true((at->jars == NULL) == (at->findings == NULL));
        assert_true(at->jars == NULL || (at->code != NULL && at->models != NULL));
        if (at->program_or_null != NULL) {
            assert_true((at->confirmed_or_null == NULL) != (at->assumes_or_null == NULL));
            workshop_must(
                workshop, text_format(&workshop->texts, "ls \"$ROOT\"/%s", at->program_or_null), 0);
        }
    }
}

/* If this fails, run `make known-bugs-table`. */
static void the_page_is_current(void **state)
{
    workshop_must(*state,
                  "\"$SINKPROOF\" list known-bugs | \"$ROOT/tools/docs/bugs-page\" |"
                  " diff \"$ROOT/docs/bugs.md\" -",
                  0);
}

TEST_MAIN(known_bugs,
          TEST(a_match_needs_the_code_and_the_destination),
          WORKSHOP_TEST(no_planted_bug_is_taken_for_a_known_one),
          TEST(a_finding_matches_by_version_id_and_signs),
          TEST(a_match_needs_the_settings_oracles_and_upgrade),
          TEST(a_match_gets_three_lines_and_a_reason),
          WORKSHOP_TEST(the_subject_has_the_jars_and_the_options_of_the_table),
          WORKSHOP_TEST(each_bug_is_complete),
          WORKSHOP_TEST(the_page_is_current))
