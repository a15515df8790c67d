#include "sim/os/duration.h"

#include "sinks/base/check.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define SPACES " \t"

static const struct {
    nanos length;
    const char *labels[7]; /* those of org.apache.flink.util.TimeUtils */
    const char *other_labels[4];
} units[] = {
    {DAYS(7), {NULL}, {"w", "week", "weeks"}},
    {DAYS(1), {"d", "day", "days"}, {NULL}},
    {HOURS(1), {"h", "hour", "hours"}, {"hr", "hrs"}},
    {MINUTES(1), {"m", "min", "minute", "minutes"}, {"mins"}},
    {SECONDS(1), {"s", "sec", "secs", "second", "seconds"}, {NULL}},
    {MS(1), {"", "ms", "milli", "millis", "millisecond", "milliseconds"}, {NULL}},
    {1000, {"\xc2\xb5s", "micro", "micros", "microsecond", "microseconds"}, {"us"}},
    {1, {"ns", "nano", "nanos", "nanosecond", "nanoseconds"}, {NULL}},
};

static bool is_among(const char *const *labels, const char *word, size_t size)
{
    while (*labels != NULL && (strncasecmp(word, *labels, size) != 0 || (*labels)[size] != '\0')) {
        labels++;
    }
    return *labels != NULL;
}

static bool take_number(const char **text, uint64_t *number)
{
    const char *start = *text;
    for (*number = 0; isdigit((unsigned char)**text); (*text)++) {
        *number = nanos_add(nanos_mul(*number, 10), (uint64_t)(**text - '0'));
    }
    return *text != start;
}

static bool take_letter(const char **text, char letter)
{
    const bool found = toupper((unsigned char)**text) == letter;
    *text += found;
    return found;
}

/* Add a component such as "30M" if it comes next. Only seconds may have a fraction. */
static bool take_component(const char **text, char letter, nanos length, nanos *sum)
{
    const char *at = *text;
    uint64_t number = 0;
    if (!take_number(&at, &number)) {
        return false;
    }
    nanos part = nanos_mul(length, number);
    if (letter == 'S' && take_letter(&at, '.')) {
        for (nanos place = length / 10; place > 0 && isdigit((unsigned char)*at); place /= 10) {
            part = nanos_add(part, place * (uint64_t)(*at++ - '0'));
        }
    }
    if (!take_letter(&at, letter)) {
        return false;
    }
    *sum = nanos_add(*sum, part);
    *text = at;
    return true;
}

static bool parse_iso(const char *text, nanos *duration)
{
    *duration = 0;
    bool found = take_component(&text, 'D', DAYS(1), duration);
    if (take_letter(&text, 'T')) {
        found = take_component(&text, 'H', HOURS(1), duration);
        found |= take_component(&text, 'M', MINUTES(1), duration);
        found |= take_component(&text, 'S', SECONDS(1), duration);
    }
    return found && *text == '\0';
}

bool flink_duration_parse(const char *text, nanos *duration)
{
    uint64_t number = 0;
    if (!take_number(&text, &number)) {
        return take_letter(&text, 'P') && parse_iso(text, duration);
    }
    text += strspn(text, SPACES);
    for (size_t i = 0; i < ARRAY_COUNT(units); i++) {
        if (is_among(units[i].labels, text, strlen(text))) {
            *duration = nanos_mul(units[i].length, number);
            return true;
        }
    }
    return false;
}

/* Returns its length, or 0. "M" is refused, because it may mean a month. */
static nanos take_unit(const char **text)
{
    const char *word = *text + strspn(*text, SPACES);
    const size_t size = strcspn(word, SPACES "0123456789");
    *text = word + size + strspn(word + size, SPACES);
    if (size == 0 || (size == 1 && word[0] == 'M')) {
        return 0;
    }
    for (size_t i = 0; i < ARRAY_COUNT(units); i++) {
        if (is_among(units[i].labels, word, size) || is_among(units[i].other_labels, word, size)) {
            return units[i].length;
        }
    }
    return 0;
}

/* Add a term such as "1.5 h". Returns the length of its unit, or 0 if it is malformed or not a whole
 * number of nanoseconds. */
static nanos take_term(const char **text, nanos *sum)
{
    uint64_t whole = 0;
    if (!take_number(text, &whole)) {
        return 0;
    }
    const bool has_point = take_letter(text, '.');
    const char *fraction = *text;
    const size_t places = strspn(fraction, "0123456789");
    *text += places;
    const nanos unit = take_unit(text);
    *sum = nanos_add(*sum, nanos_mul(unit, whole));
    nanos place = unit;
    for (size_t i = 0; i < places; i++) {
        if (place % 10 != 0) {
            return 0;
        }
        place /= 10;
        *sum = nanos_add(*sum, place * (uint64_t)(fraction[i] - '0'));
    }
    return has_point && places == 0 ? 0 : unit;
}

static bool parse_terms(const char *text, nanos *sum)
{
    nanos last = TIME_NEVER;
    do {
        const nanos unit = take_term(&text, sum);
        if (unit == 0 || unit >= last) {
            return false;
        }
        last = unit;
    } while (*text != '\0');
    return true;
}

enum err duration_parse_or_zero(const char *text, nanos *duration)
{
    nanos sum = 0;
    text += strspn(text, SPACES);
    if (strcmp(text, "0") != 0 &&
        !(take_letter(&text, 'P') ? parse_iso(text, &sum) : parse_terms(text, &sum))) {
        return ERR_INVALID;
    }
    *duration = sum;
    return ERR_OK;
}

enum err duration_parse(const char *text, nanos *duration)
{
    nanos read = 0;
    if (duration_parse_or_zero(text, &read) != ERR_OK || read < MS(1)) {
        return ERR_INVALID;
    }
    *duration = read;
    return ERR_OK;
}
