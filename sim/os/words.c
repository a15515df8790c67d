/* Splitting and quoting of the text that clients send. */
#include "sim/os/words.h"

#include "sim/os/escape.h"

#define PRINTABLE_MAX 300u
#define START_MAX     60u

struct bytes words_split(struct bytes *rest, char separator)
{
    const struct bytes all = *rest;
    const uint8_t *at = all.size == 0 ? NULL : memchr(all.data, separator, all.size);
    if (at == NULL) {
        *rest = (struct bytes){0};
        return all;
    }
    const size_t size = (size_t)(at - all.data);
    *rest = (struct bytes){at + 1, all.size - size - 1};
    return (struct bytes){all.data, size};
}

bool words_skip(struct bytes *text, const char *prefix)
{
    const size_t size = strlen(prefix);
    if (text->size == 0 || text->size < size || memcmp(text->data, prefix, size) != 0) {
        return false;
    }
    *text = (struct bytes){text->data + size, text->size - size};
    return true;
}

struct bytes words_trim(struct bytes text)
{
    while (text.size > 0 && text.data[0] <= ' ') {
        text = (struct bytes){text.data + 1, text.size - 1};
    }
    while (text.size > 0 && text.data[text.size - 1] <= ' ') {
        text.size--;
    }
    return text;
}

size_t words_find(struct bytes whole, struct bytes part, size_t from)
{
    for (size_t at = from; part.size > 0 && at + part.size <= whole.size; at++) {
        const uint8_t *next =
            memchr(whole.data + at, part.data[0], whole.size - part.size - at + 1);
        if (next == NULL) {
            break;
        }
        at = (size_t)(next - whole.data);
        if (memcmp(next, part.data, part.size) == 0) {
            return at;
        }
    }
    return whole.size;
}

bool words_contain(const char *list, struct bytes word)
{
    for (struct bytes rest = bytes_of_text(list); rest.size > 0;) {
        if (bytes_equal(words_split(&rest, ' '), word)) {
            return true;
        }
    }
    return false;
}

bool words_list_has(const char *const *list, const char *text)
{
    while (*list != NULL && strcmp(*list, text) != 0) {
        list++;
    }
    return *list != NULL;
}

bool words_start_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

const char *words_printable(struct text_pool *pool, struct bytes text)
{
    const size_t shown = text.size < PRINTABLE_MAX ? text.size : PRINTABLE_MAX;
    const char *source = text_copy(pool, (struct bytes){text.data, shown});
    char *result = text_memory(pool, shown + 1, sizeof("\\xNN"));
    char *end = result;
    for (size_t at = 0; at < shown;) {
        uint32_t code = 0;
        const size_t size = escape_read_utf8(source + at, &code);
        if (size == 0 || code < ' ' || (code >= 0x7f && code < 0xa0)) {
            end += sprintf(end, "\\x%02x", text.data[at++]);
        } else {
            memcpy(end, source + at, size);
            end += size;
            at += size;
        }
    }
    memset(end, '.', shown < text.size ? 3 : 0);
    return result;
}

void words_print_start(struct bytes text, struct byte_writer *writer)
{
    /* With room for the rest of a character that begins at the last place. */
    char start[START_MAX + 4] = {0};
    for (size_t i = 0; i < text.size && i < sizeof(start) - 1; i++) {
        start[i] = (char)text.data[i];
    }
    size_t at = 0;
    while (at < text.size && at < START_MAX) {
        uint32_t code = 0;
        const size_t size = escape_read_utf8(start + at, &code);
        if (text.data[at] < ' ' || (size > 0 && code >= 0x7f && code < 0xa0)) {
            byte_writer_u8(writer, ' ');
        } else {
            byte_writer_bytes(writer,
                              size > 0 ? (struct bytes){text.data + at, size} : BYTES_LITERAL("?"));
        }
        at += size > 0 ? size : 1;
    }
    byte_writer_text(writer, at < text.size ? "..." : "");
}
