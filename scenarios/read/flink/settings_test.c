/* Flink's configuration files, from their text to the commands that use them.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "scenarios/read/flink/settings.h"

#include "sim/os/duration.h"
#include "sim/os/workshop_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <string.h>

/* The overlay and the report, or the problem, must contain a text. */
static void expect_result(const char *yaml, bool allow_legacy, const char *wanted)
{
    struct text_pool texts = {0};
    struct flink_settings settings = {0};
    const char *result = flink_settings_parse(&texts, bytes_of_text(yaml), allow_legacy, &settings);
    if (result == NULL) {
        result =
            text_format(&texts, "%s\n%s", text_copy(&texts, settings.overlay), settings.report);
    }
    if (strstr(result, wanted) == NULL || strstr(result, "secret") != NULL) {
        fail_msg("%s\ngave: %s\nwanted: %s", yaml, result, wanted);
    }
    text_pool_fini(&texts);
}

static void settings_become_fields_or_a_cause(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"parallelism.default: 2\nparallelism.default: '3'\ns3.key: secret", "\"subtasks\":3"},
        {"a: &a {default: 2}\nparallelism: {default: 5, <<: *a}", "\"subtasks\":5"},
        {"a: &a {default: 2}\nparallelism: {<<: *a}", "\"subtasks\":2"},
        {"restart-strategy: fixed-delay", "\"attempts\":1,\"delay_ms\":1000"},
        {"restart-strategy: off\nrestart-strategy.fixed-delay.delay: 1 s", "not used: \"restart-"},
        {"restart-strategy.exponential-delay.max-backoff: 2 min", "\"delay_max_ms\":120000"},
        {"restart-strategy: {type: failure-rate, failure-rate.delay: 0 s}", "\"delay_ms\":1}"},
        {"execution.checkpointing: {mode: at_least_once, unaligned: true}", ":\"at_least_once\""},
        {"execution.checkpointing: {mode: EXACTLY_ONCE, unaligned: true}", ":\"unaligned\""},
        {"execution.runtime-mode: BATCH", "\"runtime\":\"batch\""},
        {"jobmanager.execution.failover-strategy: full", "\"region\":\"whole\""},
        {"jobmanager.execution.failover-strategy: all", "allowed: full or region"},
        {"state.checkpoints.num-retained: 20", "20 -> engine.checkpoint.retained = 8"},
        {"\nparallelism.default: 0", "line 2: parallelism.default: \"0\"; allowed: a whole"},
        {"parallelism.default: [1]", "allowed: a whole"},
        {"execution.checkpointing.interval: \"1\\e\"", "\"1\\u001B\"; allowed: a duration"},
        {"execution.checkpointing.unaligned: maybe", "allowed: true or false"},
        {"restart-strategy: sometimes", "allowed: fixed-delay"},
        {"a: &a {b: *a}", "the alias has no anchor"},
        {"a: &a {default: !!int 2}\nparallelism: {<<: [*a]}", "\"subtasks\":2"},
        {"a: 1\n---\nb: 2", "line 3: expected one document"},
        {"a: b: c\nparallelism.default: 2", "line 1: column 5"},
        {"parallelism:\n  default:\302\2403", "line 2: replace the no-break space"},
        {"", "no parallelism"},
        {"{apiVersion: v1, kind: Secret, parallelism.default: 9}\n---\n{apiVersion: a, kind: "
         "FlinkDeployment, spec: {job: {parallelism: 3}, flinkConfiguration: {parallelism.default: "
         "'2', s3.key: secret}}}",
         "\"subtasks\":3"},
        {"{apiVersion: a, kind: FlinkDeployment, spec.flinkConfiguration.execution: "
         "{checkpointing.interval: 45s}}",
         "\"interval_ms\":45000"},
        {"{apiVersion: v1, kind: Pod}", "none of its Kubernetes resources"},
        {"{apiVersion: a, kind: FlinkDeployment}\n---\n{apiVersion: a, kind: FlinkSessionJob}",
         "line 3: a second Flink resource"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        expect_result(cases[i][0], false, cases[i][1]);
    }
    expect_result("---\na: b: c\n parallelism.default: 2 # two", true, "\"subtasks\":2");
    expect_result("a: b: c\nparallelism:\n  default: 2", true, "line 1: column 5");
}

