/* The interpreter of the rule language. */
#include "sim/check/generator/ruleset.h"

#include "sim/check/generator/pace.h"
#include "sim/check/generator/rule_terms.h"
#include "sinks/base/digest.h"

#include <string.h>

/* --- lists ------------------------------------------------------------------------------------- */

bool list_has(const char *list, const char *item, size_t item_size)
{
    while (*list != '\0') {
        const size_t size = strcspn(list, ",");
        if (size == item_size && memcmp(list, item, size) == 0) {
            return true;
        }
        list += list[size] == ',' ? size + 1 : size;
    }
    return false;
}

/* The list without the items; when adding, with the items at its end. */
static const char *
list_edit(struct text_pool *texts, const char *list, const char *items, bool is_adding)
{
    char *edited = text_memory(texts, strlen(list) + strlen(items) + 2, 1);
    char *end = edited;
    while (*list != '\0') {
        const size_t size = strcspn(list, ",");
        if (!list_has(items, list, size)) {
            memcpy(end, list, size);
            end += size;
            *end++ = ',';
        }
        list += list[size] == ',' ? size + 1 : size;
    }
    if (is_adding) {
        memcpy(end, items, strlen(items) + 1);
    } else if (end > edited) {
        end[-1] = '\0';
    }
    return edited;
}

/* --- tests ------------------------------------------------------------------------------------- */

static bool matches(const struct setting *setting,
                    const struct setting_value *value,
                    const struct setting_value *wanted)
{
    if (setting_is_number(setting)) {
        return value->number == wanted->number;
    }
    return strcmp(value->text, wanted->text) == 0 ||
           (setting_is_list(setting) && list_has(value->text, wanted->text, strlen(wanted->text)));
}

static struct setting_value value_of(const struct alternative *alternative,
                                     const struct setting_value *values)
{
    if (alternative->copy_of == SETTING_NONE) {
        return alternative->value;
    }
    struct setting_value copy = values[alternative->copy_of];
    copy.given = true;
    return copy;
}

static bool is_among(const struct settings *settings,
                     const struct term *term,
                     const struct setting_value *values)
{
    const struct setting_value *value = &values[term->setting];
    for (uint32_t i = 0; i < term->alternative_count; i++) {
        const struct alternative *alternative = &term->alternatives[i];
        const struct setting_value wanted = value_of(alternative, values);
        if (matches(&settings->items[term->setting], value, &wanted) ||
            (value->number > wanted.number &&
             value->number - wanted.number <= alternative->step * alternative->step_count)) {
            return true;
        }
    }
    return false;
}

bool term_holds(const struct settings *settings,
                const struct term *term,
                const struct setting_value *values)
{
    if (term->setting == SETTING_NONE) {
        return term->operation == TERM_UNEQUAL;
    }
    if (term->operation == TERM_LESS) {
        return values[term->setting].number < value_of(term->alternatives, values).number;
    }
    if (term->operation == TERM_GREATER) {
        return values[term->setting].number > value_of(term->alternatives, values).number;
    }
    return is_among(settings, term, values) == (term->operation == TERM_EQUAL);
}

bool term_is_about(const struct settings *settings, const struct term *term, const char *path)
{
    return term->setting != SETTING_NONE && strcmp(settings->items[term->setting].path, path) == 0;
}

bool term_only_resets(const struct term *term)
{
    const struct alternative *first = term->alternatives;
    return term->alternative_count == 1 && !first->value.given && first->copy_of == SETTING_NONE;
}

bool ruleset_varies(const struct ruleset *rules, const char *path)
{
    const uint32_t setting = settings_find(rules->settings, path);
    if (setting == SETTING_NONE || rules->settings->items[setting].pinned) {
        return false;
    }
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        for (const struct term *term = rule->set; term != NULL; term = term->next) {
            if (term->setting == setting && !term_only_resets(term)) {
                return true;
            }
        }
    }
    return false;
}

/* --- drawing ----------------------------------------------------------------------------------- */

/* Each order of magnitude above the low end is about equally likely, and each limit has a share of
 * its own. */
static uint64_t draw_steps(const struct alternative *range, uint64_t random)
{
    if (range->step_count == 0 || random % 16 < 2) {
        return random % 2 * range->step_count;
    }
    const uint64_t least = range->value.number / range->step + 1;
    uint32_t halvings = 1;
    while (range->step_count >> halvings >= least) {
        halvings++;
    }
    return digest_mix(random) % ((range->step_count >> (random >> 8) % halvings) + 1);
}

