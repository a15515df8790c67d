#include "scenarios/read/workers/sample_times.h"

#include "sim/os/buffer.h"
#include "sim/os/words.h"
#include "sinks/port/bigquery_time.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define OPENING       "{time"
#define STAND_IN_TIME UINT64_C(1385581717526419863) /* 2013-11-27T19:48:37.526419863Z */
#define STAND_IN_MIN  8u /* a shorter text may be in a sample by chance */
#define PLACE_MAX     60u
#define ISO_PATTERN   "yyyy-MM-dd'T'HH:mm:ss.SSSX"
#define SQL_PATTERN   "yyyy-MM-dd HH:mm:ss.SSS"

/* --- formats ----------------------------------------------------------------------------------- */

/* A run of one letter, as in Java's DateTimeFormatter. NULL if it has no meaning here. */
static const char *field_or_null(struct text_pool *pool, struct bytes run, nanos time)
{
    const struct civil_time civil = civil_of_micros((int64_t)(time / 1000));
    const struct {
        const char *letters;
        int64_t value;
    } numbers[] = {{"yyyy", civil.year},
                   {"uuuu", civil.year},
                   {"MM", civil.month},
                   {"dd", civil.day},
                   {"HH", civil.hour},
                   {"mm", civil.minute},
                   {"ss", civil.second}};
    for (size_t i = 0; i < ARRAY_COUNT(numbers); i++) {
        if (words_equal(run, numbers[i].letters)) {
            return text_format(pool, "%02" PRId64, numbers[i].value);
        }
    }
    if (run.data[0] == 'S' && run.size <= 9) {
        char *fraction = text_format(pool, "%09" PRIu64, time % NANOS_PER_S);
        fraction[run.size] = '\0';
        return fraction;
    }
    return words_contain("X XX XXX", run) ? "Z"
           : words_equal(run, "xxx")      ? "+00:00"
           : words_contain("Z xx", run)   ? "+0000"
                                          : NULL;
}

static const char *by_pattern_or_null(struct text_pool *pool, struct bytes pattern, nanos time)
{
    const char *text = "";
    bool is_quoted = false;
    for (size_t at = 0, end = 1; text != NULL && at < pattern.size; at = end++) {
        const uint8_t first = pattern.data[at];
        const bool is_field = !is_quoted && isalpha(first);
        while (is_field && end < pattern.size && pattern.data[end] == first) {
            end++;
        }
        is_quoted ^= first == '\'';
        const struct bytes run = {pattern.data + at, end - at};
        const char *part = is_field        ? field_or_null(pool, run, time)
                           : first == '\'' ? ""
                                           : text_copy(pool, run);
        text = part == NULL ? NULL : text_format(pool, "%s%s", text, part);
    }
    return is_quoted ? NULL : text;
}

/* NULL if the place has no valid format. */
static const char *format_or_null(struct text_pool *pool, struct bytes place, nanos time)
{
    static const struct {
        const char *name;
        nanos unit;
    } units[] = {{"s", NANOS_PER_S}, {"ms", NANOS_PER_MS}, {"us", 1000}, {"ns", 1}};
    struct bytes format = {place.data, place.size - 1};
    if (!words_skip(&format, OPENING ":")) {
        format = BYTES_LITERAL(ISO_PATTERN);
    }
    for (size_t i = 0; i < ARRAY_COUNT(units); i++) {
        if (words_equal(format, units[i].name)) {
            return text_format(pool, "%" PRIu64, time / units[i].unit);
        }
    }
    return by_pattern_or_null(
        pool, words_equal(format, "sql") ? BYTES_LITERAL(SQL_PATTERN) : format, time);
}

/* --- places ------------------------------------------------------------------------------------ */

static struct bytes
replaced(struct text_pool *pool, struct bytes text, struct bytes old, struct bytes new)
{
    struct buffer made = {0};
    size_t done = 0;
    for (size_t at = words_find(text, old, 0); at < text.size; at = words_find(text, old, done)) {
        buffer_append(&made, (struct bytes){text.data + done, at - done});
        buffer_append(&made, new);
        done = at + old.size;
    }
    if (done == 0) {
        return text;
    }
    buffer_append(&made, (struct bytes){text.data + done, text.size - done});
    const struct bytes copy = {(const uint8_t *)text_copy(pool, buffer_bytes(&made)), made.size};
    buffer_fini(&made);
    return copy;
}

/* Empty if no place begins there. In YAML, "{time: 5}" is a mapping. */
static struct bytes place_at(struct bytes text, size_t at)
{
    const size_t after = at + strlen(OPENING);
    const bool has_format =
        after + 1 < text.size && text.data[after] == ':' && !isspace(text.data[after + 1]);
    for (size_t end = after; end < text.size && end - at < PLACE_MAX; end++) {
        if (text.data[end] == '}') {
            return (struct bytes){text.data + at, end + 1 - at};
        }
        if (!has_format || text.data[end] < ' ' || strchr("\"\\{", text.data[end]) != NULL) {
            break;
        }
    }
    return (struct bytes){0};
}

