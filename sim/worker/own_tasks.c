#include "sim/worker/own_tasks.h"

#include "models/cloudtasks/cloudtasks.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/words.h"
#include "sinks/port/cloudtasks.h"

#include <strings.h>

/* A run must end. So a task that is due later, or that continues a longer chain, is stored like one for
 * another service. The chain outlasts an outage if its tasks are a minute apart. */
#define DELAY_MAX HOURS(1)
#define TASKS_MAX 32u /* of one message */

struct task_request {
    struct bytes url;
    uint32_t method;
    struct port_list headers;
    struct bytes body;
};

static struct task_request request_of(const struct cloudtasks_task *task)
{
    const struct cloudtasks_http_request *http = task->http_request;
    const struct cloudtasks_app_engine_http_request *app = task->app_engine_http_request;
    CHECK(http != NULL || app != NULL);
    return http != NULL
               ? (struct task_request){http->url, http->http_method, http->headers, http->body}
               : (struct task_request){
                     app->relative_uri, app->http_method, app->headers, app->body};
}

/* 0 unless the task names exactly one message, in its body or else in its URL. */
static record_id message_of(const struct push_queue *queue, struct task_request request)
{
    struct bytes rest = request.body;
    record_id id = markers_next(&rest);
    if (id == 0) {
        rest = request.url;
        id = markers_next(&rest);
    }
    record_id other = id;
    while (other == id && other != 0) {
        other = markers_next(&rest);
    }
    return other == 0 && id <= feed_log(feed_of(queue->world))->record_count ? id : 0;
}

static struct bytes path_of(struct bytes target)
{
    return words_split(&target, '?');
}

/* Where --tasks names no host, only the path can tell, and every service has the path "/". */
static bool
is_served(const struct push_queue *queue, struct text_pool *texts, struct url url, record_id id)
{
    const struct url *own = &queue->settings->url;
    if (words_contain("localhost 127.0.0.1", bytes_of_text(url.host)) && url.port == queue->port) {
        return true;
    }
    if (own->host[0] != '\0' && url.host[0] != '\0') {
        return strcasecmp(url.host, own->host) == 0 && url.port == own->port;
    }
    const struct bytes path = path_of(markers_fill(texts, bytes_of_text(own->target), id));
    return bytes_equal(path_of(bytes_of_text(url.target)), path) && !words_equal(path, "/");
}

static struct bytes kept(struct text_pool *texts, struct bytes data)
{
    return (struct bytes){(const uint8_t *)text_copy(texts, data), data.size};
}

static struct feed_envelope
envelope_of(struct push_queue *queue, struct port_list headers, record_id id)
{
    struct feed_attribute *attributes =
        text_memory(&queue->texts, headers.count, sizeof(*attributes));
    for (uint32_t i = 0; i < headers.count; i++) {
        const struct cloudtasks_header *header = headers.items[i];
        attributes[i] = (struct feed_attribute){kept(&queue->texts, header->key),
                                                kept(&queue->texts, header->value)};
    }
    return (struct feed_envelope){.attributes = attributes,
                                  .attribute_count = headers.count,
                                  .time_shift =
                                      feed_envelope_of(feed_of(queue->world), id).time_shift};
}

static bool take(void *context, const struct cloudtasks_offer *offer)
{
    static const char *const methods[] = {
        "POST", "POST", "GET", "HEAD", "PUT", "DELETE", "PATCH", "OPTIONS"};
    struct push_queue *queue = context;
    struct text_pool *texts = &queue->texts;
    const struct task_request request = request_of(offer->task);
    const record_id id = message_of(queue, request);
    struct url url = {0};
    if (id == 0 || offer->delay > DELAY_MAX || request.method >= ARRAY_COUNT(methods) ||
        !url_parse(texts, text_copy(texts, request.url), &url) ||
        !is_served(queue, texts, url, id) || push_queue_count_own(queue, id) >= TASKS_MAX) {
        return false;
    }
    const struct push_own_task task = {
        .ticket = offer->ticket,
        .id = described_id(
            text_copy(texts, world_resource_name(queue->world, offer->ticket.resource))),
        .method = methods[request.method],
        .target = url.target};
    push_queue_add_own(queue,
                       (struct push_message){.id = id,
                                             .data = kept(texts, request.body),
                                             .envelope = envelope_of(queue, request.headers, id),
                                             .own = task},
                       offer->delay);
    return true;
}

void own_tasks_attach(struct push_queue *queue, uint16_t port)
{
    const struct service *model = model_of(queue->world, &cloudtasks_service);
    if (queue->settings->is_queue && model != NULL) {
        queue->port = port;
        queue->model_or_null = model;
        cloudtasks_set_handler(model, take, queue);
    }
}
