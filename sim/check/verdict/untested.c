#include "sim/check/verdict/untested.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/fixed_options.h"
#include "scenarios/read/contracts/type.h"
#include "sim/check/generator/rule_terms.h"
#include "sim/core/model.h"
#include "sim/os/words.h"

#include <string.h>

static const struct entry {
    const char *model;
    const char *paths;
    const char *words_or_null;
    bool is_ignored;
} entries[] = {
#define NAMED(model, paths, words)   {model, paths, words, false},
#define IGNORED(model, paths, words) {model, paths, words, true},
#define BY_TAPE(model, paths)        {model, paths, NULL, false},
#define HARNESS(model, paths)        {model, paths, NULL, false},
#include "sim/check/verdict/untested.def"
#undef NAMED
#undef IGNORED
#undef BY_TAPE
#undef HARNESS
};

/* A rule that always gives one value varies nothing, nor does one that goes back to the default. */
static bool has_term_about(const struct rule *rule, const struct term *terms, uint32_t setting)
{
    for (const struct term *term = terms; term != NULL; term = term->next) {
        const bool draws = term->alternative_count > 1 || term->alternatives[0].step_count > 0;
        if (term->setting == setting && (draws || rule->condition_or_null != NULL ||
                                         (rule->when != NULL && !term_only_resets(term)))) {
            return true;
        }
    }
    return false;
}

/* Whether scenarios differ in a setting, or a printed condition says why they do not. */
static bool is_varied(const struct ruleset *rules, const struct setting *setting)
{
    const uint32_t index = (uint32_t)(setting - rules->settings->items);
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        if (has_term_about(rule, rule->set, index) || has_term_about(rule, rule->without, index)) {
            return true;
        }
    }
    return false;
}

static bool is_path_of(const struct settings *settings,
                       const struct setting *setting,
                       const char *model,
                       struct bytes path)
{
    const bool is_option = setting->place == SETTING_MODEL_OPTION;
    if ((!is_option && setting->place != SETTING_FIELD) ||
        strcmp(model, is_option ? settings->models[setting->model]->name : "") != 0) {
        return false;
    }
    const char *name = is_option ? strchr(setting->json_path, '.') + 1 : setting->path;
    return path.data[path.size - 1] == '*'
               ? strncmp(name, (const char *)path.data, path.size - 1) == 0
               : words_equal(path, name);
}

static const struct entry *entry_of(const struct settings *settings, const struct setting *setting)
{
    for (size_t i = 0; i < ARRAY_COUNT(entries); i++) {
        for (struct bytes rest = bytes_of_text(entries[i].paths); rest.size > 0;) {
            if (is_path_of(settings, setting, entries[i].model, words_split(&rest, ' '))) {
                return &entries[i];
            }
        }
    }
    return NULL;
}

static bool applies(const struct ruleset *rules, const struct entry *entry)
{
    const struct settings *settings = rules->settings;
    struct bytes rest = bytes_of_text(entry->paths);
    const struct bytes first = words_split(&rest, ' ');
    for (uint32_t i = 0; i < settings->count; i++) {
        if (is_path_of(settings, &settings->items[i], entry->model, first)) {
            return !is_varied(rules, &settings->items[i]);
        }
    }
    return false;
}

const char *untested_unknown(const struct ruleset *rules)
{
    const struct settings *settings = rules->settings;
    const char *paths = "";
    for (uint32_t i = 0; i < settings->count; i++) {
        const struct setting *setting = &settings->items[i];
        if ((setting->place == SETTING_FIELD || setting->place == SETTING_MODEL_OPTION) &&
            !is_varied(rules, setting) && entry_of(settings, setting) == NULL) {
            paths = text_format(
                settings->texts, "%s%s%s", paths, paths[0] == '\0' ? "" : ", ", setting->path);
        }
    }
    return paths;
}

/* A contract varies these without a setting. */
static bool is_declared(const struct ruleset *rules, const struct entry *entry)
{
    const struct hosted_type *type = hosted_type_of(rules->settings->sink);
    return type != NULL && ((type->declared.changelog != CHANGELOG_NONE &&
                             words_contain(entry->paths, BYTES_LITERAL("workload.changes"))) ||
                            (type->declared.route_count > 0 &&
                             words_contain(entry->paths, BYTES_LITERAL("sink.destination"))));
}

const char *untested_lines(const struct ruleset *rules)
{
    struct text_pool *texts = rules->settings->texts;
    const char *lines = "";
    for (size_t i = 0; i < ARRAY_COUNT(entries); i++) {
        if (entries[i].words_or_null != NULL && applies(rules, &entries[i]) &&
            !is_declared(rules, &entries[i])) {
            lines = text_format(texts, "%s%s\n", lines, entries[i].words_or_null);
        }
    }
    /* What the oracles let pass. */
    lines = text_format(
        texts,
        "%s%s%s",
        lines,
        "an exception from close after a fault, and a Connect stop that waits for a request\n",
        rules->settings->sink->guarantee == SINK_AT_LEAST_ONCE
            ? ""
            : "readers between the deletion of a row and its rewrite, and repeated writes outside "
              "the destinations\n");
    const char *unknown = untested_unknown(rules);
    return unknown[0] == '\0' ? lines
                              : text_format(texts, "%sother values of %s\n", lines, unknown);
}

const char *untested_why_fixed(const struct settings *settings, const struct setting *setting)
{
    const bool has_contract = engine_descriptor_of(settings->sink)->has_contract;
    return setting->place != SETTING_MODEL_OPTION || (has_contract && setting->model != 0)
               ? NULL
               : fixed_options_reason(settings->models[setting->model],
                                      strchr(setting->json_path, '.') + 1,
                                      has_contract);
}

const struct setting *untested_ignored(const struct ruleset *rules)
{
    const struct settings *settings = rules->settings;
    for (uint32_t i = 0; i < settings->count; i++) {
        const struct setting *setting = &settings->items[i];
        if (setting->is_from_user && untested_why_fixed(settings, setting) != NULL) {
            return setting;
        }
        const struct entry *entry = setting->is_from_user ? entry_of(settings, setting) : NULL;
        if (entry != NULL && entry->is_ignored && applies(rules, entry) &&
            !is_varied(rules, setting)) {
            return setting;
        }
    }
    return NULL;
}
