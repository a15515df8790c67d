#include "scenarios/read/services/stored.h"

#include "models/cloudtasks/cloudtasks.h"
#include "sim/os/words.h"
#include "sinks/port/cloudtasks.h"

static struct port_list headers_of(struct text_pool *pool, struct bytes value)
{
    const struct cloudtasks_task *task = words_skip(&value, CLOUDTASKS_ENVELOPE)
                                             ? service_parse(pool, &cloudtasks_task_message, value)
                                             : NULL;
    if (task != NULL && task->http_request != NULL) {
        return task->http_request->headers;
    }
    return task != NULL && task->app_engine_http_request != NULL
               ? task->app_engine_http_request->headers
               : (struct port_list){0};
}

static struct stored_value open_task(struct text_pool *pool, struct bytes value)
{
    static const char *const names[] = {STORED_NAME, "@uri", "@schedule_time"};
    struct buffer items = {0};
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        stored_add_text(
            &items, names[i], served_cloudtasks.record_field(pool, value, names[i]).data);
    }
    const struct port_list headers = headers_of(pool, value);
    for (uint32_t i = 0; i < headers.count; i++) {
        const struct cloudtasks_header *header = headers.items[i];
        stored_add_attribute(&items, pool, header->key, header->value);
    }
    return stored_finish(
        pool, &items, STORED_PAYLOAD, served_cloudtasks.record_field(pool, value, "@body").data);
}

/* A task that has run is removed too, but stays stored for the judge. */
static enum stored_event read_effect(struct text_pool *pool,
                                     const struct model_effect *effect,
                                     struct bytes value,
                                     struct stored_place *place)
{
    const enum stored_event event = stored_read_message_effect(pool, effect, value, place);
    return effect->kind == WORLD_OVERWRITTEN && place->family.size > 0 ? STORED_REMOVED : event;
}

const struct stored_form stored_cloudtasks = {
    .service = &served_cloudtasks,
    .store = STORE_QUEUE,
    .open = open_task,
    .read_effect_or_null = read_effect,
};
