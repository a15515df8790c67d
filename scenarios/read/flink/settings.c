/* Keys and defaults: https://nightlies.apache.org/flink/flink-docs-stable/docs/deployment/config/
 * Values of other keys are never printed, because these files often hold credentials. */
#include "scenarios/read/flink/settings.h"

#include "scenarios/read/flink/config_file.h"
#include "scenarios/read/flink/sql_file.h"
#include "scenarios/read/load/scenario_reader.h"
#include "scenarios/read/text_file.h"
#include "sim/os/duration.h"
#include "sim/os/seeds.h"
#include "sim/os/words.h"

#include <jansson.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define CONFIG_SIZE_MAX ((size_t)1 << 20)
#define CHECKPOINTING   "execution.checkpointing."
#define FIXED           "restart-strategy.fixed-delay."
#define EXPONENTIAL     "restart-strategy.exponential-delay."
#define FAILURE_RATE    "restart-strategy.failure-rate."

struct translation {
    struct text_pool *texts;
    const struct flink_entry *last;
    bool is_tolerant; /* a value that cannot be used is reported, and is no error */
    json_t *overlay;
    json_t *reported; /* the set of Flink keys in the report */
    FILE *report;
    const char *problem; /* the first */
};

static const struct flink_entry *find(const struct translation *work, const char *key)
{
    return flink_entry_find(work->last, key);
}

static const struct flink_entry *
find_renamed(const struct translation *work, const char *key, const char *old_key)
{
    const struct flink_entry *entry = find(work, key);
    return entry != NULL ? entry : find(work, old_key);
}

/* An entry with Flink's default has line 0. */
static const struct flink_entry *
find_or_default(const struct translation *work, const char *key, const char *value)
{
    const struct flink_entry *entry = find(work, key);
    if (entry != NULL) {
        return entry;
    }
    struct flink_entry *fallback = text_memory(work->texts, 1, sizeof *fallback);
    *fallback = (struct flink_entry){.key = key, .value_or_null = value};
    return fallback;
}

static const char *value_of(const struct flink_entry *entry)
{
    return entry->value_or_null != NULL ? entry->value_or_null : "[...]";
}

static const char *dump(struct translation *work, const json_t *json)
{
    char *text = json_dumps(json, JSON_ENCODE_ANY | JSON_COMPACT | JSON_ENSURE_ASCII);
    const char *copy = text_format(work->texts, "%s", text != NULL ? text : "(not UTF-8)");
    free(text);
    return copy;
}

static const char *quote(struct translation *work, const char *text)
{
    json_t *string = json_string(text);
    const char *quoted = dump(work, string);
    json_decref(string);
    return quoted;
}

static const char *place_of(struct translation *work, const struct flink_entry *entry)
{
    return entry->place_or_null != NULL ? entry->place_or_null
                                        : text_format(work->texts, "line %zu", entry->line);
}

static void reject(struct translation *work, const struct flink_entry *entry, const char *allowed)
{
    if (work->is_tolerant) {
        (void)fprintf(work->report,
                      "  not used: %s: %s (%s); allowed: %s\n",
                      entry->key,
                      quote(work, value_of(entry)),
                      place_of(work, entry),
                      allowed);
        (void)json_object_set_new(work->reported, entry->key, json_true());
    } else if (work->problem == NULL) {
        work->problem = text_format(work->texts,
                                    "line %zu: %s: %s; allowed: %s",
                                    entry->line,
                                    entry->key,
                                    quote(work, value_of(entry)),
                                    allowed);
    }
}

/* Set a field of "engine" or of an object directly inside it. Takes the reference to value. */
static void set(struct translation *work,
                const struct flink_entry *entry,
                enum field_id id,
                const char *unit,
                json_t *value)
{
    const struct field *field = &scenario_fields[id];
    const char *key = text_format(work->texts, "%s%s", field->key, unit);
    const char *path = key;
    if (entry->conflict_line != 0) {
        reject(work,
               entry,
               text_format(work->texts,
                           "one value per file, but line %zu has another",
                           entry->conflict_line));
        json_decref(value);
        return;
    }
    json_t *object = json_object_get(work->overlay, "engine");
    if (field->parent != FIELD_ENGINE) {
        const char *parent = scenario_fields[field->parent].key;
        object = json_object_get(object, parent);
        path = text_format(work->texts, "%s.%s", parent, key);
    }
    (void)fprintf(work->report,
                  "  %s: %s%s -> engine.%s = %s\n",
                  entry->key,
                  value_of(entry),
                  entry->line == 0 ? " (Flink's default)" : "",
                  path,
                  dump(work, value));
    (void)json_object_set_new(work->reported, entry->key, json_true());
    if (json_object_set_new(object, key, value) != 0) {
        work->problem = "out of memory";
    }
}

