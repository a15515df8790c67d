/* Operations on a message, driven by its table. Size, encoding and digest share one walk, which keeps a
 * frame per nesting level, so they see the fields in the same order. Comparison recurses, at most
 * PORT_NESTING_MAX deep. Decoding and cloning have code of their own (sinks/port/code.h). */
#include "sinks/port/port.h"

#include "sinks/base/check.h"
#include "sinks/base/digest.h"
#include "sinks/port/block.h"
#include "sinks/port/code.h"
#include "sinks/port/fields.h"
#include "sinks/port/unrolled.h"

#include <string.h>

/* --- walking ----------------------------------------------------------------------------------- */

enum walk_kind {
    WALK_END = 0,
    WALK_FIELD, /* any field but a message or a list of messages; also one that is absent */
    WALK_ENTER, /* a message, or one of a list */
    WALK_LEAVE,
    WALK_ABSENT, /* passed a message that is not there, or an empty list */
};

struct walk_frame {
    const struct port_field *next;
    const struct port_field *end;
    const uint8_t *value;
    uint32_t item; /* of the list at next */
};

struct walk {
    const struct port_field *field; /* what FIELD and ENTER are about */
    uint32_t item;                  /* ENTER: the how manieth of a list, from 1 */
    uint32_t depth;
    struct walk_frame at; /* the innermost message */
    struct walk_frame parents[PORT_NESTING_MAX];
};

static inline struct walk_frame frame_of(const struct port_message *message, const void *value)
{
    return (struct walk_frame){message->fields, message->fields + message->field_count, value, 0};
}

static inline void
walk_init(struct walk *walk, const struct port_message *message, const void *value)
{
    walk->field = NULL;
    walk->item = 0;
    walk->depth = 0;
    walk->at = frame_of(message, value);
}

/* Pass the next field and return it; NULL when a message, a list of them or the end comes next. */
static inline const struct port_field *walk_field(struct walk *walk)
{
    const struct port_field *field = walk->at.next;
    if (field == walk->at.end || field_is_nested(field)) {
        return NULL;
    }
    walk->at.next++;
    return field;
}

/* The next message of the list that the walk is at, and past the list with its last one. */
static inline const void *take_item(struct walk *walk)
{
    struct walk_frame *at = &walk->at;
    const struct port_list list = field_list(at->next, at->value);
    const void *message = at->item < list.count ? list.items[at->item] : NULL;
    at->item++;
    walk->item = at->item;
    if (at->item >= list.count) {
        at->item = 0;
        at->next++;
    }
    return message;
}

static inline const void *take_message(struct walk *walk)
{
    if (walk->at.next->type == PORT_LIST) {
        return take_item(walk);
    }
    walk->at.next++;
    return field_message(walk->field, walk->at.value);
}

/* After walk_field gave NULL: enter the next message, leave this one, or pass what is absent. */
static inline enum walk_kind walk_turn(struct walk *walk)
{
    if (walk->at.next == walk->at.end) {
        if (walk->depth == 0) {
            return WALK_END;
        }
        walk->depth--;
        walk->at = walk->parents[walk->depth];
        return WALK_LEAVE;
    }
    walk->field = walk->at.next;
    const void *message = take_message(walk);
    if (message == NULL) {
        return WALK_ABSENT;
    }
    CHECK(walk->depth < PORT_NESTING_MAX);
    walk->parents[walk->depth] = walk->at;
    walk->depth++;
    walk->at = frame_of(walk->field->message, message);
    return WALK_ENTER;
}

/* One step of any kind but WALK_ABSENT. */
static enum walk_kind walk_next(struct walk *walk)
{
    enum walk_kind kind = WALK_ABSENT;
    while (kind == WALK_ABSENT) {
        const struct port_field *field = walk_field(walk);
        if (field != NULL) {
            walk->field = field;
            return WALK_FIELD;
        }
        kind = walk_turn(walk);
    }
    return kind;
}

/* --- encoding ---------------------------------------------------------------------------------- */

static size_t delimited_size(const struct port_field *field, size_t size)
{
    return varint_size(field_tag(field)) + varint_size(size) + size;
}

static uint64_t wire_number(const struct port_field *field, const uint8_t *item)
{
    const uint64_t number = item_scalar(field, item);
    return field_is_zigzag(field) ? number << 1 ^ (0 - (number >> 63)) : number;
}

static size_t numbers_size(const struct port_field *field, struct field_items items)
{
    if (field_layout(field).wire != PORT_WIRE_VARINT) {
        return (size_t)items.count * field_layout(field).size;
    }
    size_t size = 0;
    for (uint32_t i = 0; i < items.count; i++) {
        size += varint_size(wire_number(field, field_item(field, items, i)));
    }
    return size;
}

