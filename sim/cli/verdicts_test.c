/* No false pass and no false alarm, from the command line: what a verdict needs, which stored results
 * belong together, and what happens to the user's files.
 *
 * link: binary sim/os/workshop_testkit sim/os/process
 * link: sim/os/text
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#define RUN    "$SINKPROOF run --jobs 1 "
#define MATRIX "$SINKPROOF matrix --jobs 1 --quick --seeds 1-40 "

#define QUEUE      "'options': {'queue': 'projects/p/locations/l/queues/q'}"
#define EAGER      "'sink': {'type': 'cloudtasks-at-least-once', " QUEUE "}"
#define STAGED     "'sink': {'type': 'cloudtasks-exactly-once', " QUEUE "}"
#define DUPLICATES EAGER ", 'oracles': ['effectively-once']"
#define PLUGIN     "'sink': {'type': 'generic-staged'}"

/* Write JSON members, given with single quotes, as a file of schema 1. */
static void write_json(struct workshop *workshop, const char *name, const char *members)
{
    char *text = text_format(&workshop->texts, "{'schema': 1, %s}", members);
    for (char *at = text; *at != '\0'; at++) {
        if (*at == '\'') {
            *at = '"';
        }
    }
    workshop_write(workshop, name, text);
}

static void scenario(struct workshop *workshop, const char *members)
{
    write_json(workshop, "s.json", text_format(&workshop->texts, "'title': 't', %s", members));
}

static void claim(struct workshop *workshop, const char *sink, const char *oracle, const char *rest)
{
    write_json(
        workshop,
        "c.json",
        text_format(
            &workshop->texts,
            "'claims': [{'id': 'MINE', 'sink': '%s', 'condition': 'c', 'properties': ['%s'], "
            "'oracles': ['%s'], 'profile': 'documented', 'scenario': 's', 'small': 's', %s}]",
            sink,
            oracle,
            oracle,
            rest));
}

static void expect(struct workshop *workshop, const char *command, int status, const char *text)
{
    workshop_must(workshop, command, status);
    workshop_says(workshop, text);
}

static void a_claim_is_judged_by_its_oracles_on_its_sink(void **state)
{
    scenario(*state, EAGER ", 'workload': {'records': 3}");
    claim(*state, "cloudtasks-at-least-once", "exactly-once-write", "'expected': 'holds'");
    workshop_must(*state, MATRIX "c.json >said", 1);
    expect(*state, "sed -n 's/.*; printf/printf/p' said | sh", 1, "exactly-once-write: duplicate");
    claim(*state, "cloudtasks-at-least-once", "ownership", "'expected': 'holds'");
    expect(*state, MATRIX "c.json", 1, "ownership is not judged: the sink has no committer");
    claim(*state, "cloudtasks-exactly-once", "at-least-once", "'expected': 'holds'");
    expect(*state, MATRIX "c.json", 2, "the claim is about cloudtasks-exactly-once");
}

static void claims_are_selected_by_prefix_or_sink(void **state)
{
    expect(*state, MATRIX "EN-2.G | cut -d ' ' -f 1", 0, "claim\nEN-2.GN\n1\n");
    expect(
        *state, MATRIX "generic-staged --by-sink | cut -d ' ' -f 1", 0, "sink\ngeneric-staged\n");
    write_json(*state, "c.json", "'claims': []");
    expect(*state, MATRIX "c.json", 2, "at least one claim");
}

static void nothing_checked_is_no_pass(void **state)
{
    scenario(*state, EAGER);
    expect(*state, RUN "s.json --seeds 1 --shard 2/2", 1, "no verdict");
    expect(*state, RUN "s.json --seeds 2000 --junit j", 0, "certifies nothing; to run 2000 seeds");
    workshop_says(*state, "not judged: dead-letter-complete");
    workshop_must(*state, "grep '<skipped>not judged: dead-letter-complete' j", 0);
    scenario(*state, EAGER ", 'workload': {'skipped': '1/1'}");
    expect(*state, RUN "s.json --seeds 1-9 --json j", 1, "nothing was checked");
    expect(*state, "$SINKPROOF merge j", 1, "nothing was checked");
    scenario(*state, EAGER ", 'oracles': ['ownership']");
    expect(*state, RUN "s.json --seeds 1-9 --json j", 1, "an oracle that can judge");
    workshop_must(*state, "$SINKPROOF merge j", 1);
}

static void only_faults_that_are_named_must_fire(void **state)
{
    scenario(*state, "'sink': {'type': 'bigquery-at-least-once'}, 'workload': {'records': 2}");
    expect(*state, RUN "s.json --seeds 1-500", 0, "faults that never fired:");
    scenario(*state, EAGER ", 'workload': {'records': 1}, 'faults': {'kinds': ['resource']}");
    expect(*state, RUN "s.json --seeds 1-500", 1, "fault resource fired in 0");
}

