#include "scenarios/src/judge/learned/forms.h"

#include "models/values/times.h"
#include "scenarios/src/base/words.h"
#include "scenarios/src/setup/workers/markers.h"
#include "sim/clock.h"
#include "sinks/port/bigquery.h"

#include <ctype.h>
#include <string.h>

#define MICROS_PER_SECOND INT64_C(1000000)
#define TIME_MARGIN_S                                                                              \
    120 /* for rounding to minutes, and for the duration of a run without faults */
#define UNIQUE_ROWS_MIN 4u
#define TIME_SIZE       10u /* of seconds since 1970; a fraction of this size may be a duration */
#define LONG_TEXT_SIZE  16u /* a shorter random text may have no digit by chance */

/* An id in base 62 or 64, such as Firestore's, has so many letters that even a long one may have no digit. */
static bool is_mixed_case_id(struct bytes text)
{
    bool has_upper = false;
    bool has_lower = false;
    for (size_t at = 0; at < text.size; at++) {
        has_upper |= isupper(text.data[at]) != 0;
        has_lower |= islower(text.data[at]) != 0;
        if (!isalnum(text.data[at]) && text.data[at] != '-' && text.data[at] != '_') {
            return false;
        }
    }
    return has_upper && has_lower;
}

static enum text_form text_form_of(const struct part_field *field_or_null, bool must_be_telling)
{
    const struct bytes text = field_or_null == NULL ? (struct bytes){0} : field_or_null->text;
    bool has_digit = false;
    bool has_letter = false;
    for (size_t at = 0; at < text.size; at++) {
        has_digit |= isdigit(text.data[at]) != 0;
        has_letter |= isalpha(text.data[at]) != 0;
    }
    const bool is_telling = (text.size >= LONG_TEXT_SIZE && !is_mixed_case_id(text)) || !has_letter;
    if (!has_digit || (must_be_telling && !is_telling)) {
        return text.size == 0 ? FORM_ANY : FORM_NOT_EMPTY;
    }
    const bool is_long = text.size >= (must_be_telling ? TIME_SIZE : TIME_SIZE / 2) &&
                         !(must_be_telling && part_number(text, &(int64_t){0}) &&
                           memchr(text.data, '.', TIME_SIZE) != NULL);
    return is_long ? FORM_LONG : FORM_WITH_DIGITS;
}

/* --- times ------------------------------------------------------------------------------------- */

/* As text, or in seconds, milliseconds, microseconds or nanoseconds since 1970. */
static bool parse_seconds(struct bytes text, int64_t *seconds)
{
    struct bytes rest = text;
    const struct bytes whole = words_split(&rest, '.');
    if (whole.size >= TIME_SIZE && (whole.size - TIME_SIZE) % 3 == 0 &&
        part_number((struct bytes){whole.data, TIME_SIZE}, seconds)) {
        *seconds /= PART_ONE;
        return true;
    }
    const bool is_time = times_parse(BIGQUERY_FIELD_TIMESTAMP, text, seconds);
    *seconds /= MICROS_PER_SECOND;
    return is_time;
}

static int64_t seconds_at(const struct holding *holding, nanos since_start)
{
    return (int64_t)((CLOCK_BASE + holding->clock_start + since_start) / NANOS_PER_S);
}

static void see_time(struct time_offsets *offsets,
                     const struct holding *holding,
                     int64_t seconds,
                     bool is_first)
{
    const int64_t offset = seconds - seconds_at(holding, holding->written_time);
    offsets->least_s = is_first || offset < offsets->least_s ? offset : offsets->least_s;
    offsets->most_s = is_first || offset > offsets->most_s ? offset : offsets->most_s;
    offsets->is_known &= offsets->most_s - offsets->least_s <= TIME_MARGIN_S;
}

/* The clock may have been read at any time between the start of the run and the write. */
static bool is_in_time(struct time_offsets offsets, const struct holding *holding, int64_t seconds)
{
    return seconds >= seconds_at(holding, 0) + offsets.least_s - TIME_MARGIN_S &&
           seconds <= seconds_at(holding, holding->written_time) + offsets.most_s + TIME_MARGIN_S;
}

/* --- rows -------------------------------------------------------------------------------------- */

bool forms_fit(const struct copy *row, uint64_t field_id)
{
    const struct effect *effect = row->effect_or_null;
    const struct part known = {.fields = effect->fields, .count = effect->field_count};
    const struct part_field *field = part_find_or_null(known, field_id, 0);
    CHECK(field != NULL);
    const struct field_form *form = &effect->forms[field - effect->fields];
    const struct part_field *found = part_find_or_null(row->part, field_id, 0);
    if (form->text == FORM_ANY || text_form_of(found, false) < form->text) {
        return form->text == FORM_ANY;
    }
    int64_t seconds = 0;
    if (form->offsets.is_known) {
        return parse_seconds(found->text, &seconds) &&
               is_in_time(form->offsets, row->holding, seconds);
    }
    return form->text != FORM_LONG || form->first_digit == 0 ||
           found->text.data[0] == form->first_digit;
}