size_t port_field_encoded_size(const struct port_field *field, const uint8_t *value)
{
    const struct field_items items = field_items(field, value);
    if (items.count == 0) {
        return 0;
    }
    if (field->flags == PORT_FLAG_UNKNOWN) {
        return item_bytes(items.data).size;
    }
    if (field_is_scalar(field)) {
        const size_t size = numbers_size(field, items);
        return field_is_repeated(field) ? delimited_size(field, size)
                                        : varint_size(field_tag(field)) + size;
    }
    size_t size = 0;
    for (uint32_t i = 0; i < items.count; i++) {
        size += delimited_size(field, item_bytes(field_item(field, items, i)).size);
    }
    return size;
}

size_t port_encoded_size(const struct port_message *message, const void *value)
{
    if (message->is_unrolled) {
        return unrolled_of(message)->encoded_size(value);
    }
    struct walk walk;
    size_t sizes[PORT_FRAMES_MAX];
    const struct port_field *entered[PORT_FRAMES_MAX];
    walk_init(&walk, message, value);
    sizes[0] = 0;
    for (;;) {
        switch (walk_next(&walk)) {
        case WALK_END:
            return sizes[0];
        case WALK_FIELD:
            sizes[walk.depth] += port_field_encoded_size(walk.field, walk.at.value);
            break;
        case WALK_ENTER:
            sizes[walk.depth] = 0;
            entered[walk.depth] = walk.field;
            break;
        case WALK_LEAVE:
            sizes[walk.depth] += delimited_size(entered[walk.depth + 1], sizes[walk.depth + 1]);
            break;
        case WALK_ABSENT:
            UNREACHABLE();
        }
    }
}

static void
write_delimited(const struct port_field *field, struct bytes value, struct byte_writer *writer)
{
    byte_writer_varint(writer, field_tag(field));
    byte_writer_varint(writer, value.size);
    byte_writer_bytes(writer, value);
}

static void
write_numbers(const struct port_field *field, struct field_items items, struct byte_writer *writer)
{
    const uint8_t wire = field_layout(field).wire;
    byte_writer_varint(writer, field_tag(field));
    if (field_is_repeated(field)) {
        byte_writer_varint(writer, numbers_size(field, items));
    }
    for (uint32_t i = 0; i < items.count; i++) {
        const uint64_t number = wire_number(field, field_item(field, items, i));
        if (wire == PORT_WIRE_VARINT) {
            byte_writer_varint(writer, number);
        } else if (wire == PORT_WIRE_FIXED64) {
            byte_writer_u64_le(writer, number);
        } else {
            byte_writer_u32_le(writer, (uint32_t)number);
        }
    }
}

static void
write_field(const struct port_field *field, const uint8_t *value, struct byte_writer *writer)
{
    const struct field_items items = field_items(field, value);
    if (items.count == 0) {
        return;
    }
    if (field->flags == PORT_FLAG_UNKNOWN) {
        byte_writer_bytes(writer, item_bytes(items.data));
    } else if (field_is_scalar(field)) {
        write_numbers(field, items, writer);
    } else {
        for (uint32_t i = 0; i < items.count; i++) {
            write_delimited(field, item_bytes(field_item(field, items, i)), writer);
        }
    }
}

uint8_t *port_field_encode(const struct port_field *field, const uint8_t *value, uint8_t *out)
{
    struct byte_writer writer;
    byte_writer_init(&writer, out, port_field_encoded_size(field, value));
    write_field(field, value, &writer);
    return out + writer.size;
}

/* Most lengths take one byte, so the content is written first and moved if it needs more. */
uint8_t *port_nested_encode(const struct port_message *message, const void *value, uint8_t *out)
{
    size_t size = 0;
    if (LIKELY(message->is_unrolled)) {
        size = (size_t)(unrolled_of(message)->encode(value, out + 1) - (out + 1));
    } else {
        struct byte_writer writer;
        size = port_encoded_size(message, value);
        byte_writer_init(&writer, out + 1, size);
        port_encode(message, value, &writer);
    }
    if (varint_size(size) > 1) {
        memmove(out + varint_size(size), out + 1, size);
    }
    return varint_put(out, size) + size;
}

void port_encode(const struct port_message *message, const void *value, struct byte_writer *writer)
{
    uint8_t *place = message->is_unrolled && writer->capacity > 0
                         ? byte_writer_place(writer, port_encoded_size(message, value))
                         : NULL;
    if (place != NULL) {
        (void)unrolled_of(message)->encode(value, place);
        return;
    }
    struct walk walk;
    walk_init(&walk, message, value);
    for (;;) {
        switch (walk_next(&walk)) {
        case WALK_END:
            return;
        case WALK_FIELD:
            write_field(walk.field, walk.at.value, writer);
            break;
        case WALK_ENTER:
            byte_writer_varint(writer, field_tag(walk.field));
            byte_writer_varint(writer, port_encoded_size(walk.field->message, walk.at.value));
            break;
        case WALK_LEAVE:
            break;
        case WALK_ABSENT:
            UNREACHABLE();
        }
    }
}