static void settings_are_found_in_deployments_and_scripts(void **state)
{
    (void)state;
#define MAP "apiVersion: v1\nkind: ConfigMap\ndata:\n"
    static const char *const cases[][2] = {
        {MAP "  config.yaml: |\n    parallelism:\n      default: 6\n    s3.key: secret",
         "\"subtasks\":6"},
        {MAP "  flink-conf.yaml: |+\n    a: b: c\n    parallelism.default: x",
         "line 6: parallelism"},
        {MAP "  config.yaml: |\n    parallelism: a: b", "in the text from line 5: line 1"},
        {MAP "  config.yaml: 'port: 80'", "none of its Kubernetes resources"},
        {MAP "  config.yaml: 'parallelism.default: 6'\n---\n"
             "{apiVersion: a, kind: FlinkDeployment, spec.job.parallelism: 2}",
         "\"subtasks\":2"},
        {"{apiVersion: v1, kind: Pod, env: [{name: FLINK_PROPERTIES, value: 'parallelism.default: "
         "5'}]}",
         "\"subtasks\":5"},
        {"services:\n a:\n  environment:\n  - |\n   FLINK_PROPERTIES=\n   host: a\n"
         "   parallelism.default: 3\n b:\n  environment:\n   FLINK_PROPERTIES: 'host: b'",
         "\"subtasks\":3"},
        {"services:\n a: {environment: ['FLINK_PROPERTIES=parallelism.default: 3']}\n"
         " b: {environment: {FLINK_PROPERTIES: 'parallelism.default: 4'}}",
         "but line 3 has another"},
        {"-- it's\nset 'parallelism.default'='7'; /* SET 'parallelism.default' = '1'; */\n"
         "CREATE TABLE `a;` WITH ('x' = '; SET ''parallelism.default'' = ''2'';')",
         "\"subtasks\":7"},
        {"SET execution.checkpointing.interval = 3 s;", "\"interval_ms\":3000"},
        {"SET 'parallelism.default' = '2'; SET 'table.exec.resource.default-parallelism' = '5'",
         "\"subtasks\":5"},
        {"SET 'parallelism.default' = '2'; RESET 'parallelism.default';", "no parallelism"},
        {"SET 'parallelism.default' = '2'; INSERT INTO t; SET 'parallelism.default' = '3';",
         "\"subtasks\":2"},
        {"SET 'parallelism.default' = '2'; INSERT INTO t;\nSET 'parallelism.default' = '3'; INSERT "
         "INTO u",
         "but line 1 has another"},
        {"SET 'a' = 'b'\nSET 'parallelism.default' = '2';",
         "line 1: expected SET 'key' = 'value';"},
        {"USE a;\nSET 'a' = 'b;", "line 2: a quote is never closed"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        expect_result(cases[i][0], false, cases[i][1]);
    }
}

static void any_nesting_and_spelling_gives_the_same_interval(void **state)
{
    (void)state;
    static const char *const spellings[] = {"%u000", "%us", "%u Seconds", "'%u000 ms'", "PT%uS"};
    struct text_pool texts = {0};
    for (uint64_t seed = 1; seed <= 500; seed++) {
        const uint64_t random = digest_fold(digest_fold(1, seed), seed);
        const unsigned seconds = 1 + (unsigned)((random >> 16) % 86400);
        const char *spelling = spellings[(random >> 2) % ARRAY_COUNT(spellings)];
        const char *number = strstr(spelling, "%u");
        const char *yaml = text_format(&texts,
                                       "execution%scheckpointing%sinterval: %.*s%u%s\n",
                                       (random & 1) != 0 ? "." : ":\n  ",
                                       (random & 2) != 0 ? "." : ": # note\n    ",
                                       (int)(number - spelling),
                                       spelling,
                                       seconds,
                                       number + 2);
        expect_result(yaml, false, text_format(&texts, "\"interval_ms\":%u000}", seconds));
        const char *sql = text_format(&texts,
                                      "SET%s'execution.checkpointing.interval'%s=%s'%us';",
                                      (random & 1) != 0 ? " " : " -- ';\n",
                                      (random & 2) != 0 ? "" : "/*'*/",
                                      (random & 4) != 0 ? "" : "\n\t",
                                      seconds);
        expect_result(sql, false, text_format(&texts, "\"interval_ms\":%u000}", seconds));
    }
    text_pool_fini(&texts);
}

static void durations_follow_flink(void **state)
{
    (void)state;
    static const char *const wrong[] = {"", "1.5 s", "-1", "s", "1 week", "P", "P1DT", "PT1S1M"};
    nanos duration = 0;
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++) {
        assert_false(flink_duration_parse(wrong[i], &duration));
    }
    assert_true(flink_duration_parse("P1DT2H3M4.5S", &duration));
    assert_int_equal(duration, HOURS(26) + MINUTES(3) + MS(4500));
    assert_true(flink_duration_parse("99999999999999999999999 d", &duration));
    assert_int_equal(duration, TIME_NEVER);
}

