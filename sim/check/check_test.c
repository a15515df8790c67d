/* `sinkproof check` from the command line.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#define CHECK_SINK "\"$SINKPROOF\" check "

/* Each bug needs another part of the generator. */
static void bugs_in_the_template_are_found_and_replay(void **state)
{
    static const struct {
        const char *old;
        const char *new;
        const char *report;
    } bugs[] = {
        {"call_retry_or_fail(&writer->op, call, &answer->status);",
         "if (!call_retry(&writer->op, call)) remove_put(writer, LIST_ITEM(call, struct put, "
         "call));",
         "data loss"},
        {"call_fail(&writer->op, call, &answer->status);",
         "remove_put(writer, LIST_ITEM(call, struct put, call));",
         "data loss"},
        {"call_retry_or_fail(", "call_fail(", "needless restart"},
        {"writer->pending == 0", "writer->pending == 0 || writer->requests > 255", "checkpoint"},
        {"writer->pending >= ", "writer->pending > ", "bounded-concurrency"},
        {"    operator_fini(&writer->op);\n", "", "memory"},
        {"put->number = ++writer->requests;",
         "put->number = ++writer->requests; if (put->number > 17) { operator_fail(&writer->op, "
         "SINK_REASON_CAPACITY, NULL, \"full\"); }",
         "capacity"},
        /* A livelock, which uses up the events long before the run's deadline. */
        {"if (answer->outcome == PORT_OUTCOME_OK) {",
         "if (LIST_ITEM(call, struct put, call)->number == 3) { call_start(&writer->op, call, "
         "&call->spec); } else if (answer->outcome == PORT_OUTCOME_OK) {",
         "stuck"},
        {"if (!operator_serialize(&writer->op, record, (struct bytes){0}, &bytes)) {",
         "if (record->position == 65536) { effects_token(effects, SINK_EFFECT_ACCEPTED, "
         "record->token); return; } if (!operator_serialize(&writer->op, record, (struct "
         "bytes){0}, &bytes)) {",
         "first_position=655"},
    };
    struct workshop *workshop = *state;
    workshop_must(
        workshop, "\"$SINKPROOF\" new-sink my-sink && cp \"$ROOT/build/libsinkproof.a\" kit.a", 0);
    const char *source = workshop_read(workshop, "my-sink/sink.c");
    workshop_build(workshop, "correct", source);
    workshop_must(workshop, CHECK_SINK "./correct.so --seeds 1-200", 0);
    for (size_t i = 0; i < ARRAY_COUNT(bugs); i++) {
        workshop_build(workshop, "bug", workshop_edit(workshop, source, bugs[i].old, bugs[i].new));
        /* With sanitizers on a busy machine, the livelock would count as a hang. */
        workshop_must(workshop,
                      CHECK_SINK "./bug.so --stop-at any --hang-after 300s >report; status=$?; "
                                 "cat report; exit $status",
                      1);
        workshop_says(workshop, bugs[i].report);
        workshop_must(
            workshop, "sed -n 's/^ *replay: //p' report | head -n 1 >again && sh again", 1);
        workshop_must(workshop, "sed s/bug.so/correct.so/ again | sh", 0);
    }
}

static void a_verdict_does_not_depend_on_the_names_of_options(void **state)
{
    static const char *const keys[][2] = {{"\"request_timeout\"", "\"a\""},
                                          {"\"retry_initial_backoff\"", "\"b\""},
                                          {"\"retry_max_backoff\"", "\"c\""},
                                          {"\"retry_max_attempts\"", "\"max_sends\""},
                                          {"\"max_in_flight\"", "\"retries\""}};
    static const char *const bugs[][3] = {
        {"call_retry_or_fail(", "call_fail(", "needless restart"},
        {"writer->pending >= ", "writer->pending > ", "bounded-concurrency"},
    };
    struct workshop *workshop = *state;
    workshop_must(
        workshop, "\"$SINKPROOF\" new-sink my-sink && cp \"$ROOT/build/libsinkproof.a\" kit.a", 0);
    const char *source = workshop_read(workshop, "my-sink/sink.c");
    for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
        source = workshop_edit(workshop, source, keys[i][0], keys[i][1]);
    }
    workshop_build(workshop, "correct", source);
    workshop_must(workshop, CHECK_SINK "./correct.so --seeds 1-400 --verbose", 0);
    workshop_says(workshop,
                  "retry_max_attempts=max_sends,max_in_flight=retries,request_timeout=a,retry_"
                  "initial_backoff=b,retry_max_backoff=c");
    for (size_t i = 0; i < ARRAY_COUNT(bugs); i++) {
        workshop_build(workshop, "bug", workshop_edit(workshop, source, bugs[i][0], bugs[i][1]));
        workshop_must(workshop, CHECK_SINK "./bug.so --stop-at any", 1);
        workshop_says(workshop, bugs[i][2]);
    }
}

