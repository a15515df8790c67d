#include "scenarios/read/workers/envelope.h"

#include "models/values/json_span.h"
#include "models/values/scan.h"
#include "scenarios/read/workers/markers.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

#include <string.h>

#define BINARY_PLACE    "{nnnnnnnn}"
#define ONLY_ATTRIBUTES "{\"@data\":\"\",\"@attributes\":"

/* A string stands for its characters, and any other value for its JSON. */
static struct bytes text_of(struct text_pool *pool, struct bytes value)
{
    if (!span_is(value, '"')) {
        return value;
    }
    struct byte_writer writer = {.data = text_memory(pool, value.size, 1), .capacity = value.size};
    span_unescape(value, &writer);
    return (struct bytes){writer.data, writer.size};
}

static const char *
read_attributes(struct text_pool *pool, struct bytes rest, struct feed_envelope *envelope)
{
    if (!span_is(rest, '{')) {
        return "\"@attributes\" is not an object";
    }
    struct feed_attribute *all = text_memory(pool, ENVELOPE_ATTRIBUTES_MAX, sizeof(*all));
    struct bytes name = {0};
    struct bytes value = {0};
    envelope->attributes = all;
    envelope->attribute_count = 0;
    while (span_next_member(&rest, &name, &value)) {
        if (envelope->attribute_count == ENVELOPE_ATTRIBUTES_MAX) {
            return text_format(pool, "it has more than %u attributes", ENVELOPE_ATTRIBUTES_MAX);
        }
        const struct feed_attribute attribute = {text_of(pool, name), text_of(pool, value)};
        if (!span_is(value, '"') || !bytes_is_utf8(attribute.name) ||
            !bytes_is_utf8(attribute.value)) {
            return text_format(
                pool, "the attribute %s is not a string in UTF-8", words_printable(pool, name));
        }
        all[envelope->attribute_count++] = attribute;
    }
    return NULL;
}

/* Its place is as long as a marker, so the lengths and offsets of a binary format stay true. */
static const char *read_binary(struct text_pool *pool, struct bytes value, struct bytes *sample)
{
    const struct bytes text = text_of(pool, value);
    uint8_t *data = text_memory(pool, text.size + 1, 1);
    struct bytes rest = {0};
    if (!span_is(value, '"') || !base64_decode(text, data, &rest)) {
        return "\"@base64\" is not a string in Base64";
    }
    if (words_find(rest, BYTES_LITERAL(MARKER_PLACE), 0) < rest.size ||
        words_find(rest, BYTES_LITERAL(BINARY_PLACE), 0) == rest.size) {
        return "the bytes of \"@base64\" must have " BINARY_PLACE
               " where the message's number belongs, and no " MARKER_PLACE;
    }
    struct byte_writer writer = {.data = text_memory(pool, rest.size + 1, 1),
                                 .capacity = rest.size};
    while (rest.size > 0) {
        if (words_skip(&rest, BINARY_PLACE)) {
            byte_writer_text(&writer, MARKER_PLACE);
        } else {
            byte_writer_bytes(&writer, scan_bytes(&rest, 1));
        }
    }
    *sample = byte_writer_view(&writer);
    return NULL;
}

static const char *
problem_of_source(struct text_pool *pool, struct bytes name, struct bytes value, bool was_named)
{
    if (!span_is(value, '"')) {
        return text_format(pool, "%s is not a string", words_printable(pool, name));
    }
    return was_named ? "it names two sources; allowed: one \"@topic\" or \"@subscription\"" : NULL;
}

const char *
worker_envelope_open(struct text_pool *pool, struct bytes *sample, struct feed_envelope *envelope)
{
    *envelope = (struct feed_envelope){.has_key = true, .key = BYTES_LITERAL(MARKER_PLACE)};
    const struct bytes filled = span_parse(markers_fill(pool, *sample, 1));
    if (filled.size == 0 && words_find(*sample, BYTES_LITERAL("\"@data\""), 0) < sample->size) {
        return "it has \"@data\", but is not JSON";
    }
    const bool is_binary = span_member(filled, "@base64").size > 0;
    if (is_binary == (span_member(filled, "@data").size > 0)) {
        return is_binary ? "it has both \"@data\" and \"@base64\"; allowed: one" : NULL;
    }
    /* Digits of the same width make an unquoted {n} a number, and leave each member in its place. */
    char *plain = text_copy(pool, *sample);
    const uint8_t *original = sample->data;
    for (char *at = strstr(plain, MARKER_PLACE); at != NULL; at = strstr(at, MARKER_PLACE)) {
        memset(at, '1', strlen(MARKER_PLACE));
    }
    struct bytes rest = span_parse((struct bytes){(const uint8_t *)plain, sample->size});
    struct bytes attributes = {0};
    struct bytes name = {0};
    struct bytes value = {0};
    const char *problem = rest.size > 0 ? NULL : "it has \"@data\", but is not JSON";
    while (problem == NULL && span_next_member(&rest, &name, &value)) {
        name.data = original + (name.data - (const uint8_t *)plain);
        value.data = original + (value.data - (const uint8_t *)plain);
        if (words_equal(span_raw(name), "@data")) {
            *sample = text_of(pool, value);
        } else if (words_equal(span_raw(name), "@base64")) {
            problem = read_binary(pool, value, sample);
        } else if (words_equal(span_raw(name), "@attributes")) {
            attributes = value;
            problem = read_attributes(pool, value, envelope);
        } else if (words_contain("@topic @subscription", span_raw(name))) {
            const bool was_named = envelope->topic.size > 0;
            envelope->is_for_subscription = words_equal(span_raw(name), "@subscription");
            envelope->topic = text_of(pool, value);
            problem = problem_of_source(pool, name, value, was_named);
        } else if (words_equal(span_raw(name), "@key")) {
            envelope->has_key = !span_is(value, 'n');
            envelope->key = envelope->has_key ? text_of(pool, value) : (struct bytes){0};
        } else {
            problem = text_format(
                pool,
                "%s is unknown; allowed beside \"@data\": \"@attributes\", \"@key\", \"@topic\", "
                "\"@subscription\"",
                words_printable(pool, name));
        }
    }
    if (problem == NULL && sample->size == 0 && envelope->attribute_count > 0) {
        *sample =
            bytes_of_text(text_format(pool, ONLY_ATTRIBUTES "%s}", text_copy(pool, attributes)));
    }
    return problem;
}

bool worker_envelope_has_only_attributes(struct bytes sample)
{
    return words_skip(&sample, ONLY_ATTRIBUTES);
}

struct feed_envelope
worker_envelope_for(struct text_pool *pool, struct feed_envelope envelope, struct bytes sample)
{
    struct feed_envelope own = envelope;
    return worker_envelope_has_only_attributes(sample) &&
                   read_attributes(pool, span_member(span_parse(sample), "@attributes"), &own) ==
                       NULL
               ? own
               : envelope;
}

struct feed_envelope
worker_envelope_fill(struct text_pool *pool, struct feed_envelope envelope, uint32_t row)
{
    struct feed_attribute *all =
        text_memory(pool, (size_t)envelope.attribute_count + 1, sizeof(*all));
    for (uint32_t i = 0; i < envelope.attribute_count; i++) {
        all[i].name = envelope.attributes[i].name;
        all[i].value = markers_fill(pool, envelope.attributes[i].value, row);
    }
    envelope.attributes = all;
    envelope.key = markers_fill(pool, envelope.key, row);
    return envelope;
}
