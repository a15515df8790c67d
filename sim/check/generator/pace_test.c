/* A fixed checkpoint interval keeps the rows of a run in the same checkpoints.
 *
 * link: product
 */
#include "sim/check/generator/pace.h"

#include "scenarios/read/services/catalogue.h"
#include "sinks/base/test.h"

#define DRAWN "engine.checkpoint.interval=500ms engine.checkpoint.duration=250ms "

static nanos value_of(const char *path, const char *pin, const char *set)
{
    struct text_pool texts = {0};
    struct settings settings;
    struct ruleset rules = {.settings = &settings};
    settings_init(&settings, &texts, catalogue_sink(BYTES_LITERAL("generic-idempotent")));
    assert_null(settings_pin(&settings, pin));
    pace_add_rules(&rules);
    ruleset_add(&rules, &(struct wiring_rule){.set = set});
    ruleset_finish(&rules);
    assert_null(rules.error);
    const struct pick *recipe = text_memory(&texts, rules.pick_count, sizeof *recipe);
    const nanos value =
        ruleset_apply(&rules, recipe, &texts)[settings_find(&settings, path)].number;
    text_pool_fini(&texts);
    return value;
}

static void rows_are_stretched_unless_they_are_dense(void **state)
{
    (void)state;
    const char *path = "engine.record_interval";
    const char *steady = DRAWN "engine.record_interval=100ms";
    assert_int_equal(value_of(path, "engine.checkpoint.interval=10s", steady), SECONDS(2));
    assert_int_equal(value_of(path, "engine.checkpoint.min_pause=1m", steady), SECONDS(12));
    assert_int_equal(value_of(path, "engine.checkpoint.interval=1d", steady), HOURS(1));
    assert_int_equal(value_of(path, "engine.subtasks=2", steady), MS(100));
    assert_int_equal(
        value_of(path, "engine.checkpoint.interval=10s", DRAWN "engine.record_interval=1ms"),
        MS(1));
}

static void a_stretched_checkpoint_stays_within_its_timeout(void **state)
{
    (void)state;
    const char *path = "engine.checkpoint.duration";
    assert_int_equal(value_of(path, "engine.checkpoint.interval=10s", DRAWN), SECONDS(5));
    assert_int_equal(value_of(path, "engine.checkpoint.interval=1h", DRAWN), SECONDS(30));
    assert_int_equal(
        value_of(path, "engine.checkpoint.interval=1h", DRAWN "engine.checkpoint.timeout=8s"),
        SECONDS(2));
}

TEST_MAIN(pace,
          TEST(rows_are_stretched_unless_they_are_dense),
          TEST(a_stretched_checkpoint_stays_within_its_timeout))
