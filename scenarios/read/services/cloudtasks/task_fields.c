#include "scenarios/read/services/cloudtasks/task_fields.h"

#include "models/cloudtasks/cloudtasks.h"
#include "sim/os/words.h"
#include "sinks/port/cloudtasks.h"
#include "sinks/port/wire.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#define ROUTING_FIELD 2u /* of AppEngineHttpRequest */

struct parts {
    bool has_envelope;
    struct bytes name;
    struct bytes url;
    struct port_list headers;
    struct bytes body;
    uint32_t method;
    const struct cloudtasks_timestamp *schedule_time_or_null;
    struct bytes routing; /* an encoded AppEngineRouting */
};

/* The content of a field of an encoded message. */
static struct bytes content_of(struct bytes message, uint32_t number)
{
    if (message.size == 0) {
        return message;
    }
    struct reading at = {message.data, message.data + message.size};
    struct wire_field field = {0};
    while (at.position < at.end && wire_read(&at, &field) == ERR_OK) {
        if (field.number == number) {
            return field.content;
        }
    }
    return (struct bytes){0};
}

static struct parts parts_of(struct text_pool *scratch, struct bytes value)
{
    struct bytes encoded = value;
    const struct cloudtasks_task *task =
        words_skip(&encoded, CLOUDTASKS_ENVELOPE)
            ? service_parse(scratch, &cloudtasks_task_message, encoded)
            : NULL;
    if (task != NULL && task->http_request != NULL) {
        const struct cloudtasks_http_request *http = task->http_request;
        return (struct parts){true,
                              task->name,
                              http->url,
                              http->headers,
                              http->body,
                              http->http_method,
                              task->schedule_time,
                              {0}};
    }
    if (task != NULL && task->app_engine_http_request != NULL) {
        const struct cloudtasks_app_engine_http_request *http = task->app_engine_http_request;
        return (struct parts){true,
                              task->name,
                              http->relative_uri,
                              http->headers,
                              http->body,
                              http->http_method,
                              task->schedule_time,
                              content_of(http->unknown_fields, ROUTING_FIELD)};
    }
    return (struct parts){.body = value};
}

static struct stored_field raw(struct bytes data)
{
    return (struct stored_field){.data = data, .is_raw = true};
}

static struct bytes last_segment(struct bytes path)
{
    struct bytes segment = {0};
    while (path.size > 0) {
        segment = words_split(&path, '/');
    }
    return segment;
}

/* `plus` is what a plus sign stands for. */
static struct bytes unescaped(struct text_pool *scratch, struct bytes text, uint8_t plus)
{
    uint8_t *plain = text_memory(scratch, text.size + 1, 1);
    size_t size = 0;
    for (size_t at = 0; at < text.size; at++) {
        const uint8_t *next = text.data + at;
        if (next[0] == '%' && at + 2 < text.size && isxdigit(next[1]) && isxdigit(next[2])) {
            const char digits[] = {(char)next[1], (char)next[2], '\0'};
            plain[size++] = (uint8_t)strtoul(digits, NULL, 16);
            at += 2;
        } else {
            plain[size++] = next[0] == '+' ? plus : next[0];
        }
    }
    return (struct bytes){plain, size};
}

static struct stored_field
parameter_of(struct text_pool *scratch, struct bytes query, struct bytes name)
{
    while (query.size > 0) {
        struct bytes value = words_split(&query, '&');
        if (bytes_equal(unescaped(scratch, words_split(&value, '='), ' '), name)) {
            return raw(unescaped(scratch, value, ' '));
        }
    }
    return (struct stored_field){0};
}

static struct stored_field
header_of(struct text_pool *scratch, struct port_list headers, struct bytes name)
{
    for (uint32_t i = 0; i < headers.count; i++) {
        const struct cloudtasks_header *header = headers.items[i];
        if (strcasecmp(text_copy(scratch, header->key), text_copy(scratch, name)) == 0) {
            return raw(header->value);
        }
    }
    return (struct stored_field){0};
}

/* A task without a method makes a POST. */
static struct stored_field method_of(uint32_t method)
{
    static const char *const names[] = {
        "POST", "POST", "GET", "HEAD", "PUT", "DELETE", "PATCH", "OPTIONS"};
    return raw(bytes_of_text(method < ARRAY_COUNT(names) ? names[method] : ""));
}

/* In microseconds, to which Cloud Tasks truncates it. */
static struct stored_field time_of(struct text_pool *scratch,
                                   const struct cloudtasks_timestamp *time_or_null)
{
    if (time_or_null == NULL) {
        return (struct stored_field){0};
    }
    const uint64_t micros = (uint64_t)time_or_null->seconds * 1000000 + time_or_null->nanos / 1000;
    return raw(bytes_of_text(text_format(scratch, "%" PRId64, (int64_t)micros)));
}

static struct stored_field routing_of(struct bytes routing, struct bytes name)
{
    static const char *const fields[] = {"service", "version", "instance"};
    for (uint32_t i = 0; i < ARRAY_COUNT(fields); i++) {
        if (words_equal(name, fields[i])) {
            return raw(content_of(routing, i + 1));
        }
    }
    return (struct stored_field){0};
}

struct stored_field
task_record_field(struct text_pool *scratch, struct bytes value, const char *field)
{
    const struct parts parts = parts_of(scratch, value);
    struct bytes name = bytes_of_text(field);
    struct bytes query = parts.url;
    const struct bytes path = words_split(&query, '?');
    if (!parts.has_envelope) {
        return service_json_field(scratch, parts.body, field);
    }
    if (words_equal(name, "@name")) {
        return raw(last_segment(parts.name));
    }
    if (words_equal(name, "@body")) {
        return raw(parts.body);
    }
    if (words_equal(name, "@uri")) {
        return raw(parts.url);
    }
    if (words_equal(name, "@method")) {
        return method_of(parts.method);
    }
    if (words_equal(name, "@schedule_time")) {
        return time_of(scratch, parts.schedule_time_or_null);
    }
    if (words_skip(&name, "@routing.")) {
        return routing_of(parts.routing, name);
    }
    if (words_equal(name, "@url")) {
        return raw(unescaped(scratch, last_segment(path), '+'));
    }
    if (words_skip(&name, "@url.")) {
        return parameter_of(scratch, query, name);
    }
    return words_skip(&name, "@header.") ? header_of(scratch, parts.headers, name)
                                         : service_json_field(scratch, parts.body, field);
}

struct bytes
task_record_key(struct text_pool *scratch, struct bytes value, const char *field_or_null)
{
    return field_or_null == NULL
               ? parts_of(scratch, value).body
               : values_text(scratch, task_record_field(scratch, value, field_or_null));
}
