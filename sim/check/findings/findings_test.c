/* Findings by cause, from the command line, on the template sink with planted bugs.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#define CHECK_SINK "\"$SINKPROOF\" check "
#define QUICK      " --seeds 1-300 --shrink-for 0s "

/* Prints the lines that would accept the findings of a report. */
#define ACCEPT_LINES "sed -n 's/^ *\\(.*\\)YOUR REASON/\\1a [ticket](x) is open/p' "

/* Both bugs lose records: a.so never sends some of them, b.so drops a record after
 * a permanent error, and ab.so does both. */
static int build_sinks(void **state)
{
    assert_int_equal(workshop_open(state), 0);
    struct workshop *workshop = *state;
    workshop_must(
        workshop, "\"$SINKPROOF\" new-sink my-sink && cp \"$ROOT/build/libsinkproof.a\" kit.a", 0);
    const char *source = workshop_read(workshop, "my-sink/sink.c");
    const char *with_a =
        workshop_edit(workshop,
                      source,
                      "    struct bytes bytes",
                      "    if (record->position % 16 == 5) { effects_token(effects, "
                      "SINK_EFFECT_ACCEPTED, record->token); return; }\n    struct bytes bytes");
    const char *fails = "call_fail(&writer->op, call, &answer->status);";
    const char *drops = "remove_put(writer, LIST_ITEM(call, struct put, call));";
    workshop_build(workshop, "correct", source);
    workshop_build(workshop, "a", with_a);
    workshop_build(workshop, "b", workshop_edit(workshop, source, fails, drops));
    workshop_build(workshop, "ab", workshop_edit(workshop, with_a, fails, drops));
    workshop_must(workshop,
                  "for sink in a b ab; do " CHECK_SINK "./$sink.so" QUICK
                  "--out $sink --json $sink.json >$sink.log; " ACCEPT_LINES
                  "$sink.log >$sink.txt; test -s $sink.txt || exit; done",
                  0);
    return 0;
}

static void an_accepted_finding_passes_and_hides_no_other(void **state)
{
    workshop_must(*state, CHECK_SINK "./a.so" QUICK "--accept a.txt --out a", 0);
    workshop_says(*state, " except for ");
    workshop_says(*state, "is open");
    workshop_says(*state, "only accepted findings, which cut ");
    workshop_must(*state, CHECK_SINK "./b.so" QUICK "--accept a.txt --out b", 1);
    workshop_says(*state, "did not occur in 301 runs"); /* with the saved failure */
    workshop_must(*state, CHECK_SINK "./ab.so" QUICK "--accept a.txt --out new >new.log", 1);
    workshop_must(*state, ACCEPT_LINES "new.log >new.txt && grep -Ff b.txt new.txt", 0);
    workshop_must(*state, "grep -Ff a.txt new.txt", 1);
    workshop_must(*state, CHECK_SINK "./ab.so" QUICK "--accept a.txt --stop-at any --out stop", 1);
    workshop_must(*state, "echo loss/x >bad.txt && " CHECK_SINK "./a.so --accept bad.txt", 2);
    workshop_says(*state, "bad.txt: line 1");
    workshop_must(*state, CHECK_SINK "./a.so --accept absent.txt", 2);
}

static void a_default_check_goes_on_whatever_the_jobs(void **state)
{
    workshop_must(*state,
                  "for jobs in 1 3; do " CHECK_SINK "./ab.so --jobs $jobs --out jobs >$jobs.log;"
                  " rm -r jobs; done; diff 1.log 3.log && " ACCEPT_LINES "1.log >all.txt &&"
                  " grep -Ff a.txt all.txt && grep -Ff b.txt all.txt && ! grep '20000 runs' 1.log",
                  0);
}

static void a_saved_failure_ends_the_search_only_on_request(void **state)
{
    workshop_must(*state, "cp a.so sink.so && " CHECK_SINK "./sink.so" QUICK "--out saved", 1);
    workshop_must(*state, "cp ab.so sink.so && " CHECK_SINK "./sink.so --out saved >again.log", 1);
    workshop_must(*state, "grep 'saved failure' again.log", 0);
    workshop_must(*state, ACCEPT_LINES "again.log | grep -Ff b.txt", 0);
    workshop_must(*state, "\"$SINKPROOF\" replay saved/*.json --sink ./sink.so", 1);
    workshop_must(*state, CHECK_SINK "./sink.so --out saved --stop-at any", 1);
    workshop_says(*state, "the saved failure of seed");
}

