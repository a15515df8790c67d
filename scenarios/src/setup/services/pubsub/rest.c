/* Reads a PublishRequest in protobuf's JSON mapping. */
#include "scenarios/src/setup/services/pubsub/rest.h"

#include "scenarios/src/base/words.h"
#include "scenarios/src/setup/load/scenario_reader.h"
#include "sinks/port/pubsub.h"

#define MESSAGES_MAX 100000u /* far above what the model accepts */

static bool is_absent(const json_t *json)
{
    return json == NULL || json_is_null(json);
}

static bool read_text(struct text_pool *scratch, json_t *json, struct bytes *text)
{
    *text = json_string_bytes(json);
    text->data = (const uint8_t *)text_copy(scratch, *text);
    return is_absent(json) || json_is_string(json);
}

/* The mapping allows both alphabets, with or without padding. */
static bool read_base64(struct text_pool *scratch, json_t *json, struct bytes *data)
{
    static const char digits[] =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/-_";
    struct bytes padding = json_string_bytes(json);
    const struct bytes text = words_split(&padding, '=');
    struct byte_writer writer;
    byte_writer_init(&writer, text_memory(scratch, text.size, 1), text.size);
    uint32_t bits = 0;
    for (size_t i = 0; i < text.size; i++) {
        const char *digit = memchr(digits, text.data[i], sizeof(digits) - 1);
        if (digit == NULL) {
            return false;
        }
        const uint32_t index = (uint32_t)(digit - digits);
        bits = bits << 6 | (index < 64 ? index : index - 2);
        if (i % 4 != 0) {
            byte_writer_u8(&writer, (uint8_t)(bits >> (6 - i % 4 * 2)));
        }
    }
    *data = byte_writer_view(&writer);
    return (is_absent(json) || json_is_string(json)) && text.size % 4 != 1 &&
           (padding.size == 0 || words_equal(padding, "="));
}

static bool read_attributes(struct text_pool *scratch, json_t *json, struct port_list *list)
{
    const void **items = text_memory(scratch, json_object_size(json), sizeof(*items));
    *list = (struct port_list){items, 0};
    for (void *at = json_object_iter(json); at != NULL; at = json_object_iter_next(json, at)) {
        struct pubsub_message_attributes_entry *entry = text_memory(scratch, 1, sizeof(*entry));
        entry->key = bytes_of_text(text_format(scratch, "%s", json_object_iter_key(at)));
        items[list->count++] = entry;
        if (!read_text(scratch, json_object_iter_value(at), &entry->value)) {
            return false;
        }
    }
    return is_absent(json) || json_is_object(json);
}

static bool read_messages(struct text_pool *scratch, json_t *array, struct port_list *list)
{
    const void **items = text_memory(scratch, json_array_size(array), sizeof(*items));
    *list = (struct port_list){items, narrow_u32(json_array_size(array))};
    bool is_valid = json_is_array(array) && list->count <= MESSAGES_MAX;
    for (uint32_t i = 0; is_valid && i < list->count; i++) {
        json_t *json = json_array_get(array, i);
        json_t *key = json_object_get(json, "orderingKey");
        key = key == NULL ? json_object_get(json, "ordering_key") : key;
        struct pubsub_message *message = text_memory(scratch, 1, sizeof(*message));
        items[i] = message;
        is_valid =
            read_base64(scratch, json_object_get(json, "data"), &message->data) &&
            read_attributes(scratch, json_object_get(json, "attributes"), &message->attributes) &&
            read_text(scratch, key, &message->ordering_key);
    }
    return is_valid;
}

struct rest_call pubsub_rest_request(struct text_pool *scratch, const struct http_request *request)
{
    struct bytes action = request->path;
    struct bytes topic = words_split(&action, ':');
    if (!words_equal(request->verb, "POST") || !words_equal(action, "publish") ||
        !words_skip(&topic, "/v1/") || !bytes_is_utf8(topic)) {
        return (struct rest_call){0};
    }
    struct pubsub_publish_request *publish =
        POOL_NEW(scratch, struct pubsub_publish_request, .topic = topic);
    struct rest_call call = {
        .method = &pubsub_publish_method, .payload = publish, .resource = topic};
    json_t *body =
        json_loadb((const char *)request->body.data, request->body.size, JSON_ALLOW_NUL, NULL);
    if (!read_messages(scratch, json_object_get(body, "messages"), &publish->messages)) {
        call.error_or_null = "Invalid JSON payload received: expected \"messages\" with base64 "
                             "data and string attributes";
    }
    json_decref(body);
    return call;
}

json_t *pubsub_rest_response(const struct port_answer *answer,
                             const struct rpc_status *status,
                             uint64_t context,
                             uint32_t *http_status)
{
    (void)context;
    if (status->code != PORT_OK) {
        return service_http_error(*http_status, status);
    }
    const struct pubsub_publish_response *response = answer->payload;
    json_t *ids = json_array();
    for (uint32_t i = 0; i < response->message_ids.count; i++) {
        const struct bytes id = response->message_ids.items[i];
        (void)json_array_append_new(ids, json_stringn((const char *)id.data, id.size));
    }
    return json_pack("{s:o}", "messageIds", ids);
}
