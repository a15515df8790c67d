/* Code for any message, which the compiler specialises: each function loops over a constant field
 * table, and unrolling that loop leaves straight-line code. Unlike code.h it handles oneofs, presence
 * and recursion. Private to sinks/port; see as_unrolled.def.
 *
 * It decodes only fields that come in table order. Anything else, and packed numbers, unknown fields
 * and maps with several entries, is left to the table-driven decoder. */
#ifndef SINKS_PORT_UNROLLED_H
#define SINKS_PORT_UNROLLED_H

#include "sinks/base/varint.h"
#include "sinks/port/code.h"

/* Other builds than an optimised one by GCC run the same code as loops, which compiles much faster. */
#if defined(__GNUC__) && !defined(__clang__) && defined(__OPTIMIZE__) && !CHECK_SLOW_ON
#    define FLATTENED    __attribute__((flatten))
#    define UNROLL_FULLY _Pragma("GCC unroll 64")
#else
#    define FLATTENED
#    define UNROLL_FULLY
#endif

struct port_unrolled_code {
    struct port_message_code common;
    /* Adds to sum; false if the table must decide. */
    bool (*measure)(struct bytes source, struct checked *sum, uint32_t depth);
    size_t (*encoded_size)(const void *value);
    uint8_t *(*encode)(const void *value, uint8_t *out); /* returns the end */
};

static inline const struct port_unrolled_code *unrolled_of(const struct port_message *message)
{
    return (const struct port_unrolled_code *)message->code;
}

/* Declares `index`. */
#define EACH_FIELD(message)                                                                        \
    UNROLL_FULLY for (uint32_t index = 0; index < (message)->field_count; index++)

/* --- encoding ---------------------------------------------------------------------------------- */

/* By the table, for the fields that are not plain. */
size_t port_field_encoded_size(const struct port_field *field, const uint8_t *value);
uint8_t *port_field_encode(const struct port_field *field, const uint8_t *value, uint8_t *out);

static inline bool is_plain(const struct port_field *field)
{
    if (field_is_scalar(field)) {
        return field_wire(field) == PORT_WIRE_VARINT && !field_is_zigzag(field);
    }
    return field->flags != PORT_FLAG_UNKNOWN;
}

static inline size_t unrolled_encoded_size(const struct port_message *message, const uint8_t *value)
{
    size_t size = 0;
    EACH_FIELD(message)
    {
        const struct port_field *field = &message->fields[index];
        const struct field_items items = field_items(field, value);
        if (!is_plain(field)) {
            size += items.count > 0 ? port_field_encoded_size(field, value) : 0;
            continue;
        }
        for (uint32_t i = 0; i < items.count; i++) {
            const uint8_t *item = field_item(field, items, i);
            size_t content = 0;
            if (field_is_nested(field)) {
                content = field->message->is_unrolled
                              ? unrolled_of(field->message)->encoded_size(item_message(item))
                              : port_encoded_size(field->message, item_message(item));
            } else if (!field_is_scalar(field)) {
                content = item_bytes(item).size;
            }
            size += varint_size(field_tag(field)) + content +
                    varint_size(field_is_scalar(field) ? item_scalar(field, item) : content);
        }
    }
    return size;
}

/* Encode a nested message after its length. */
uint8_t *port_nested_encode(const struct port_message *message, const void *value, uint8_t *out);

static inline uint8_t *
unrolled_encode(const struct port_message *message, const uint8_t *value, uint8_t *out)
{
    EACH_FIELD(message)
    {
        const struct port_field *field = &message->fields[index];
        const struct field_items items = field_items(field, value);
        if (!is_plain(field)) {
            out = items.count > 0 ? port_field_encode(field, value, out) : out;
            continue;
        }
        for (uint32_t i = 0; i < items.count; i++) {
            const uint8_t *item = field_item(field, items, i);
            out = varint_put(out, field_tag(field));
            if (field_is_nested(field)) {
                out = port_nested_encode(field->message, item_message(item), out);
            } else if (field_is_scalar(field)) {
                out = varint_put(out, item_scalar(field, item));
            } else {
                const struct bytes bytes = item_bytes(item);
                out = varint_put(out, bytes.size);
                out = bytes.size == 0 ? out
                                      : (uint8_t *)memcpy(out, bytes.data, bytes.size) + bytes.size;
            }
        }
    }
    return out;
}

