#include "sim/check/generator/roles.h"

#include "scenarios/read/load/scenario_file.h"
#include "sim/run/reproducer.h"
#include "sinks/retry.h"

#include <string.h>

#define EVENTS_MAX       20000u
#define BURST            64u /* records */
#define PAUSES_MAX       8u
#define STEP             3u   /* between the two values of a count */
#define ATTEMPTS_LIKELY  100u /* no default retry budget is larger */
#define OPTION_NONE_HERE UINT32_MAX

/* What a sink did until it gave up. All zero if it could not be run. */
struct observation {
    uint64_t events;
    nanos timeout;     /* of its first request */
    uint32_t requests; /* until it failed the job; 0 if it did not */
    uint32_t peak;     /* of open requests */
    nanos pauses[PAUSES_MAX];
    uint32_t pause_count;
};

struct change {
    uint32_t option; /* or OPTION_NONE_HERE */
    uint64_t value;
};

struct probe {
    struct generator *generator;
    const struct sink_type *sink;
    struct reproducer *reproducer;
    const char *roles;
};

/* --- one experiment ---------------------------------------------------------------------------- */

static struct observation read_journal(const struct journal *journal)
{
    struct observation seen = {.events = journal->count};
    uint32_t issued = 0;
    uint32_t open = 0;
    nanos answered_at = 0;
    for (uint32_t i = 0; i < journal->count && seen.requests == 0; i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        if (entry->kind == WIRE_ISSUED) {
            seen.timeout = issued++ == 0 ? entry->a - entry->time : seen.timeout;
            if (answered_at > 0 && seen.pause_count < PAUSES_MAX) {
                seen.pauses[seen.pause_count++] = entry->time - answered_at;
            }
            open++;
            seen.peak = open > seen.peak ? open : seen.peak;
        } else if ((entry->kind == WIRE_ANSWERED || entry->kind == WIRE_CANCELLED) && open > 0) {
            open--;
            answered_at = entry->time;
        } else if (entry->kind == HOST_HALF_FAILED) {
            seen.requests = issued;
        }
    }
    return seen;
}

static void set(const struct settings *settings,
                struct setting_value *values,
                const char *path,
                const char *text)
{
    const uint32_t index = settings_find(settings, path);
    CHECK(index != SETTING_NONE && setting_parse(&settings->items[index], text, &values[index]));
}

static json_t *scenario_of(const struct probe *probe, bool is_burst, const struct change changes[2])
{
    struct generator *generator = probe->generator;
    const struct settings *settings = &generator->settings;
    struct text_pool scratch = {0};
    struct setting_value *values =
        ruleset_apply(&generator->rules, generator->simplest_recipe, &scratch);
    for (uint32_t i = 0; i < settings->count; i++) {
        /* The user's settings are for the check; only the names of things must stay. */
        const struct setting *setting = &settings->items[i];
        if (setting->place == SETTING_FIELD ||
            (setting->place == SETTING_OPTION && setting_is_number(setting))) {
            values[i] = setting->fallback;
        }
    }
    const char *records = text_format(&scratch, "%u", is_burst ? BURST : 1);
    set(settings, values, "workload.records", records);
    set(settings, values, "engine.burst", records);
    set(settings, values, "engine.channel_capacity", records);
    set(settings, values, "engine.checkpoint.timeout", "1d");
    set(settings, values, "engine.restart.strategy", "none");
    set(settings, values, "faults.kinds", "");
    set(settings, values, "link.latency", "1m");
    for (uint32_t i = 0; i < 2 && changes[i].option != OPTION_NONE_HERE; i++) {
        const char *path =
            text_format(&scratch, "option.%s", probe->sink->options[changes[i].option].key);
        values[settings_find(settings, path)] =
            (struct setting_value){.number = changes[i].value, .given = true};
    }
    json_t *json = settings_to_json(settings, values);
    text_pool_fini(&scratch);
    return json;
}

static struct observation
observe_two(const struct probe *probe, bool is_burst, const struct change changes[2])
{
    const struct scenario_options options = {.name = "probe", .sink_or_null = probe->sink};
    struct scenario *scenario = NULL;
    struct scenario_fault fault;
    struct observation seen = {0};
    json_t *json = scenario_of(probe, is_burst, changes);
    const enum err error =
        scenario_create_parsed(json, BYTES_LITERAL(""), &options, &scenario, &fault);
    json_decref(json);
    if (error != ERR_OK) {
        return seen; /* a value beyond the option's limits */
    }
    scenario->config.oracles_off = true;
    reproducer_use(probe->reproducer, scenario);
    struct run_request request = reproducer_seed_request(scenario, 1);
    request.keep_trace = true;
    request.until_event = EVENTS_MAX;
    int detail = 0;
    const nanos hang_after = probe->generator->session->options->hang_after;
    if (reproducer_run_guarded(probe->reproducer, &request, hang_after, &detail) ==
            REPRODUCER_DONE &&
        reproducer_world(probe->reproducer) != NULL) {
        seen = read_journal(reproducer_world(probe->reproducer)->journal);
    }
    reproducer_use(probe->reproducer, probe->generator->simplest);
    scenario_destroy(scenario);
    return seen;
}

static struct observation
observe(const struct probe *probe, bool is_burst, uint32_t option, uint64_t value)
{
    return observe_two(probe, is_burst, (struct change[2]){{option, value}, {OPTION_NONE_HERE, 0}});
}

/* --- the roles --------------------------------------------------------------------------------- */

static bool is_unknown(const struct probe *probe, uint32_t option, enum sink_option_type type)
{
    return probe->sink->options[option].type == type &&
           probe->generator->settings.meanings[option] == NULL;
}