struct pick
ruleset_draw_in(const struct ruleset *rules, uint32_t pick, uint32_t alternative, uint64_t random)
{
    const struct alternative *range = &rules->draws[pick]->alternatives[alternative];
    return (struct pick){alternative, draw_steps(range, digest_mix(random))};
}

bool ruleset_can_draw(const struct ruleset *rules, uint32_t index, struct pick pick)
{
    if (index >= rules->pick_count || pick.alternative >= rules->draws[index]->alternative_count) {
        return false;
    }
    const struct alternative *alternative = &rules->draws[index]->alternatives[pick.alternative];
    return alternative->weight > 0 && pick.steps <= alternative->step_count;
}

void ruleset_draw(const struct ruleset *rules, uint64_t seed, struct pick *recipe)
{
    for (uint32_t pick = 0; pick < rules->pick_count; pick++) {
        const struct term *term = rules->draws[pick];
        const uint64_t random = digest_mix(digest_fold(digest_mix(seed), pick));
        uint32_t index = 0;
        for (uint64_t left = random % term->weight_total; left >= term->alternatives[index].weight;
             index++) {
            left -= term->alternatives[index].weight;
        }
        recipe[pick] = ruleset_draw_in(rules, pick, index, random);
    }
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        recipe[rules->conditions[i].pick].alternative = rules->conditions[i].is_lifted ? 1 : 0;
    }
}

uint64_t ruleset_step_count(const struct ruleset *rules, uint32_t pick, uint32_t alternative)
{
    CHECK(pick < rules->pick_count);
    return rules->draws[pick]->alternatives[alternative].step_count;
}

/* --- applying ---------------------------------------------------------------------------------- */

/* Apply the {N} or [N] of an alternative to the text that it copies. */
static const char *
derive_text(const struct alternative *alternative, const char *text, struct text_pool *texts)
{
    if (alternative->slash_count > 0) {
        for (uint32_t i = 0; i < alternative->slash_count && strchr(text, '/') != NULL; i++) {
            text = strchr(text, '/') + 1;
        }
        return text_format(texts, "%.*s", (int)strcspn(text, "/"), text);
    }
    const size_t size = alternative->word_count * (strlen(text) + sizeof " 4294967295");
    struct byte_writer words;
    byte_writer_init(&words, text_memory(texts, size, 1), size);
    for (uint32_t i = 0; i < alternative->word_count; i++) {
        byte_writer_text(&words, i == 0 ? "" : " ");
        byte_writer_text(&words, text);
        byte_writer_decimal(&words, i);
    }
    return (const char *)byte_writer_view(&words).data;
}

/* False if the setting is pinned to a value that the term does not allow. */
static bool assign(const struct settings *settings,
                   const struct term *term,
                   struct pick pick,
                   struct text_pool *texts,
                   struct setting_value *values)
{
    const struct setting *setting = &settings->items[term->setting];
    const struct alternative *alternative = &term->alternatives[pick.alternative];
    struct setting_value *target = &values[term->setting];
    struct setting_value value = value_of(alternative, values);
    value.number += pick.steps * alternative->step;
    if (alternative->word_count + alternative->slash_count > 0) {
        value.text = derive_text(alternative, value.text, texts);
    }
    if (term->operation != TERM_EQUAL) {
        value.text = list_edit(texts, target->text, value.text, term->operation == TERM_ADD);
        value.given = true;
    }
    if (setting->pinned) {
        return term->operation == TERM_EQUAL ? is_among(settings, term, values)
                                             : strlen(value.text) == strlen(target->text);
    }
    target[0] = value;
    if (setting->place == SETTING_OPTION) {
        target[1] = value;
    }
    return true;
}

static bool applies(const struct tuning *tuning, uint32_t index, bool is_forced)
{
    return tuning->changes[index].is_forced == is_forced && (tuning->dropped >> index & 1) == 0;
}

static void apply_tuning(const struct ruleset *rules, bool is_forced, struct setting_value *values)
{
    for (uint32_t i = 0; i < rules->tuning.count; i++) {
        const struct tuning_change *change = &rules->tuning.changes[i];
        if (applies(&rules->tuning, i, is_forced)) {
            values[change->setting] = change->value;
            if (rules->settings->items[change->setting].place == SETTING_OPTION) {
                values[change->setting + 1] = change->value;
            }
        }
    }
}

bool ruleset_prefers(const struct ruleset *rules, uint32_t setting)
{
    for (uint32_t i = 0; i < rules->tuning.count; i++) {
        if (rules->tuning.changes[i].setting == setting && applies(&rules->tuning, i, false)) {
            return true;
        }
    }
    return false;
}