/* --- cloning, with the sizes and digests of the table-driven code ------------------------------ */

static inline size_t unrolled_clone_size(const struct port_message *message, const uint8_t *value)
{
    size_t size = block_aligned(message->size);
    EACH_FIELD(message)
    {
        const struct port_field *field = &message->fields[index];
        const struct field_items items = field_items(field, value);
        size += field_is_repeated(field)
                    ? block_aligned((size_t)items.count * field_layout(field).size)
                    : 0;
        for (uint32_t i = 0; i < items.count && !field_is_scalar(field); i++) {
            const uint8_t *item = field_item(field, items, i);
            size += !field_is_nested(field) ? item_bytes(item).size
                    : field->message->is_unrolled
                        ? field->message->code->size(item_message(item))
                        : port_clone_size(field->message, item_message(item));
        }
    }
    return size;
}

/* Mark a field as set with so many values, and return where they go. */
static inline uint8_t *
unrolled_place(struct block *block, const struct port_field *field, uint8_t *value, uint32_t count)
{
    if (field_is_repeated(field)) {
        uint8_t *array = block_struct(block, (size_t)count * field_layout(field).size);
        const struct field_items items = {array, count};
        memcpy(value + field->offset, &items, sizeof(items));
        return array;
    }
    if ((field->flags & PORT_FLAG_PRESENCE) != 0) {
        value[field->offset + field_layout(field).size] = true;
    }
    return value + field->offset;
}

static inline const void *
unrolled_clone_nested(struct cloning *to, const struct port_field *field, const void *value)
{
    const struct port_message *message = field->message;
    void *copy = NULL;
    digest_add(to, field->number, DIGEST_ENTER);
    if (message->is_unrolled) {
        copy = block_struct(&to->block, message->size);
        message->code->clone(to, value, copy);
    } else {
        copy = port_table_clone(to, message, value);
    }
    digest_add(to,
               field->type == PORT_MESSAGE && message_is_flat(message) ? field->number : 0,
               DIGEST_LEAVE);
    return copy;
}

static inline void unrolled_clone(const struct port_message *message,
                                  struct cloning *to,
                                  const uint8_t *value,
                                  uint8_t *copy)
{
    /* cppcheck-suppress ctunullpointer ; it confuses the functions that one macro line defines */
    memset(copy, 0, message->size);
    EACH_FIELD(message)
    {
        const struct port_field *field = &message->fields[index];
        const struct field_items items = field_items(field, value);
        if (items.count == 0) {
            continue;
        }
        uint8_t *place = unrolled_place(&to->block, field, copy, items.count);
        for (uint32_t i = 0; i < items.count; i++, place += field_layout(field).size) {
            const uint8_t *item = field_item(field, items, i);
            if (field_is_nested(field)) {
                const void *nested = unrolled_clone_nested(to, field, item_message(item));
                memcpy(place, &nested, sizeof(nested));
            } else if (field_is_scalar(field)) {
                digest_add(to, field->number, item_scalar(field, item));
                item_set_scalar(field, place, item_scalar(field, item));
            } else {
                const struct bytes bytes = block_copy(&to->block, item_bytes(item));
                digest_add(to, field->number, bytes.size + field_is_repeated(field));
                memcpy(place, &bytes, sizeof(bytes));
            }
        }
    }
}

/* --- decoding ---------------------------------------------------------------------------------- */

