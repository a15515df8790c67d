/* An option table gives types and limits but no meaning, and some legal values make any sink fail: a
 * timeout of 1 ms, a request smaller than a record. The words in a key say which values are worth
 * drawing. A service's rules can replace any of these draws. */
#include "scenarios/src/commands/check/option_rules.h"

#include <inttypes.h>
#include <string.h>

#define RECORD_OVERHEAD_BYTES 400u   /* key, framing and bookkeeping around a value */
#define COUNT_AFFORDABLE      10000u /* a sink may allocate this many slots in advance */

static bool has_word(const struct sink_option *option, const char *word)
{
    return strstr(option->key, word) != NULL;
}

static bool is_retry_budget(const struct sink_option *option)
{
    return option->type == SINK_OPTION_COUNT &&
           (has_word(option, "attempt") || has_word(option, "tries") || has_word(option, "retry"));
}

static uint64_t clamp(const struct sink_option *option, uint64_t number)
{
    const uint64_t max = option->max < INT64_MAX ? option->max : INT64_MAX;
    return number < option->min ? option->min : number > max ? max : number;
}

/* The default, or a number from the range as far as the option allows it. */
static const char *
range(struct text_pool *texts, const struct sink_option *option, uint64_t low, uint64_t high)
{
    const char *unit = option->type == SINK_OPTION_DURATION ? "ns" : "";
    return text_format(texts,
                       "-*4|%" PRIu64 "%s..%" PRIu64 "%s*5",
                       clamp(option, low),
                       unit,
                       clamp(option, high > low ? high : low),
                       unit);
}

static const char *durations(struct text_pool *texts, const struct sink_option *option)
{
    if (has_word(option, "backoff")) {
        return has_word(option, "max") ? range(texts, option, MS(500), option->fallback)
                                       : range(texts, option, MS(1), option->fallback);
    }
    if (has_word(option, "idle") || has_word(option, "linger") || has_word(option, "interval") ||
        has_word(option, "delay")) {
        /* Equal periods make two timers due at one instant. */
        return text_format(texts,
                           "%s|@engine.record_interval|@engine.checkpoint.interval",
                           range(texts, option, MS(20), SECONDS(3)));
    }
    if (strcmp(option->key, "request_timeout") == 0) {
        return range(texts, option, SECONDS(2), option->fallback);
    }
    /* A guarantee may rest on any other duration being long enough. */
    return range(texts, option, option->fallback, nanos_mul(option->fallback, 2));
}

static const char *counts(struct text_pool *texts, const struct sink_option *option)
{
    const char *small = range(texts, option, option->min, option->min + 7);
    return option->max > COUNT_AFFORDABLE ? small
                                          : text_format(texts, "%s|%" PRIu64, small, option->max);
}

static const char *names(struct text_pool *texts, const struct sink_option *option)
{
    const char *all = "-";
    for (const char *const *name = option->names; *name != NULL; name++) {
        all = text_format(texts, "%s|'%s'", all, *name);
    }
    return all;
}

static void draw(struct ruleset *rules,
                 const char *when,
                 const struct sink_option *option,
                 const char *alternatives)
{
    const char *set =
        text_format(rules->settings->texts, "option.%s=%s", option->key, alternatives);
    ruleset_add(rules, &(struct wiring_rule){.when = when, .set = set});
}

/* Batch and buffer sizes are what users change between deployments. */
static void
draw_size(struct ruleset *rules, const struct sink_option *option, const char *alternatives)
{
    const char *set = text_format(rules->settings->texts, "next.%s=%s", option->key, alternatives);
    draw(rules, "$tuned=yes", option, alternatives);
    ruleset_add(rules, &(struct wiring_rule){.when = "$redeploy=yes", .set = set});
}

/* A pause lasts up to hours, in which fast timers of the other subtasks would use up the events. */
static void allow_timer_events(struct ruleset *rules, const struct sink_option *option)
{
    const char *when = text_format(
        rules->settings->texts, "option.%s>0 option.%s<250ms", option->key, option->key);
    if (has_word(option, "interval")) {
        ruleset_add(rules, &(struct wiring_rule){.when = when, .set = "budgets.events=16000000"});
    }
}

void option_rules_add(struct ruleset *rules, uint64_t record_bytes_max)
{
    struct text_pool *texts = rules->settings->texts;
    const struct sink_type *sink = rules->settings->sink;
    const uint64_t one_record = record_bytes_max + RECORD_OVERHEAD_BYTES;
    for (uint32_t i = 0; i < sink->option_count; i++) {
        const struct sink_option *option = &sink->options[i];
        if (is_retry_budget(option)) {
            draw(rules, "$plan=exhaust", option, range(texts, option, 1, 3));
        } else if (option->type == SINK_OPTION_COUNT && !has_word(option, "bytes")) {
            draw_size(rules, option, counts(texts, option));
        } else if (option->type == SINK_OPTION_COUNT || option->type == SINK_OPTION_BYTES) {
            draw_size(rules, option, range(texts, option, one_record, 3 * one_record));
        } else if (option->type == SINK_OPTION_DURATION) {
            draw(rules, "$tuned=yes", option, durations(texts, option));
            allow_timer_events(rules, option);
        } else if (option->type == SINK_OPTION_BOOL) {
            draw(rules, "$tuned=yes", option, option->fallback != 0 ? "-|false" : "-|true");
        } else if (option->type == SINK_OPTION_ENUM) {
            draw(rules, "$tuned=yes", option, names(texts, option));
        }
    }
}

void option_rules_add_names(struct ruleset *rules)
{
    struct text_pool *texts = rules->settings->texts;
    const struct sink_type *sink = rules->settings->sink;
    for (uint32_t i = 0; i < sink->option_count; i++) {
        const char *key = sink->options[i].key;
        if (sink->options[i].type == SINK_OPTION_TEXT) {
            ruleset_add(
                rules,
                &(struct wiring_rule){
                    .scope = "same-names",
                    .condition = "a redeployment keeps the names of destinations, ids and ledgers",
                    .when = text_format(texts, "$redeploy=yes option.%s!=''", key),
                    .without =
                        text_format(texts, "next.%s=@next.%s|@option.%s{1}", key, key, key)});
        }
    }
}

void option_rules_add_budget(struct ruleset *rules)
{
    struct text_pool *texts = rules->settings->texts;
    const struct sink_type *sink = rules->settings->sink;
    bool has_budget = false;
    ruleset_add(
        rules,
        &(struct wiring_rule){.when = "$plan=absorb budgets.attempts=0", .set = "$budget=unknown"});
    for (uint32_t i = 0; i < sink->option_count; i++) {
        const char *key = sink->options[i].key;
        const char *set = text_format(texts, "$budget=found budgets.attempts=@option.%s", key);
        const char *is_smaller =
            text_format(texts, "$budget=found option.%s<@budgets.attempts", key);
        if (is_retry_budget(&sink->options[i])) {
            ruleset_add(rules, &(struct wiring_rule){.when = "$budget=unknown", .set = set});
            ruleset_add(rules, &(struct wiring_rule){.when = is_smaller, .set = set});
            has_budget = true;
        }
    }
    if (!has_budget) {
        ruleset_add(rules,
                    &(struct wiring_rule){.scope = "restart-on-error",
                                          .condition = "any failed request may cost a restart",
                                          .when = "$budget=unknown",
                                          .set = "budgets.attempts=1",
                                          .without = "budgets.attempts=2"});
    }
}
