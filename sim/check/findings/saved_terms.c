#include "sim/check/findings/saved_terms.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/type.h"
#include "sim/check/generator/rule_terms.h"
#include "sim/os/words.h"

#include <string.h>

#define SURVIVE "--survive" /* among the fixed settings, if that flag was given */
/* What the contract declares is as it is today. */
#define OF_CONTRACT "budgets.stall budgets.attempts budgets.wait"
/* The search for a window takes these from the user. */
#define OF_EVERY_WINDOW "profile engine.checkpoint.interval"
/* The oracles of loss and duplicates. */
#define OF_DATA                                                                                    \
    "at-least-once,no-silent-loss,checkpoint-durable,effectively-once,exactly-once-write"
/* A saved failure has its own records. */
#define OF_RECORDS "workload.file workload.schema workload.key sink.schema"

static const char *joined(struct text_pool *texts, const char *list, const char *item)
{
    return text_format(texts, "%s%s%s", list, list[0] == '\0' ? "" : ",", item);
}

static bool has(const char *list, const char *item)
{
    return list_has(list, item, strlen(item));
}

static bool includes(const char *list, const char *other)
{
    bool does = true;
    for (struct bytes rest = bytes_of_text(other); rest.size > 0;) {
        const struct bytes item = words_split(&rest, ',');
        does &= item.size == 0 || list_has(list, (const char *)item.data, item.size);
    }
    return does;
}

struct saved_terms saved_terms_of(struct generator *generator, const struct pick *recipe)
{
    struct text_pool *texts = &generator->session->texts;
    struct ruleset *rules = &generator->rules;
    const char *fixed = generator->session->options->survive > 0 ? SURVIVE : "";
    for (uint32_t i = 0; i < generator->settings.count; i++) {
        const struct setting *setting = &generator->settings.items[i];
        fixed = setting->is_from_user ? joined(texts, fixed, setting->path) : fixed;
    }
    const condition_set left = conditions_left(rules, recipe);
    const char *outside = "";
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        const struct condition *condition = &rules->conditions[i];
        if ((left & condition_bit(rules, condition)) != 0) {
            outside = joined(texts, outside, condition->name);
        }
    }
    return (struct saved_terms){fixed, outside};
}

static bool is_variable(const struct settings *settings, const struct term *term)
{
    return term->setting != SETTING_NONE &&
           settings->items[term->setting].place == SETTING_VARIABLE;
}

/* A scenario does not tell which variables it was made from. */
static bool may_apply(const struct settings *settings,
                      const struct rule *rule,
                      const struct setting_value *values)
{
    bool may = true;
    for (const struct term *term = rule->when; term != NULL; term = term->next) {
        may &= is_variable(settings, term) || term_holds(settings, term, values);
    }
    return may;
}

static bool
breaks(const struct settings *settings, const struct term *term, const struct setting_value *values)
{
    return term->operation == TERM_EQUAL && term->setting != SETTING_NONE &&
           !is_variable(settings, term) && !term_holds(settings, term, values);
}

static bool is_left_today(const struct ruleset *rules,
                          const struct condition *condition,
                          condition_set of_simplest)
{
    return condition->is_lifted || (of_simplest & condition_bit(rules, condition)) != 0 ||
           condition_is_waived(rules, condition);
}

const char *const *saved_terms_notes(struct generator *generator,
                                     struct saved_terms terms,
                                     json_t *scenario,
                                     size_t *count)
{
    struct ruleset *rules = &generator->rules;
    const struct setting_value *values = settings_of_json(rules->settings, scenario);
    const condition_set of_simplest = conditions_left(rules, generator->simplest_recipe);
    condition_set left = 0;
    for (struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        const struct condition *condition = rule->condition_or_null;
        rule->applied = may_apply(rules->settings, rule, values);
        if (condition == NULL || !is_left_today(rules, condition, of_simplest)) {
            continue;
        }
        bool is_left = has(terms.outside, condition->name);
        /* Only the values of an older file tell. */
        for (const struct term *term = terms.fixed_or_null == NULL ? rule->set : NULL; term != NULL;
             term = term->next) {
            is_left |= breaks(rules->settings, term, values) && rule->applied;
        }
        left |= is_left ? condition_bit(rules, condition) : 0;
    }
    return conditions_describe(rules, left, count);
}