static void a_self_check_needs_no_other_program(void **state)
{
    struct workshop *workshop = *state;
    workshop_must(
        workshop, "\"$SINKPROOF\" new-sink my-sink && cp \"$ROOT/build/libsinkproof.a\" kit.a", 0);
    const char *source = text_format(
        &workshop->texts, "#include <stdlib.h>\n%s", workshop_read(workshop, "my-sink/sink.c"));
    workshop_build(
        workshop,
        "moody",
        workshop_edit(
            workshop,
            source,
            "env->options[REQUEST_TIMEOUT].number,",
            "env->options[REQUEST_TIMEOUT].number - (getenv(\"MALLOC_PERTURB_\") != NULL),"));
    workshop_must(
        workshop,
        "PATH=/nonexistent \"$SINKPROOF\" run my-sink/scenario.json --sink ./moody.so --seeds 1-20",
        3);
}

static void lifting_conditions_shows_which_are_needed(void **state)
{
    workshop_must(*state, CHECK_SINK "database-upsert --without deterministic-values", 1);
    workshop_says(*state, "outside the condition deterministic-values");
    workshop_must(*state, CHECK_SINK "database-upsert --set processing_time=true", 1);
    workshop_says(*state, "outside the condition deterministic-values");
    workshop_says(*state, "option.processing_time=true");
    workshop_must(
        *state, CHECK_SINK "database-upsert --without each --seeds 1-200 | tee report", 0);
    workshop_says(*state, "  deterministic-values: NEEDED");
    workshop_says(*state, "  latest-state: no failure in");

    workshop_must(*state, "sed -n 's/^ *replay: //p' report | grep deterministic-values | sh", 1);
}

static void steering_does_not_depend_on_workers_or_shards(void **state)
{
    workshop_must(
        *state,
        "part() { " CHECK_SINK "database-upsert --seeds 1-2400 \"$@\"; };"
        " part --jobs 1 --verbose | grep digest >whole && part --jobs 3 --shard 1/2 --json 1.json "
        "&&"
        " part --jobs 2 --shard 2/2 --json 2.json && \"$SINKPROOF\" merge 1.json 2.json --verbose "
        "| grep -Ff "
        "whole",
        0);
}

static void a_saved_failure_holds_its_records(void **state)
{
    workshop_must(*state,
                  "printf 'id;name\\r\\n1;a\\r\\n2;b\\r\\n' | gzip | " CHECK_SINK
                  "wrong-eager-commit --records - --key id --out saved",
                  1);
    workshop_must(
        *state,
        "mv saved moved && cd / && \"$SINKPROOF\" replay \"$OLDPWD\"/moved/*.json </dev/null",
        1);
    workshop_must(*state,
                  "echo '[{\"name\": \"id\", \"type\": \"INT64\"}]' >schema.json && seq 9 | sed "
                  "'s/.*/{\"id\": &, \"more\": 1}/' >rows.jsonl",
                  0);
    workshop_must(
        *state, CHECK_SINK "bigquery-exactly-once --schema schema.json --records rows.jsonl", 2);
    workshop_says(*state, "--ignore-unknown-values");
    workshop_must(*state,
                  CHECK_SINK "bigquery-exactly-once --schema schema.json --records rows.jsonl "
                             "--ignore-unknown-values --without latest-state --out table",
                  1);
    workshop_must(*state, "rm schema.json rows.jsonl && \"$SINKPROOF\" replay table/*.json", 1);
    workshop_must(
        *state, "touch file && TMPDIR=$PWD " CHECK_SINK "wrong-eager-commit --out file/folder", 1);
    workshop_says(*state, "broken: ");
}

