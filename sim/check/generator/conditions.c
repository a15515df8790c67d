#include "sim/check/generator/conditions.h"

#include "sim/os/status.h"
#include "sim/sweep/session.h"

#include <inttypes.h>
#include <string.h>

#define SAMPLES 256u

condition_set condition_bit(const struct ruleset *rules, const struct condition *condition)
{
    return UINT64_C(1) << (condition - rules->conditions);
}

static const char *liftable_names(const struct ruleset *rules)
{
    const char *names = "each";
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        if (rules->conditions[i].is_liftable) {
            names = text_format(rules->settings->texts, "%s, %s", names, rules->conditions[i].name);
        }
    }
    return names;
}

bool conditions_lift(struct ruleset *rules, const char *names)
{
    for (;; names++) {
        const struct bytes name = {(const uint8_t *)names, strcspn(names, ",")};
        struct condition *condition = ruleset_condition(rules, name);
        if (condition != NULL && condition->is_liftable) {
            condition->is_lifted = true;
        } else {
            complain("check: --without \"%.*s\": %s; allowed: %s",
                     (int)name.size,
                     names,
                     condition == NULL ? "this sink has no such condition"
                                       : "no scenario can leave this condition",
                     liftable_names(rules));
            return false;
        }
        names += name.size;
        if (*names == '\0') {
            return true;
        }
    }
}

/* --- the user's settings ----------------------------------------------------------------------- */

const struct rule *conditions_broken_rule(const struct ruleset *rules)
{
    const struct rule *rule = rules->first;
    while (rule != NULL && (rule->contradicted_by_or_null == NULL || rule->waived)) {
        rule = rule->next;
    }
    return rule;
}

bool condition_is_waived(const struct ruleset *rules, const struct condition *condition)
{
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        if (rule->waived && rule->condition_or_null == condition) {
            return true;
        }
    }
    return false;
}

static void apply_sample(struct ruleset *rules, uint32_t sample)
{
    struct text_pool scratch = {0};
    struct pick *recipe = text_memory(&scratch, rules->pick_count, sizeof *recipe);
    ruleset_draw(rules, sample, recipe);
    (void)ruleset_apply(rules, recipe, &scratch);
    text_pool_fini(&scratch);
}

static void waive_common(struct ruleset *rules)
{
    size_t rule_count = 1;
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        rule_count++;
    }
    uint32_t *counts = text_memory(rules->settings->texts, rule_count, sizeof *counts);
    for (uint32_t sample = 0; sample < SAMPLES; sample++) {
        apply_sample(rules, sample);
        uint32_t *count = counts;
        for (struct rule *rule = rules->first; rule != NULL; rule = rule->next, count++) {
            *count += rule->contradicted_by_or_null != NULL ? 1 : 0;
            rule->waived = *count > SAMPLES / 2;
        }
    }
}

const char *conditions_weigh_pins(struct ruleset *rules)
{
    const struct settings *settings = rules->settings;
    bool has_pins = false;
    for (uint32_t i = 0; i < settings->count; i++) {
        has_pins = has_pins || settings->items[i].pinned;
    }
    if (!has_pins) {
        return "";
    }
    waive_common(rules);
    uint32_t *costs = text_memory(settings->texts, settings->count, sizeof *costs);
    for (uint32_t sample = 0; sample < SAMPLES; sample++) {
        apply_sample(rules, sample);
        const struct rule *broken = conditions_broken_rule(rules);
        if (broken != NULL) {
            costs[broken->contradicted_by_or_null - settings->items]++;
        }
    }
    const char *lines = "";
    for (uint32_t i = 0; i < settings->count; i++) {
        if (costs[i] > 0) {
            lines = text_format(settings->texts,
                                "%sAbout %" PRIu32
                                " %% of the scenarios need another %s and are left out.\n",
                                lines,
                                (100 * costs[i] + SAMPLES - 1) / SAMPLES,
                                settings->items[i].path);
        }
    }
    return lines;
}

/* --- leaving ----------------------------------------------------------------------------------- */

static bool is_same_scenario(const struct settings *settings,
                             const struct setting_value *a,
                             const struct setting_value *b)
{
    for (uint32_t i = 0; i < settings->count; i++) {
        const bool is_same = setting_is_number(&settings->items[i])
                                 ? a[i].number == b[i].number
                                 : strcmp(a[i].text, b[i].text) == 0;
        if (!is_same && settings->items[i].place != SETTING_VARIABLE) {
            return false;
        }
    }
    return true;
}

condition_set conditions_left(struct ruleset *rules, const struct pick *recipe)
{
    struct text_pool scratch = {0};
    const size_t size = rules->pick_count * sizeof *recipe;
    const struct setting_value *kept[CONDITION_MAX] = {NULL};
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        if (recipe[rules->conditions[i].pick].alternative != 0) {
            struct pick *other = memcpy(text_memory(&scratch, size, 1), recipe, size);
            other[rules->conditions[i].pick].alternative = 0;
            kept[i] = ruleset_apply(rules, other, &scratch);
        }
    }
    const struct setting_value *values = ruleset_apply(rules, recipe, &scratch);
    condition_set left = 0;
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        if (kept[i] != NULL && !is_same_scenario(rules->settings, kept[i], values)) {
            left |= condition_bit(rules, &rules->conditions[i]);
        }
    }
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        if (rule->contradicted_by_or_null != NULL && rule->condition_or_null != NULL) {
            left |= condition_bit(rules, rule->condition_or_null);
        }
    }
    text_pool_fini(&scratch);
    return left;
}

const char *const *conditions_notes(struct ruleset *rules, const struct pick *recipe, size_t *count)
{
    return conditions_describe(rules, conditions_left(rules, recipe), count);
}

const char *const *
conditions_describe(const struct ruleset *rules, condition_set left, size_t *count)
{
    struct text_pool *texts = rules->settings->texts;
    const char **notes = text_memory(texts, 2 * (size_t)CONDITION_MAX, sizeof *notes);
    *count = 0;
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        const struct condition *condition = &rules->conditions[i];
        if ((left & condition_bit(rules, condition)) == 0) {
            continue;
        }
        notes[(*count)++] =
            text_format(texts,
                        "%s %s: %s",
                        condition->is_exception ? "without the exception" : "outside the condition",
                        condition->name,
                        condition->sentence);
        for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
            if (rule->condition_or_null == condition && rule->applied &&
                rule->source->hazard != NULL) {
                notes[(*count)++] = text_format(texts, "known hazard %s", rule->source->hazard);
                break;
            }
        }
    }
    return notes;
}