/* 0 unless the run measures a window. */
static nanos window_length(const struct settings *settings, const struct setting_value *values)
{
    return values[settings_find(settings, "engine.delay.kind")].given
               ? values[settings_find(settings, "engine.delay.length")].number
               : 0;
}

const char *
saved_terms_obstacle(struct generator *generator, struct saved_terms terms, json_t *scenario)
{
    const struct settings *settings = &generator->settings;
    /* The user's settings can leave a condition too. */
    const condition_set left = conditions_left(&generator->rules, generator->simplest_recipe);
    for (struct bytes rest = bytes_of_text(terms.outside); rest.size > 0;) {
        const struct condition *condition =
            ruleset_condition(&generator->rules, words_split(&rest, ','));
        if (condition != NULL && !is_left_today(&generator->rules, condition, left)) {
            return text_format(settings->texts, "--without %s", condition->name);
        }
    }
    const bool may_rest_on_survive =
        (terms.fixed_or_null == NULL || has(terms.fixed_or_null, SURVIVE)) &&
        generator->simplest->config.facts.declared_window == 0;
    return may_rest_on_survive && window_length(settings, settings_of_json(settings, scenario)) >
                                      generator->session->options->survive
               ? "a longer delay than --survive asks for"
               : NULL;
}

/* Without the record of an older file, any option may have come from the user. The search for a window sets
 * those of the models itself. */
static bool
may_have_been_fixed(const struct setting *setting, struct saved_terms terms, bool is_window)
{
    if (terms.fixed_or_null != NULL) {
        return has(terms.fixed_or_null, setting->path);
    }
    return setting->place == SETTING_OPTION || strcmp(setting->path, "profile") == 0 ||
           (setting->place == SETTING_MODEL_OPTION && !is_window);
}

/* Whether a condition that is in force has a say in a setting. A value that no rule gives it then lies outside. */
static bool
is_governed(const struct ruleset *rules, uint32_t setting, const struct setting_value *values)
{
    bool is = false;
    for (const struct rule *rule = rules->first; rule != NULL && !is; rule = rule->next) {
        const struct term *const lists[] = {rule->set, rule->without};
        const bool is_in_force = rule->condition_or_null != NULL &&
                                 !rule->condition_or_null->is_lifted &&
                                 may_apply(rules->settings, rule, values);
        for (size_t i = 0; is_in_force && i < ARRAY_COUNT(lists); i++) {
            for (const struct term *term = lists[i]; term != NULL; term = term->next) {
                is |= term->setting == setting && term->operation == TERM_EQUAL;
            }
        }
    }
    return is;
}

static bool names_item(const struct term *terms_or_null, uint32_t setting, const char *item)
{
    bool does = false;
    for (const struct term *term = terms_or_null; term != NULL; term = term->next) {
        for (uint32_t i = 0; term->setting == setting && term->operation != TERM_REMOVE &&
                             i < term->alternative_count;
             i++) {
            const char *list = term->alternatives[i].value.text;
            does |= list != NULL && has(list, item);
        }
    }
    return does;
}

/* A list without the items that only a lifted condition would add. */
static const char *
lawful_items(const struct ruleset *rules, uint32_t setting, const struct setting_value *values)
{
    struct text_pool *texts = rules->settings->texts;
    const char *kept = "";
    for (struct bytes rest = bytes_of_text(values[setting].text); rest.size > 0;) {
        const char *item = text_copy(texts, words_split(&rest, ','));
        bool is_lawful = has(rules->settings->items[setting].fallback.text, item);
        bool is_outside = false;
        for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
            if (may_apply(rules->settings, rule, values)) {
                const bool is_lifted =
                    rule->condition_or_null != NULL && rule->condition_or_null->is_lifted;
                is_lawful |= names_item(is_lifted ? rule->without : rule->set, setting, item);
                is_outside |= names_item(rule->without, setting, item);
            }
        }
        kept = is_lawful || !is_outside ? joined(texts, kept, item) : kept;
    }
    return kept;
}

