#include "scenarios/src/setup/flink/duration.h"

#include "sinks/base/check.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

/* The labels of org.apache.flink.util.TimeUtils. */
static const struct {
    nanos length;
    const char *labels[7];
} units[] = {
    {DAYS(1), {"d", "day", "days"}},
    {HOURS(1), {"h", "hour", "hours"}},
    {MINUTES(1), {"m", "min", "minute", "minutes"}},
    {SECONDS(1), {"s", "sec", "secs", "second", "seconds"}},
    {MS(1), {"", "ms", "milli", "millis", "millisecond", "milliseconds"}},
    {1000, {"\xc2\xb5s", "micro", "micros", "microsecond", "microseconds"}},
    {1, {"ns", "nano", "nanos", "nanosecond", "nanoseconds"}},
};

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
    text += strspn(text, " \t");
    for (size_t i = 0; i < ARRAY_COUNT(units); i++) {
        for (const char *const *label = units[i].labels; *label != NULL; label++) {
            if (strcasecmp(text, *label) == 0) {
                *duration = nanos_mul(units[i].length, number);
                return true;
            }
        }
    }
    return false;
}
