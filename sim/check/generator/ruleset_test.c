/* The rule language: what a rule may say, and what pins and --without do to it.
 *
 * link: product
 */
#include "scenarios/read/services/catalogue.h"
#include "sim/check/generator/conditions.h"
#include "sinks/base/test.h"

#include <string.h>

struct fixture {
    struct text_pool texts;
    struct settings settings;
    struct ruleset rules;
};

static void load(struct fixture *fixture, const char *pin_or_null, const struct wiring_rule *table)
{
    *fixture = (struct fixture){.rules.settings = &fixture->settings};
    settings_init(
        &fixture->settings, &fixture->texts, catalogue_sink(BYTES_LITERAL("bigtable-bulk")));
    assert_null(pin_or_null == NULL ? NULL : settings_pin(&fixture->settings, pin_or_null));
    ruleset_add_table(&fixture->rules, table);
    ruleset_finish(&fixture->rules);
}

static struct pick *draw(struct fixture *fixture, uint64_t seed)
{
    struct pick *recipe = text_memory(&fixture->texts, fixture->rules.pick_count, sizeof *recipe);
    assert_null(fixture->rules.error);
    ruleset_draw(&fixture->rules, seed, recipe);
    return recipe;
}

static const char *value_of(struct fixture *fixture, const struct pick *recipe, const char *path)
{
    const struct setting_value *values = ruleset_apply(&fixture->rules, recipe, &fixture->texts);
    return setting_format(&fixture->texts,
                          settings_at(&fixture->settings, path),
                          &values[settings_find(&fixture->settings, path)]);
}

static void misspelt_and_unnamed_rules_do_not_load(void **state)
{
    (void)state;
    static const struct {
        struct wiring_rule rule;
        const char *error;
    } cases[] = {
        {{.set = "option.batch_dealy=1s"}, "batch_dealy"},
        {{.set = "next.batch_dealy=1s"}, "batch_dealy"},
        {{.set = "model.storage.bukcet=b"}, "bukcet"},
        {{.when = "has=marker_famly", .set = "policy=drop"}, "marker_famly"},
        {{.when = "option.write_mode=upsret", .set = "policy=drop"}, "upsret"},
        {{.when = "guarantee=exactly_once", .set = "policy=drop"}, "exactly_once"},
        {{.when = "$paln=a", .set = "policy=drop"}, "$paln=a: no earlier rule"},
        {{.when = "$plan=c", .set = "policy=drop"}, "$plan=c: no earlier rule"},
        {{.set = "$paln=a"}, "$paln: no rule reads it"},
        {{.set = "stop_reasons+=capacity"}, "needs a scope"},
        {{.when = "committer=global", .set = "oracles-=liveness"}, "needs a scope"},
        {{.set = "absorbs=-"}, "needs a scope"},
        {{.set = "excuses=final_stop"}, "needs a scope"},
        {{.set = "budgets.restarts_after_heal=9"}, "needs a scope"},
        {{.set = "faults.kinds-=zombie"}, "needs a scope"},
        {{.when = "workload.changes=retractions", .set = "workload.changes=upserts"},
         "needs a scope"},
        {{.scope = "silent", .set = "oracles-=liveness"}, "needs a condition"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct fixture fixture;
        load(&fixture, NULL, (struct wiring_rule[]){{.set = "$plan=a|b"}, cases[i].rule, {0}});
        if (fixture.rules.error == NULL || strstr(fixture.rules.error, cases[i].error) == NULL) {
            fail_msg("%s: wanted an error with \"%s\"", cases[i].rule.set, cases[i].error);
        }
        text_pool_fini(&fixture.texts);
    }
}

static void names_follow_the_users_and_a_siblings_option_does_nothing(void **state)
{
    (void)state;
    struct fixture fixture;
    load(&fixture,
         "table=a/b/c",
         (struct wiring_rule[]){
             {.set = "option.table=t option.marker_family=m model.tables=@option.table{2} "
                     "model.marker_family=@option.table[1]"},
             {.when = "option.table=-", .set = "policy=drop"},
             {0}});
    const struct pick *recipe = draw(&fixture, 1);
    assert_string_equal(value_of(&fixture, recipe, "model.tables"), "a/b/c0 a/b/c1");
    assert_string_equal(value_of(&fixture, recipe, "model.marker_family"), "b");
    assert_string_equal(value_of(&fixture, recipe, "policy"), "fail");
    text_pool_fini(&fixture.texts);
}

static const struct wiring_rule calm[] = {
    {.set = "$rare=no*7|yes"},
    {.scope = "calm",
     .condition = "no zombies",
     .set = "engine.zombies=false oracles+=scope",
     .without = "engine.zombies=true",
     .hazard = "H1"},
    {.when = "$rare=yes", .set = "engine.subtasks==3"},
    {0},
};

static void a_lifted_condition_keeps_its_oracles_and_shrinks_back(void **state)
{
    (void)state;
    struct fixture fixture;
    size_t count = 0;
    load(&fixture, NULL, calm);
    assert_int_equal(conditions_left(&fixture.rules, draw(&fixture, 1)), 0);
    assert_true(conditions_lift(&fixture.rules, "calm"));
    struct pick *recipe = draw(&fixture, 1);
    assert_string_equal(value_of(&fixture, recipe, "engine.zombies"), "true");
    assert_string_equal(value_of(&fixture, recipe, "oracles"), "scope");
    assert_string_equal(conditions_notes(&fixture.rules, recipe, &count)[1], "known hazard H1");
    memset(recipe, 0, fixture.rules.pick_count * sizeof *recipe);
    assert_string_equal(value_of(&fixture, recipe, "engine.zombies"), "false");
    text_pool_fini(&fixture.texts);
}

static void a_pin_waives_a_common_rule_and_leaves_out_a_rare_one(void **state)
{
    (void)state;
    struct fixture fixture;
    load(&fixture, "engine.zombies=true", calm);
    assert_string_equal(conditions_weigh_pins(&fixture.rules), "");
    assert_true(condition_is_waived(&fixture.rules, &fixture.rules.conditions[0]));
    assert_int_equal(conditions_left(&fixture.rules, draw(&fixture, 1)), 1);
    text_pool_fini(&fixture.texts);

    load(&fixture, "engine.subtasks=2", calm);
    assert_non_null(strstr(conditions_weigh_pins(&fixture.rules), "need another engine.subtasks"));
    for (uint64_t seed = 0; seed < 64; seed++) {
        const bool is_rare = strcmp(value_of(&fixture, draw(&fixture, seed), "$rare"), "yes") == 0;
        assert_int_equal(conditions_broken_rule(&fixture.rules) != NULL, is_rare);
    }
    text_pool_fini(&fixture.texts);
}

TEST_MAIN(ruleset,
          TEST(misspelt_and_unnamed_rules_do_not_load),
          TEST(names_follow_the_users_and_a_siblings_option_does_nothing),
          TEST(a_lifted_condition_keeps_its_oracles_and_shrinks_back),
          TEST(a_pin_waives_a_common_rule_and_leaves_out_a_rare_one))
