/* The settings of Queue and Task, in the versions v2, v2beta3 and v2beta2 of Cloud Tasks' API. */
#include "models/values/decimal.h"
#include "models/wire/served.h"
#include "scenarios/read/workers/descriptions/described.h"
#include "scenarios/read/workers/descriptions/document_google.h"
#include "scenarios/read/workers/descriptions/queue_yaml.h"
#include "scenarios/read/workers/descriptions/settings.h"
#include "sim/os/words.h"

#include <string.h>

#define DOUBLINGS_MAX           62 /* more of them change no delay */
#define RATE_DIGITS             9u
#define APP_ENGINE_DEADLINE_MAX (DAYS(1) + SECONDS(15))

/* These cannot change a verdict. They report the past or the moment, concern the creator of a task, or
 * choose the service of App Engine that gets it, which is the worker. */
#define WITHOUT_EFFECT                                                                             \
    "state desiredState purgeTime stackdriverLoggingConfig type stats tombstoneTtl createTime "    \
    "scheduleTime view status dispatchCount responseCount firstAttempt lastAttempt "               \
    "appEngineRoutingOverride appEngineHttpQueue appEngineHttpTarget " SETTINGS_OF_TERRAFORM

/* The name of an enum's value, which a file may give by its number. Empty if it is unspecified. */
static const char *
read_choice(struct document *file, const struct document_node *node, const char *names)
{
    if (settings_is_unset(node) || strstr(node->text, "_UNSPECIFIED") != NULL) {
        return "";
    }
    struct bytes rest = bytes_of_text(names);
    for (uint32_t number = 1; rest.size > 0; number++) {
        const struct bytes name = words_split(&rest, ' ');
        if (words_equal(name, node->text) ||
            strcmp(node->text, text_format(file->texts, "%u", number)) == 0) {
            return text_copy(file->texts, name);
        }
    }
    document_refuse(file, node, text_format(file->texts, "expected one of %s", names));
    return "";
}

/* --- requests ---------------------------------------------------------------------------------- */

static void add_header(struct document *file,
                       const struct document_node *place,
                       struct described_header header,
                       struct described *queue)
{
    if (!url_is_header(bytes_of_text(header.name), bytes_of_text(header.value))) {
        document_refuse(file, place, "expected the name and the value of an HTTP header");
    }
    queue->headers = POOL_NEW(file->texts,
                              struct described_header,
                              header.name,
                              header.value,
                              header.is_of_queue,
                              queue->headers);
}

static void
read_tokens(struct document *file, const struct document_node *request, struct described *queue)
{
    const struct document_node *oidc = document_get(file, request, "oidcToken");
    const struct document_node *oauth = settings_get(file, request, "oauthToken");
    settings_allow(file, oidc, "serviceAccountEmail audience");
    settings_allow(file, oauth, "serviceAccountEmail scope");
    settings_read_oidc_token(file, oidc, queue);
    if (oidc != NULL || oauth != NULL) {
        queue->has_declared_token = true;
        queue->queue.has_access_token = oauth != NULL;
    }
}

/* A task's request, or the httpTarget with which a queue overrides it. --tasks gives a task's URL, and a
 * sample its body. */
static void
read_request(struct document *file, const struct document_node *request, struct described *queue)
{
    const char *method = read_choice(
        file, document_get(file, request, "httpMethod"), "POST GET HEAD PUT DELETE PATCH OPTIONS");
    queue->method = method[0] != '\0' ? method : queue->method;
    read_tokens(file, request, queue);
    for (const struct document_node *at =
             document_first(file, document_get(file, request, "headers"), DOCUMENT_MAPPING);
         at != NULL;
         at = at->next) {
        struct described_header header = {.name = at->key, .value = ""};
        document_line(file, at, &header.value);
        add_header(file, at, header, queue);
    }
    for (const struct document_node *at =
             document_first(file, document_get(file, request, "headerOverrides"), DOCUMENT_LIST);
         at != NULL;
         at = at->next) {
        struct described_header header = {.name = "", .value = "", .is_of_queue = true};
        const struct document_node *pair = document_get(file, at, "header");
        document_line(file, document_get(file, pair, "key"), &header.name);
        document_line(file, document_get(file, pair, "value"), &header.value);
        add_header(file, at, header, queue);
    }
}