/* Whether a term leaves a preferred value alone. A binding term does so only if it allows that value. */
static bool yields(const struct ruleset *rules,
                   const struct term *term,
                   bool is_binding,
                   const struct setting_value *values)
{
    return ruleset_prefers(rules, term->setting) && term->operation == TERM_EQUAL &&
           (!is_binding || (!setting_is_list(&rules->settings->items[term->setting]) &&
                            is_among(rules->settings, term, values)));
}

/* The number that the rules which have applied drew last for a setting, even if it is pinned. */
static uint64_t
number_drawn(const struct ruleset *rules, const struct pick *recipe, uint32_t setting)
{
    uint64_t number = rules->settings->items[setting].fallback.number;
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        for (const struct term *term = rule->applied ? rule->set : NULL; term != NULL;
             term = term->next) {
            if (term->setting == setting) {
                const struct pick pick = recipe[term->pick];
                const struct alternative *alternative = &term->alternatives[pick.alternative];
                number = alternative->value.number + pick.steps * alternative->step;
            }
        }
    }
    return number;
}

static void apply_rule(const struct ruleset *rules,
                       struct rule *rule,
                       const struct pick *recipe,
                       struct text_pool *texts,
                       struct setting_value *values)
{
    const struct settings *settings = rules->settings;
    const bool is_named = rule->condition_or_null != NULL;
    rule->applied = true;
    rule->lifted = is_named && recipe[rule->condition_or_null->pick].alternative != 0;
    for (const struct term *term = rule->lifted ? rule->without : rule->set; term != NULL;
         term = term->next) {
        if (!yields(rules, term, is_named || term->is_required, values) &&
            !assign(settings, term, recipe[term->pick], texts, values) &&
            (term->is_required || (is_named && !rule->lifted))) {
            rule->contradicted_by_or_null = &settings->items[term->setting];
        }
    }
}

struct setting_value *
ruleset_apply(struct ruleset *rules, const struct pick *recipe, struct text_pool *texts)
{
    const struct settings *settings = rules->settings;
    struct setting_value *values = text_memory(texts, settings->count, sizeof *values);
    for (uint32_t i = 0; i < settings->count; i++) {
        values[i] = settings->items[i].initial;
    }
    apply_tuning(rules, false, values);
    for (struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        rule->applied = false;
        rule->lifted = false;
        rule->contradicted_by_or_null = NULL;
        const struct term *unmet = rule->when;
        while (unmet != NULL && term_holds(settings, unmet, values)) {
            unmet = unmet->next;
        }
        if (unmet == NULL) {
            apply_rule(rules, rule, recipe, texts, values);
        }
    }
    if (rules->paced_by_or_null != NULL) {
        pace_stretch(rules,
                     number_drawn(rules, recipe, settings_find(settings, rules->paced_by_or_null)),
                     values);
    }
    apply_tuning(rules, true, values);
    return values;
}

/* --- values from elsewhere --------------------------------------------------------------------- */

static const struct term *terms_in_force(const struct rule *rule)
{
    return rule->condition_or_null != NULL && rule->condition_or_null->is_lifted ? rule->without
                                                                                 : rule->set;
}

bool ruleset_admits(const struct ruleset *rules,
                    uint32_t setting,
                    const struct setting_value *values)
{
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        for (const struct term *term = terms_in_force(rule); term != NULL; term = term->next) {
            if (term->setting == setting && is_among(rules->settings, term, values)) {
                return true;
            }
        }
    }
    return false;
}

static bool
confines(const struct ruleset *rules, const struct rule *rule, const struct setting_value *values)
{
    bool does = rule->condition_or_null != NULL && !rule->condition_or_null->is_lifted;
    for (const struct term *term = rule->when; does && term != NULL; term = term->next) {
        /* A scenario does not tell which variables it was made from. */
        does = (term->setting == SETTING_NONE ||
                rules->settings->items[term->setting].place != SETTING_VARIABLE) &&
               term_holds(rules->settings, term, values);
    }
    return does;
}

void ruleset_confine(const struct ruleset *rules, struct setting_value *values)
{
    const struct settings *settings = rules->settings;
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        for (const struct term *term = confines(rules, rule, values) ? rule->set : NULL;
             term != NULL;
             term = term->next) {
            if (term->operation != TERM_EQUAL || !is_among(settings, term, values)) {
                (void)assign(settings, term, (struct pick){0}, settings->texts, values);
            }
        }
    }
}
