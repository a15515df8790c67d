/* Formats: https://docs.cloud.google.com/bigquery/docs/reference/standard-sql/data-types */
#include "models/values/times.h"

#include "models/values/scan.h"
#include "sinks/port/bigquery_columns.h"

#include <inttypes.h>
#include <stdio.h>

#define MINUTE (60 * BIGQUERY_SECOND)
#define HOUR   (60 * MINUTE)

/* Each part of an interval spans at most 10,000 years. */
#define MONTHS_MAX INT64_C(120000)
#define DAYS_MAX   INT64_C(3660000)

static bool take_fraction(struct bytes *rest, int64_t *micros)
{
    if (!scan_text(rest, ".")) {
        return true;
    }
    const size_t before = rest->size;
    const bool ok = scan_number(rest, 6, micros);
    for (size_t digits = before - rest->size; digits < 6; digits++) {
        *micros *= 10;
    }
    return ok;
}

static bool take_date(struct bytes *rest, const char *separators, struct civil_time *time)
{
    return scan_number(rest, 4, &time->year) && scan_any(rest, separators) != 0 &&
           scan_number(rest, 2, &time->month) && scan_any(rest, separators) != 0 &&
           scan_number(rest, 2, &time->day);
}

static bool take_clock(struct bytes *rest, size_t hour_digits, struct civil_time *time)
{
    return scan_number(rest, hour_digits, &time->hour) && scan_text(rest, ":") &&
           scan_number(rest, 2, &time->minute) &&
           (!scan_text(rest, ":") ||
            (scan_number(rest, 2, &time->second) && take_fraction(rest, &time->micro)));
}

static bool take_zone(struct bytes *rest, int64_t *offset)
{
    scan_spaces(rest);
    (void)scan_text(rest, "UTC");
    if (rest->size == 0 || scan_any(rest, "Zz") != 0) {
        return true;
    }
    const uint8_t sign = scan_any(rest, "+-");
    const size_t before = rest->size;
    int64_t hours = 0;
    int64_t minutes = 0;
    bool ok = sign != 0 && scan_number(rest, 4, &hours);
    if (before - rest->size == 4) {
        minutes = hours % 100;
        hours /= 100;
    } else if (scan_text(rest, ":")) {
        ok = ok && scan_number(rest, 2, &minutes);
    }
    *offset = (sign == '-' ? -1 : 1) * (hours * HOUR + minutes * MINUTE);
    return ok && hours <= 14 && minutes < 60;
}

bool times_parse(uint32_t type, struct bytes text, int64_t *value)
{
    const bool is_timestamp = type == BIGQUERY_FIELD_TIMESTAMP;
    struct civil_time time = {.year = 1970, .month = 1, .day = 1};
    int64_t offset = 0;
    bool ok = type == BIGQUERY_FIELD_TIME ? take_clock(&text, 2, &time)
                                          : take_date(&text, is_timestamp ? "-/" : "-", &time);
    if ((is_timestamp || type == BIGQUERY_FIELD_DATETIME) && scan_any(&text, " Tt") != 0) {
        ok = ok && take_clock(&text, 2, &time) && (!is_timestamp || take_zone(&text, &offset));
    }
    if (!ok || text.size > 0 || !civil_to_micros(&time, value)) {
        return false;
    }
    *value = type == BIGQUERY_FIELD_DATE ? *value / BIGQUERY_DAY : *value - offset;
    return true;
}

bool times_parse_timestamp(struct bytes text, int64_t *micros)
{
    return times_parse(BIGQUERY_FIELD_TIMESTAMP, text, micros);
}

bool times_parse_date(struct bytes text, int64_t *days)
{
    return times_parse(BIGQUERY_FIELD_DATE, text, days);
}

static void put_part(struct byte_writer *writer, const char *before, int digits, int64_t value)
{
    char text[32];
    (void)snprintf(text, sizeof(text), "%s%0*" PRId64, before, digits, value);
    byte_writer_text(writer, text);
}

static void put_clock(struct byte_writer *writer, const char *before, int digits, int64_t micros)
{
    put_part(writer, before, digits, micros / HOUR);
    put_part(writer, ":", digits, micros / MINUTE % 60);
    put_part(writer, ":", digits, micros / BIGQUERY_SECOND % 60);
    if (micros % BIGQUERY_SECOND != 0) {
        put_part(writer, ".", 6, micros % BIGQUERY_SECOND);
    }
}

