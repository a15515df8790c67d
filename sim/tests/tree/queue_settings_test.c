/* Fractional rates and per-queue settings, from the scenario file to the model's dispatches.
 *
 * link: product
 */
#include "scenarios/read/load/scenario.h"
#include "sim/run/reproducer.h"
#include "sinks/base/test.h"

#include <stdio.h>
#include <string.h>

#define USED "projects/p/locations/l/queues/used"
#define IDLE "projects/p/locations/l/queues/idle"

static enum err
create(const char *options, struct scenario **scenario, struct scenario_fault *fault)
{
    char json[1024];
    (void)snprintf(
        json,
        sizeof json,
        "{\"schema\": 1, \"workload\": {\"records\": 11},"
        " \"sink\": {\"type\": \"cloudtasks-at-least-once\", \"options\": {\"queue\": \"" USED
        "\"}},"
        " \"models\": [{\"type\": \"cloudtasks\", \"options\":"
        " {\"queue\": \"" IDLE " " USED "\", \"dispatch_burst\": 1, %s}}]}",
        options);
    return scenario_create(
        bytes_of_text(json), &(struct scenario_options){.name = "queues"}, scenario, fault);
}

/* A run ends when its last task has been dispatched. */
static uint64_t seconds_of_run(const char *options)
{
    struct scenario *scenario = NULL;
    struct scenario_fault fault;
    assert_int_equal(create(options, &scenario, &fault), ERR_OK);
    struct reproducer *reproducer = reproducer_create_alone(scenario);
    const struct tape fault_free = {0};
    const struct run_request request = reproducer_tape_request(&fault_free);
    (void)reproducer_run(reproducer, &request);
    const struct result *result = reproducer_result(reproducer);
    assert_int_equal(result->finding_count, 0);
    const uint64_t seconds = result->ended_at / NANOS_PER_S;
    reproducer_destroy(reproducer);
    scenario_destroy(scenario);
    return seconds;
}

static void a_rate_below_one_slows_only_its_queue(void **state)
{
    (void)state;
    assert_int_equal(seconds_of_run("\"dispatch_rate\": 0.5"), 20);
    assert_int_equal(seconds_of_run("\"dispatch_rate\": 0.0001"), 100000);
    assert_int_equal(
        seconds_of_run("\"queue_settings\": {\"" USED "\": {\"dispatch_rate\": 0.25}}"), 40);
    assert_in_range(
        seconds_of_run("\"queue_settings\": {\"" IDLE "\": {\"dispatch_rate\": 0.25}}"), 3, 4);
}

static void a_wrong_setting_is_named(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"\"dispatch_rate\": 1e-9", "dispatch_rate: allowed: a number"},
        {"\"dispatch_rate\": -1", "dispatch_rate: allowed: a number"},
        {"\"queue_settings\": {\"other\": {}}", "other; allowed: a name from the option queue"},
        {"\"queue_settings\": {\"" USED "\": {\"ramp\": 1}}", "ramp; allowed: queue_state"},
        {"\"queue_settings\": {\"" USED "\": {\"dispatch_burst\": 0}}", "dispatch_burst: 0"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct scenario *scenario = NULL;
        struct scenario_fault fault;
        assert_int_equal(create(cases[i][0], &scenario, &fault), ERR_INVALID);
        assert_non_null(strstr(fault.message, cases[i][1]));
    }
}

TEST_MAIN(queue_settings,
          TEST(a_rate_below_one_slows_only_its_queue),
          TEST(a_wrong_setting_is_named))
