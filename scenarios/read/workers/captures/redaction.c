#include "scenarios/read/workers/captures/redaction.h"

#include "sim/os/credentials.h"
#include "sim/os/words.h"

#include <ctype.h>
#include <string.h>

#define NAME_ROOM     80u
#define ECHO_SIZE_MIN 8u /* a shorter secret may well be an ordinary word elsewhere */

static bool is_number(struct bytes text)
{
    bool is = true;
    for (size_t i = 0; i < text.size; i++) {
        is &= isdigit(text.data[i]) || text.data[i] == '-' || text.data[i] == '.';
    }
    return is;
}

/* Each secret ends in its own number, so that messages which differ only in one still differ. */
static void overwrite(struct redaction *redaction, uint8_t *data, size_t size)
{
    json_t **numbers = &redaction->numbers_or_null;
    *numbers = *numbers != nullptr ? *numbers : json_object();
    const char *secret = (const char *)data;
    if (json_object_getn(*numbers, secret, size) == nullptr) {
        (void)json_object_setn_new_nocheck(
            *numbers, secret, size, json_integer((json_int_t)json_object_size(*numbers) + 1));
    }
    json_int_t number = json_integer_value(json_object_getn(*numbers, secret, size));
    memset(data, is_number((struct bytes){data, size}) ? '9' : 'x', size);
    for (size_t at = size - 1; at > 0 && number > 0; at--, number /= 10) {
        data[at] = (uint8_t)('0' + number % 10);
    }
}

/* In a message, "key" or "auth" mostly names ordinary data, such as an object. Such a name makes only a long
 * value secret, so a single letter in the value's place tells it from "password" and "token". */
static bool is_named_clearly(struct bytes text, size_t at)
{
    uint8_t probe[NAME_ROOM + 1];
    const size_t size = at < NAME_ROOM ? at : NAME_ROOM;
    memcpy(probe, text.data + at - size, size);
    probe[size] = 'a';
    return credential_assigned_at((struct bytes){probe, size + 1}, size).size > 0;
}

static bool looks_random(struct bytes value)
{
    return value.size > 0 && credential_random_at(value, 0).size * 2 > value.size;
}

/* The size of the credential that begins at a place; 0 if there is none. */
static size_t credential_size_at(struct bytes text, size_t at)
{
    const struct bytes marked = credential_marked_at(text, at);
    const struct bytes value = marked.size > 0 ? marked : credential_assigned_at(text, at);
    if (marked.size > 0 || value.size == 0) {
        return marked.size;
    }
    if (text.data[at - 1] != '"') {
        /* In a string of JSON, a backslash begins what follows the value. */
        const struct bytes plain = {value.data, words_find(value, BYTES_LITERAL("\\"), 0)};
        return !words_contain("null true false", plain) &&
                       (is_named_clearly(text, at) || looks_random(plain))
                   ? plain.size
                   : 0;
    }
    size_t end = at;
    while (end < text.size && text.data[end] != '"' && text.data[end] >= ' ') {
        end += text.data[end] == '\\' && end + 1 < text.size ? 2 : 1;
    }
    return is_named_clearly(text, at) || looks_random(value) ? end - at : 0;
}

static void redact_marked(struct redaction *redaction, uint8_t *data, size_t size)
{
    for (size_t at = 1; at < size;) {
        const size_t found = credential_size_at((struct bytes){data, size}, at);
        if (found > 0) {
            overwrite(redaction, data + at, found);
        }
        at += found + 1;
    }
}

/* JSON may be nested in a string. Its credentials are found in a copy without the backslashes of its quotes. */
static void redact_nested(struct redaction *redaction, uint8_t *data, size_t size)
{
    const struct bytes text = {data, size};
    if (words_find(text, BYTES_LITERAL("\\\""), 0) >= size) {
        return;
    }
    struct text_pool scratch = {0};
    uint8_t *copy = text_memory(&scratch, size, 1);
    size_t *origins = text_memory(&scratch, size, sizeof(*origins));
    size_t count = 0;
    for (size_t at = 0; at < size;) {
        size_t end = at;
        while (end < size && data[end] == '\\') {
            end++;
        }
        const bool is_quote = end < size && data[end] == '"';
        for (at = is_quote ? end : at; at <= end && at < size; at++) {
            origins[count] = at;
            copy[count++] = data[at];
        }
    }
    for (size_t at = 1; at < count; at++) {
        /* What the first pass has replaced stands between plain quotes, or none. */
        const bool is_nested = origins[at - 1] > 0 && data[origins[at - 1] - 1] == '\\';
        const size_t found = is_nested ? credential_size_at((struct bytes){copy, count}, at) : 0;
        if (found > 0) {
            overwrite(redaction, data + origins[at], origins[at + found - 1] + 1 - origins[at]);
            at += found;
        }
    }
    text_pool_fini(&scratch);
}

static void redact_echoes(struct redaction *redaction, uint8_t *data, size_t size)
{
    for (size_t at = 0; at < size; at++) {
        const size_t start = at;
        while (at < size && (isalnum(data[at]) || (data[at] != 0 && strchr("-._~+", data[at])))) {
            at++;
        }
        if (at - start >= ECHO_SIZE_MIN &&
            json_object_getn(redaction->numbers_or_null, (const char *)data + start, at - start)) {
            overwrite(redaction, data + start, at - start);
        }
    }
}

struct bytes redaction_of(struct redaction *redaction, struct text_pool *pool, struct bytes text)
{
    uint8_t *data = (uint8_t *)text_copy(pool, text);
    redact_marked(redaction, data, text.size);
    redact_nested(redaction, data, text.size);
    redact_echoes(redaction, data, text.size);
    return (struct bytes){data, text.size};
}

struct bytes redaction_of_header(struct redaction *redaction,
                                 struct text_pool *pool,
                                 struct bytes name,
                                 struct bytes value)
{
    /* The scheme of an authorization stays, as the text after it is found by that. */
    const size_t token = words_find(value, BYTES_LITERAL(" "), 0) + 1;
    const bool has_scheme = token < value.size && credential_marked_at(value, token).size > 0;
    if (value.size == 0 || has_scheme || !credential_is_named(name, value) ||
        !(credential_is_named(name, BYTES_LITERAL("a")) || looks_random(value))) {
        return redaction_of(redaction, pool, value);
    }
    uint8_t *data = (uint8_t *)text_copy(pool, value);
    overwrite(redaction, data, value.size);
    return (struct bytes){data, value.size};
}

void redaction_learn(struct redaction *redaction, struct bytes text)
{
    redaction_learn_header(redaction, BYTES_LITERAL("text"), text);
}

void redaction_learn_header(struct redaction *redaction, struct bytes name, struct bytes value)
{
    struct text_pool scratch = {0};
    (void)redaction_of_header(redaction, &scratch, name, value);
    text_pool_fini(&scratch);
}

size_t redaction_count(const struct redaction *redaction)
{
    return json_object_size(redaction->numbers_or_null);
}

void redaction_fini(struct redaction *redaction)
{
    json_decref(redaction->numbers_or_null);
    redaction->numbers_or_null = nullptr;
}
