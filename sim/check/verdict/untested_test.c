/* Whatever a scenario can set is varied for hosted sinks, or named in untested.def.
 *
 * link: product
 */
#include "sim/check/verdict/untested.h"

#include "models/wire/served.h"
#include "scenarios/read/contracts/descriptor.h"
#include "sim/check/generator/contract_rules.h"
#include "sim/check/generator/extremes.h"
#include "sim/check/generator/rule_terms.h"
#include "sim/check/hosted.h"
#include "sinks/base/test.h"

struct subject {
    struct text_pool texts;
    struct hosted_type type;
    struct generator generator;
};

static json_t *interval_option(const char *name, int default_ms)
{
    /* clang-format off */
    return json_pack("{s:s,s:s,s:i,s:i,s:i}",
        "name", name, "type", "duration", "min", 0, "default", default_ms, "max", 2000);
    /* clang-format on */
}

static const struct ruleset *pinned_rules_for(struct subject *subject,
                                              const struct service_descriptor *service,
                                              const char *guarantee,
                                              const char *committer,
                                              const char *assignment_or_null)
{
    /* clang-format off */
    json_t *hello = json_pack("{s:i,s:s,s:s,s:s,s:s,s:s,s:s,s:[o,o]}",
        "protocol", 1, "name", "S", "key", "id",
        "service", service->served_or_null->model->name,
        "destination", service->hosted_or_null->destination_form,
        "guarantee", guarantee, "committer", committer,
        "options", interval_option("off", 0), interval_option("on", 500));
    /* clang-format on */
    *subject = (struct subject){0};
    const char *problem = hosted_type_read(&subject->texts, hello, &subject->type);
    assert_string_equal(problem == NULL ? "" : problem, "");
    json_decref(hello);
    struct generator *generator = &subject->generator;
    settings_init(&generator->settings, &subject->texts, &subject->type.sink);
    if (assignment_or_null != NULL) {
        assert_null(settings_pin(&generator->settings, assignment_or_null));
    }
    generator->rules.settings = &generator->settings;
    hosted_add_rules(generator);
    contract_add_rules(generator);
    ruleset_finish(&generator->rules);
    assert_string_equal(generator->rules.error == NULL ? "" : generator->rules.error, "");
    return &generator->rules;
}

static const struct ruleset *rules_for(struct subject *subject,
                                       const struct service_descriptor *service,
                                       const char *guarantee,
                                       const char *committer)
{
    return pinned_rules_for(subject, service, guarantee, committer, NULL);
}

static void every_field_and_model_option_is_varied_or_named(void **state)
{
    static const char *const kinds[][2] = {{"at-least-once", "none"},
                                           {"at-least-once", "subtask"},
                                           {"effectively-once", "none"},
                                           {"exactly-once", "subtask"},
                                           {"exactly-once", "global"}};
    (void)state;
    uint32_t failures = 0;
    for (size_t i = 0; i < all_service_count; i++) {
        for (size_t k = 0; all_services[i]->hosted_or_null != NULL && k < ARRAY_COUNT(kinds); k++) {
            struct subject subject;
            const struct ruleset *rules =
                rules_for(&subject, all_services[i], kinds[k][0], kinds[k][1]);
            const char *unknown = untested_unknown(rules);
            if (unknown[0] != '\0') {
                failures++;
                print_error("%s, %s: vary these, or add them to untested.def: %s\n",
                            all_services[i]->served_or_null->model->name,
                            kinds[k][0],
                            unknown);
            }
            text_pool_fini(&subject.texts);
        }
    }
    assert_int_equal(failures, 0);
}

static void only_what_is_not_varied_is_listed(void **state)
{
    (void)state;
    struct subject subject;
    const char *lines =
        untested_lines(rules_for(&subject, &service_pubsub, "exactly-once", "global"));
    assert_non_null(strstr(lines, "region failover\n"));
    assert_non_null(strstr(lines, "subscribers\n"));
    assert_null(strstr(lines, "BigQuery"));
    text_pool_fini(&subject.texts);
    lines = untested_lines(rules_for(&subject, &service_pubsub, "at-least-once", "none"));
    assert_null(strstr(lines, "region failover"));
    text_pool_fini(&subject.texts);
}

