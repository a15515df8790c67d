#include "scenarios/read/workers/descriptions/queue_yaml.h"

#include "models/values/decimal.h"
#include "scenarios/read/workers/descriptions/settings.h"

#include <inttypes.h>
#include <string.h>

#define MILLI 1000
/* The defaults of queue.yaml, where they differ from those of Cloud Tasks. */
#define BUCKET_SIZE "5"
#define UNLIMITED   "-1"

/* Adds a member to a mapping, at the line of the setting that it comes from. Without a text, it is a mapping. */
static struct document_node *put(struct document *file,
                                 struct document_node *mapping,
                                 const char *key,
                                 const struct document_node *from_or_null,
                                 const char *text_or_null)
{
    struct document_node *member = text_memory(file->texts, 1, sizeof(*member));
    *member =
        (struct document_node){.kind = text_or_null != NULL ? DOCUMENT_SCALAR : DOCUMENT_MAPPING,
                               .line = from_or_null != NULL ? from_or_null->line : mapping->line,
                               .key = key,
                               .text = text_or_null != NULL ? text_or_null : "",
                               .next = mapping->first};
    mapping->first = member;
    mapping->count++;
    return member;
}

/* Thousandths of a number before `size`, or -1. Its bound keeps the products below in range. */
static int64_t thousandths_of(const char *text, size_t size)
{
    int64_t value = 0;
    const bool is_number =
        decimal_parse_i64((struct bytes){(const uint8_t *)text, size}, 3, &value);
    return is_number && value >= 0 && value <= INT64_C(1000000000) * MILLI ? value : -1;
}

/* The seconds in the unit that a text is; 0 if it is none. */
static int64_t seconds_of(const char *unit)
{
    static const char *const names[] = {"s", "m", "h", "d"};
    static const int64_t seconds[] = {1, 60, 3600, 86400};
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        if (strcmp(unit, names[i]) == 0) {
            return seconds[i];
        }
    }
    return 0;
}

static void put_duration(struct document *file,
                         struct document_node *config,
                         const char *key,
                         const struct document_node *from_or_null,
                         bool has_unit)
{
    if (from_or_null == NULL) {
        return;
    }
    const size_t size = strspn(from_or_null->text, "0123456789.");
    const char *unit = from_or_null->text + size;
    const int64_t seconds = has_unit ? seconds_of(unit) : unit[0] == '\0';
    const int64_t value = thousandths_of(from_or_null->text, size);
    if (value < 0 || seconds == 0) {
        document_refuse(file,
                        from_or_null,
                        has_unit ? "expected a number and s, m, h or d"
                                 : "expected a number of seconds");
    }
    (void)put(file,
              config,
              key,
              from_or_null,
              text_format(file->texts, "%" PRId64 "ms", value * seconds));
}

static void put_copy(struct document *file,
                     struct document_node *mapping,
                     const char *key,
                     const struct document_node *from_or_null)
{
    const char *text = NULL;
    document_line(file, from_or_null, &text);
    if (text != NULL) {
        (void)put(file, mapping, key, from_or_null, text);
    }
}

static void convert_retries(struct document *file,
                            const struct document_node *from_or_null,
                            struct document_node *config)
{
    const struct document_node *limit = document_get(file, from_or_null, "task_retry_limit");
    int32_t retries = 0;
    settings_allow(
        file,
        from_or_null,
        "task_retry_limit task_age_limit min_backoff_seconds max_backoff_seconds max_doublings");
    document_integer(file, limit, 0, INT32_MAX - 1, &retries);
    /* The first attempt is no retry. */
    (void)put(file,
              config,
              "maxAttempts",
              limit,
              limit == NULL ? UNLIMITED : text_format(file->texts, "%" PRId32, retries + 1));
    put_duration(
        file, config, "maxRetryDuration", document_get(file, from_or_null, "task_age_limit"), true);
    put_duration(
        file, config, "minBackoff", document_get(file, from_or_null, "min_backoff_seconds"), false);
    put_duration(
        file, config, "maxBackoff", document_get(file, from_or_null, "max_backoff_seconds"), false);
    put_copy(file, config, "maxDoublings", document_get(file, from_or_null, "max_doublings"));
}

