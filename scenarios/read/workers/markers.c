#include "scenarios/read/workers/markers.h"

#include "models/values/json_span.h"
#include "sim/os/buffer.h"
#include "sim/os/words.h"

#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>

/* It is followed by the row and two check digits, and the whole fits a signed integer of 32 bits. */
#define PREFIX      "135"
#define ROW_BASE    70000u
#define MARKER_SIZE 10u
#define STAND_IN    "1246"
#define UUID_FORM                                                                                  \
    "\"????????"                                                                                   \
    "-????"                                                                                        \
    "-????"                                                                                        \
    "-????"                                                                                        \
    "-????????????\""
#define FIELDS_MAX 256u

static uint32_t check_digits(uint32_t row)
{
    return row * 37 % 89 + 11;
}

static struct bytes slice(struct bytes text, size_t from, size_t to)
{
    return (struct bytes){text.data + from, to - from};
}

struct bytes markers_fill(struct text_pool *pool, struct bytes sample, uint32_t row)
{
    CHECK(row >= 1);
    CHECK(row <= MARKER_ROWS_MAX);
    const char *marker =
        text_format(pool, PREFIX "%" PRIu32 "%" PRIu32, ROW_BASE + row, check_digits(row));
    struct buffer filled = {0};
    while (sample.size > 0) {
        const size_t place = words_find(sample, BYTES_LITERAL(MARKER_PLACE), 0);
        buffer_append(&filled, slice(sample, 0, place));
        sample = slice(sample, place, sample.size);
        if (words_skip(&sample, MARKER_PLACE)) {
            buffer_append(&filled, bytes_of_text(marker));
        }
    }
    const struct bytes copy = {(const uint8_t *)text_copy(pool, buffer_bytes(&filled)),
                               filled.size};
    buffer_fini(&filled);
    return copy;
}

struct bytes markers_stand_in(struct text_pool *pool, uint32_t row)
{
    return bytes_of_text(text_format(pool, STAND_IN "%06" PRIu32, row));
}

bool markers_has_stand_in(struct bytes text, uint32_t row)
{
    if (words_find(text, BYTES_LITERAL(STAND_IN), 0) >= text.size) {
        return false;
    }
    struct text_pool scratch = {0};
    const bool has = words_find(text, markers_stand_in(&scratch, row), 0) < text.size ||
                     words_find(text, markers_stand_in(&scratch, row - 1), 0) < text.size;
    text_pool_fini(&scratch);
    return has;
}

uint32_t markers_next(struct bytes *rest)
{
    for (size_t at = words_find(*rest, BYTES_LITERAL(PREFIX), 0); at + MARKER_SIZE <= rest->size;
         at = words_find(*rest, BYTES_LITERAL(PREFIX), at + 1)) {
        uint32_t number = 0;
        size_t end = at + strlen(PREFIX);
        for (; end < at + MARKER_SIZE && isdigit(rest->data[end]); end++) {
            number = number * 10 + (uint32_t)(rest->data[end] - '0');
        }
        const uint32_t row = number / 100 > ROW_BASE ? number / 100 - ROW_BASE : 0;
        if (end == at + MARKER_SIZE && row > 0 && number % 100 == check_digits(row)) {
            *rest = slice(*rest, end, rest->size);
            return row;
        }
    }
    return 0;
}

static struct bytes value_at(struct text_pool *pool, struct bytes sample, struct bytes path)
{
    struct bytes value = span_parse(sample);
    while (path.size > 0) {
        value = span_member(value, text_copy(pool, words_split(&path, '.')));
    }
    return value;
}

/* What takes the place of a JSON value; NULL if it cannot carry a marker. */
static const char *with_place(struct text_pool *pool, struct bytes value)
{
    const char *text = text_copy(pool, value);
    const char *digits = span_is(value, '"') ? text_copy(pool, span_raw(value)) : text;
    if (digits[0] != '\0' && digits[strspn(digits, "0123456789")] == '\0') {
        return digits == text ? MARKER_PLACE : "\"" MARKER_PLACE "\"";
    }
    if (fnmatch(UUID_FORM, text, 0) == 0) {
        return text_format(
            pool, "%.*s" MARKER_PLACE "\"", (int)(value.size - MARKER_SIZE - 1), text);
    }
    return span_is(value, '"')
               ? text_format(pool, "%.*s-" MARKER_PLACE "\"", (int)value.size - 1, text)
               : NULL;
}