/* --- clone ------------------------------------------------------------------------------------- */

size_t port_clone_size(const struct port_message *message, const void *value)
{
    return message->code != NULL ? message->code->size(value) : port_table_size(message, value);
}

static inline void *
finish_clone(const struct cloning *to, size_t memory_size, uint64_t *digest_or_null)
{
    if (digest_or_null != NULL) {
        const struct bytes bytes = {to->block.memory + to->block.bytes_start,
                                    memory_size - to->block.bytes_start};
        *digest_or_null = digest_fold(to->digest, bytes.size == 0 ? 0 : digest_bytes(bytes));
    }
    return to->block.memory;
}

void *port_clone_into(const struct port_message *message,
                      const void *value,
                      void *memory,
                      size_t memory_size,
                      uint64_t *digest_or_null)
{
    struct cloning to = {.block = block_of(memory, memory_size)};
    if (message->code == NULL) {
        (void)port_table_clone(&to, message, value);
    } else {
        message->code->clone(&to, value, block_struct(&to.block, message->size));
    }
    return finish_clone(&to, memory_size, digest_or_null);
}

/* --- equality and digest ----------------------------------------------------------------------- */

static bool field_equal(const struct port_field *field, const uint8_t *a, const uint8_t *b)
{
    if (field->flags == 0 && field->type != PORT_TEXTS) {
        return field_is_scalar(field) ? field_scalar(field, a) == field_scalar(field, b)
                                      : bytes_equal(field_bytes(field, a), field_bytes(field, b));
    }
    const struct field_items items_a = field_items(field, a);
    const struct field_items items_b = field_items(field, b);
    bool equal = items_a.count == items_b.count;
    for (uint32_t i = 0; equal && i < items_a.count; i++) {
        const uint8_t *item_a = field_item(field, items_a, i);
        const uint8_t *item_b = field_item(field, items_b, i);
        equal = field_is_scalar(field) ? item_scalar(field, item_a) == item_scalar(field, item_b)
                                       : bytes_equal(item_bytes(item_a), item_bytes(item_b));
    }
    return equal;
}

/* NOLINTBEGIN(misc-no-recursion): at most PORT_NESTING_MAX deep */
static bool
message_equal(const struct port_message *message, const void *a, const void *b, uint32_t depth)
{
    if (a == NULL || b == NULL) {
        return a == b;
    }
    CHECK(depth <= PORT_NESTING_MAX);
    bool equal = true;
    for (uint16_t i = 0; equal && i < message->field_count; i++) {
        const struct port_field *field = &message->fields[i];
        if (field->type == PORT_MESSAGE) {
            equal = message_equal(
                field->message, field_message(field, a), field_message(field, b), depth + 1);
        } else if (field->type == PORT_LIST) {
            const struct port_list list_a = field_list(field, a);
            const struct port_list list_b = field_list(field, b);
            equal = list_a.count == list_b.count;
            for (uint32_t j = 0; equal && j < list_a.count; j++) {
                equal = message_equal(field->message, list_a.items[j], list_b.items[j], depth + 1);
            }
        } else {
            equal = field_equal(field, a, b);
        }
    }
    return equal;
}
/* NOLINTEND(misc-no-recursion) */

bool port_equal(const struct port_message *message, const void *a, const void *b)
{
    return message_equal(message, a, b, 0);
}

static inline uint64_t
fold_field(uint64_t digest, const struct port_field *field, const uint8_t *value)
{
    const struct field_items items = field_items(field, value);
    for (uint32_t i = 0; i < items.count; i++) {
        const uint8_t *item = field_item(field, items, i);
        const uint64_t content =
            field_is_scalar(field) ? item_scalar(field, item) : digest_bytes(item_bytes(item));
        digest = digest_fold(digest_fold(digest, field->number), content);
    }
    return digest;
}

uint64_t port_digest(const struct port_message *message, const void *value)
{
    uint64_t digest = 0;
    struct walk walk;
    enum walk_kind kind = WALK_ENTER;
    walk_init(&walk, message, value);
    while (kind != WALK_END) {
        const struct port_field *field = walk_field(&walk);
        if (field != NULL) {
            digest = fold_field(digest, field, walk.at.value);
            continue;
        }
        kind = walk_turn(&walk);
        if (kind == WALK_ENTER) {
            digest = digest_fold(digest, (uint64_t)walk.field->number << 32 | WALK_ENTER);
        } else if (kind == WALK_LEAVE) {
            digest = digest_fold(digest, UINT64_C(1) << 63 | WALK_LEAVE);
        }
    }
    return digest;
}