bool forms_fit_timestamp(const struct copy *row)
{
    const struct time_offsets offsets = row->effect_or_null->timestamp_offsets;
    return !offsets.is_known ||
           is_in_time(offsets, row->holding, row->holding->version / MICROS_PER_SECOND);
}

bool forms_is_shared(const struct final_state *state,
                     const struct effect *effect,
                     uint64_t field_id)
{
    struct text_pool scratch = {0};
    struct pool_index *seen = pool_index_create(&scratch);
    bool is = false;
    for (record_id id = 1; !is && id <= state->run->message_count; id++) {
        const struct copy *row = final_state_row(state, id, effect);
        const struct part_field *found =
            row == NULL ? NULL : part_find_or_null(row->part, field_id, 0);
        if (found != NULL) {
            bool *is_seen = pool_index_at(seen, found->text, sizeof(bool));
            is = *is_seen;
            *is_seen = true;
        }
    }
    text_pool_fini(&scratch);
    return is;
}

/* --- learning ---------------------------------------------------------------------------------- */

/* Two messages may lawfully get the same time, or the same text around their markers. */
static bool may_be_random_id(struct bytes text)
{
    bool has_letter = false;
    for (size_t at = 0; at < text.size; at++) {
        has_letter |= isalpha(text.data[at]) != 0;
    }
    return has_letter && text.size >= LONG_TEXT_SIZE && !parse_seconds(text, &(int64_t){0}) &&
           words_find(text, BYTES_LITERAL(MARKER_PLACE), 0) == text.size;
}

static void see_value(struct field_form *form,
                      const struct holding *holding,
                      const struct part_field *field_or_null,
                      bool is_first)
{
    const enum text_form text = text_form_of(field_or_null, true);
    form->text = is_first || text < form->text ? text : form->text;
    if (form->text == FORM_ANY || field_or_null == NULL) {
        *form = (struct field_form){0};
        return;
    }
    const uint8_t first = text == FORM_LONG ? field_or_null->text.data[0] : 0;
    form->first_digit = isdigit(first) && (is_first || first == form->first_digit) ? first : 0;
    form->is_unique &= may_be_random_id(field_or_null->text);
    int64_t seconds = 0;
    form->offsets.is_known &= parse_seconds(field_or_null->text, &seconds);
    see_time(&form->offsets, holding, seconds, is_first);
}

/* Returns how many rows have been seen now. */
static uint32_t see_state(struct effect *effect, const struct final_state *state, uint32_t count)
{
    for (record_id id = 1; id <= state->run->message_count; id++) {
        const struct copy *row = final_state_row(state, id, effect);
        if (row == NULL) {
            continue;
        }
        for (uint32_t i = 0; i < effect->field_count; i++) {
            const bool varies = field_varies(effect->rules[i]) && effect->fields[i].word == 0;
            see_value(&effect->forms[i],
                      row->holding,
                      varies ? part_find_or_null(row->part, effect->fields[i].id, i) : NULL,
                      count == 0);
        }
        see_time(&effect->timestamp_offsets,
                 row->holding,
                 row->holding->version / MICROS_PER_SECOND,
                 count++ == 0);
    }
    return count;
}

void forms_learn(const struct reference *reference,
                 const struct final_state *trial,
                 struct effect *effect)
{
    /* A time follows the clock only if it has met two of them. No experiment can set a real one. */
    const bool may_be_time = effect->is_in_both_runs && !reference->has_real_clock;
    effect->forms = text_memory(reference->pool, effect->field_count + 1, sizeof(*effect->forms));
    for (uint32_t i = 0; i < effect->field_count; i++) {
        effect->forms[i] = (struct field_form){.is_unique = effect->rules[i] == FIELD_MASKED,
                                               .offsets.is_known = may_be_time};
    }
    effect->timestamp_offsets.is_known = may_be_time && effect->kind->column[0] != '\0';
    const uint32_t count = see_state(effect, reference->twin, see_state(effect, trial, 0));
    effect->timestamp_offsets.is_known &= count > 0;
    for (uint32_t i = 0; i < effect->field_count; i++) {
        const uint64_t id = effect->fields[i].id;
        effect->forms[i].is_unique = effect->forms[i].is_unique && count >= UNIQUE_ROWS_MIN &&
                                     !forms_is_shared(trial, effect, id) &&
                                     !forms_is_shared(reference->twin, effect, id);
    }
}