const char *markers_add_place(struct text_pool *pool, const char *value)
{
    const char *quoted = with_place(pool, bytes_of_text(text_format(pool, "\"%s\"", value)));
    CHECK(quoted != NULL);
    return text_format(pool, "%.*s", (int)strlen(quoted) - 2, quoted + 1);
}

struct bytes markers_add_places(struct text_pool *pool, struct bytes sample, const char *fields)
{
    if (fields[0] == '\0') {
        return sample;
    }
    const char *tail = "";
    size_t end = sample.size;
    /* From the last value to the first, since a place in a number is no longer JSON. */
    for (uint32_t i = 0; i < FIELDS_MAX; i++) {
        struct bytes last = slice(sample, 0, 0);
        for (struct bytes rest = bytes_of_text(fields); rest.size > 0;) {
            const struct bytes value = value_at(pool, sample, words_split(&rest, ','));
            if (with_place(pool, value) == NULL) {
                return (struct bytes){0};
            }
            last = value.data > last.data && value.data < sample.data + end ? value : last;
        }
        if (last.size == 0) {
            break;
        }
        const size_t start = (size_t)(last.data - sample.data);
        tail = text_format(pool,
                           "%s%s%s",
                           with_place(pool, last),
                           text_copy(pool, slice(sample, start + last.size, end)),
                           tail);
        end = start;
    }
    return bytes_of_text(text_format(pool, "%s%s", text_copy(pool, slice(sample, 0, end)), tail));
}

bool markers_is_named_like_id(const char *path)
{
    static const char *const patterns[] = {
        "[iI][dD]", "*[._-][iI][dD]", "*[a-z]I[dD]", "*[uUgG]uid", "key", "*[._]key"};
    bool is_like = false;
    for (size_t i = 0; i < ARRAY_COUNT(patterns); i++) {
        is_like |= fnmatch(patterns[i], path, 0) == 0;
    }
    return is_like;
}

/* A value that samples share is a category, on which the worker may well depend. */
static bool
can_carry(struct text_pool *pool, const char *path, const struct bytes *samples, uint32_t count)
{
    struct bytes *values = text_memory(pool, count, sizeof(*values));
    bool can = strchr(path, ',') == NULL;
    for (uint32_t i = 0; can && i < count; i++) {
        values[i] = value_at(pool, samples[i], bytes_of_text(path));
        can = with_place(pool, values[i]) != NULL;
        for (uint32_t k = 0; k < i; k++) {
            can &= !bytes_equal(values[i], values[k]);
        }
    }
    return can;
}

const char *const *
markers_suggest_fields(struct text_pool *pool, const struct bytes *samples, uint32_t count)
{
    const char **paths = text_memory(pool, FIELDS_MAX, sizeof(*paths));
    const char **lists = text_memory(pool, FIELDS_MAX + 2, sizeof(*lists));
    uint32_t path_count = 1;
    uint32_t list_count = 1;
    paths[0] = "";
    for (uint32_t i = 0; i < path_count; i++) {
        struct bytes value = value_at(pool, samples[0], bytes_of_text(paths[i]));
        struct bytes name = {0};
        struct bytes member = {0};
        const bool is_object = span_is(value, '{');
        while (is_object && path_count < FIELDS_MAX && span_next_member(&value, &name, &member)) {
            paths[path_count++] = text_format(
                pool, "%s%s%s", paths[i], i == 0 ? "" : ".", text_copy(pool, span_raw(name)));
        }
        if (i == 0 || !can_carry(pool, paths[i], samples, count)) {
            continue;
        }
        if (!markers_is_named_like_id(paths[i])) {
            lists[list_count++] = paths[i];
        } else {
            lists[0] = lists[0] == NULL ? paths[i] : text_format(pool, "%s,%s", lists[0], paths[i]);
        }
    }
    return lists[0] == NULL ? lists + 1 : lists;
}
