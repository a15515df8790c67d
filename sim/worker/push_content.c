#include "sim/worker/push_content.h"

#include "models/pubsub/envelope.h"
#include "models/values/json_span.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

#include <ctype.h>
#include <inttypes.h>
#include <time.h>

#define STATUS_UNREACHABLE 503u /* of an attempt whose connection broke */
#define APP_ENGINE_AGENT   "AppEngine-Google; (+http://code.google.com/appengine)"
#define ACCESS_TOKEN       "ya29.sinkproof"

struct draft {
    const struct described *settings;
    const struct push_message *message;
    const char *id;
    struct text_pool *texts;
    json_t *header_names; /* in lower case */
    struct buffer *request;
};

/* Of several with one name, the first counts. */
static void add_header(const struct draft *draft, const char *name, const char *value)
{
    char *lower = text_format(draft->texts, "%s", name);
    for (char *at = lower; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    if (json_object_get(draft->header_names, lower) == NULL &&
        url_is_header(bytes_of_text(name), bytes_of_text(value))) {
        (void)json_object_set_new(draft->header_names, lower, json_true());
        buffer_append(draft->request,
                      bytes_of_text(text_format(draft->texts, "%s: %s\r\n", name, value)));
    }
}

static void add_number(const struct draft *draft, const char *name, uint64_t number)
{
    add_header(draft, name, text_format(draft->texts, "%" PRIu64, number));
}

static void add_attributes(const struct draft *draft)
{
    const struct feed_envelope envelope = draft->message->envelope;
    for (uint32_t i = 0; i < envelope.attribute_count; i++) {
        add_header(draft,
                   text_copy(draft->texts, envelope.attributes[i].name),
                   text_copy(draft->texts, envelope.attributes[i].value));
    }
}

static nanos wall_at(const struct draft *draft, nanos time)
{
    return clock_true_wall(time) + draft->message->envelope.time_shift;
}

static const char *filled(const struct draft *draft, const char *text)
{
    return text_copy(draft->texts,
                     markers_fill(draft->texts, bytes_of_text(text), draft->message->id));
}

static void add_declared_headers(const struct draft *draft, bool of_queue)
{
    for (const struct described_header *at = draft->settings->headers; at != NULL; at = at->next) {
        if (at->is_of_queue == of_queue) {
            add_header(draft, at->name, filled(draft, at->value));
        }
    }
}

static const char *task_header(const struct draft *draft, const char *name)
{
    return text_format(draft->texts,
                       "X-%s-%s",
                       draft->settings->queue.is_for_app_engine ? "AppEngine" : "CloudTasks",
                       name);
}

/* The service sets no Content-Type, except for App Engine. Most creators do, so a task has one unless it
 * was described without. */
static void add_task_headers(const struct draft *draft)
{
    const struct push_message *task = draft->message;
    const bool is_for_app_engine = draft->settings->queue.is_for_app_engine;
    const char *queue = described_id(draft->settings->name);
    const nanos due = wall_at(draft, task->failure_count == 0 ? task->published_at : task->due);
    add_header(draft, "User-Agent", is_for_app_engine ? APP_ENGINE_AGENT : "Google-Cloud-Tasks");
    add_header(draft, task_header(draft, "QueueName"), queue[0] == '\0' ? "input" : queue);
    add_number(draft, task_header(draft, "TaskRetryCount"), task->failure_count);
    add_number(draft,
               task_header(draft, "TaskExecutionCount"),
               is_for_app_engine ? task->failure_count - task->refusal_count
                                 : task->execution_count);
    add_header(draft,
               task_header(draft, "TaskETA"),
               text_format(draft->texts,
                           "%" PRIu64 ".%06" PRIu64,
                           due / NANOS_PER_S,
                           due % NANOS_PER_S / NANOS_PER_US));
    if (task->failure_count > 0) {
        add_number(draft,
                   task_header(draft, "TaskPreviousResponse"),
                   task->last_status != 0 ? task->last_status : STATUS_UNREACHABLE);
        add_header(draft, task_header(draft, "TaskRetryReason"), "");
    }
    add_declared_headers(draft, true);
    add_attributes(draft);
    add_declared_headers(draft, false);
    add_header(
        draft, task_header(draft, "TaskName"), task->own.id != NULL ? task->own.id : draft->id);
    if (is_for_app_engine && task->data.size > 0) {
        add_header(draft, "Content-Type", "application/octet-stream");
    } else if (!draft->settings->queue.has_request) {
        add_header(draft, "Content-Type", "application/json");
    }
}

static const char *publish_time(const struct draft *draft)
{
    const nanos wall = draft->message->publish_time;
    const time_t seconds = (time_t)(wall / NANOS_PER_S);
    struct tm parts;
    char text[sizeof("2026-01-01T00:00:00")] = "";
    (void)strftime(text, sizeof(text), "%Y-%m-%dT%H:%M:%S", gmtime_r(&seconds, &parts));
    const uint64_t fraction = wall % NANOS_PER_S / NANOS_PER_MS;
    return fraction == 0 ? text_format(draft->texts, "%sZ", text)
                         : text_format(draft->texts, "%s.%03" PRIu64 "Z", text, fraction);
}

static const char *subscription_name(const struct draft *draft)
{
    return draft->settings->name[0] == '\0' ? "projects/p/subscriptions/input"
                                            : draft->settings->name;
}

static void add_metadata(const struct draft *draft)
{
    const struct bytes key = draft->message->envelope.ordering_key;
    add_header(draft, "x-goog-pubsub-subscription-name", subscription_name(draft));
    add_header(draft, "x-goog-pubsub-message-id", draft->id);
    add_header(draft, "x-goog-pubsub-publish-time", publish_time(draft));
    if (key.size > 0) {
        add_header(draft, "x-goog-pubsub-ordering-key", text_copy(draft->texts, key));
    }
    add_attributes(draft);
}

/* The binary mode of CloudEvents' binding to HTTP. */
static void add_event_headers(const struct draft *draft, const struct push_event *event)
{
    for (uint32_t i = 0; i < event->extensions.attribute_count; i++) {
        const struct feed_attribute attribute = event->extensions.attributes[i];
        add_header(
            draft,
            words_equal(attribute.name, "datacontenttype")
                ? "Content-Type"
                : text_format(draft->texts, "ce-%s", text_copy(draft->texts, attribute.name)),
            text_copy(draft->texts, attribute.value));
    }
    add_header(draft, "Content-Type", event->content_type);
    add_header(draft, "ce-specversion", "1.0");
    add_header(draft, "ce-id", draft->id);
    add_header(draft, "ce-time", publish_time(draft));
    add_header(draft, "ce-type", event->type_or_null);
    add_header(draft, "ce-source", event->source);
    if (event->subject[0] != '\0') {
        add_header(draft, "ce-subject", event->subject);
    }
}

/* Eventarc sends Pub/Sub's body with an event's headers. So one request suits both kinds of endpoint, unless
 * the subscription shows which it is. */
static void add_push_headers(const struct draft *draft)
{
    const struct push_event event = {.type_or_null = PUBSUB_EVENT_TYPE,
                                     .source = text_format(draft->texts,
                                                           "//pubsub.googleapis.com/%s",
                                                           draft->settings->subscription.topic),
                                     .subject = "",
                                     .content_type = "application/json"};
    if (draft->settings->subscription.is_plain_push) {
        add_header(draft, "Content-Type", event.content_type);
    } else {
        add_event_headers(draft, &event);
    }
}

static const char *quoted(struct text_pool *texts, struct bytes text)
{
    const size_t capacity = text.size * strlen("\\u0000") + strlen("\"\"");
    struct byte_writer writer = {.data = text_memory(texts, capacity + 1, 1), .capacity = capacity};
    span_quote(text, &writer);
    return (const char *)writer.data;
}

/* The member with its comma. A message without attributes has none. */
static const char *attributes_text(struct text_pool *texts, struct feed_envelope envelope)
{
    const char *text = "";
    for (uint32_t i = 0; i < envelope.attribute_count; i++) {
        text = text_format(texts,
                           "%s,%s:%s",
                           text,
                           quoted(texts, envelope.attributes[i].name),
                           quoted(texts, envelope.attributes[i].value));
    }
    return text[0] == '\0' ? "" : text_format(texts, "\"attributes\":{%s},", text + 1);
}

static struct bytes wrapped_body(const struct draft *draft)
{
    struct text_pool *texts = draft->texts;
    const struct push_message *message = draft->message;
    const struct bytes key = message->envelope.ordering_key;
    const char *time = publish_time(draft);
    uint8_t *data = text_memory(texts, base64_size(message->data.size) + 1, 1);
    (void)base64_encode(message->data, data);
    const bool has_only_attributes =
        message->data.size == 0 && message->envelope.attribute_count > 0;
    return bytes_of_text(text_format(
        texts,
        "{%s\"message\":{%s%s\"messageId\":\"%s\",\"message_id\":\"%s\",%s"
        "\"publishTime\":\"%s\",\"publish_time\":\"%s\"},\"subscription\":%s}",
        draft->settings->subscription.retry.attempts_max == 0
            ? ""
            : text_format(texts,
                          "\"deliveryAttempt\":%" PRIu32 ",",
                          message->failure_count - message->uncounted + 1),
        attributes_text(texts, message->envelope),
        has_only_attributes ? "" : text_format(texts, "\"data\":\"%s\",", (const char *)data),
        draft->id,
        draft->id,
        key.size == 0 ? "" : text_format(texts, "\"orderingKey\":%s,", quoted(texts, key)),
        time,
        time,
        quoted(texts, bytes_of_text(subscription_name(draft)))));
}

const char *
push_content_url(struct text_pool *texts, const struct described *settings, uint16_t port)
{
    return settings->url.host[0] != '\0'
               ? settings->url.whole
               : text_format(texts, "http://localhost:%u%s", port, settings->url.target);
}

static void add_token(const struct draft *draft, struct push_content content)
{
    const struct described *settings = draft->settings;
    const struct id_token_claims claims = {
        .email = settings->token_email,
        .audience = settings->token_audience[0] != '\0'
                        ? settings->token_audience
                        : filled(draft, push_content_url(draft->texts, settings, content.port)),
        .wall = content.wall};
    const char *token =
        settings->queue.has_access_token ? ACCESS_TOKEN : id_tokens_issue(content.tokens, claims);
    add_header(draft, "Authorization", text_format(draft->texts, "Bearer %s", token));
}

void push_content_write(struct push_content content, struct buffer *request)
{
    struct text_pool texts = {0};
    const struct described *settings = content.settings;
    const struct draft draft = {
        settings,
        content.message,
        text_format(&texts,
                    "%" PRIu64,
                    PUBSUB_FIRST_ID + content.message->envelope.time_shift / NANOS_PER_MS +
                        content.message->number),
        &texts,
        json_object(),
        request};
    const bool is_wrapped = !settings->is_queue && !settings->subscription.is_unwrapped;
    struct bytes body = content.message->event.type_or_null != NULL ? content.message->event.data
                        : is_wrapped                                ? wrapped_body(&draft)
                                                                    : content.message->data;
    const struct push_own_task *own = &content.message->own;
    const char *method = own->id != NULL ? own->method : settings->method;
    const char *target = own->id != NULL ? own->target : filled(&draft, settings->url.target);
    body.size = words_contain("POST PUT PATCH", bytes_of_text(method)) ? body.size : 0;
    buffer_append(request,
                  bytes_of_text(text_format(&texts, "%s %s HTTP/1.1\r\n", method, target)));
    add_header(&draft,
               "Host",
               settings->url.host[0] != '\0' ? settings->url.authority
                                             : text_format(&texts, "localhost:%u", content.port));
    add_header(&draft, "Connection", "close");
    add_number(&draft, "Content-Length", body.size);
    if (settings->url.is_https) {
        add_header(&draft, "X-Forwarded-Proto", "https");
    }
    if (settings
            ->has_declared_token) { /* it replaces the header of a task, unlike the default one */
        add_token(&draft, content);
    }
    if (settings->is_queue) {
        add_task_headers(&draft);
    } else if (content.message->event.type_or_null != NULL) {
        add_event_headers(&draft, &content.message->event);
    } else if (is_wrapped) {
        add_push_headers(&draft);
    } else if (settings->subscription.writes_metadata) {
        add_metadata(&draft);
    }
    if (settings->token_email[0] != '\0') {
        add_token(&draft, content);
    }
    buffer_append(request, BYTES_LITERAL("\r\n"));
    buffer_append(request, body);
    json_decref(draft.header_names);
    text_pool_fini(&texts);
}
