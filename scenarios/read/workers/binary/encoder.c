#include "scenarios/read/workers/binary/encoder.h"

#include "models/values/json_span.h"
#include "sim/os/words.h"
#include "sinks/base/varint.h"

#include <float.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define STEPS_MAX 200000u

struct bytes encoder_text(struct text_pool *pool, struct bytes json)
{
    if (!span_is(json, '"')) {
        return json;
    }
    struct byte_writer writer = {.data = text_memory(pool, json.size, 1), .capacity = json.size};
    span_unescape(json, &writer);
    return (struct bytes){writer.data, writer.size};
}

struct sample_value encoder_member(struct message_encoder *encoder,
                                   struct sample_value parent,
                                   struct bytes name,
                                   struct bytes json)
{
    const char *path =
        text_format(encoder->pool, "%s.%s", parent.path, words_printable(encoder->pool, name));
    return (struct sample_value){json, path, parent.depth + 1};
}

struct sample_value encoder_item(struct message_encoder *encoder,
                                 struct sample_value parent,
                                 uint32_t index,
                                 struct bytes json)
{
    const char *path = text_format(encoder->pool, "%s[%" PRIu32 "]", parent.path, index);
    return (struct sample_value){json, path, parent.depth + 1};
}

const struct message_type *encoder_type(const struct message_schema *schema, const char *name)
{
    const struct message_type *type = schema->types;
    while (type != NULL && strcmp(type->name, name) != 0) {
        type = type->next;
    }
    return type;
}

void encoder_define(struct text_pool *pool, struct message_schema *schema, struct message_type type)
{
    type.next = schema->types;
    schema->types = memcpy(text_memory(pool, 1, sizeof type), &type, sizeof type);
}

void encoder_varint(struct message_encoder *encoder, uint64_t number)
{
    (void)varint_put(buffer_extend(&encoder->out, varint_size(number)), number);
}

void encoder_zigzag(struct message_encoder *encoder, int64_t number)
{
    encoder_varint(encoder, (uint64_t)number << 1 ^ (number < 0 ? UINT64_MAX : 0));
}

void encoder_fixed(struct message_encoder *encoder, uint64_t number, bool is_wide)
{
    for (uint32_t shift = 0; shift < (is_wide ? 64u : 32u); shift += 8) {
        *BUFFER_ADD(&encoder->out, uint8_t) = (uint8_t)(number >> shift);
    }
}

bool encoder_refuse(struct message_encoder *encoder, struct sample_value value, const char *allowed)
{
    encoder->problem_or_null =
        text_format(encoder->pool,
                    "%s is %s; allowed: %s",
                    value.path,
                    value.json.size == 0 ? "missing" : words_printable(encoder->pool, value.json),
                    allowed);
    return false;
}

bool encoder_step(struct message_encoder *encoder, struct sample_value value)
{
    if (value.depth > ENCODER_DEPTH_MAX || ++encoder->steps > STEPS_MAX) {
        encoder->steps = STEPS_MAX;
        encoder->problem_or_null = "it has more than 100 levels or 200,000 values";
        return false;
    }
    return true;
}

bool encoder_boolean(struct message_encoder *encoder, struct sample_value value)
{
    const bool is_true = words_equal(value.json, "true");
    encoder_varint(encoder, is_true);
    return is_true || words_equal(value.json, "false") ||
           encoder_refuse(encoder, value, "true or false");
}

bool encoder_real(struct message_encoder *encoder, struct sample_value value, bool is_wide)
{
    const bool is_special = words_contain("\"NaN\" \"Infinity\" \"-Infinity\"", value.json);
    const struct bytes raw = span_raw(value.json);
    const bool is_quoted = encoder->schema->format == MESSAGE_PROTOBUF &&
                           span_is(value.json, '"') && span_parse(raw).size > 0;
    const char *text = text_copy(encoder->pool, is_special || is_quoted ? raw : value.json);
    char *end = NULL;
    const double wide = strtod(text, &end);
    if (end == text || *end != '\0' ||
        (!is_special && fabs(wide) > (is_wide ? DBL_MAX : (double)FLT_MAX))) {
        return encoder_refuse(encoder, value, is_wide ? "a double" : "a float");
    }
    uint64_t bits = 0;
    memcpy(&bits, &wide, sizeof bits);
    if (!is_wide) {
        const float narrow = (float)wide;
        uint32_t narrow_bits = 0;
        memcpy(&narrow_bits, &narrow, sizeof narrow_bits);
        bits = narrow_bits;
    }
    encoder_fixed(encoder, bits, is_wide);
    return true;
}