static void commands_apply_the_file_and_pass_it_to_replay(void **state)
{
    assert_int_equal(workshop_open(state), 0);
    struct workshop *workshop = *state;
    workshop_write(workshop, "config.yaml", "execution.checkpointing.interval: 2 h\r\n");
    workshop_must(workshop, "\"$SINKPROOF\" timing cloudtasks/exactly-once --fail-under 0s", 0);
    workshop_must(workshop,
                  "\"$SINKPROOF\" timing cloudtasks/exactly-once --fail-under 0s"
                  " --attempts 5 --flink-config config.yaml",
                  1);
    workshop_says(workshop, "2 h -> engine.checkpoint.interval_ms = 7200000");
    workshop_must(workshop,
                  "\"$SINKPROOF\" run cloudtasks/at-least-once-ct-al-2 --seeds 1-20"
                  " --flink-config config.yaml | grep -m 1 'replay.* --flink-config config.yaml'",
                  0);
    workshop_must(workshop, "\"$SINKPROOF\" run cloudtasks/exactly-once --flink-config absent", 2);
    assert_int_equal(workshop_close(state), 0);
}

static void a_job_keeps_the_settings_that_can_be_used(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    struct flink_settings settings = {0};
    flink_settings_of_entries(&texts, NULL, &settings);
    assert_string_equal(settings.report, "");
    const struct flink_entry first = {
        .key = "parallelism.default", .value_or_null = "${N}", .place_or_null = "a.sql:1"};
    const struct flink_entry last = {
        .previous = &first, .key = "execution.checkpointing.interval", .value_or_null = "5 min"};
    flink_settings_of_entries(&texts, &last, &settings);
    assert_non_null(strstr(settings.report, "not used: parallelism.default: \"${N}\" (a.sql:1)"));
    assert_non_null(strstr(text_copy(&texts, settings.overlay), "\"interval_ms\":300000"));
    text_pool_fini(&texts);
}

TEST_MAIN(flink_settings,
          TEST(a_job_keeps_the_settings_that_can_be_used),
          TEST(settings_become_fields_or_a_cause),
          TEST(settings_are_found_in_deployments_and_scripts),
          TEST(any_nesting_and_spelling_gives_the_same_interval),
          TEST(durations_follow_flink),
          TEST(commands_apply_the_file_and_pass_it_to_replay))
