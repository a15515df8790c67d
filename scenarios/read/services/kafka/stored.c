#include "scenarios/read/services/stored.h"

#include "sinks/port/kafka.h"

/* Kafka Streams keeps a counter as eight bytes. */
static struct stored_value open_record(struct text_pool *pool, struct bytes value)
{
    const struct kafka_record *record = service_parse(pool, &kafka_record_message, value);
    if (record == NULL) {
        return (struct stored_value){0};
    }
    struct buffer items = {0};
    stored_add_text(&items, "@key", record->key);
    for (uint32_t i = 0; i < record->headers.count; i++) {
        const struct kafka_header *header = record->headers.items[i];
        stored_add_attribute(&items, pool, header->key, header->value);
    }
    return stored_finish(pool, &items, STORED_PAYLOAD, stored_counter_text(pool, record->value));
}

static enum stored_event read_effect(struct text_pool *pool,
                                     const struct model_effect *effect,
                                     struct bytes value,
                                     struct stored_place *place)
{
    const enum stored_event event = stored_read_message_effect(pool, effect, value, place);
    if (event == STORED_WRITTEN) {
        place->qualifier = served_kafka.record_key(pool, value, "@key");
        place->family = place->qualifier.size == 0 ? place->family : (struct bytes){0};
        place->version = effect->generation;
    }
    return event;
}

const struct stored_form stored_kafka = {
    .service = &served_kafka,
    .store = STORE_LOG,
    .open = open_record,
    .read_effect_or_null = read_effect,
};
