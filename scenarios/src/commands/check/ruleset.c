/* Parser and interpreter of the rule language. */
#include "scenarios/src/commands/check/ruleset.h"

#include "sinks/base/digest.h"

#include <stdlib.h>
#include <string.h>

enum term_operator {
    TERM_NONE = 0,
    TERM_EQUAL,
    TERM_UNEQUAL,
    TERM_LESS,
    TERM_GREATER,
    TERM_ADD,
    TERM_REMOVE,
};

struct alternative {
    struct setting_value value; /* of a range: its low end */
    uint32_t copy_of;           /* the setting of @PATH, or SETTING_NONE */
    uint32_t weight;
    uint64_t step_count; /* of a range */
    uint64_t step;
};

struct term {
    struct term *next;
    uint32_t setting; /* SETTING_NONE: an option that this sink lacks */
    enum term_operator operation;
    struct alternative *alternatives;
    uint32_t alternative_count;
    uint32_t weight_total;
    uint32_t pick; /* index into a recipe */
};

/* --- lists ------------------------------------------------------------------------------------- */

static bool list_has(const char *list, const char *item, size_t item_size)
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

/* --- parsing ----------------------------------------------------------------------------------- */

/* Cut the text at the first separator outside quotes. Returns what follows it, or NULL. */
static char *cut(char *text, char separator)
{
    for (bool is_quoted = false; *text != '\0'; text++) {
        is_quoted = is_quoted != (*text == '\'');
        if (*text == separator && !is_quoted) {
            *text = '\0';
            return text + 1;
        }
    }
    return NULL;
}

/* Remove quotes, and spell out "t{3}". */
static const char *expand(struct text_pool *texts, char *text)
{
    if (text[0] == '\'') {
        return text_format(texts, "%.*s", (int)strcspn(text + 1, "'"), text + 1);
    }
    char *count = cut(text, '{');
    const char *suffix = count == NULL ? NULL : cut(count, '}');
    if (suffix == NULL) {
        return text;
    }
    const char *words = "";
    for (unsigned long i = 0; i < strtoul(count, NULL, 10); i++) {
        words = text_format(texts, "%s%s%s%lu%s", words, i == 0 ? "" : " ", text, i, suffix);
    }
    return words;
}

static bool starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Sinks of one service differ in their options and further services, so these may be absent. */
static bool find_setting(struct settings *settings, const char *path, uint32_t *index)
{
    *index = settings_find(settings, path);
    if (*index == SETTING_NONE && path[0] == '$') {
        *index = settings_add_variable(settings, path);
    }
    return *index != SETTING_NONE || starts_with(path, "option.") || starts_with(path, "next.") ||
           (starts_with(path, "model.") && strchr(path, '.') != strrchr(path, '.'));
}

static bool parse_range(const struct setting *setting, char *text, struct alternative *range)
{
    char *dots = strstr(text, "..");
    struct setting_value high;
    *dots = '\0';
    if (!setting_parse(setting, text, &range->value) || !setting_parse(setting, dots + 2, &high) ||
        high.number < range->value.number) {
        return false;
    }
    const uint64_t width = high.number - range->value.number;
    range->step = setting->type == FIELD_TYPE_DURATION && width >= MS(1) ? MS(1) : 1;
    range->step_count = width / range->step;
    return true;
}

static bool parse_alternative(struct settings *settings, char *text, struct term *term)
{
    const struct setting setting = settings->items[term->setting];
    const char *weight = cut(text, '*');
    struct alternative *alternative = &term->alternatives[term->alternative_count++];
    *alternative = (struct alternative){
        .value = setting.initial,
        .copy_of = SETTING_NONE,
        .weight = weight == NULL ? 1 : (uint32_t)strtoul(weight, NULL, 10),
    };
    term->weight_total += alternative->weight;
    if (strcmp(text, "-") == 0) {
        return true;
    }
    if (text[0] == '@') {
        return find_setting(settings, text + 1, &alternative->copy_of) &&
               (alternative->copy_of == SETTING_NONE ||
                setting_is_number(&settings->items[alternative->copy_of]) ==
                    setting_is_number(&setting));
    }
    if (setting_is_number(&setting) && strstr(text, "..") != NULL) {
        return parse_range(&setting, text, alternative);
    }
    return setting_parse(&setting, expand(settings->texts, text), &alternative->value);
}

/* Cut the text after its path. Returns the alternatives, or NULL. */
static char *parse_operator(char *text, bool is_condition, struct term *term)
{
    static const struct {
        const char *sign;
        enum term_operator in_when;
        enum term_operator in_set;
    } signs[] = {
        {"=", TERM_EQUAL, TERM_EQUAL},
        {"!=", TERM_UNEQUAL, TERM_NONE},
        {"<", TERM_LESS, TERM_NONE},
        {">", TERM_GREATER, TERM_NONE},
        {"+=", TERM_NONE, TERM_ADD},
        {"-=", TERM_NONE, TERM_REMOVE},
    };
    for (; *text != '\0'; text++) {
        for (size_t i = 0; i < ARRAY_COUNT(signs); i++) {
            if (starts_with(text, signs[i].sign)) {
                *text = '\0';
                term->operation = is_condition ? signs[i].in_when : signs[i].in_set;
                return term->operation == TERM_NONE ? NULL : text + strlen(signs[i].sign);
            }
        }
    }
    return NULL;
}