/* The run of a window also demands progress, if the user asks the sink to survive its delay. */
static const char *
oracles_in_force(const struct generator *generator, const char *names, nanos window)
{
    struct text_pool *texts = generator->settings.texts;
    const struct run_config *simplest = &generator->simplest->config;
    const char *kept = "";
    for (struct bytes rest = bytes_of_text(names); rest.size > 0;) {
        const char *name = text_copy(texts, words_split(&rest, ','));
        bool is_in_force = ruleset_names_oracle(&generator->rules, name) ||
                           (strcmp(name, "progress") == 0 && window > 0 &&
                            window <= generator->session->options->survive);
        for (uint32_t i = 0; i < simplest->oracle_count; i++) {
            is_in_force |= strcmp(simplest->oracles[i]->name, name) == 0;
        }
        kept = is_in_force ? joined(texts, kept, name) : kept;
    }
    return kept;
}

/* Whether a rule outside all conditions applies to a scenario if only the variable has this value. */
static bool follows_from(const struct settings *settings,
                         const struct rule *rule,
                         const struct setting_value *supposed,
                         uint32_t variable)
{
    bool names_it = false;
    bool holds = rule->condition_or_null == NULL;
    for (const struct term *term = rule->when; holds && term != NULL; term = term->next) {
        names_it |= term->setting == variable;
        holds = (term->setting == variable || !is_variable(settings, term)) &&
                term_holds(settings, term, supposed);
    }
    return holds && names_it;
}

static bool is_contradicted(const struct settings *settings,
                            const struct term *term,
                            const struct setting_value *values)
{
    if (term->setting == SETTING_NONE || is_variable(settings, term) ||
        term->operation == TERM_REMOVE || term_is_about(settings, term, "oracles")) {
        return false;
    }
    const char *items = term->alternatives[0].value.text;
    if (settings->items[term->setting].type == FIELD_TYPE_NAMES) {
        return term->alternative_count == 1 && items != NULL &&
               !includes(values[term->setting].text, items);
    }
    return !term_holds(settings, term, values);
}

/* A variable may have had a value unless the scenario lacks something that follows from it. */
static bool may_have_held(const struct ruleset *rules,
                          const struct term *test,
                          const struct setting_value *values)
{
    const struct settings *settings = rules->settings;
    struct setting_value *supposed = text_memory(settings->texts, settings->count, sizeof *values);
    memcpy(supposed, values, settings->count * sizeof *values);
    bool may = false;
    for (uint32_t i = 0; i < test->alternative_count && !may && test->operation == TERM_EQUAL;
         i++) {
        supposed[test->setting] = test->alternatives[i].value;
        may = true;
        for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
            const bool follows = follows_from(settings, rule, supposed, test->setting);
            for (const struct term *term = follows ? rule->set : NULL; term != NULL;
                 term = term->next) {
                may &= !is_contradicted(settings, term, values);
            }
        }
    }
    return may;
}

/* The list without those of the items that do not judge loss or duplicates. */
static const char *without_oracles(struct text_pool *texts, const char *list, const char *items)
{
    const char *kept = "";
    for (struct bytes rest = bytes_of_text(list); rest.size > 0;) {
        const char *name = text_copy(texts, words_split(&rest, ','));
        kept = has(items, name) && !has(OF_DATA, name) ? kept : joined(texts, kept, name);
    }
    return kept;
}

static void
allow(const struct settings *settings, const struct term *term, struct setting_value *values)
{
    const bool is_stop =
        term_is_about(settings, term, "stop_reasons") && term->operation == TERM_ADD;
    if (is_stop) {
        values[term->setting].text =
            joined(settings->texts, values[term->setting].text, term->alternatives[0].value.text);
        values[term->setting].given = true;
    } else if (term_is_about(settings, term, "oracles") && term->operation == TERM_REMOVE) {
        values[term->setting].text = without_oracles(
            settings->texts, values[term->setting].text, term->alternatives[0].value.text);
    } else if (term_is_about(settings, term, "absorbs") && term_only_resets(term)) {
        values[term->setting] = settings->items[term->setting].fallback;
    }
}