static void
set_count(struct translation *work, const struct flink_entry *entry_or_null, enum field_id id)
{
    const struct field *field = &scenario_fields[id];
    uint64_t count = 0;
    if (entry_or_null == NULL) {
        return;
    }
    const bool is_number = number_parse(value_of(entry_or_null), &count) == ERR_OK;
    /* Beyond the engine's maximum these only mean "many". The report shows the value that is used. */
    if (count > field->max && (id == FIELD_CHECKPOINT_RETAINED ||
                               id == FIELD_CHECKPOINT_TOLERATED || id == FIELD_ENGINE_SOURCES)) {
        count = field->max;
    }
    if (!is_number || count < field->min || count > field->max) {
        reject(work,
               entry_or_null,
               text_format(work->texts,
                           "a whole number from %" PRIu64 " to %" PRIu64,
                           field->min,
                           field->max));
        return;
    }
    set(work, entry_or_null, id, "", json_integer((json_int_t)count));
}

static void
set_duration(struct translation *work, const struct flink_entry *entry_or_null, enum field_id id)
{
    const struct field *field = &scenario_fields[id];
    nanos duration = 0;
    if (entry_or_null == NULL) {
        return;
    }
    const bool is_duration = flink_duration_parse(value_of(entry_or_null), &duration);
    if (id == FIELD_RESTART_DELAY && duration < field->min) {
        duration = field->min; /* an immediate restart */
    }
    if (!is_duration || duration < field->min || duration > field->max) {
        reject(work,
               entry_or_null,
               text_format(work->texts,
                           "a duration from %" PRIu64 " ms to %" PRIu64
                           " h, such as 500 ms, 10 s or 3 min",
                           field->min / MS(1),
                           field->max / HOURS(1)));
        return;
    }
    /* Flink keeps all of these in milliseconds. */
    set(work, entry_or_null, id, "_ms", json_integer((json_int_t)(duration / MS(1))));
}

static bool is(const struct flink_entry *entry, const char *word)
{
    return strcasecmp(value_of(entry), word) == 0;
}

static bool is_true(struct translation *work, const struct flink_entry *entry)
{
    if (!is(entry, "true") && !is(entry, "false")) {
        reject(work, entry, "true or false");
    }
    return is(entry, "true");
}

static void
set_flag(struct translation *work, const struct flink_entry *entry_or_null, enum field_id id)
{
    if (entry_or_null != NULL) {
        set(work, entry_or_null, id, "", json_boolean(is_true(work, entry_or_null)));
    }
}

static void translate_job(struct translation *work)
{
    const struct flink_entry *parallelism = find(work, "table.exec.resource.default-parallelism");
    if (parallelism == NULL || is(parallelism, "-1")) {
        parallelism = find(work, "parallelism.default");
    }
    set_count(work, parallelism, FIELD_ENGINE_SUBTASKS);
    set_count(work, parallelism, FIELD_ENGINE_SOURCES);
    set_flag(work,
             find_renamed(work, "pipeline.operator-chaining.enabled", "pipeline.operator-chaining"),
             FIELD_ENGINE_CHAINED);
    set_duration(work, find(work, "heartbeat.timeout"), FIELD_ENGINE_DETECTION);
    const struct flink_entry *mode = find(work, "execution.runtime-mode");
    if (mode == NULL) {
        return;
    }
    for (const char *const *name = scenario_fields[FIELD_ENGINE_RUNTIME].names; *name != NULL;
         name++) {
        if (is(mode, *name)) {
            set(work, mode, FIELD_ENGINE_RUNTIME, "", json_string(*name));
            return;
        }
    }
    reject(work, mode, "STREAMING, BATCH or AUTOMATIC");
}