static void empty_equal_and_oversize_records_raise_no_alarm(void **state)
{
    static const char *const sinks[] = {EAGER,
                                        STAGED,
                                        "'sink': {'type': 'bigquery-exactly-once'}",
                                        "'sink': {'type': 'generic-idempotent'}, 'policy': 'drop'",
                                        "'sink': {'type': 'generic-transactional'}"};
    struct workshop *workshop = *state;
    workshop_write(workshop,
                   "r.jsonl",
                   "{\"key\":\"a\",\"value\":\"paid\"}\n"
                   "{\"key\":\"a\",\"value\":\"paid\"}\n"
                   "{\"key\":\"b\",\"value\":\"\"}\n");
    for (size_t i = 0; i < ARRAY_COUNT(sinks); i++) {
        scenario(workshop,
                 text_format(&workshop->texts, "%s, 'workload': {'file': 'r.jsonl'}", sinks[i]));
        workshop_must(workshop, RUN "s.json --seeds 1-100", 0);
    }
    scenario(workshop,
             EAGER ", 'models': [{'type': 'cloudtasks'}, {'type': 'generic'}], 'policy': "
                   "'dead_letter', 'workload': {'records': 2, 'payload_bytes': 1200000}, "
                   "'budgets': {'arena_bytes': 99000000}");
    workshop_must(workshop, RUN "s.json --seeds 1-2", 0);
}

static void the_harness_and_a_slow_service_are_not_blamed_on_the_sink(void **state)
{
    scenario(*state,
             "'sink': {'type': 'bigquery-exactly-once'}, 'faults': {'kinds': []}, 'workload': "
             "{'records': 2, 'payload_bytes': 2000000}, 'budgets': {'arena_bytes': 1048576}");
    expect(*state, RUN "s.json --seeds 1", 4, "budgets.arena_bytes");
    scenario(*state,
             "'sink': {'type': 'bigquery-file-loads', 'options': {'staging_path': "
             "'gs://staging/s'}}, 'engine': {'record_interval_ms': 60000, 'checkpoint': "
             "{'interval_ms': 180000}, 'restart': {'attempts': 1000}}");
    workshop_must(*state, RUN "s.json --seeds 1-100", 0);
}

static void shards_of_other_inputs_are_not_merged(void **state)
{
    scenario(*state, STAGED);
    workshop_must(*state, RUN "s.json --seeds 1-8 --shard 1/2 --json 1.j", 0);
    workshop_must(
        *state, RUN "s.json --seeds 1-8 --shard 2/2 --json 2.j --without-oracle liveness", 0);
    expect(*state, "$SINKPROOF merge 1.j 2.j", 2, "in its oracles");
    scenario(*state, STAGED ", 'workload': {'records': 5}");
    workshop_must(*state, RUN "s.json --seeds 1-8 --shard 2/2 --json 2.j", 0);
    expect(*state, "$SINKPROOF merge 1.j 2.j", 2, "in its scenario");
    expect(*state, "sed -i '/\"inputs\"/d' 2.j && $SINKPROOF merge 1.j 2.j", 0, "no fingerprint");
}

static void outputs_go_through_special_files_and_spare_inputs(void **state)
{
    scenario(*state, STAGED);
    workshop_must(*state,
                  "mkfifo ff && ln -s real ln && { timeout 20 cat ff >got & } && " RUN
                  "s.json --seeds 1-5 --json ff --junit ln && wait && test -p ff -a -L ln -a -s "
                  "real -a -s got",
                  0);
    workshop_must(
        *state, "ln real hard && " RUN "s.json --seeds 1 --json hard && cmp real hard", 0);
    expect(*state,
           "chmod 600 got && " RUN "s.json --seeds 1 --json got && stat -c mode%a got",
           0,
           "mode600");
    write_json(*state, "child.json", "'extends': 's'");
    expect(*state, "cp s.json kept && " RUN "child.json --summary ./s.json", 2, "is an input");
    expect(*state, RUN "s --json s.json", 2, "is an input");
    expect(*state, RUN "s.json --json new --sarif ./new", 2, "is also the file of");
    workshop_must(*state, "cmp s.json kept", 0);
}

static void an_interrupt_keeps_what_was_found(void **state)
{
    scenario(*state, DUPLICATES);
    expect(*state,
           "timeout 2 " RUN "s.json --seeds 1-100000000 --json j --out out",
           124,
           "duplicate: record");
    workshop_must(*state, "ls out/*.tape && grep interrupted j", 0);
}

static void tapes_are_found_from_elsewhere(void **state)
{
    scenario(*state, DUPLICATES);
    workshop_must(*state, "mkdir d && $SINKPROOF shrink s.json --seed 1 --below 0 -o k.tape", 0);
    expect(*state, "cd d && $SINKPROOF rejudge ..", 0, "1 entry: 1 same");
    expect(*state, "$SINKPROOF rejudge d", 2, "is a directory");
}