static void convert_limits(struct document *file,
                           const struct document_node *entry,
                           struct document_node *limits)
{
    const struct document_node *rate = document_get(file, entry, "rate");
    const struct document_node *bucket = document_get(file, entry, "bucket_size");
    (void)put(file, limits, "maxBurstSize", bucket, bucket != NULL ? bucket->text : BUCKET_SIZE);
    put_copy(file,
             limits,
             "maxConcurrentDispatches",
             document_get(file, entry, "max_concurrent_requests"));
    if (rate == NULL) {
        return;
    }
    const size_t size = strcspn(rate->text, "/");
    const int64_t count = thousandths_of(rate->text, size);
    const int64_t seconds = rate->text[size] == '/' ? seconds_of(rate->text + size + 1) : 0;
    if (count <= 0 || seconds == 0) {
        document_refuse(
            file,
            rate,
            "expected a rate such as 10/s, per s, m, h or d; at 0, the queue sends nothing");
        return;
    }
    const int64_t billionths = count * MILLI * MILLI / seconds;
    (void)put(file,
              limits,
              "maxDispatchesPerSecond",
              rate,
              text_format(file->texts,
                          "%" PRId64 ".%09" PRId64,
                          billionths / 1000000000,
                          billionths % 1000000000));
}

/* `target` chooses the service that gets the tasks, which is the worker. */
static struct document_node convert(struct document *file, const struct document_node *entry)
{
    struct document_node queue = {
        .kind = DOCUMENT_MAPPING, .line = entry->line, .key = "", .text = ""};
    const struct document_node *mode = document_get(file, entry, "mode");
    if (mode != NULL && strcmp(mode->text, "push") != 0) {
        document_refuse(file, mode, "only a push queue sends its tasks to a handler");
    }
    settings_allow(
        file, entry, "name mode target rate bucket_size max_concurrent_requests retry_parameters");
    put_copy(file, &queue, "name", document_get(file, entry, "name"));
    convert_limits(file, entry, put(file, &queue, "rateLimits", NULL, NULL));
    convert_retries(file,
                    document_get(file, entry, "retry_parameters"),
                    put(file, &queue, "retryConfig", NULL, NULL));
    return queue;
}

/* NULL after a problem. */
static const struct document_node *
choose(struct document *file, const struct document_node *entries, const char *name)
{
    const char *names = "";
    for (const struct document_node *at = entries->first; at != NULL; at = at->next) {
        const char *own = "";
        document_line(file, document_get(file, at, "name"), &own);
        if (name[0] != '\0' ? strcmp(own, name) == 0 : entries->count == 1) {
            return file->problem_or_null == NULL ? at : NULL;
        }
        names = text_format(file->texts, "%.400s %s", names, own);
    }
    document_refuse(file,
                    entries,
                    text_format(file->texts,
                                "choose one with --queue %s:NAME; the file has:%s",
                                file->path,
                                names[0] != '\0' ? names : " none"));
    return NULL;
}

const struct document_node *
queue_yaml_convert(struct document *file, const struct document_node *all, const char *name)
{
    struct document_node *list = text_memory(file->texts, 1, sizeof(*list));
    const struct document_node **last = &list->first;
    bool has_entries = false;
    *list = *all;
    for (const struct document_node *root = all->first; root != NULL; root = root->next) {
        const struct document_node *entries =
            root->kind == DOCUMENT_MAPPING ? document_get(file, root, "queue") : NULL;
        struct document_node *copy = text_memory(file->texts, 1, sizeof(*copy));
        *copy = *root;
        /* In a request of Cloud Tasks, "queue" is a mapping. */
        if (entries != NULL && entries->kind == DOCUMENT_LIST) {
            const struct document_node *entry = choose(file, entries, name);
            settings_allow(file, root, "queue total_storage_limit");
            *copy = entry != NULL ? convert(file, entry) : *root;
            has_entries = true;
        }
        *last = copy;
        last = &copy->next;
    }
    if (name[0] != '\0' && !has_entries) {
        document_refuse(
            file, NULL, "a name after the file is allowed only for App Engine's queue.yaml");
    }
    return list;
}