/* The option that has a role already, or OPTION_NONE_HERE. */
static uint32_t holder_of(const struct probe *probe, const char *role)
{
    const char *const *meanings = probe->generator->settings.meanings;
    for (uint32_t i = 0; i < probe->sink->option_count; i++) {
        if (meanings[i] != NULL && strcmp(meanings[i], role) == 0) {
            return i;
        }
    }
    return OPTION_NONE_HERE;
}

static void assign(struct probe *probe, const char *role, uint32_t option)
{
    struct settings *settings = &probe->generator->settings;
    if (holder_of(probe, role) == OPTION_NONE_HERE) {
        settings->meanings[option] = role;
        probe->roles = text_format(settings->texts,
                                   "%s%s%s=%s",
                                   probe->roles,
                                   probe->roles[0] == '\0' ? "" : ",",
                                   role,
                                   probe->sink->options[option].key);
    }
}

/* False if the option changes nothing at all. */
static bool try_count(struct probe *probe, uint32_t option)
{
    const uint64_t least = probe->sink->options[option].min;
    const uint64_t low = least > 2 ? least : 2;
    const struct observation few = observe(probe, false, option, low);
    const struct observation more = observe(probe, false, option, low + STEP);
    if (few.requests > 0 && more.requests == few.requests + STEP) {
        assign(probe, few.requests == low ? "retry_max_attempts" : ROLE_OTHER_BUDGET, option);
        return true;
    }
    const struct observation narrow = observe(probe, true, option, low);
    const struct observation wide = observe(probe, true, option, low + STEP);
    if (narrow.peak >= low && wide.peak == narrow.peak + STEP) {
        assign(probe, "max_in_flight", option);
    }
    return few.events == 0 || few.events != more.events || narrow.events != wide.events;
}

/* A sink that never retries, but has a small count that does nothing, has lost its retry path. */
static void try_counts(struct probe *probe, const struct observation *usual)
{
    uint32_t idle = OPTION_NONE_HERE;
    for (uint32_t i = 0; i < probe->sink->option_count; i++) {
        const uint64_t fallback = probe->sink->options[i].fallback;
        if (is_unknown(probe, i, SINK_OPTION_COUNT) && !try_count(probe, i) && fallback > 1 &&
            fallback <= ATTEMPTS_LIKELY && idle == OPTION_NONE_HERE) {
            idle = i;
        }
    }
    if (usual->requests == 1 && idle != OPTION_NONE_HERE) {
        assign(probe, "retry_max_attempts", idle);
    }
}

static bool follows(const struct observation *seen, nanos initial, nanos max)
{
    const struct retry_schedule schedule = {initial, max, 1};
    bool fits = retry_schedule_is_valid(&schedule) && seen->pause_count > 1;
    for (uint32_t i = 0; i < seen->pause_count && fits; i++) {
        const struct retry_window window = retry_backoff(&schedule, i + 1);
        fits = seen->pauses[i] >= window.min && seen->pauses[i] <= window.max;
    }
    return fits;
}

static bool may_be(const struct probe *probe, uint32_t option, const char *role)
{
    const uint32_t holder = holder_of(probe, role);
    return holder == OPTION_NONE_HERE ? is_unknown(probe, option, SINK_OPTION_DURATION)
                                      : holder == option;
}

/* Only a sink that follows the schedule of sinks/retry.h is held to it. */
static void
try_backoffs(struct probe *probe, const struct observation *usual, uint32_t first, uint32_t last)
{
    const nanos initial = probe->sink->options[first].fallback;
    const nanos max = probe->sink->options[last].fallback;
    if (first == last || !may_be(probe, first, "retry_initial_backoff") ||
        !may_be(probe, last, "retry_max_backoff") || !follows(usual, initial, max)) {
        return;
    }
    const struct observation quick =
        observe_two(probe, false, (struct change[2]){{first, initial / 4}, {last, initial / 2}});
    if (follows(&quick, initial / 4, initial / 2)) {
        assign(probe, "retry_initial_backoff", first);
        assign(probe, "retry_max_backoff", last);
    }
}

static void try_durations(struct probe *probe, const struct observation *usual)
{
    const uint32_t count = probe->sink->option_count;
    for (uint32_t i = 0; i < count; i++) {
        const nanos timeout = probe->sink->options[i].fallback;
        if (is_unknown(probe, i, SINK_OPTION_DURATION) && timeout > 0 &&
            usual->timeout == timeout &&
            observe(probe, false, i, timeout / 2).timeout == timeout / 2) {
            assign(probe, "request_timeout", i);
        }
    }
    for (uint32_t i = 0;
         i < count * count && holder_of(probe, "retry_max_attempts") != OPTION_NONE_HERE;
         i++) {
        try_backoffs(probe, usual, i / count, i % count);
    }
}

const char *roles_find(struct generator *generator)
{
    struct probe probe = {.generator = generator, .sink = generator->settings.sink, .roles = ""};
    bool has_unknown = false;
    for (uint32_t i = 0; i < probe.sink->option_count; i++) {
        has_unknown = has_unknown || is_unknown(&probe, i, SINK_OPTION_COUNT) ||
                      is_unknown(&probe, i, SINK_OPTION_DURATION);
    }
    probe.reproducer = has_unknown ? reproducer_create(generator->simplest) : NULL;
    if (probe.reproducer == NULL) {
        return "";
    }
    const struct observation usual = observe(&probe, false, OPTION_NONE_HERE, 0);
    if (usual.events > 0) {
        try_counts(&probe, &usual);
        try_durations(&probe, &usual);
    }
    reproducer_destroy(probe.reproducer);
    return probe.roles;
}