static const char *add_place(struct text_pool *pool, struct sample_times *times, struct bytes place)
{
    for (uint32_t i = 0; i < times->count; i++) {
        if (bytes_equal(times->items[i].place, place)) {
            return NULL;
        }
    }
    const char *stand_in = format_or_null(pool, place, STAND_IN_TIME);
    if (stand_in == NULL || strlen(stand_in) < STAND_IN_MIN ||
        strcmp(stand_in, format_or_null(pool, place, 0)) == 0) {
        return text_format(pool,
                           "%s is no format of a time; allowed: {time}, {time:s}, {time:ms}, "
                           "{time:us}, {time:ns}, {time:sql}, or a pattern with at least a date or "
                           "a time of day, such as {time:dd.MM.yyyy HH:mm:ss}",
                           words_printable(pool, place));
    }
    if (times->count == SAMPLE_TIMES_MAX) {
        return text_format(pool, "too many formats of a time; allowed: %u", SAMPLE_TIMES_MAX);
    }
    uint32_t at = times->count++;
    for (; at > 0 && times->items[at - 1].stand_in.size < strlen(stand_in); at--) {
        times->items[at] = times->items[at - 1];
    }
    times->items[at] =
        (struct sample_time){bytes_of_text(text_copy(pool, place)), bytes_of_text(stand_in)};
    return NULL;
}

const char *
sample_times_mark(struct text_pool *pool, struct sample_times *times, struct bytes *text)
{
    for (size_t at = words_find(*text, BYTES_LITERAL(OPENING), 0); at < text->size;
         at = words_find(*text, BYTES_LITERAL(OPENING), at + 1)) {
        const struct bytes place = place_at(*text, at);
        const char *problem = place.size == 0 ? NULL : add_place(pool, times, place);
        if (problem != NULL) {
            text->size = at;
            return problem;
        }
    }
    for (uint32_t i = 0; i < times->count; i++) {
        *text = replaced(pool, *text, times->items[i].place, times->items[i].stand_in);
    }
    return NULL;
}

struct bytes
sample_times_show(struct text_pool *pool, const struct sample_times *times, struct bytes text)
{
    for (uint32_t i = 0; i < times->count; i++) {
        text = replaced(pool, text, times->items[i].stand_in, times->items[i].place);
    }
    return text;
}

/* The places come back first, or a time that has been filled in could contain a stand-in. */
struct bytes sample_times_fill(struct text_pool *pool,
                               const struct sample_times *times,
                               struct bytes text,
                               nanos time)
{
    text = sample_times_show(pool, times, text);
    for (uint32_t i = 0; i < times->count; i++) {
        const struct bytes place = times->items[i].place;
        text = replaced(pool, text, place, bytes_of_text(format_or_null(pool, place, time)));
    }
    return text;
}

struct bytes
sample_times_blank(struct text_pool *pool, const struct sample_times *times, struct bytes text)
{
    for (uint32_t i = 0; i < times->count; i++) {
        text = replaced(pool, text, times->items[i].stand_in, BYTES_LITERAL("true"));
    }
    return text;
}

/* --- times that stand still -------------------------------------------------------------------- */

/* In a shape, 9 is any digit. */
static bool has_shape(struct bytes text, size_t at, const char *shape)
{
    const size_t end = at + strlen(shape);
    bool has = end <= text.size && (at == 0 || !isalnum(text.data[at - 1])) &&
               (end == text.size || !isdigit(text.data[end]));
    for (size_t i = 0; has && shape[i] != '\0'; i++) {
        has = shape[i] == '9' ? isdigit(text.data[at + i]) != 0
                              : text.data[at + i] == (uint8_t)shape[i];
    }
    return has;
}

struct fixed_time sample_times_find_fixed(struct bytes sample)
{
    static const char *const shapes[][2] = {{"9999-99-99T99:99:99", "{time}"},
                                            {"9999-99-99 99:99:99", "{time:sql}"},
                                            {"1999999999999999", "{time:us}"},
                                            {"1999999999999", "{time:ms}"},
                                            {"1999999999", "{time:s}"}};
    for (size_t i = 0; i < ARRAY_COUNT(shapes); i++) {
        for (size_t at = 0; at < sample.size; at++) {
            if (has_shape(sample, at, shapes[i][0])) {
                return (struct fixed_time){{sample.data + at, strlen(shapes[i][0])}, shapes[i][1]};
            }
        }
    }
    return (struct fixed_time){BYTES_LITERAL(""), ""};
}