static void saved_failures_belong_to_their_sink_whatever_their_names(void **state)
{
    workshop_must(*state, CHECK_SINK "./correct.so" QUICK "--out a >other.log", 0);
    workshop_must(*state, "grep 'of another program (.*a.so)' other.log", 0);
    workshop_must(*state,
                  "cp a.so twin.so; mkdir both; cp a/*.json both; " CHECK_SINK "./twin.so" QUICK
                  "--out both;"
                  " test $(ls both/*.json | wc -l) -eq $(($(ls a/*.json | wc -l) * 2))",
                  0);
    workshop_must(*state,
                  "mkdir named && for file in a/*.json; do cp $file named/a-without-${file#a/};"
                  " done && " CHECK_SINK "./a.so --out named --stop-at any",
                  1);
    workshop_says(*state, "the saved failure of seed");
}

/* The second check has the same finding from the file alone, and must say the same of it. */
static void a_saved_failure_is_reported_like_the_run_that_it_came_from(void **state)
{
    workshop_must(*state,
                  "for report in found saved; do " CHECK_SINK
                  "bigquery-exactly-once --without no-zombies"
                  " --stop-at any --out lifted >$report.log; grep -E 'outside the|known "
                  "hazard|with:|replay:.*seed|finding:'"
                  " $report.log >$report.txt; done; cat saved.log; diff found.txt saved.txt",
                  0);
    workshop_says(*state, "outside the condition no-zombies");
    workshop_says(*state, "known hazard R7");
    workshop_says(*state, "from the saved failure");
}

/* Up to 0.8.0, a file did not record what the user had fixed. This condition depends on a variable of the rules. */
static void an_old_failure_outside_a_condition_blames_no_correct_sink(void **state)
{
    workshop_must(
        *state,
        CHECK_SINK
        "pubsub-at-least-once --set workload.poison.serializer_again=1/3 --stop-at loss --out old",
        1);
    workshop_must(*state,
                  "sed -i '/\"fixed by the user: /s/fixed by the user/x/; /\"outside: "
                  "/s/outside/y/' old/*.json && " CHECK_SINK
                  "pubsub-at-least-once --seeds 1-100 --out old",
                  0);
    workshop_says(*state, "serializer_again=1/3");
}

/* Such a file of 0.8.0 lacks the stop that its lifted condition allows. */
static void an_old_failure_keeps_the_stop_that_a_condition_allows(void **state)
{
    workshop_must(*state,
                  "mkdir old && cp "
                  "\"$ROOT/tools/compat/conditions/0.8/bigquery-exactly-once.stream-ttl.json\" old "
                  "&& " CHECK_SINK "bigquery-exactly-once --seeds 1-20 --out old",
                  0);
    workshop_says(*state, "stream-ttl.json still fails, but only with");
}

static void no_saved_failure_is_skipped_silently(void **state)
{
    workshop_must(*state, CHECK_SINK "wrong-eager-commit --stop-at any --shrink-for 0s", 1);
    workshop_write(*state,
                   "sinkproof.yaml",
                   "defaults: {stop-at: any, shrink-for: 0s}\nchecks:\n"
                   "  bad: {target: wrong-eager-commit}\n"
                   "  good: {target: pubsub-at-least-once, seeds: 1-20}\n");
    workshop_must(*state, CHECK_SINK "bad", 1);
    workshop_says(*state, "from a saved failure");
    workshop_must(*state, CHECK_SINK "good", 0);
    workshop_says(*state, "of another program (wrong-eager-commit)");
    workshop_must(
        *state,
        "cd sinkproof-failures && mkdir renamed && mv *.json renamed && cd .. && " CHECK_SINK "bad",
        1);
    workshop_says(*state, "from a saved failure");
    workshop_must(*state,
                  "mv sinkproof-failures/renamed/* sinkproof-failures/bad && " CHECK_SINK
                  "good >good.log && ! grep 'saved failure' good.log",
                  0);
    workshop_must(
        *state,
        "head -c 200 sinkproof-failures/bad/*.json >sinkproof-failures/good/cut.json && " CHECK_SINK
        "good",
        2);
    workshop_says(*state, "sinkproof-failures/good/cut.json");
}

