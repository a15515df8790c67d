/* Evaluates a filter while it parses it: the text is too short to be worth compiling. */
#include "models/pubsub/filter.h"

#include "models/values/scan.h"

struct reader {
    struct bytes rest;
    struct port_list attributes;
    enum port_code code;
    uint8_t text[PUBSUB_FILTER_BYTES_MAX]; /* of the last string */
};

static bool accept(struct reader *reader, const char *text)
{
    scan_spaces(&reader->rest);
    return scan_text(&reader->rest, text);
}

static void require(struct reader *reader, bool holds, enum port_code code)
{
    if (!holds && reader->code == PORT_OK) {
        reader->code = code;
        reader->rest.size = 0;
    }
}

static struct bytes take_string(struct reader *reader)
{
    size_t size = 0;
    require(reader, accept(reader, "\""), PORT_INVALID_ARGUMENT);
    while (reader->rest.size > 0 && reader->rest.data[0] != '"') {
        if (scan_text(&reader->rest, "\\")) {
            reader->text[size] = scan_any(&reader->rest, "\"\\");
            require(reader, reader->text[size++] != 0, PORT_UNIMPLEMENTED);
        } else {
            reader->text[size++] = scan_bytes(&reader->rest, 1).data[0];
        }
    }
    require(reader, scan_text(&reader->rest, "\""), PORT_INVALID_ARGUMENT);
    return (struct bytes){reader->text, size};
}

/* Take a key, and return the value of that attribute or NULL. */
static const struct bytes *take_attribute(struct reader *reader)
{
    struct bytes key = {reader->rest.data, 0};
    while (scan_any(&reader->rest,
                    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-") != 0) {
        key.size++;
    }
    key = key.size > 0 ? key : take_string(reader);
    for (uint32_t i = 0; i < reader->attributes.count; i++) {
        const struct pubsub_message_attributes_entry *entry = reader->attributes.items[i];
        if (bytes_equal(entry->key, key)) {
            return &entry->value;
        }
    }
    return NULL;
}

static bool take_comparison(struct reader *reader)
{
    if (accept(reader, "attributes:")) {
        return take_attribute(reader) != NULL;
    }
    const bool is_prefix = accept(reader, "hasPrefix");
    require(reader,
            (!is_prefix || accept(reader, "(")) && accept(reader, "attributes."),
            PORT_INVALID_ARGUMENT);
    const struct bytes *value = take_attribute(reader);
    const bool negates = !is_prefix && accept(reader, "!=");
    require(reader, negates || accept(reader, is_prefix ? "," : "="), PORT_INVALID_ARGUMENT);
    const struct bytes text = take_string(reader);
    require(reader, !is_prefix || accept(reader, ")"), PORT_INVALID_ARGUMENT);
    const bool fits =
        value != NULL && (is_prefix ? value->size >= text.size : value->size == text.size);
    return (fits && bytes_equal((struct bytes){value->data, text.size}, text)) != negates;
}

/* NOLINTNEXTLINE(misc-no-recursion): a filter has at most 256 bytes. */
static bool take_filter(struct reader *reader)
{
    const char *junction = NULL;
    bool any = false;
    bool all = true;
    do {
        const bool negates = accept(reader, "NOT") || accept(reader, "-");
        const bool is_nested = accept(reader, "(");
        const bool passes = (is_nested ? take_filter(reader) : take_comparison(reader)) != negates;
        require(reader, !is_nested || accept(reader, ")"), PORT_INVALID_ARGUMENT);
        any = any || passes;
        all = all && passes;
        scan_spaces(&reader->rest);
        if (junction == NULL) {
            junction = reader->rest.size > 0 && reader->rest.data[0] == 'O' ? "OR" : "AND";
        }
    } while (accept(reader, junction));
    return junction[0] == 'O' ? any : all;
}

enum port_code pubsub_filter_run(struct bytes filter, struct port_list attributes, bool *passes)
{
    *passes = true;
    if (filter.size == 0 || filter.size > PUBSUB_FILTER_BYTES_MAX) {
        return filter.size == 0 ? PORT_OK : PORT_INVALID_ARGUMENT;
    }
    struct reader reader = {.rest = filter, .attributes = attributes};
    *passes = take_filter(&reader);
    require(&reader, reader.rest.size == 0, PORT_INVALID_ARGUMENT);
    return reader.code;
}