static void
read_task(struct document *file, const struct document_node *task, struct described *queue)
{
    const struct document_node *name = document_get(file, task, "name");
    const struct document_node *http = document_get(file, task, "httpRequest");
    const struct document_node *app_engine = document_get(file, task, "appEngineHttpRequest");
    settings_allow(file, http, "url body httpMethod headers headerOverrides oidcToken oauthToken");
    settings_allow(file,
                   app_engine,
                   "relativeUri relativeUrl appEngineRouting body payload httpMethod headers");
    read_request(file, http, queue);
    read_request(file, app_engine, queue);
    const bool is_whole = app_engine != NULL || document_get(file, http, "url") != NULL ||
                          (http != NULL && name != NULL && strstr(name->text, "/tasks/") != NULL);
    queue->queue.has_request |= is_whole;
    queue->queue.has_part_of_request |= http != NULL && !is_whole;
    if (settings_get(file, task, "pullMessage") != NULL) {
        document_refuse(file,
                        document_get(file, task, "pullMessage"),
                        "a task of a pull queue is not sent to a handler");
    }
    if (app_engine != NULL) {
        queue->queue.is_for_app_engine = true;
        queue->token_email = "";
    }
}

/* --- the URL ----------------------------------------------------------------------------------- */

/* A part of a URL, after its override. */
static const char *overridden(struct document *file,
                              const struct document_node *override,
                              const struct document_node *given_or_null,
                              const char *own)
{
    const char *mode = read_choice(
        file, document_get(file, override, "uriOverrideEnforceMode"), "IF_NOT_EXISTS ALWAYS");
    if (own[0] == '\0' || strcmp(mode, "IF_NOT_EXISTS") != 0) {
        document_line(file, given_or_null, &own);
    }
    return own;
}

/* An override without its only field clears that part of the URL. */
static const struct document_node *
inner_override(struct document *file, const struct document_node *outer_or_null, const char *key)
{
    static const struct document_node empty = {.kind = DOCUMENT_SCALAR, .key = "", .text = ""};
    const struct document_node *inner = document_get(file, outer_or_null, key);
    settings_allow(file, outer_or_null, key);
    return inner != NULL || outer_or_null == NULL ? inner : &empty;
}

static const char *
overridden_target(struct document *file, const struct document_node *override, const char *target)
{
    struct bytes rest = bytes_of_text(target + 1);
    const char *own_path = text_copy(file->texts, words_split(&rest, '?'));
    const char *path =
        overridden(file,
                   override,
                   inner_override(file, document_get(file, override, "pathOverride"), "path"),
                   own_path);
    const char *query = overridden(
        file,
        override,
        inner_override(file, document_get(file, override, "queryOverride"), "queryParams"),
        text_copy(file->texts, rest));
    return text_format(file->texts,
                       "%s%s%s%s",
                       path[0] == '/' ? "" : "/",
                       path,
                       query[0] == '\0' ? "" : "?",
                       query);
}

static void
override_url(struct document *file, const struct document_node *override, struct url *url)
{
    if (override == NULL) {
        return;
    }
    settings_allow(
        file, override, "scheme host port pathOverride queryOverride uriOverrideEnforceMode");
    const char *own_port = strchr(url->authority, ':');
    const char *own_scheme = url->host[0] == '\0' ? "" : url->is_https ? "HTTPS" : "HTTP";
    const struct document_node chosen = {
        .kind = DOCUMENT_SCALAR,
        .key = "",
        .text = read_choice(file, document_get(file, override, "scheme"), "HTTP HTTPS")};
    const char *scheme =
        overridden(file, override, chosen.text[0] == '\0' ? NULL : &chosen, own_scheme);
    const char *host = overridden(file, override, settings_get(file, override, "host"), url->host);
    const char *port = overridden(
        file, override, document_get(file, override, "port"), own_port == NULL ? "" : own_port + 1);
    const char *whole = overridden_target(file, override, url->target);
    if (host[0] != '\0') {
        const bool has_port = port[0] != '\0' && strcmp(port, "0") != 0;
        whole = text_format(file->texts,
                            "%s://%s%s%s%s",
                            strcmp(scheme, "HTTP") == 0 ? "http" : "https",
                            host,
                            has_port ? ":" : "",
                            has_port ? port : "",
                            whole);
    }
    if (!url_parse(file->texts, whole, url)) {
        document_refuse(file, override, "its parts do not make a valid URL");
    }
}

/* --- retries and rates ------------------------------------------------------------------------- */