static void traces_and_reports_speak_the_protocol(void **state)
{
    scenario(*state,
             "'sink': {'type': 'bigquery-exactly-once'}, 'faults': {'kinds': []}, 'engine': "
             "{'sources': 1, 'subtasks': 1}");
    expect(*state,
           "$SINKPROOF replay s.json --seed 1 --only 'record 5'",
           0,
           "AppendRows stream=s1 offset=4 rows=[5..7] -> OK");
    workshop_says(*state, "stages committable");
    workshop_says(*state, "checkpoint 2 is completed");
    workshop_says(*state, "FlushRows stream=s1 offset=6");
    expect(*state, "$SINKPROOF replay s.json --seed 1 --trace", 0, "rows 5..7 became visible");
    workshop_says(*state, "writer0: has closed");
    scenario(*state,
             "'sink': {'type': 'bigquery-exactly-once'}, 'faults': {'kinds': []}, 'models': "
             "[{'type': 'bigquery', 'options': {'streams_per_hour': 1}}], 'engine': {'subtasks': "
             "2, 'routing': 'round_robin'}");
    expect(*state, RUN "s.json --seeds 1", 1, "\" after CreateWriteStream");
    workshop_says(*state, "(quota streams_per_hour is 1)");
}

/* good is the template, lossy takes every response for a success, and worse also drops records. */
static void build_plugins(struct workshop *workshop)
{
    workshop_make_kit(workshop);
    const char *good = workshop_read(workshop, "sink.c");
    const char *lossy = workshop_edit(workshop, good, "answer->outcome == PORT_OUTCOME_OK", "true");
    workshop_build(workshop, "good", good);
    workshop_build(workshop, "lossy", lossy);
    workshop_build(
        workshop,
        "worse",
        workshop_edit(workshop,
                      lossy,
                      "struct put *put = allocator_take_zeroed",
                      "if (writer->requests >= 9) { effects_token(effects, SINK_EFFECT_ACCEPTED, "
                      "record->token); return; } struct put *put = allocator_take_zeroed"));
}

#define EXPLORE                                                                                    \
    "$SINKPROOF explore generic/any-small --sink ./x.so --deviations 1 --resume r --jobs 1"

static void a_plugin_is_judged_as_it_is_now(void **state)
{
    build_plugins(*state);
    workshop_must(*state, "cp good.so x.so && " EXPLORE, 0);
    expect(*state, "cp lossy.so x.so && " EXPLORE, 2, "is of another scenario, sink");
    expect(*state, MATRIX "--sink ./good.so", 0, "3 of 3 claims");
    expect(*state, MATRIX "--sink ./lossy.so", 1, "not sent again after an error");

    scenario(*state,
             PLUGIN ", 'workload': {'records': 16}, 'engine': {'sources': 2, 'subtasks': 2, "
                    "'rescale_to': [1]}");
    workshop_must(*state, RUN "s.json --sink ./good.so --seeds 1-20 --policy pct", 0);
    expect(
        *state, RUN "s.json --sink ./lossy.so --seeds 1-300 --json b | grep -c replay:", 0, "1\n");
    workshop_must(*state, RUN "s.json --sink ./lossy.so --seeds 1-300 --baseline b", 0);
    expect(*state, RUN "s.json --sink ./worse.so --seeds 1-300 --baseline b", 1, "worse: s.json");

    /* The control keeps its own sink, and the expected duplicate does not excuse the loss. */
    scenario(*state, PLUGIN ", 'workload': {'records': 3}, 'oracles': ['effectively-once']");
    claim(*state,
          "generic-staged",
          "effectively-once",
          "'expected': 'fails', 'twin': 'generic/idempotent'");
    expect(*state, MATRIX "c.json --sink ./good.so", 0, "control holds");
    expect(*state, MATRIX "c.json --sink ./lossy.so", 1, "data loss");
}

TEST_MAIN(verdicts,
          WORKSHOP_TEST(a_claim_is_judged_by_its_oracles_on_its_sink),
          WORKSHOP_TEST(claims_are_selected_by_prefix_or_sink),
          WORKSHOP_TEST(nothing_checked_is_no_pass),
          WORKSHOP_TEST(only_faults_that_are_named_must_fire),
          WORKSHOP_TEST(empty_equal_and_oversize_records_raise_no_alarm),
          WORKSHOP_TEST(the_harness_and_a_slow_service_are_not_blamed_on_the_sink),
          WORKSHOP_TEST(shards_of_other_inputs_are_not_merged),
          WORKSHOP_TEST(outputs_go_through_special_files_and_spare_inputs),
          WORKSHOP_TEST(an_interrupt_keeps_what_was_found),
          WORKSHOP_TEST(tapes_are_found_from_elsewhere),
          WORKSHOP_TEST(traces_and_reports_speak_the_protocol),
          WORKSHOP_TEST(a_plugin_is_judged_as_it_is_now))
