/* From the text of a rule to its terms. A name that no sink of the service knows is an error, because
 * a misspelt rule would otherwise do nothing. */
#include "scenarios/read/services/catalogue.h"
#include "sim/check/generator/rule_terms.h"
#include "sim/os/words.h"

#include <stdlib.h>
#include <string.h>

void rule_reject(struct ruleset *rules, const char *what, const char *problem)
{
    if (rules->error == NULL) {
        rules->error = text_format(rules->settings->texts, "%s: %s", what, problem);
    }
}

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

static const char *unquote(struct text_pool *texts, const char *text)
{
    return text[0] == '\'' ? text_format(texts, "%.*s", (int)strcspn(text + 1, "'"), text + 1)
                           : text;
}

/* Cut "{N}" or "[N]" off a text. Returns N, or 0. */
static uint32_t cut_number(char *text, char bracket)
{
    const char *number = cut(text, bracket);
    return number == NULL ? 0 : (uint32_t)strtoul(number, NULL, 10);
}

static bool has_option(const struct sink_option *options, size_t count, const char *key)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(options[i].key, key) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_option_of_service(const struct settings *settings, const char *key)
{
    const struct sink_type *own = settings->sink;
    return has_option(own->options, own->option_count, key) ||
           settings_is_known_option(settings, key);
}

/* Sinks of one service differ in their options and further services, so these may be absent. */
static bool may_be_absent(const struct settings *settings, const char *path)
{
    const char *rest = strchr(path, '.');
    if (words_start_with(path, "option.") || words_start_with(path, "next.")) {
        return is_option_of_service(settings, rest + 1);
    }
    const char *key = words_start_with(path, "model.") ? strchr(rest + 1, '.') : NULL;
    const struct model_type *model =
        key == NULL
            ? NULL
            : catalogue_model((struct bytes){(const uint8_t *)rest + 1, (size_t)(key - rest - 1)});
    return model != NULL && has_option(model->options, model->option_count, key + 1);
}

static bool find_setting(struct settings *settings, const char *path, uint32_t *index)
{
    *index = settings_find(settings, path);
    if (*index == SETTING_NONE && path[0] == '$') {
        *index = settings_add_variable(settings, path);
    }
    return *index != SETTING_NONE || may_be_absent(settings, path);
}

/* Whether some sink of the service could have this value of an enum or a trait. */
static bool
is_known_name(const struct settings *settings, const struct setting *setting, const char *text)
{
    if (strcmp(setting->path, "has") == 0) {
        return is_option_of_service(settings, text);
    }
    if (strcmp(setting->path, "calls") == 0) {
        return catalogue_model(bytes_of_text(text)) != NULL;
    }
    if (strcmp(setting->path, "sink.type") == 0) {
        return catalogue_sink(bytes_of_text(text)) != NULL;
    }
    if (setting->names_or_null == NULL || words_list_has(setting->names_or_null, text)) {
        return true;
    }
    for (size_t i = 0; i < catalogue_sink_count && setting->place == SETTING_OPTION; i++) {
        const struct sink_type *sink = catalogue_sinks[i];
        for (uint32_t k = 0; k < sink->option_count; k++) {
            const struct sink_option *option = &sink->options[k];
            if (sink->service == settings->sink->service && option->type == SINK_OPTION_ENUM &&
                strcmp(option->key, setting->path + strlen("option.")) == 0 &&
                words_list_has(option->names, text)) {
                return true;
            }
        }
    }
    return false;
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
        .value = setting.fallback,
        .copy_of = SETTING_NONE,
        .weight = weight == NULL ? 1 : (uint32_t)strtoul(weight, NULL, 10),
    };
    term->weight_total += alternative->weight;
    if (strcmp(text, "-") == 0) {
        return true;
    }
    if (text[0] == '@') {
        alternative->word_count = cut_number(text, '{');
        alternative->slash_count = cut_number(text, '[');
        return find_setting(settings, text + 1, &alternative->copy_of) &&
               (alternative->copy_of == SETTING_NONE ||
                setting_is_number(&settings->items[alternative->copy_of]) ==
                    setting_is_number(&setting));
    }
    if (setting_is_number(&setting) && strstr(text, "..") != NULL) {
        return parse_range(&setting, text, alternative);
    }
    const char *value = unquote(settings->texts, text);
    return is_known_name(settings, &setting, value) &&
           setting_parse(&setting, value, &alternative->value);
}

/* Cut the text after its path. Returns the alternatives, or NULL. */
static char *parse_operator(char *text, bool is_when, struct term *term)
{
    static const struct {
        const char *sign;
        enum term_operator in_when;
        enum term_operator in_set;
    } signs[] = {
        {"==", TERM_NONE, TERM_EQUAL},
        {"=", TERM_EQUAL, TERM_EQUAL},
        {"!=", TERM_UNEQUAL, TERM_NONE},
        {"<", TERM_LESS, TERM_NONE},
        {">", TERM_GREATER, TERM_NONE},
        {"+=", TERM_NONE, TERM_ADD},
        {"-=", TERM_NONE, TERM_REMOVE},
    };
    for (; *text != '\0'; text++) {
        for (size_t i = 0; i < ARRAY_COUNT(signs); i++) {
            if (words_start_with(text, signs[i].sign)) {
                *text = '\0';
                term->is_required = i == 0;
                term->operation = is_when ? signs[i].in_when : signs[i].in_set;
                return term->operation == TERM_NONE ? NULL : text + strlen(signs[i].sign);
            }
        }
    }
    return NULL;
}

static bool parse_term(struct settings *settings, char *text, bool is_when, struct term *term)
{
    char *rest = parse_operator(text, is_when, term);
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

struct term *terms_parse(struct ruleset *rules, const char *text_or_null, bool is_when)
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
        term->text = word;
        if (!parse_term(rules->settings, text_format(texts, "%s", word), is_when, term)) {
            rule_reject(rules, word, "no such setting, operator or value");
        } else if (is_when || term->setting != SETTING_NONE) {
            *link = term;
            link = &term->next;
        }
    }
    return first;
}