static void
read_retries(struct document *file, const struct document_node *config, struct described *queue)
{
    struct cloudtasks_retry *retry = &queue->queue.retry;
    int32_t attempts = 0;
    int32_t doublings = (int32_t)retry->doublings;
    settings_allow(
        file,
        config,
        "maxAttempts unlimitedAttempts maxDoublings minBackoff maxBackoff maxRetryDuration");
    document_integer(file, document_get(file, config, "maxAttempts"), -1, INT32_MAX, &attempts);
    document_integer(file, document_get(file, config, "maxDoublings"), 0, INT32_MAX, &doublings);
    document_duration(
        file, settings_get_given(file, config, "minBackoff"), 0, DAYS(31), &retry->backoff_min);
    document_duration(
        file, settings_get_given(file, config, "maxBackoff"), 0, DAYS(31), &retry->backoff_max);
    document_duration(file,
                      settings_get_given(file, config, "maxRetryDuration"),
                      0,
                      DAYS(3650),
                      &retry->duration_max);
    attempts = settings_get(file, config, "unlimitedAttempts") != NULL ? -1 : attempts;
    retry->doublings = (uint32_t)(doublings < DOUBLINGS_MAX ? doublings : DOUBLINGS_MAX);
    if (config != NULL) {
        queue->queue.has_retries = true;
        retry->attempts_max = attempts < 0    ? 0
                              : attempts == 0 ? QUEUE_ATTEMPTS_DEFAULT
                                              : (uint64_t)attempts;
    }
}

/* v2beta2 has other names for the limits. */
static const struct document_node *limit_of(struct document *file,
                                            const struct document_node *limits,
                                            const char *key,
                                            const char *older)
{
    const struct document_node *node = settings_get(file, limits, key);
    return node != NULL ? node : settings_get(file, limits, older);
}

static void
read_limits(struct document *file, const struct document_node *limits, struct described *queue)
{
    const struct document_node *rate =
        limit_of(file, limits, "maxDispatchesPerSecond", "maxTasksDispatchedPerSecond");
    settings_allow(file,
                   limits,
                   "maxDispatchesPerSecond maxTasksDispatchedPerSecond maxBurstSize "
                   "maxConcurrentDispatches maxConcurrentTasks");
    document_integer(
        file, settings_get(file, limits, "maxBurstSize"), 1, INT32_MAX, &queue->queue.burst);
    document_integer(file,
                     limit_of(file, limits, "maxConcurrentDispatches", "maxConcurrentTasks"),
                     0,
                     INT32_MAX,
                     &queue->queue.concurrency);
    int64_t billionths = 0;
    if (rate != NULL && decimal_parse_i64(bytes_of_text(rate->text), RATE_DIGITS, &billionths) &&
        billionths > 0) {
        queue->queue.interval = NANOS_PER_S * NANOS_PER_S / (uint64_t)billionths;
    } else if (rate != NULL) {
        document_refuse(file, rate, "expected a positive number");
    }
}

void described_queue(struct document *document,
                     const struct document_node *all,
                     const char *chosen,
                     struct described *queue)
{
    const struct document_node *first = document_resources(
        document, queue_yaml_convert(document, all, chosen), "google_cloud_tasks_queue");
    for (const struct document_node *node = first; node != NULL; node = node->next) {
        const struct document_node *name = document_get(document, node, "name");
        struct bytes ids[4];
        if (name != NULL && !service_match(bytes_of_text(name->text),
                                           "projects/*/locations/*/queues/*/tasks/*",
                                           ids)) {
            if (queue->name[0] != '\0') {
                document_refuse(
                    document, name, "a second queue; allowed: one queue, and one of its tasks");
            }
            settings_read_name(document, name, "projects/*/locations/*/queues/*", &queue->name);
        }
        settings_allow(
            document,
            node,
            "name rateLimits retryConfig httpTarget taskTtl httpRequest appEngineHttpRequest "
            "dispatchDeadline pullMessage " WITHOUT_EFFECT);
        read_limits(document, document_get(document, node, "rateLimits"), queue);
        read_retries(document, document_get(document, node, "retryConfig"), queue);
        read_task(document, node, queue);
        document_duration(document,
                          settings_get(document, node, "taskTtl"),
                          DAYS(10),
                          DAYS(3650),
                          &queue->retention);
    }
    for (const struct document_node *node = first; node != NULL; node = node->next) {
        const struct document_node *target = document_get(document, node, "httpTarget");
        document_duration(document,
                          settings_get(document, node, "dispatchDeadline"),
                          SECONDS(15),
                          queue->queue.is_for_app_engine ? APP_ENGINE_DEADLINE_MAX : MINUTES(30),
                          &queue->deadline);
        settings_allow(document,
                       target,
                       "uriOverride httpMethod headers headerOverrides oidcToken oauthToken");
        if (!queue->queue.is_for_app_engine) {
            read_request(document, target, queue);
            override_url(document, document_get(document, target, "uriOverride"), &queue->url);
        }
    }
}