void times_print(uint32_t type, int64_t value, struct byte_writer *writer)
{
    if (type == BIGQUERY_FIELD_TIME) {
        put_clock(writer, "", 2, value);
        return;
    }
    const bool is_date = type == BIGQUERY_FIELD_DATE;
    const struct civil_time time = civil_of_micros(is_date ? value * BIGQUERY_DAY : value);
    put_part(writer, "", 4, time.year);
    put_part(writer, "-", 2, time.month);
    put_part(writer, "-", 2, time.day);
    if (!is_date) {
        put_clock(writer, "T", 2, (value - BIGQUERY_MICROS_MIN) % BIGQUERY_DAY);
    }
}

/* --- intervals --------------------------------------------------------------------------------- */

static int64_t magnitude(int64_t value)
{
    return value < 0 ? -value : value;
}

/* Take a number if this unit follows it. Seconds are returned as microseconds. */
static int64_t take_unit(struct bytes *rest, const char *unit)
{
    const bool is_seconds = unit[0] == 'S';
    struct bytes ahead = *rest;
    const int64_t sign = scan_sign(&ahead);
    int64_t count = 0;
    int64_t micros = 0;
    if (!scan_number(&ahead, is_seconds ? 12 : 9, &count) ||
        (is_seconds && !take_fraction(&ahead, &micros)) || !scan_text(&ahead, unit)) {
        return 0;
    }
    *rest = ahead;
    return sign * (is_seconds ? count * BIGQUERY_SECOND + micros : count);
}

static void take_iso_duration(struct bytes *rest, struct sql_interval *interval)
{
    interval->months = 12 * take_unit(rest, "Y");
    interval->months += take_unit(rest, "M");
    interval->days = 7 * take_unit(rest, "W");
    interval->days += take_unit(rest, "D");
    if (scan_text(rest, "T")) {
        interval->micros = HOUR * take_unit(rest, "H");
        interval->micros += MINUTE * take_unit(rest, "M");
        interval->micros += take_unit(rest, "S");
    }
}

/* Which of the three parts a word is, from 1; 0 if it is none. */
static uint32_t read_part(struct bytes word, struct sql_interval *interval)
{
    const int64_t sign = scan_sign(&word);
    struct bytes clock = word;
    struct civil_time time = {0};
    int64_t count = 0;
    if (take_clock(&clock, 8, &time) && clock.size == 0 && time.minute < 60 && time.second < 60) {
        interval->micros = sign * (time.hour * HOUR + time.minute * MINUTE +
                                   time.second * BIGQUERY_SECOND + time.micro);
        return 3;
    }
    if (!scan_number(&word, 9, &count)) {
        return 0;
    }
    if (word.size == 0) {
        interval->days = sign * count;
        return 2;
    }
    const bool ok = scan_text(&word, "-") && scan_number(&word, 2, &time.month) && word.size == 0;
    interval->months = sign * (12 * count + time.month);
    return ok ? 1 : 0;
}

bool times_parse_interval(struct bytes text, struct sql_interval *interval)
{
    bool ok = text.size > 1;
    *interval = (struct sql_interval){0};
    if (scan_text(&text, "P")) {
        take_iso_duration(&text, interval);
        ok = ok && text.size == 0;
    }
    for (uint32_t last = 0; ok && text.size > 0;) {
        const uint32_t part = read_part(bytes_next_word(&text), interval);
        ok = part > last;
        last = part;
    }
    return ok && magnitude(interval->months) <= MONTHS_MAX &&
           magnitude(interval->days) <= DAYS_MAX &&
           magnitude(interval->micros) <= DAYS_MAX * BIGQUERY_DAY;
}

void times_print_interval(struct sql_interval interval, struct byte_writer *writer)
{
    put_part(writer, interval.months < 0 ? "-" : "", 1, magnitude(interval.months) / 12);
    put_part(writer, "-", 1, magnitude(interval.months) % 12);
    put_part(writer, " ", 1, interval.days);
    put_clock(writer, interval.micros < 0 ? " -" : " ", 1, magnitude(interval.micros));
}
