#include "scenarios/read/services/stored.h"

#include "sinks/port/pubsub.h"

static struct stored_value open_message(struct text_pool *pool, struct bytes value)
{
    const struct pubsub_message *message = service_parse(pool, &pubsub_message_message, value);
    if (message == NULL) {
        return (struct stored_value){0};
    }
    struct buffer items = {0};
    stored_add_text(&items, "@key", message->ordering_key);
    for (uint32_t i = 0; i < message->attributes.count; i++) {
        const struct pubsub_message_attributes_entry *attribute = message->attributes.items[i];
        stored_add_attribute(&items, pool, attribute->key, attribute->value);
    }
    return stored_finish(pool, &items, STORED_PAYLOAD, message->data);
}

const struct stored_form stored_pubsub = {
    .service = &served_pubsub,
    .store = STORE_QUEUE,
    .open = open_message,
    .read_effect_or_null = stored_read_message_effect,
};