/* Flink ignores unaligned checkpoints in at-least-once mode. */
static void translate_barriers(struct translation *work)
{
    const struct flink_entry *mode = find(work, CHECKPOINTING "mode");
    const struct flink_entry *unaligned =
        find_renamed(work, CHECKPOINTING "unaligned.enabled", CHECKPOINTING "unaligned");
    const char *barriers =
        unaligned != NULL && is_true(work, unaligned) ? "unaligned" : "exactly_once";
    if (mode != NULL && is(mode, "AT_LEAST_ONCE")) {
        set(work, mode, FIELD_ENGINE_BARRIERS, "", json_string("at_least_once"));
        return;
    }
    if (mode != NULL && is(mode, "EXACTLY_ONCE")) {
        set(work, mode, FIELD_ENGINE_BARRIERS, "", json_string(barriers));
    } else if (mode != NULL) {
        reject(work, mode, "EXACTLY_ONCE or AT_LEAST_ONCE");
    }
    if (unaligned != NULL) {
        set(work, unaligned, FIELD_ENGINE_BARRIERS, "", json_string(barriers));
    }
}

static void translate_checkpoints(struct translation *work)
{
    const struct flink_entry *interval = find(work, CHECKPOINTING "interval");
    if (interval != NULL) {
        set(work, interval, FIELD_CHECKPOINT_ENABLED, "", json_true());
    }
    set_duration(work, interval, FIELD_CHECKPOINT_INTERVAL);
    set_duration(work, find(work, CHECKPOINTING "timeout"), FIELD_CHECKPOINT_TIMEOUT);
    set_duration(work, find(work, CHECKPOINTING "min-pause"), FIELD_CHECKPOINT_MIN_PAUSE);
    set_count(
        work, find(work, CHECKPOINTING "max-concurrent-checkpoints"), FIELD_CHECKPOINT_CONCURRENT);
    set_count(
        work, find(work, CHECKPOINTING "tolerable-failed-checkpoints"), FIELD_CHECKPOINT_TOLERATED);
    set_count(work,
              find_renamed(work, CHECKPOINTING "num-retained", "state.checkpoints.num-retained"),
              FIELD_CHECKPOINT_RETAINED);
    set_flag(work,
             find_renamed(work,
                          CHECKPOINTING "checkpoints-after-tasks-finish",
                          CHECKPOINTING "checkpoints-after-tasks-finish.enabled"),
             FIELD_CHECKPOINT_AFTER_FINISH);
    translate_barriers(work);
}

/* Exponential delay is Flink's default, so its keys apply without a type. */
static const struct flink_entry *find_strategy(const struct translation *work)
{
    const struct flink_entry *type =
        find_renamed(work, "restart-strategy.type", "restart-strategy");
    for (const struct flink_entry *entry = work->last; type == NULL && entry != NULL;
         entry = entry->previous) {
        if (words_start_with(entry->key, EXPONENTIAL) && find(work, entry->key) != NULL) {
            type = find_or_default(work, "restart-strategy.type", "exponential-delay");
        }
    }
    return type;
}

static void translate_restarts(struct translation *work)
{
    const struct flink_entry *type = find_strategy(work);
    if (type == NULL) {
        return;
    }
    if (is(type, "none") || is(type, "off") || is(type, "disable")) {
        set(work, type, FIELD_RESTART_STRATEGY, "", json_string("none"));
    } else if (is(type, "fixed-delay") || is(type, "fixeddelay")) {
        set(work, type, FIELD_RESTART_STRATEGY, "", json_string("fixed_delay"));
        set_count(work, find_or_default(work, FIXED "attempts", "1"), FIELD_RESTART_ATTEMPTS);
        set_duration(work, find_or_default(work, FIXED "delay", "1 s"), FIELD_RESTART_DELAY);
    } else if (is(type, "failure-rate") || is(type, "failurerate")) {
        /* The worst case: all failures of a run fall into one interval. */
        set(work, type, FIELD_RESTART_STRATEGY, "", json_string("fixed_delay"));
        set_count(work,
                  find_or_default(work, FAILURE_RATE "max-failures-per-interval", "1"),
                  FIELD_RESTART_ATTEMPTS);
        set_duration(work, find_or_default(work, FAILURE_RATE "delay", "1 s"), FIELD_RESTART_DELAY);
    } else if (is(type, "exponential-delay") || is(type, "exponentialdelay")) {
        set(work, type, FIELD_RESTART_STRATEGY, "", json_string("exponential"));
        set_count(work,
                  find_or_default(work, EXPONENTIAL "attempts-before-reset-backoff", "2147483647"),
                  FIELD_RESTART_ATTEMPTS);
        set_duration(
            work, find_or_default(work, EXPONENTIAL "initial-backoff", "1 s"), FIELD_RESTART_DELAY);
        set_duration(work,
                     find_or_default(work, EXPONENTIAL "max-backoff", "1 min"),
                     FIELD_RESTART_DELAY_MAX);
    } else {
        reject(work, type, "fixed-delay, exponential-delay, failure-rate or none");
    }
}