/* Take a field's tag if it comes next, has one byte, and no other member of its oneof was read. */
static inline bool
unrolled_accept(struct reading *at, const struct port_field *field, uint32_t *oneofs)
{
    const uint32_t oneof = 1u << (field->flags & PORT_FLAG_ONEOF) >> 1;
    if (!is_plain(field) || field_tag(field) >= 0x80 ||
        (field_is_nested(field) && !field->message->is_unrolled) || at->position == at->end ||
        *at->position != field_tag(field) || (*oneofs & oneof) != 0) {
        return false;
    }
    *oneofs |= oneof;
    at->position++;
    return true;
}

static inline bool may_repeat(const struct port_field *field)
{
    return field_is_repeated(field) && field->flags != PORT_FLAG_MAP;
}

static inline bool unrolled_measure_item(const struct port_field *field,
                                         struct reading *at,
                                         struct checked *sum,
                                         uint32_t depth)
{
    struct bytes content = {0};
    if (field_is_scalar(field)) {
        uint64_t number = 0;
        uint8_t item[sizeof(number)];
        const enum err err = read_varint(at, &number);
        item_set_scalar(field, item, number);
        return err == ERR_OK && item_scalar(field, item) == number;
    }
    sum->structs += field_is_repeated(field) ? block_aligned(field_layout(field).size) : 0;
    if (read_delimited(at, &content) != ERR_OK) {
        return false;
    }
    if (field_is_nested(field)) {
        return depth < PORT_NESTING_MAX &&
               unrolled_of(field->message)->measure(content, sum, depth + 1);
    }
    sum->bytes += content.size;
    return field->type == PORT_BYTES || bytes_is_utf8(content);
}

/* The outermost message returns last, so its fields remain in sum->fields. */
static inline bool unrolled_measure(const struct port_message *message,
                                    struct bytes source,
                                    struct checked *sum,
                                    uint32_t depth)
{
    struct reading at = reading_of(source);
    uint32_t oneofs = 0;
    uint64_t fields = 0;
    sum->structs += block_aligned(message->size);
    EACH_FIELD(message)
    {
        const struct port_field *field = &message->fields[index];
        for (bool more = true; more && unrolled_accept(&at, field, &oneofs);
             more = may_repeat(field)) {
            fields |= UINT64_C(1) << field->number % CHECKED_NUMBER_END;
            if (!unrolled_measure_item(field, &at, sum, depth)) {
                return false;
            }
        }
    }
    sum->fields = fields;
    return at.position == at.end && sum->structs < UINT32_MAX / 4 && sum->bytes < UINT32_MAX / 2;
}

/* How many values of a field follow each other; the first tag has been read. */
static inline uint32_t unrolled_run_length(struct reading at, uint64_t tag)
{
    uint32_t count = 0;
    do {
        (void)next_delimited(&at);
        count++;
    } while (at.position != at.end && *at.position++ == tag);
    return count;
}

static inline void unrolled_build(const struct port_message *message,
                                  struct building *to,
                                  struct bytes source,
                                  uint8_t *value)
{
    struct reading at = reading_of(source);
    uint32_t oneofs = 0;
    /* cppcheck-suppress ctunullpointer ; as in unrolled_clone */
    memset(value, 0, message->size);
    EACH_FIELD(message)
    {
        const struct port_field *field = &message->fields[index];
        if (!unrolled_accept(&at, field, &oneofs)) {
            continue;
        }
        const uint32_t count = may_repeat(field) ? unrolled_run_length(at, field_tag(field)) : 1;
        uint8_t *place = unrolled_place(&to->block, field, value, count);
        for (uint32_t i = 0; i < count; i++, place += field_layout(field).size) {
            at.position += i > 0 ? 1 : 0;
            if (field_is_nested(field)) {
                const void *nested =
                    build_message(to, &at, field->message->size, field->message->code->build);
                memcpy(place, &nested, sizeof(nested));
            } else if (field_is_scalar(field)) {
                item_set_scalar(field, place, next_varint(&at));
            } else {
                const struct bytes bytes = build_bytes(to, &at);
                memcpy(place, &bytes, sizeof(bytes));
            }
        }
    }
    if (at.position != at.end) {
        to->needs_table = true;
    }
}

#endif