/* An older file does not say that a condition was lifted. Where a condition allows a stop, a restart or an
 * exceeded limit, the file gets that allowance back. A loss or a duplicate still fails. */
static void restore_allowances(const struct ruleset *rules, struct setting_value *values)
{
    const struct settings *settings = rules->settings;
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        bool applies = rule->condition_or_null != NULL && !rule->condition_or_null->is_lifted;
        for (const struct term *term = rule->when; applies && term != NULL; term = term->next) {
            applies = is_variable(settings, term) ? may_have_held(rules, term, values)
                                                  : term_holds(settings, term, values);
        }
        for (const struct term *term = applies ? rule->set : NULL; term != NULL;
             term = term->next) {
            allow(settings, term, values);
        }
    }
}

static void
adapt_values(struct generator *generator, struct saved_terms terms, struct setting_value *values)
{
    const struct settings *settings = &generator->settings;
    struct ruleset *rules = &generator->rules;
    const bool is_window = window_length(settings, values) > 0;
    const bool is_hosted = engine_descriptor_of(settings->sink)->is_hosted;
    const struct setting_value *simplest =
        ruleset_apply(rules, generator->simplest_recipe, settings->texts);
    for (uint32_t i = 0; i < settings->count; i++) {
        const struct setting *setting = &settings->items[i];
        /* The search for a window shapes the job as it needs, whatever the user has fixed. */
        const bool is_shaped = is_window && setting->place == SETTING_FIELD &&
                               !words_contain(OF_EVERY_WINDOW, bytes_of_text(setting->path));
        if (is_shaped || words_contain(OF_RECORDS, bytes_of_text(setting->path))) {
            continue;
        }
        if (setting->pinned) {
            values[i] = setting->initial;
        } else if (values[i].given &&
                   (may_have_been_fixed(setting, terms, is_window) ||
                    (terms.fixed_or_null == NULL && !is_window && is_governed(rules, i, values)) ||
                    (is_hosted && words_contain(OF_CONTRACT, bytes_of_text(setting->path)))) &&
                   !ruleset_admits(rules, i, values)) {
            values[i] = setting->place == SETTING_NEXT_OPTION ? values[i - 1] : simplest[i];
        } else if (values[i].given && terms.fixed_or_null == NULL && !is_window &&
                   setting->type == FIELD_TYPE_NAMES) {
            values[i].text = lawful_items(rules, i, values);
        }
    }
    if (!is_window) {
        ruleset_confine(rules, values);
    }
    if (!is_window && terms.fixed_or_null == NULL) {
        restore_allowances(rules, values);
    }
    struct setting_value *oracles = &values[settings_find(settings, "oracles")];
    oracles->text = oracles_in_force(generator, oracles->text, window_length(settings, values));
}

const char *
saved_terms_adapt(struct generator *generator, struct saved_terms terms, json_t *scenario)
{
    const struct settings *settings = &generator->settings;
    struct text_pool *texts = settings->texts;
    const struct setting_value *saved = settings_of_json(settings, scenario);
    struct setting_value *values = settings_of_json(settings, scenario);
    const bool redeploys = saved[settings_find(settings, "engine.next_sink.type")].given;
    adapt_values(generator, terms, values);
    const char *changes = "";
    for (uint32_t i = 0; i < settings->count; i++) {
        const struct setting *setting = &settings->items[i];
        const char *was = setting_format(texts, setting, &saved[i]);
        const char *is = setting_format(texts, setting, &values[i]);
        const bool is_same = setting->type == FIELD_TYPE_NAMES
                                 ? includes(was, is) && includes(is, was)
                                 : strcmp(was, is) == 0;
        if (!is_same && setting->place != SETTING_VARIABLE &&
            (setting->place != SETTING_NEXT_OPTION || redeploys)) {
            settings_change_json(settings, i, values[i], scenario);
            changes = text_format(
                texts, "%s%s%s=%s", changes, changes[0] == '\0' ? "" : ", ", setting->path, was);
        }
    }
    return changes;
}
