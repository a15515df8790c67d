#include "models/wire/json_text.h"

#include <string.h>

size_t json_string_end(struct bytes text, size_t quote)
{
    for (size_t at = quote + 1; at < text.size; at++) {
        const uint8_t *found = memchr(text.data + at, '"', text.size - at);
        if (found == NULL) {
            break;
        }
        at = (size_t)(found - text.data);
        size_t backslashes = 0;
        while (at - backslashes > quote + 1 && text.data[at - backslashes - 1] == '\\') {
            backslashes++;
        }
        if (backslashes % 2 == 0) {
            return at + 1;
        }
    }
    return text.size;
}

size_t json_value_end(struct bytes text, size_t at)
{
    for (size_t depth = 0; at < text.size;) {
        const uint8_t byte = text.data[at];
        const bool closes = byte == '}' || byte == ']';
        if (depth == 0 && (closes || byte == ',')) {
            break;
        }
        depth += byte == '{' || byte == '[' ? 1 : 0;
        at = byte == '"' ? json_string_end(text, at) : at + 1;
        if (closes && --depth == 0) {
            break;
        }
    }
    return at;
}

struct bytes json_compact(struct bytes text, uint8_t *room)
{
    size_t size = 0;
    for (size_t at = 0, end = 0; at < text.size; at = end) {
        end = text.data[at] == '"' ? json_string_end(text, at) : at + 1;
        if (text.data[at] > ' ') {
            memcpy(room + size, text.data + at, end - at);
            size += end - at;
        }
    }
    return (struct bytes){room, size};
}

static bool spells(struct bytes quoted, struct bytes name)
{
    if (memchr(quoted.data, '\\', quoted.size) == NULL) {
        return bytes_equal((struct bytes){quoted.data + 1, quoted.size - 2}, name);
    }
    json_t *string = json_loadb((const char *)quoted.data, quoted.size, JSON_DECODE_ANY, NULL);
    const bool equal = bytes_equal(json_string_bytes(string), name);
    json_decref(string);
    return equal;
}

static struct bytes member_of(struct bytes value, struct bytes name)
{
    for (size_t at = 1; at + 1 < value.size && value.data[0] == '{';) {
        const size_t colon = json_string_end(value, at);
        const size_t end = json_value_end(value, colon + 1);
        if (spells((struct bytes){value.data + at, colon - at}, name)) {
            return (struct bytes){value.data + colon + 1, end - colon - 1};
        }
        at = end + 1;
    }
    return (struct bytes){0};
}

struct bytes json_row_field(struct bytes row, const char *path)
{
    struct bytes found = member_of(row, bytes_of_text(path));
    for (const char *dot = strchr(path, '.'); found.size == 0 && dot != NULL;
         dot = strchr(path, '.')) {
        row = member_of(row, (struct bytes){(const uint8_t *)path, (size_t)(dot - path)});
        path = dot + 1;
        found = member_of(row, bytes_of_text(path));
    }
    return found;
}
