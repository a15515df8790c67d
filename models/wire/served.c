/* Routing, and the helpers that the services share. */
#include "models/wire/served.h"

#include "models/values/json_span.h"
#include "models/wire/json_text.h"
#include "sim/os/words.h"
#include "sinks/port/fields.h"

static struct route route_in(struct served_table table,
                             uint32_t service,
                             const struct served_api *api,
                             struct bytes name)
{
    const struct port_service *port = table.items[service]->model->service;
    struct route route = {.service = service};
    if (api->methods_or_null != NULL && !words_contain(api->methods_or_null, name)) {
        return route;
    }
    for (uint16_t i = 0; i < port->method_count && route.method == NULL; i++) {
        route.method = words_equal(name, port->methods[i]->name) ? port->methods[i] : NULL;
    }
    for (const struct translation *at = api->translations; at != NULL && at->wire != NULL; at++) {
        if (words_equal(name, at->wire->name)) {
            route.translation_or_null = at;
        }
    }
    return route;
}

struct route service_route(struct served_table table, struct bytes path)
{
    (void)words_skip(&path, "/");
    const struct bytes name = words_split(&path, '/');
    for (uint32_t i = 0; i < table.count; i++) {
        for (const struct served_api *api = table.items[i]->apis; api->name != NULL; api++) {
            if (words_equal(name, api->name)) {
                return route_in(table, i, api, path);
            }
        }
    }
    return (struct route){0};
}

struct bytes service_resource(const struct port_message *message, const void *payload)
{
    for (uint16_t i = 0; i < message->field_count; i++) {
        const struct port_field *field = &message->fields[i];
        if (field->type == PORT_TEXT && !field_is_repeated(field)) {
            struct bytes text = field_bytes(field, payload);
            if (words_skip(&text, "projects/")) {
                return field_bytes(field, payload);
            }
        }
    }
    return (struct bytes){0};
}

struct bytes service_destination(const struct served_service *service, struct bytes resource)
{
    uint32_t segments = 0;
    for (size_t i = 0; i < resource.size; i++) {
        if (resource.data[i] == '/' && ++segments == service->destination_segments) {
            return (struct bytes){resource.data, i};
        }
    }
    return resource;
}

bool service_match(struct bytes name, const char *pattern, struct bytes *ids)
{
    for (struct bytes rest = bytes_of_text(pattern); rest.size > 0;) {
        const struct bytes wanted = words_split(&rest, '/');
        const struct bytes found = words_split(&name, '/');
        if (words_equal(wanted, "*") && found.size > 0) {
            *ids++ = found;
        } else if (!bytes_equal(wanted, found)) {
            return false;
        }
    }
    return name.size == 0;
}

struct bytes service_parent(struct bytes name)
{
    for (uint32_t slashes = 0; name.size > 0 && slashes < 2; name.size--) {
        slashes += name.data[name.size - 1] == '/';
    }
    return name;
}

int64_t service_offset(const struct port_message *message, const void *payload)
{
    for (uint16_t i = 0; i < message->field_count; i++) {
        const struct port_field *field = &message->fields[i];
        if (field->type == PORT_MESSAGE && strcmp(field->name, "offset") == 0 &&
            field_message(field, payload) != NULL) {
            return (int64_t)field_scalar(&field->message->fields[0], field_message(field, payload));
        }
    }
    return -1;
}

static void *take_scratch(void *scratch, size_t size)
{
    return size > SERVICE_DECODED_MAX ? NULL : text_memory(scratch, size, 1);
}

const void *
service_parse(struct text_pool *scratch, const struct port_message *message, struct bytes encoded)
{
    const struct allocator allocator = {.context = scratch, .allocate = take_scratch};
    void *value = NULL;
    size_t size = 0;
    return port_parse(message, encoded, &allocator, &value, &size) == ERR_OK ? value : NULL;
}

struct bytes
service_encode(struct text_pool *scratch, const struct port_message *message, const void *value)
{
    const size_t size = port_encoded_size(message, value);
    struct byte_writer writer;
    byte_writer_init(&writer, text_memory(scratch, size, 1), size);
    port_encode(message, value, &writer);
    return byte_writer_view(&writer);
}

/* The field is cut out of the text, because a parsed number may have been rounded. */
struct stored_field
service_json_field(struct text_pool *scratch, struct bytes json, const char *field)
{
    const struct bytes object = span_parse(json);
    if (!span_is(object, '{')) {
        return (struct stored_field){0};
    }
    const struct bytes row = json_compact(object, text_memory(scratch, object.size, 1));
    return (struct stored_field){.data = json_row_field(row, field)};
}

struct bytes
service_json_key(struct text_pool *scratch, struct bytes json, const char *field_or_null)
{
    return field_or_null == NULL
               ? json
               : values_text(scratch, service_json_field(scratch, json, field_or_null));
}

struct bytes service_http_header(const struct http_request *request, const char *name)
{
    for (struct bytes rest = request->headers; rest.size > 0;) {
        struct bytes value = words_split(&rest, '\r');
        if (words_equal(words_split(&value, ':'), name)) {
            return value;
        }
    }
    return (struct bytes){0};
}

/* From google/rpc/code.proto. */
uint32_t service_http_status(enum port_code code)
{
    static const uint16_t statuses[PORT_CODE_COUNT] = {
        200, 499, 500, 400, 504, 404, 409, 403, 429, 400, 409, 400, 501, 500, 503, 500, 401};
    return statuses[code];
}

json_t *service_http_error(uint32_t http_status, const struct rpc_status *status)
{
    return json_pack("{s:{s:i,s:s%,s:s}}",
                     "error",
                     "code",
                     (int)http_status,
                     "message",
                     status->message.data,
                     status->message.size,
                     "status",
                     port_code_name((uint32_t)status->code));
}