static void shards_merge_to_the_result_of_one_process(void **state)
{
    workshop_must(
        *state,
        "part() { " CHECK_SINK "pubsub-at-least-once --seeds 1-200 \"$@\"; };"
        " part --jobs 1 --verbose | grep digest >whole && part --shard 1/2 --json 1.json &&"
        " part --shard 2/2 --json 2.json && \"$SINKPROOF\" merge 1.json 2.json --verbose | grep "
        "-Ff whole &&"
        " part --shard 2/2 --json other.json --set engine.subtasks=1",
        0);
    workshop_must(*state, "\"$SINKPROOF\" merge 1.json other.json", 2);
}

static void a_pass_names_its_scope_and_needs_a_written_record(void **state)
{
    workshop_must(
        *state,
        CHECK_SINK
        "bigquery-exactly-once --seeds 1-100 --json j >report && cat report && "
        "test $(wc -l <report) -le 14 && head -n 1 report | grep ': no finding: exactly-once, "
        "in 100 runs' &&"
        " grep -Eq 'tried: +up to [0-9]{2,} records, [0-9]+ subtasks and outages of [0-9].*; "
        "[1-9][0-9]* crashes, [1-9][0-9]* rescale' report &&"
        " grep -q '\"rescales\": [1-9]' j",
        0);
    workshop_says(*state, "not tested: whether the job restores its latest checkpoint");
    workshop_must(
        *state,
        CHECK_SINK
        "bigquery-exactly-once --seeds 1-20 --set faults.kinds=order --set engine.subtasks=2",
        0);
    workshop_says(*state, " records and 2 subtasks; 0 crashes, 0 rescales");
    workshop_must(*state, CHECK_SINK "bigquery-exactly-once --seeds 1-100 --verbose", 0);
    workshop_says(*state, "no-zombies: a replaced attempt");

    workshop_must(*state,
                  CHECK_SINK
                  "bigquery-exactly-once --seeds 1-200 --set create_disposition=create_never",
                  0);
    workshop_says(*state, " runs as missing-table allows");
    workshop_must(*state,
                  CHECK_SINK "cloudtasks-exactly-once --seeds 1-100 --set workload.skipped=1/1"
                             " --set workload.empty=0/1",
                  2);
    workshop_says(*state, "inconclusive");
}

static void records_whose_keys_leave_the_scope_are_reported(void **state)
{
    workshop_must(*state, "seq 30 | sed 's/.*/{\"id\": &, \"kind\": \"same\"}/' >rows.jsonl", 0);
    workshop_must(*state,
                  CHECK_SINK
                  "cloudtasks-at-least-once-named --seeds 1-60 --records rows.jsonl --key id",
                  0);
    workshop_must(*state,
                  CHECK_SINK
                  "cloudtasks-at-least-once-named --seeds 1-60 --records rows.jsonl --key kind",
                  1);
    workshop_says(*state, "LIFTED");
}

/* Thousands of chunks of one record are no livelock. */
static void large_records_cause_no_false_alarm(void **state)
{
    workshop_must(*state,
                  "echo '[{\"name\": \"a\", \"type\": \"STRING\"}]' >schema.json &&"
                  " printf '{\"a\": \"%0600000d\"}\\n' 1 2 >rows.jsonl &&"
                  " " CHECK_SINK "bigquery-file-loads --schema schema.json --records rows.jsonl"
                  " --seeds 1-2",
                  0);
}

/* A longer interval fills staging caps that the default one never reaches. */
static void flink_settings_cause_no_false_alarm(void **state)
{
    workshop_must(*state,
                  "echo 'execution.checkpointing.interval: 10s' >config.yaml && " CHECK_SINK
                  "cloudtasks-exactly-once --seeds 1-400 --flink-config config.yaml",
                  0);
}

static void no_column_is_added_when_the_user_forbids_it(void **state)
{
    workshop_must(*state,
                  CHECK_SINK "bigquery-file-loads --seeds 1-400 --set allow_new_fields=false"
                             " --set staging_format=parquet",
                  0);
}