static bool parse_term(struct settings *settings, char *text, bool is_condition, struct term *term)
{
    char *rest = parse_operator(text, is_condition, term);
    if (rest == NULL || !find_setting(settings, text, &term->setting)) {
        return false;
    }
    if (term->setting == SETTING_NONE) {
        return true;
    }
    const struct setting setting = settings->items[term->setting];
    term->alternatives = text_memory(settings->texts, strlen(rest) + 1, sizeof *term->alternatives);
    while (rest != NULL) {
        char *alternative = rest;
        rest = cut(rest, '|');
        if (!parse_alternative(settings, alternative, term)) {
            /* A plugin may use the key of a built-in sink's option for another type. */
            term->setting = SETTING_NONE;
            return !settings->is_built_in &&
                   (setting.place == SETTING_OPTION || setting.place == SETTING_NEXT_OPTION);
        }
    }
    return term->weight_total > 0 && (term->operation < TERM_ADD || setting_is_list(&setting));
}

static struct term *parse_terms(struct ruleset *rules, const char *text_or_null, bool is_condition)
{
    struct text_pool *texts = rules->settings->texts;
    struct term *first = NULL;
    struct term **link = &first;
    char *rest = text_or_null == NULL ? NULL : text_format(texts, "%s", text_or_null);
    while (rest != NULL) {
        char *word = rest;
        rest = cut(rest, ' ');
        if (word[0] == '\0') {
            continue;
        }
        struct term *term = text_memory(texts, 1, sizeof *term);
        if (!parse_term(rules->settings, text_format(texts, "%s", word), is_condition, term)) {
            rules->error = rules->error != NULL ? rules->error : word;
        } else if (is_condition || term->setting != SETTING_NONE) {
            term->pick = is_condition ? 0 : rules->pick_count++;
            *link = term;
            link = &term->next;
        }
    }
    return first;
}

/* --- conditions -------------------------------------------------------------------------------- */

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

static bool
holds(const struct settings *settings, const struct term *term, const struct setting_value *values)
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

static struct setting_value *initial_values(const struct settings *settings,
                                            struct text_pool *texts)
{
    struct setting_value *values = text_memory(texts, settings->count, sizeof *values);
    for (uint32_t i = 0; i < settings->count; i++) {
        values[i] = settings->items[i].initial;
    }
    return values;
}

/* Whether the conditions that are the same in every scenario hold. */
static bool fits_sink(const struct settings *settings, const struct term *when)
{
    struct text_pool scratch = {0};
    const struct setting_value *values = initial_values(settings, &scratch);
    bool fits = true;
    for (const struct term *term = when; term != NULL && fits; term = term->next) {
        const bool is_constant =
            term->setting == SETTING_NONE || settings->items[term->setting].place == SETTING_TRAIT;
        fits = !is_constant || holds(settings, term, values);
    }
    text_pool_fini(&scratch);
    return fits;
}

void ruleset_add(struct ruleset *rules, const struct wiring_rule *source)
{
    struct rule *rule = text_memory(rules->settings->texts, 1, sizeof *rule);
    rule->scope_or_null = source->scope;
    rule->condition_or_null = source->condition;
    rule->when = parse_terms(rules, source->when, true);
    if (fits_sink(rules->settings, rule->when)) {
        rule->set = parse_terms(rules, source->set, false);
        *(rules->last == NULL ? &rules->first : &rules->last->next) = rule;
        rules->last = rule;
    }
}

void ruleset_add_table(struct ruleset *rules, const struct wiring_rule *table_or_null)
{
    for (const struct wiring_rule *source = table_or_null;
         source != NULL && (source->set != NULL || source->scope != NULL);
         source++) {
        ruleset_add(rules, source);
    }
}

/* --- drawing and applying ---------------------------------------------------------------------- */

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

void ruleset_draw(const struct ruleset *rules, uint64_t seed, struct pick *recipe)
{
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        for (const struct term *term = rule->set; term != NULL; term = term->next) {
            const uint64_t random = digest_mix(digest_fold(digest_mix(seed), term->pick));
            uint32_t index = 0;
            for (uint64_t left = random % term->weight_total;
                 left >= term->alternatives[index].weight;
                 index++) {
                left -= term->alternatives[index].weight;
            }
            recipe[term->pick] =
                (struct pick){index, draw_steps(&term->alternatives[index], digest_mix(random))};
        }
    }
}

uint64_t ruleset_step_count(const struct ruleset *rules, uint32_t pick, uint32_t alternative)
{
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        for (const struct term *term = rule->set; term != NULL; term = term->next) {
            if (term->pick == pick) {
                return term->alternatives[alternative].step_count;
            }
        }
    }
    UNREACHABLE();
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

struct setting_value *
ruleset_apply(struct ruleset *rules, const struct pick *recipe, struct text_pool *texts)
{
    struct setting_value *values = initial_values(rules->settings, texts);
    for (struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        rule->overridden = false;
        const struct term *unmet = rule->when;
        while (unmet != NULL && holds(rules->settings, unmet, values)) {
            unmet = unmet->next;
        }
        for (const struct term *term = rule->set; term != NULL && unmet == NULL;
             term = term->next) {
            if (!assign(rules->settings, term, recipe[term->pick], texts, values)) {
                rule->overridden = rule->scope_or_null != NULL;
            }
        }
    }
    return values;
}