/* Under `region`, which is Flink's default, the regions follow from the job's graph, and a check varies that. */
static void translate_failover(struct translation *work)
{
    const struct flink_entry *strategy = find(work, "jobmanager.execution.failover-strategy");
    if (strategy != NULL && is(strategy, "full")) {
        set(work, strategy, FIELD_RESTART_REGION, "", json_string("whole"));
    } else if (strategy != NULL && is(strategy, "region")) {
        (void)json_object_set_new(work->reported, strategy->key, json_true());
    } else if (strategy != NULL) {
        reject(work, strategy, "full or region");
    }
}

/* Naming the related keys that had no effect also reveals misspelt ones. */
static void report_unused(struct translation *work)
{
    static const char *const related[] = {
        "execution.checkpoint", "restart-strategy", "parallelism", "jobmanager.execution.failover"};
    for (const struct flink_entry *entry = work->last; entry != NULL; entry = entry->previous) {
        for (size_t i = 0; i < ARRAY_COUNT(related); i++) {
            if (words_start_with(entry->key, related[i]) &&
                (entry->is_after_job || json_object_get(work->reported, entry->key) == NULL)) {
                (void)fprintf(work->report,
                              "  not used: %s (%s%s)\n",
                              quote(work, entry->key),
                              place_of(work, entry),
                              entry->is_after_job ? ", after the last INSERT" : "");
            }
        }
    }
}

static const char *translate(struct translation *work, struct flink_settings *settings)
{
    char *report = NULL;
    size_t report_size = 0;
    work->report = open_memstream(&report, &report_size);
    CHECK(work->report != NULL);
    work->overlay = json_pack("{s{s{}s{}}}", "engine", "checkpoint", "restart");
    work->reported = json_object();
    translate_job(work);
    translate_checkpoints(work);
    translate_restarts(work);
    translate_failover(work);
    report_unused(work);
    if (!work->is_tolerant && work->problem == NULL && json_object_size(work->reported) == 0) {
        work->problem = "no parallelism, checkpointing or restart setting of Flink was found";
    }
    (void)fclose(work->report);
    settings->overlay = bytes_of_text(dump(work, work->overlay));
    settings->report = text_copy(work->texts, (struct bytes){(const uint8_t *)report, report_size});
    settings->has_interval = find(work, CHECKPOINTING "interval") != NULL;
    free(report);
    json_decref(work->reported);
    json_decref(work->overlay);
    return work->problem;
}

static const char *parse_entries(struct text_pool *texts,
                                 struct bytes text,
                                 bool allow_legacy,
                                 const struct flink_entry **last)
{
    const char *copy = text_copy(texts, text);
    return strlen(copy) == text.size && flink_sql_fits(copy)
               ? flink_sql_parse(texts, copy, last)
               : flink_config_parse(texts, text, allow_legacy, last);
}

const char *flink_settings_parse(struct text_pool *texts,
                                 struct bytes text,
                                 bool allow_legacy,
                                 struct flink_settings *settings)
{
    struct translation work = {.texts = texts};
    const char *problem = parse_entries(texts, text, allow_legacy, &work.last);
    return problem != NULL ? problem : translate(&work, settings);
}

void flink_settings_of_entries(struct text_pool *texts,
                               const struct flink_entry *last_or_null,
                               struct flink_settings *settings)
{
    struct translation work = {.texts = texts, .last = last_or_null, .is_tolerant = true};
    (void)translate(&work, settings);
}

const char *
flink_entries_read(struct text_pool *texts, const char *path, const struct flink_entry **last)
{
    struct text_file file;
    if (text_file_read(path, CONFIG_SIZE_MAX, &file) != ERR_OK) {
        return text_format(texts, "%s", file.problem);
    }
    const char *slash = strrchr(path, '/');
    const bool is_legacy = strstr(slash != NULL ? slash : path, "flink-conf") != NULL;
    const char *problem = parse_entries(texts, text_file_bytes(&file), is_legacy, last);
    text_file_fini(&file);
    return problem;
}

const char *
flink_settings_read(struct text_pool *texts, const char *path, struct flink_settings *settings)
{
    struct translation work = {.texts = texts};
    const char *problem = flink_entries_read(texts, path, &work.last);
    return problem != NULL ? problem : translate(&work, settings);
}