static void the_default_seeds_have_every_extreme(void **state)
{
    (void)state;
    struct subject subject;
    (void)rules_for(&subject, &service_pubsub, "at-least-once", "none");
    struct ruleset *rules = &subject.generator.rules;
    struct pick *recipe = text_memory(&subject.texts, rules->pick_count, sizeof(*recipe));
    static const struct {
        const char *path;
        uint64_t least;
    } wanted[] = {{"workload.records", 2000},
                  {"engine.subtasks", 12},
                  {"engine.idle", HOURS(1)},
                  {"faults.outage_calls", 3000}};
    uint32_t counts[ARRAY_COUNT(wanted)] = {0};
    for (uint64_t seed = 1; seed <= engine_descriptor_of(rules->settings->sink)->seeds_default;
         seed++) {
        struct text_pool scratch = {0};
        ruleset_draw(rules, seed, recipe);
        extremes_schedule(rules, seed, recipe);
        const struct setting_value *values = ruleset_apply(rules, recipe, &scratch);
        for (size_t i = 0; i < ARRAY_COUNT(wanted); i++) {
            counts[i] +=
                values[settings_find(rules->settings, wanted[i].path)].number >= wanted[i].least;
        }
        text_pool_fini(&scratch);
    }
    for (size_t i = 0; i < ARRAY_COUNT(wanted); i++) {
        assert_in_range(counts[i], 2, 20);
    }
    text_pool_fini(&subject.texts);
}

static void every_kind_of_large_run_is_among_the_first_hundred_seeds(void **state)
{
    (void)state;
    struct subject subject;
    (void)pinned_rules_for(&subject, &service_pubsub, "at-least-once", "none", NULL);
    struct ruleset *rules = &subject.generator.rules;
    struct pick *recipe = text_memory(&subject.texts, rules->pick_count, sizeof(*recipe));
    const uint32_t scale = settings_find(rules->settings, "$scale");
    uint32_t pick = 0;
    while (rules->draws[pick]->setting != scale) {
        pick++;
    }
    uint64_t seen = 0;
    for (uint64_t seed = 1; seed <= 100; seed++) {
        extremes_schedule(rules, seed, recipe);
        seen |= UINT64_C(1) << recipe[pick].alternative;
    }
    assert_int_equal(seen, (UINT64_C(1) << rules->draws[pick]->alternative_count) - 1);
    text_pool_fini(&subject.texts);
}

static void an_idle_source_pauses_twice_with_a_fixed_number_of_rows(void **state)
{
    (void)state;
    const uint64_t first_idle_seed = 36;
    struct subject subject;
    (void)pinned_rules_for(
        &subject, &service_pubsub, "at-least-once", "none", "workload.records=500");
    struct ruleset *rules = &subject.generator.rules;
    struct pick *recipe = text_memory(&subject.texts, rules->pick_count, sizeof(*recipe));
    ruleset_draw(rules, first_idle_seed, recipe);
    extremes_schedule(rules, first_idle_seed, recipe);
    const struct setting_value *values = ruleset_apply(rules, recipe, &subject.texts);
    assert_true(values[settings_find(rules->settings, "engine.idle")].number >= HOURS(1));
    assert_int_equal(500 / values[settings_find(rules->settings, "engine.idle_every")].number, 2);
    text_pool_fini(&subject.texts);
}

static void a_series_of_cancellations_has_every_timer_on(void **state)
{
    (void)state;
    const uint64_t cancellations_seed = 90;
    struct subject subject;
    (void)rules_for(&subject, &service_pubsub, "at-least-once", "none");
    struct ruleset *rules = &subject.generator.rules;
    struct pick *recipe = text_memory(&subject.texts, rules->pick_count, sizeof(*recipe));
    const uint32_t off = settings_find(rules->settings, "option.off");
    const uint32_t on = settings_find(rules->settings, "option.on");
    uint32_t zeros_elsewhere = 0;
    uint32_t defaults_kept = 0;
    for (uint64_t key = 1; key <= 100; key++) {
        ruleset_draw(rules, key, recipe);
        extremes_schedule(rules, cancellations_seed + 1, recipe);
        zeros_elsewhere += ruleset_apply(rules, recipe, &subject.texts)[off].number == 0;
        extremes_schedule(rules, cancellations_seed, recipe);
        const struct setting_value *values = ruleset_apply(rules, recipe, &subject.texts);
        assert_true(values[off].number > 0 && values[on].number > 0);
        defaults_kept += values[on].number == MS(500);
    }
    assert_in_range(zeros_elsewhere, 10, 50);
    assert_in_range(defaults_kept, 10, 50);
    text_pool_fini(&subject.texts);
}

TEST_MAIN(untested,
          TEST(a_series_of_cancellations_has_every_timer_on),
          TEST(every_field_and_model_option_is_varied_or_named),
          TEST(only_what_is_not_varied_is_listed),
          TEST(an_idle_source_pauses_twice_with_a_fixed_number_of_rows),
          TEST(every_kind_of_large_run_is_among_the_first_hundred_seeds),
          TEST(the_default_seeds_have_every_extreme))
