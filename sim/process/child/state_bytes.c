#include "sim/process/child/state_bytes.h"

#include <string.h>

#define FOLDER_MARK "\x01sinkproof's temporary folder\x01"

static struct bytes
replaced(struct text_pool *pool, struct bytes data, const char *from_text, const char *to_text)
{
    const struct bytes from = bytes_of_text(from_text);
    struct buffer result = {0};
    size_t copied = 0;
    for (size_t at = 0; from.size > 0 && at + from.size <= data.size; at++) {
        if (at >= copied && data.data[at] == from.data[0] &&
            memcmp(data.data + at, from.data, from.size) == 0) {
            buffer_append(&result, (struct bytes){data.data + copied, at - copied});
            buffer_append(&result, bytes_of_text(to_text));
            copied = at + from.size;
        }
    }
    if (copied == 0) {
        return data;
    }
    buffer_append(&result, (struct bytes){data.data + copied, data.size - copied});
    const struct bytes kept = {
        memcpy(text_memory(pool, result.size + 1, 1), result.data, result.size), result.size};
    buffer_fini(&result);
    return kept;
}

struct bytes
state_bytes_from_child(struct text_pool *pool, const struct guest *child, struct bytes data)
{
    return replaced(pool, data, child->folder.path, FOLDER_MARK);
}

struct bytes
state_bytes_for_child(struct text_pool *pool, const struct guest *child, struct bytes data)
{
    return replaced(pool, data, FOLDER_MARK, child->folder.path);
}
