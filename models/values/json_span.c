/* A validating scanner finds the end of a value. A faster one skips values that nobody reads. */
#include "models/values/json_span.h"

#include "models/values/scan.h"

#include <stdio.h>
#include <string.h>

static bool take_hex(struct bytes *rest, uint32_t *code)
{
    *code = 0;
    for (uint32_t i = 0; i < 4; i++) {
        const uint32_t digit = scan_any(rest, "0123456789abcdefABCDEF");
        if (digit == 0) {
            return false;
        }
        *code = *code * 16 + (digit <= '9' ? digit - '0' : (digit | 32) - 'a' + 10);
    }
    return true;
}

/* What follows a backslash. */
static bool take_escape(struct bytes *rest, uint32_t *code)
{
    static const char letters[] = "\"\\/bfnrt";
    static const char meanings[] = "\"\\/\b\f\n\r\t";
    const uint8_t letter = scan_any(rest, letters);
    if (letter != 0) {
        *code = (uint8_t)meanings[strchr(letters, letter) - letters];
        return true;
    }
    if (!scan_text(rest, "u") || !take_hex(rest, code)) {
        return false;
    }
    if (*code < 0xd800 || *code > 0xdfff) {
        return true;
    }
    uint32_t low = 0;
    const bool is_pair = *code < 0xdc00 && scan_text(rest, "\\u") && take_hex(rest, &low) &&
                         low >= 0xdc00 && low <= 0xdfff;
    *code = 0x10000 + ((*code & 0x3ff) << 10 | (low & 0x3ff));
    return is_pair;
}

/* Take whole words off *rest while they have no quote, backslash or control character. */
static struct bytes take_plain_words(struct bytes *rest)
{
    const uint64_t ones = UINT64_MAX / 0xff;
    size_t size = 0;
    for (uint64_t word = 0; rest->size - size >= sizeof(word); size += sizeof(word)) {
        memcpy(&word, rest->data + size, sizeof(word));
        /* Of bytes below 0x80, only those that are looked for borrow in a subtraction. */
        const uint64_t borrows =
            ((word ^ ones * '"') - ones) | ((word ^ ones * '\\') - ones) | (word - ones * ' ');
        if ((borrows & ~word & ones * 0x80) != 0) {
            break;
        }
    }
    return scan_bytes(rest, size);
}

static bool skip_string(struct bytes *rest)
{
    bool ok = scan_text(rest, "\"");
    while (ok && rest->size > 0) {
        if (take_plain_words(rest).size > 0) {
            continue;
        }
        const uint8_t byte = scan_bytes(rest, 1).data[0];
        uint32_t code = 0;
        if (byte == '"') {
            return true;
        }
        ok = byte == '\\' ? take_escape(rest, &code) : byte >= ' ';
    }
    return false;
}

static bool skip_number(struct bytes *rest)
{
    (void)scan_text(rest, "-");
    if ((!scan_text(rest, "0") && scan_digits(rest).size == 0) ||
        (scan_text(rest, ".") && scan_digits(rest).size == 0)) {
        return false;
    }
    if (scan_any(rest, "eE") == 0) {
        return true;
    }
    (void)scan_sign(rest);
    return scan_digits(rest).size > 0;
}

static bool take_token(struct bytes *rest, const char *token)
{
    scan_spaces(rest);
    return scan_text(rest, token);
}

/* NOLINTNEXTLINE(misc-no-recursion): depth stops at SPAN_DEPTH_MAX */
static bool skip_value(struct bytes *rest, uint32_t depth)
{
    scan_spaces(rest);
    if (span_is(*rest, '"')) {
        return skip_string(rest);
    }
    const uint8_t open = scan_any(rest, "[{");
    if (open == 0) {
        return scan_text(rest, "null") || scan_text(rest, "true") || scan_text(rest, "false") ||
               skip_number(rest);
    }
    const char *close = open == '[' ? "]" : "}";
    if (depth == SPAN_DEPTH_MAX || take_token(rest, close)) {
        return depth < SPAN_DEPTH_MAX;
    }
    do {
        scan_spaces(rest);
        if ((open == '{' && !(skip_string(rest) && take_token(rest, ":"))) ||
            !skip_value(rest, depth + 1)) {
            return false;
        }
    } while (take_token(rest, ","));
    return take_token(rest, close);
}

static bool take_value(struct bytes *rest, struct bytes *value)
{
    scan_spaces(rest);
    *value = *rest;
    const bool ok = skip_value(rest, 0);
    value->size -= rest->size;
    scan_spaces(rest);
    return ok;
}

