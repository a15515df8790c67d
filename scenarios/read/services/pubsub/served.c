/* Serves Pub/Sub's publisher API, and pull subscriptions. */
#include "models/pubsub/pubsub.h"
#include "models/wire/rest/pubsub.h"
#include "scenarios/read/services/creations.h"
#include "scenarios/read/services/service.h"
#include "sim/os/words.h"
#include "sinks/port/pubsub.h"

static const struct bytes *attribute_of(const struct pubsub_message *message, const char *name)
{
    for (uint32_t i = 0; i < message->attributes.count; i++) {
        const struct pubsub_message_attributes_entry *attribute = message->attributes.items[i];
        if (words_equal(attribute->key, name)) {
            return &attribute->value;
        }
    }
    const bool is_ordering_key =
        strcmp(name, "ordering_key") == 0 && message->ordering_key.size > 0;
    return is_ordering_key ? &message->ordering_key : NULL;
}

/* The field is an attribute, "ordering_key" or, if there is none of that name, a field of the JSON data. */
static struct bytes
record_key(struct text_pool *scratch, struct bytes value, const char *field_or_null)
{
    const struct pubsub_message *message = service_parse(scratch, &pubsub_message_message, value);
    if (message == NULL) {
        return (struct bytes){0};
    }
    const struct bytes *attribute =
        field_or_null == NULL ? NULL : attribute_of(message, field_or_null);
    return attribute != NULL ? *attribute : service_json_key(scratch, message->data, field_or_null);
}

static struct stored_field
record_field(struct text_pool *scratch, struct bytes value, const char *field)
{
    const struct pubsub_message *message = service_parse(scratch, &pubsub_message_message, value);
    if (message == NULL) {
        return (struct stored_field){0};
    }
    const struct bytes *attribute = attribute_of(message, field);
    return attribute != NULL ? (struct stored_field){.data = *attribute, .is_raw = true}
                             : service_json_field(scratch, message->data, field);
}

static const struct served_api apis[] = {
    {.name = "google.pubsub.v1.Publisher"},
    {.name = "google.pubsub.v1.Subscriber"},
    {0},
};

const struct served_service served_pubsub = {
    .model = &pubsub_model,
    .apis = apis,
    .host_variable = "PUBSUB_EMULATOR_HOST",
    .host_prefix = "",
    .default_options = "{\"topic\": \"\"}",
    .write_methods = "Publish",
    .destination_segments = 4,
    .create = pubsub_creation,
    .record_key = record_key,
    .record_field = record_field,
    .retried_codes = PORT_CODE_BIT(PORT_ABORTED) | PORT_CODE_BIT(PORT_CANCELLED) |
                     PORT_CODE_BIT(PORT_DEADLINE_EXCEEDED) | PORT_CODE_BIT(PORT_INTERNAL) |
                     PORT_CODE_BIT(PORT_RESOURCE_EXHAUSTED) |
                     PORT_CODE_BIT(PORT_UNKNOWN), /* PS-21 */
    .rest_request = pubsub_rest_request,
    .rest_response = pubsub_rest_response,
};
