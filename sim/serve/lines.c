#include "sim/serve/lines.h"

#include "sim/os/buffer.h"

void lines_add(struct lines *lines, struct text_pool *pool, const char *text)
{
    if ((lines->count & (lines->count - 1)) == 0) { /* full at each power of two */
        const char **items = text_memory(pool, lines->count * 2 + 1, sizeof(*items));
        lines->items =
            lines->count == 0 ? items : memcpy(items, lines->items, lines->count * sizeof(*items));
    }
    lines->items[lines->count++] = text;
}

bool lines_contain(struct lines lines, const char *text)
{
    for (size_t i = 0; i < lines.count; i++) {
        if (strcmp(lines.items[i], text) == 0) {
            return true;
        }
    }
    return false;
}

const char *lines_join(struct lines lines, struct text_pool *pool, const char *separator)
{
    struct buffer joined = {0};
    for (size_t i = 0; i < lines.count; i++) {
        buffer_append(&joined, bytes_of_text(i == 0 ? "" : separator));
        buffer_append(&joined, bytes_of_text(lines.items[i]));
    }
    const char *text = text_copy(pool, buffer_bytes(&joined));
    buffer_fini(&joined);
    return text;
}