static void a_baseline_tells_one_loss_from_another(void **state)
{
    workshop_must(*state, CHECK_SINK "./a.so" QUICK "--baseline a.json --out base", 0);
    workshop_must(*state, CHECK_SINK "./b.so" QUICK "--baseline a.json --out base", 1);
    workshop_says(*state, " 0 still there");
    workshop_must(*state, CHECK_SINK "./ab.so" QUICK "--baseline a.json --out base", 1);
    workshop_says(*state, " 0 fixed");
    workshop_must(*state,
                  "grep -v '\"finding\"' a.json >old.json && " CHECK_SINK "./a.so" QUICK
                  "--baseline old.json --out base",
                  0);
    workshop_says(*state, "not tested: the baseline has no ids");
}

static void shards_merge_by_cause(void **state)
{
    workshop_must(*state,
                  "part() { " CHECK_SINK "./ab.so" QUICK "\"$@\"; };"
                  " ids() { grep -E '^ *(finding|triggers|accepted|affected):'; };"
                  " for file in a.txt ab.txt; do rm -rf parts;"
                  " part --accept $file --out parts | ids >whole &&"
                  " for i in 1 2 3; do part --accept $file --out parts --shard $i/3 --json $i.json;"
                  " done; \"$SINKPROOF\" merge 1.json 2.json 3.json | ids | diff whole - || exit;"
                  " done; \"$SINKPROOF\" merge 1.json 2.json 3.json",
                  0);
}

static void all_formats_name_new_and_accepted_findings(void **state)
{
    workshop_must(*state,
                  CHECK_SINK "./ab.so" QUICK "--accept a.txt --out formats --json r.json"
                             " --junit r.xml --sarif r.sarif --summary r.md",
                  1);
    workshop_must(*state,
                  "for id in $(cut -d '[' -f 1 ab.txt); do grep \"finding\\\": \\\"$id\" r.json &&"
                  " grep \"name=\\\"$id \" r.xml && grep \"finding\\\": \\\"$id\" r.sarif &&"
                  " tr -d '\\\\' <r.md | grep -F $id || exit; done;"
                  " grep '<skipped>accepted: a' r.xml && grep '\"justification\": \"a' r.sarif &&"
                  " ! sed '/<pre>/,/<.pre>/d' r.md | grep -F '[ticket](x)'",
                  0);
}

#define WITH_SINKS(test) cmocka_unit_test_setup_teardown(test, build_sinks, workshop_close)
TEST_MAIN(
    findings,
    WITH_SINKS(an_accepted_finding_passes_and_hides_no_other),
    WITH_SINKS(a_default_check_goes_on_whatever_the_jobs),
    WITH_SINKS(a_saved_failure_ends_the_search_only_on_request),
    WITH_SINKS(saved_failures_belong_to_their_sink_whatever_their_names),
    cmocka_unit_test_setup_teardown(a_saved_failure_is_reported_like_the_run_that_it_came_from,
                                    workshop_open,
                                    workshop_close),
    cmocka_unit_test_setup_teardown(an_old_failure_outside_a_condition_blames_no_correct_sink,
                                    workshop_open,
                                    workshop_close),
    cmocka_unit_test_setup_teardown(an_old_failure_keeps_the_stop_that_a_condition_allows,
                                    workshop_open,
                                    workshop_close),
    cmocka_unit_test_setup_teardown(no_saved_failure_is_skipped_silently,
                                    workshop_open,
                                    workshop_close),
    WITH_SINKS(a_baseline_tells_one_loss_from_another),
    WITH_SINKS(shards_merge_by_cause),
    WITH_SINKS(all_formats_name_new_and_accepted_findings))