/* The rules make a sink refuse these jobs, unless the user's setting makes them acceptable again. */
static void no_refusal_is_expected_of_settings_that_are_sound(void **state)
{
    workshop_must(
        *state, CHECK_SINK "bigquery-exactly-once --seeds 629-728 --set engine.bounded=false", 0);
    workshop_must(
        *state, CHECK_SINK "cloudtasks-exactly-once --seeds 1-900 --set name_retention=1h", 0);
    workshop_must(*state,
                  CHECK_SINK "bigtable-marker --seeds 1-20 --set engine.runtime=batch"
                             " --set engine.bounded=true",
                  0);
}

/* Staged files live for an hour in some scenarios, so they expire while the restored job loads them. */
static void a_file_that_expires_in_its_load_job_is_an_allowed_stop(void **state)
{
    workshop_must(
        *state,
        CHECK_SINK
        "bigquery-file-loads --seeds 1-1500 --set engine.restart.delay=3599s"
        " --set workload.records=4 --set faults.planned_crashes=true"
        " --set engine.runtime=streaming --verbose >report && grep -A 2 'for good' report",
        0);
    workshop_says(*state, "staging-kept");
}

static void rare_lawful_runs_cause_no_false_alarm(void **state)
{
    workshop_must(*state,
                  "for run in \"$ROOT\"/scenarios/corpus/check/*.json; do"
                  " \"$SINKPROOF\" replay --strict \"$run\" || exit; done",
                  0);
}

static void a_baseline_excuses_a_known_failure(void **state)
{
    workshop_must(
        *state, CHECK_SINK "wrong-random-key --seeds 1-100 --json old.json --junit old.xml", 1);
    workshop_must(*state, "grep -q '<failure' old.xml", 0);
    workshop_must(*state, CHECK_SINK "wrong-random-key --seeds 1-100 --baseline old.json", 0);
    workshop_says(*state, "0 new");
}

static void bad_arguments_are_named(void **state)
{
    static const char *const cases[][2] = {
        {"no-such-sink", "no such sink"},
        {"cloudtasks-exactly-once --set colour=red", "colour"},
        {"cloudtasks-exactly-once --set retry_max_attempts=0", "retry_max_attempts"},
        {"cloudtasks-exactly-once --set retry_max_attempts", "retry_max_attempts"},
        {"cloudtasks-exactly-once --set engine.barriers=at_least_once", "refuse"},
        {"bigtable-marker --set engine.runtime=batch --set engine.bounded=false", "engine.bounded"},
        {"cloudtasks-exactly-once --without clock-skew,colour", "colour"},
        {"cloudtasks-exactly-once --records absent.jsonl", "absent.jsonl"},
    };
    struct workshop *workshop = *state;
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        workshop_must(workshop, text_format(&workshop->texts, CHECK_SINK "%s", cases[i][0]), 2);
        workshop_says(workshop, cases[i][1]);
    }
}

TEST_MAIN(check,
          WORKSHOP_TEST(bugs_in_the_template_are_found_and_replay),
          WORKSHOP_TEST(a_verdict_does_not_depend_on_the_names_of_options),
          WORKSHOP_TEST(a_self_check_needs_no_other_program),
          WORKSHOP_TEST(lifting_conditions_shows_which_are_needed),
          WORKSHOP_TEST(steering_does_not_depend_on_workers_or_shards),
          WORKSHOP_TEST(a_saved_failure_holds_its_records),
          WORKSHOP_TEST(shards_merge_to_the_result_of_one_process),
          WORKSHOP_TEST(a_pass_names_its_scope_and_needs_a_written_record),
          WORKSHOP_TEST(records_whose_keys_leave_the_scope_are_reported),
          WORKSHOP_TEST(large_records_cause_no_false_alarm),
          WORKSHOP_TEST(flink_settings_cause_no_false_alarm),
          WORKSHOP_TEST(no_column_is_added_when_the_user_forbids_it),
          WORKSHOP_TEST(no_refusal_is_expected_of_settings_that_are_sound),
          WORKSHOP_TEST(a_file_that_expires_in_its_load_job_is_an_allowed_stop),
          WORKSHOP_TEST(rare_lawful_runs_cause_no_false_alarm),
          WORKSHOP_TEST(a_baseline_excuses_a_known_failure),
          WORKSHOP_TEST(bad_arguments_are_named))
