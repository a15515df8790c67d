/* An option table gives types and limits but no meaning, and some legal values make any sink fail: a
 * timeout of 1 ms, a request smaller than a record. An option that means the same as one of a built-in
 * sink (settings.meanings) is drawn by the naming conventions of those sinks. Any other is drawn by its
 * type and default alone. A service's rules can replace any of these draws. */
#include "sim/check/generator/option_rules.h"

#include <inttypes.h>
#include <string.h>

#define RECORD_OVERHEAD_BYTES 400u   /* key, framing and bookkeeping around a value */
#define COUNT_AFFORDABLE      10000u /* a sink may allocate this many slots in advance */

#define COUNT_OF_BYTES 65536u /* a default from which a count probably counts bytes */
#define DURATION_SHORT SECONDS(5)

static bool ends_with(const char *meaning_or_null, const char *ending)
{
    const size_t size = meaning_or_null == NULL ? 0 : strlen(meaning_or_null);
    return size >= strlen(ending) && strcmp(meaning_or_null + size - strlen(ending), ending) == 0;
}

static bool is_retry_budget(const struct settings *settings, uint32_t index)
{
    return settings->sink->options[index].type == SINK_OPTION_COUNT &&
           ends_with(settings->meanings[index], "_max_attempts");
}

static bool counts_bytes(const struct sink_option *option, const char *meaning_or_null)
{
    return option->type == SINK_OPTION_BYTES ||
           (meaning_or_null == NULL ? option->fallback >= COUNT_OF_BYTES
                                    : ends_with(meaning_or_null, "_bytes"));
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

/* How long something may lie unused or wait for company: any length is lawful. */
static bool is_wait(const char *meaning_or_null)
{
    return ends_with(meaning_or_null, "_idle_timeout") || ends_with(meaning_or_null, "linger") ||
           ends_with(meaning_or_null, "_interval") || ends_with(meaning_or_null, "_delay");
}

static const char *
durations(struct text_pool *texts, const struct sink_option *option, const char *meaning_or_null)
{
    if (ends_with(meaning_or_null, "_backoff")) {
        return range(texts,
                     option,
                     ends_with(meaning_or_null, "_max_backoff") ? MS(500) : MS(1),
                     option->fallback);
    }
    if (meaning_or_null == NULL && option->fallback <= DURATION_SHORT) {
        const nanos low = option->fallback > SECONDS(1) ? SECONDS(1) : option->fallback;
        return range(texts, option, low > 0 ? low : SECONDS(1), DURATION_SHORT);
    }
    if (is_wait(meaning_or_null)) {
        /* Equal periods make two timers due at one instant. */
        return text_format(texts,
                           "%s|@engine.record_interval|@engine.checkpoint.interval",
                           range(texts, option, MS(20), SECONDS(3)));
    }
    if (ends_with(meaning_or_null, "request_timeout")) {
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
    ruleset_add(rules, &(struct wiring_rule){.when = when, .set = "budgets.events=16000000"});
}

/* Users write the largest value to mean "never", and adding it to the time may overflow. */
static void
add_extremes(struct ruleset *rules, const struct sink_option *option, const char *meaning_or_null)
{
    const char *values = text_format(rules->settings->texts,
                                     "@option.%s|%" PRIu64 "ns*2",
                                     option->key,
                                     clamp(option, UINT64_MAX));
    if (ends_with(meaning_or_null, "request_timeout")) {
        draw(rules, "$extreme=deadlines", option, values);
    } else if (is_wait(meaning_or_null) && !ends_with(meaning_or_null, "_interval")) {
        draw(rules,
             "$extreme=waits|deadlines",
             option,
             text_format(rules->settings->texts, "%s|%" PRIu64 "ns", values, option->min));
    } else if (is_wait(meaning_or_null) || ends_with(meaning_or_null, "_max_backoff") ||
               ends_with(meaning_or_null, "_timeout") || ends_with(meaning_or_null, "_duration")) {
        draw(rules, "$extreme=waits|deadlines", option, values);
    }
}

static void
add_duration(struct ruleset *rules, const struct sink_option *option, const char *meaning_or_null)
{
    struct text_pool *texts = rules->settings->texts;
    draw(rules, "$tuned=yes", option, durations(texts, option, meaning_or_null));
    add_extremes(rules, option, meaning_or_null);
    if (meaning_or_null == NULL && option->fallback > DURATION_SHORT) {
        ruleset_add(
            rules,
            &(struct wiring_rule){
                .scope = "long-durations",
                .condition = "durations of unknown meaning are at least as long as their defaults",
                .without = text_format(
                    texts, "option.%s=%s", option->key, range(texts, option, MS(20), SECONDS(3)))});
    }
    if (meaning_or_null == NULL || ends_with(meaning_or_null, "_interval")) {
        allow_timer_events(rules, option);
    }
}

static void add_size(struct ruleset *rules,
                     const struct sink_option *option,
                     const char *meaning_or_null,
                     uint64_t one_record)
{
    static const char *const prefixes[] = {"option", "next"};
    struct text_pool *texts = rules->settings->texts;
    draw_size(rules,
              option,
              counts_bytes(option, meaning_or_null)
                  ? range(texts, option, one_record, 3 * one_record)
                  : counts(texts, option));
    for (size_t i = 0; i < ARRAY_COUNT(prefixes) && meaning_or_null == NULL; i++) {
        const char *path = text_format(texts, "%s.%s", prefixes[i], option->key);
        ruleset_add(rules,
                    &(struct wiring_rule){.scope = "lowered-limits",
                                          .condition =
                                              "a size of unknown meaning that is not at its "
                                              "default may be a hard limit, at which the job stops",
                                          .when = text_format(texts, "%s!=-", path),
                                          .set = "stop_reasons+=capacity"});
    }
}

void option_rules_add(struct ruleset *rules, uint64_t record_bytes_max)
{
    const struct settings *settings = rules->settings;
    struct text_pool *texts = settings->texts;
    for (uint32_t i = 0; i < settings->sink->option_count; i++) {
        const struct sink_option *option = &settings->sink->options[i];
        if (is_retry_budget(settings, i)) {
            draw(rules, "$plan=exhaust", option, range(texts, option, 1, 3));
        } else if (option->type == SINK_OPTION_COUNT || option->type == SINK_OPTION_BYTES) {
            add_size(
                rules, option, settings->meanings[i], record_bytes_max + RECORD_OVERHEAD_BYTES);
        } else if (option->type == SINK_OPTION_DURATION) {
            add_duration(rules, option, settings->meanings[i]);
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

/* Even the larger budget of allow_timer_events ends at about a million timers, which these would pass
 * during one pause of two hours. */
void option_rules_add_fast_timers(struct ruleset *rules)
{
    static const char *const bounds[] = {"100ms", "250ms engine.subtasks>7"};
    const struct settings *settings = rules->settings;
    bool has_timer = false;
    for (uint32_t i = 0; i < settings->sink->option_count; i++) {
        const char *key = settings->sink->options[i].key;
        if (!ends_with(settings->meanings[i], "flush_interval")) {
            continue;
        }
        has_timer = true;
        for (size_t k = 0; k < ARRAY_COUNT(bounds); k++) {
            const char *when =
                text_format(settings->texts, "option.%s>0 option.%s<%s", key, key, bounds[k]);
            ruleset_add(rules, &(struct wiring_rule){.when = when, .set = "$fast_timer=yes"});
        }
    }
    if (has_timer) {
        ruleset_add(rules,
                    &(struct wiring_rule){
                        .scope = "fast-flushes",
                        .condition =
                            "no process pauses in a run with a flush_interval below 100 ms "
                            "(250 ms above 7 subtasks), which could not be simulated",
                        .when = "$fast_timer=yes",
                        .set = "faults.kinds-=pause"});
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
        if (is_retry_budget(rules->settings, i)) {
            ruleset_add(rules, &(struct wiring_rule){.when = "$budget=unknown", .set = set});
            ruleset_add(rules, &(struct wiring_rule){.when = is_smaller, .set = set});
            has_budget = true;
        }
    }
    /* A count of unknown meaning may be a further, smaller budget. */
    for (uint32_t i = 0; i < sink->option_count && has_budget; i++) {
        const char *key = sink->options[i].key;
        if (sink->options[i].type == SINK_OPTION_COUNT && rules->settings->meanings[i] == NULL) {
            ruleset_add(
                rules,
                &(struct wiring_rule){
                    .when = text_format(texts, "option.%s>0 option.%s<@budgets.attempts", key, key),
                    .set = text_format(texts, "budgets.attempts=@option.%s", key)});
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
