#include "models/wire/frames/protocol.h"

#include "sim/core/link/call_site.h"
#include "sim/os/words.h"

#include <ctype.h>

#define DIGITS_MAX 15u

enum {
    CLASS_KIND = 3, /* an enum request_kind */
    CLASS_TWO_PHASE = 4,
    CLASS_KNOWN = 8,
};

const struct protocol *protocol_named(struct bytes name)
{
    static const struct protocol *const all[] = {&protocol_http,
                                                 &protocol_mongodb,
                                                 &protocol_mysql,
                                                 &protocol_opensearch,
                                                 &protocol_elasticsearch,
                                                 &protocol_postgres,
                                                 &protocol_resp};
    for (size_t i = 0; i < ARRAY_COUNT(all); i++) {
        if (words_equal(name, all[i]->name)) {
            return all[i];
        }
    }
    return NULL;
}

void framer_next(struct framer *framer, enum frame last)
{
    *framer = (struct framer){.count = framer->count + (last == FRAME_WHOLE ? 1 : 0),
                              .is_simple = framer->is_simple};
}

static bool has_at(struct bytes text, size_t at, const char *word, size_t size)
{
    size_t same = 0;
    while (same < size && at + same < text.size &&
           tolower(text.data[at + same]) == tolower((unsigned char)word[same])) {
        same++;
    }
    return same == size;
}

size_t frame_find(struct bytes text, const char *word)
{
    const size_t size = strlen(word);
    size_t at = 0;
    while (at < text.size && !has_at(text, at, word, size)) {
        at++;
    }
    return at;
}

/* Also past SQL's comments, in which frameworks name the caller. */
static struct bytes after_blanks(struct bytes text)
{
    while (text.size > 0) {
        const size_t size = isspace(text.data[0])      ? 1
                            : has_at(text, 0, "/*", 2) ? frame_find(text, "*/") + 2
                            : has_at(text, 0, "--", 2) ? frame_find(text, "\n")
                                                       : 0;
        if (size == 0) {
            break;
        }
        text = frame_from(text, size);
    }
    return text;
}

bool frame_skip_words(struct bytes *text, const char *words)
{
    struct bytes rest = *text;
    for (struct bytes list = bytes_of_text(words); list.size > 0;) {
        const struct bytes word = words_split(&list, ' ');
        rest = after_blanks(rest);
        if (!has_at(rest, 0, (const char *)word.data, word.size) ||
            (rest.size > word.size &&
             (isalnum(rest.data[word.size]) || rest.data[word.size] == '_'))) {
            return false;
        }
        rest = frame_from(rest, word.size);
    }
    *text = rest;
    return true;
}

struct bytes
frame_replace(struct text_pool *pool, struct bytes text, const char *old, const char *new)
{
    struct buffer changed = {0};
    for (size_t at = frame_find(text, old); at < text.size; at = frame_find(text, old)) {
        buffer_append(&changed, (struct bytes){text.data, at});
        buffer_append(&changed, bytes_of_text(new));
        text = frame_from(text, at + strlen(old));
    }
    buffer_append(&changed, text);
    return frame_keep(pool, &changed);
}

struct bytes frame_keep(struct text_pool *pool, struct buffer *buffer)
{
    const struct bytes kept = {(const uint8_t *)text_copy(pool, buffer_bytes(buffer)),
                               buffer->size};
    buffer_fini(buffer);
    return kept;
}

struct item_list frame_keep_items(struct text_pool *pool, struct buffer *items)
{
    const uint32_t count = BUFFER_COUNT(items, struct item);
    const struct item_list list = {.items = text_memory(pool, count + 1, sizeof(struct item)),
                                   .count = count};
    for (uint32_t i = 0; i < count; i++) {
        list.items[i] = *BUFFER_AT(items, struct item, i);
    }
    buffer_fini(items);
    return list;
}

bool frame_number(struct bytes digits, unsigned base, uint64_t *number)
{
    static const char all[] = "0123456789abcdef";
    bool is_number = digits.size > 0 && digits.size <= DIGITS_MAX;
    *number = 0;
    for (size_t i = 0; is_number && i < digits.size; i++) {
        const char *digit = memchr(all, tolower(digits.data[i]), base);
        is_number = digit != NULL;
        *number = *number * base + (is_number ? (uint64_t)(digit - all) : 0);
    }
    return is_number;
}

void exchange_fail(struct exchange *exchange,
                   enum port_code code,
                   const char *name,
                   struct bytes why)
{
    if (exchange->error != PORT_OK) {
        return;
    }
    exchange->error = code;
    memset(exchange->result, 0, sizeof(exchange->result));
    struct byte_writer writer;
    byte_writer_init(&writer, (uint8_t *)exchange->result, sizeof(exchange->result) - 1);
    byte_writer_text(&writer, name);
    byte_writer_text(&writer, why.size > 0 ? ": " : "");
    words_print_start(why, &writer);
}

uint8_t sql_class_of(struct bytes statement)
{
    static const struct {
        const char *words;
        uint8_t class;
    } starts[] = {
        {"insert", REQUEST_WRITE},
        {"update", REQUEST_WRITE},
        {"delete", REQUEST_WRITE},
        {"replace", REQUEST_WRITE},
        {"merge", REQUEST_WRITE},
        {"copy", REQUEST_WRITE},
        {"commit prepared", REQUEST_COMMIT | CLASS_TWO_PHASE},
        {"prepare transaction", REQUEST_COMMIT | CLASS_TWO_PHASE},
        {"rollback prepared", REQUEST_ROLLBACK | CLASS_TWO_PHASE},
        {"xa commit", REQUEST_COMMIT | CLASS_TWO_PHASE},
        {"xa prepare", REQUEST_COMMIT | CLASS_TWO_PHASE},
        {"xa rollback", REQUEST_ROLLBACK | CLASS_TWO_PHASE},
        {"commit", REQUEST_COMMIT},
        {"rollback to", REQUEST_OTHER},
        {"rollback", REQUEST_ROLLBACK},
    };
    for (size_t i = 0; i < ARRAY_COUNT(starts); i++) {
        if (frame_skip_words(&statement, starts[i].words)) {
            return starts[i].class | CLASS_KNOWN;
        }
    }
    return CLASS_KNOWN;
}

void sql_class_apply(uint8_t class, struct exchange *exchange)
{
    const enum request_kind kind = (enum request_kind)(class & CLASS_KIND);
    exchange->kind = kind == REQUEST_OTHER ? exchange->kind : kind;
    exchange->is_two_phase |= (class & CLASS_TWO_PHASE) != 0;
}

void exchange_add_call(struct exchange *exchange, enum sql_call call)
{
    exchange->sql_call = call > exchange->sql_call ? call : exchange->sql_call;
    exchange->call = sql_call_name(exchange->sql_call);
    exchange->place = sql_call_place(exchange->sql_call);
}

uint32_t exchange_see_statement(struct exchange *exchange, struct bytes text, char name_quote)
{
    const struct sql_shape shape = sql_shape_of_write(text, name_quote);
    exchange->seen = exchange->seen.text[0] == '\0' ? shape : exchange->seen;
    return call_site_number(shape.text);
}
