/* Large scenarios run with default budgets, and limits are named.
 * link: product
 */
#include "scenarios/read/load/scenario.h"
#include "sim/os/text.h"
#include "sim/run/reproducer.h"
#include "sinks/base/test.h"

#define TASKS                                                                                      \
    "'sink':{'type':'cloudtasks-exactly-once','options':{'queue':'projects/p/locations/l/queues/"  \
    "q'}},"

struct large {
    struct text_pool texts;
    struct scenario *scenario;
    struct reproducer *reproducer;
};

/* The settings are JSON members with single quotes. */
static void open_large(struct large *large, const char *settings)
{
    char *json = text_format(&large->texts, "{'schema':1,%s}", settings);
    for (char *at = strchr(json, '\''); at != NULL; at = strchr(at, '\'')) {
        *at = '"';
    }
    struct scenario_fault fault;
    const struct scenario_options options = {.name = "large"};
    if (scenario_create(bytes_of_text(json), &options, &large->scenario, &fault) != ERR_OK) {
        fail_msg("%s", fault.message);
    }
    large->reproducer = reproducer_create(large->scenario);
    assert_non_null(large->reproducer);
}

static void close_large(struct large *large)
{
    reproducer_destroy(large->reproducer);
    scenario_destroy(large->scenario);
    text_pool_fini(&large->texts);
}

static const struct result *run_seed(struct large *large, uint64_t seed)
{
    const struct run_request request = reproducer_seed_request(large->scenario, seed);
    return reproducer_run(large->reproducer, &request);
}

static void assert_holds(struct large *large, uint64_t seed)
{
    const struct result *result = run_seed(large, seed);
    assert_string_equal(
        result->finding_count > 0 ? result->findings[0].finding.message : result->message, "");
    assert_int_equal(result->verdict, RUN_OK);
    assert_true(result->effects >= large->scenario->config.job.log->record_count);
}

static void wide_long_and_heavy_runs_hold(void **state)
{
    (void)state;
    static const char *const cases[] = {
        TASKS "'workload':{'records':600},'engine':{'subtasks':256,'routing':'round_robin','"
              "chained':false}",
        TASKS "'workload':{'records':600},'faults':{'kinds':['crash','restore','zombie','order']},"
              "'engine':{'subtasks':70,'sources':70,'rescale_to':[3,90],'barriers':'unaligned','"
              "zombies':true}",
        TASKS "'workload':{'records':6000},'engine':{'burst':1000}",
        "'sink':{'type':'bigquery-exactly-once'},'workload':{'records':2,'payload_bytes':5000000}",
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct large large = {0};
        open_large(&large, cases[i]);
        for (uint64_t seed = 1; seed <= 3; seed++) {
            assert_holds(&large, seed);
        }
        close_large(&large);
    }
}

static void a_writer_writes_to_300_tables_and_closes_them(void **state)
{
    (void)state;
    static const char *const modes[] = {"'bigquery-exactly-once'",
                                        "'bigquery-at-least-once'",
                                        ("'bigquery-file-loads','options':{'staging_path':'gs://"
                                         "staging/s','min_checkpoint_interval_ms':1}")};
    for (size_t mode = 0; mode < ARRAY_COUNT(modes); mode++) {
        struct large large = {0};
        const char *tables = "";
        for (unsigned i = 0; i < 300; i++) {
            tables = text_format(&large.texts, "%s projects/p/datasets/d/tables/t%u", tables, i);
        }
        open_large(&large,
                   text_format(
                       &large.texts,
                       "'sink':{'type':%s,'destination':'by_split'},"
                       "'models':[{'type':'bigquery','options':{'table':'%s'}},{'type':'storage'}],"
                       "'workload':{'records':600,'splits':300},'faults':{'kinds':[]},"
                       "'engine':{'savepoint':{'at':'last','kind':'stop'},'bounded':false}",
                       modes[mode],
                       tables));
        /* The oracles check each record against this list. */
        assert_int_equal(large.scenario->config.facts.destination_count, 300);
        assert_holds(&large, 1);
        close_large(&large);
    }
}

static void faults_reach_the_second_half_of_a_long_run(void **state)
{
    (void)state;
    struct large large = {0};
    open_large(&large, TASKS "'workload':{'records':1200},'faults':{'kinds':['crash']}");
    uint32_t late_crashes = 0;
    for (uint64_t seed = 1; seed <= 16; seed++) {
        const uint64_t digest = run_seed(&large, seed)->digest;
        struct tape tape = reproducer_recorded(large.reproducer);
        struct tape_entry crashes[2];
        assert_in_range(tape.count, 0, ARRAY_COUNT(crashes));
        tape.entries = memcpy(crashes, tape.entries, tape.count * sizeof crashes[0]);
        const struct run_request replay = reproducer_tape_request(&tape);
        const struct result *result = reproducer_run(large.reproducer, &replay);
        assert_int_equal(result->digest, digest);
        late_crashes += tape.count > 0 && crashes[0].position > result->draws / 2 ? 1 : 0;
    }
    assert_true(late_crashes > 0);
    close_large(&large);
}

static void a_budget_that_is_too_small_is_named(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {TASKS "'workload':{'records':80000},'budgets':{'arena_bytes':65536}",
         "budgets.arena_bytes"},
        {TASKS "'budgets':{'choices':1}", "budgets.choices"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct large large = {0};
        open_large(&large, cases[i][0]);
        const struct result *result = run_seed(&large, 1);
        assert_int_equal(result->verdict, RUN_LIMIT);
        assert_non_null(strstr(result->message, cases[i][1]));
        close_large(&large);
    }
}

TEST_MAIN(scenario_size,
          TEST(wide_long_and_heavy_runs_hold),
          TEST(a_writer_writes_to_300_tables_and_closes_them),
          TEST(faults_reach_the_second_half_of_a_long_run),
          TEST(a_budget_that_is_too_small_is_named))