struct bytes span_parse(struct bytes text)
{
    struct bytes value = {0};
    const bool ok = bytes_is_utf8(text) && take_value(&text, &value) && text.size == 0;
    return ok ? value : (struct bytes){0};
}

bool span_next_item(struct bytes *rest, struct bytes *item)
{
    return scan_any(rest, "[,") != 0 && take_value(rest, item);
}

bool span_next_member(struct bytes *rest, struct bytes *key, struct bytes *value)
{
    return scan_any(rest, "{,") != 0 && take_value(rest, key) && scan_text(rest, ":") &&
           take_value(rest, value);
}

struct bytes span_raw(struct bytes value)
{
    return span_is(value, '"') ? (struct bytes){value.data + 1, value.size - 2} : (struct bytes){0};
}

static void put_utf8(uint32_t code, struct byte_writer *writer)
{
    static const uint8_t leads[] = {0, 0xc0, 0xe0, 0xf0};
    uint32_t more = (uint32_t)(code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
    byte_writer_u8(writer, (uint8_t)(leads[more] | code >> 6 * more));
    for (; more > 0; more--) {
        byte_writer_u8(writer, (uint8_t)(0x80 | (code >> 6 * (more - 1) & 0x3f)));
    }
}

/* One escape or one byte. */
static void take_character(struct bytes *rest, struct byte_writer *writer)
{
    uint32_t code = 0;
    if (scan_text(rest, "\\") && take_escape(rest, &code)) {
        put_utf8(code, writer);
    } else {
        byte_writer_bytes(writer, scan_bytes(rest, 1));
    }
}

void span_unescape(struct bytes string, struct byte_writer *writer)
{
    for (struct bytes rest = span_raw(string); rest.size > 0;) {
        const struct bytes plain = take_plain_words(&rest);
        if (plain.size > 0) {
            byte_writer_bytes(writer, plain);
        } else {
            take_character(&rest, writer);
        }
    }
}

/* Whether a string has these characters, however it escapes them. The text may also be the raw name of a member. */
static bool spells(struct bytes string, struct bytes text)
{
    struct bytes rest = span_raw(string);
    const bool is_equal = bytes_equal(rest, text);
    if (is_equal || rest.size == 0 || memchr(rest.data, '\\', rest.size) == NULL) {
        return is_equal;
    }
    while (rest.size > 0) {
        uint8_t character[4];
        struct byte_writer writer = {.data = character, .capacity = sizeof(character)};
        take_character(&rest, &writer);
        if (writer.size > text.size ||
            !bytes_equal(scan_bytes(&text, writer.size), byte_writer_view(&writer))) {
            return false;
        }
    }
    return text.size == 0;
}

size_t span_string_end(struct bytes text, size_t quote)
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

size_t span_value_end(struct bytes text, size_t at)
{
    for (size_t depth = 0; at < text.size;) {
        const uint8_t byte = text.data[at];
        const bool closes = byte == '}' || byte == ']';
        if (depth == 0 && (closes || byte == ',')) {
            break;
        }
        depth += byte == '{' || byte == '[' ? 1 : 0;
        at = byte == '"' ? span_string_end(text, at) : at + 1;
        if (closes && --depth == 0) {
            break;
        }
    }
    return at;
}

struct bytes span_member_named(struct bytes object, struct bytes key)
{
    struct bytes name = {0};
    struct bytes value = {0};
    while (scan_any(&object, "{,") != 0 && take_value(&object, &name) && scan_text(&object, ":")) {
        if (spells(name, key)) {
            return take_value(&object, &value) ? value : (struct bytes){0};
        }
        (void)scan_bytes(&object, span_value_end(object, 0));
        scan_spaces(&object);
    }
    return (struct bytes){0};
}

struct bytes span_member(struct bytes object, const char *key)
{
    return span_member_named(object, bytes_of_text(key));
}

void span_quote(struct bytes text, struct byte_writer *writer)
{
    byte_writer_u8(writer, '"');
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        if (byte < ' ' || byte == 0x7f) {
            char escape[8];
            (void)snprintf(escape, sizeof(escape), "\\u%04x", byte);
            byte_writer_text(writer, escape);
            continue;
        }
        if (byte == '"' || byte == '\\') {
            byte_writer_u8(writer, '\\');
        }
        byte_writer_u8(writer, byte);
    }
    byte_writer_u8(writer, '"');
}
