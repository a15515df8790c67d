#include "models/wire/json_text.h"

#include <string.h>

struct bytes json_compact(struct bytes text, uint8_t *room)
{
    size_t size = 0;
    for (size_t at = 0, end = 0; at < text.size; at = end) {
        end = text.data[at] == '"' ? span_string_end(text, at) : at + 1;
        if (text.data[at] > ' ') {
            memcpy(room + size, text.data + at, end - at);
            size += end - at;
        }
    }
    return (struct bytes){room, size};
}

struct bytes json_row_field(struct bytes row, const char *path)
{
    struct bytes found = span_member(row, path);
    for (const char *dot = strchr(path, '.'); found.size == 0 && dot != NULL;
         dot = strchr(path, '.')) {
        row = span_member_named(row, (struct bytes){(const uint8_t *)path, (size_t)(dot - path)});
        path = dot + 1;
        found = span_member(row, path);
    }
    return found;
}
