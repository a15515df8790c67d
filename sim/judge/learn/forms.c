#include "sim/judge/learn/forms.h"

#include "models/values/times.h"
#include "sim/core/clock.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"

#include <ctype.h>
#include <string.h>

#define MICROS_PER_SECOND INT64_C(1000000)
#define MILLIS_PER_SECOND INT64_C(1000)
#define TIME_MARGIN_S     120 /* for rounding to minutes, and for the length of a run */
#define SECONDS_PER_DAY   INT64_C(86400)
#define UNIQUE_ROWS_MIN   4u
#define TIME_SIZE         10u /* of seconds since 1970; a fraction of this size may be a duration */
#define LONG_TEXT_SIZE    16u /* a shorter random text may have no digit by chance */

static bool has_any(struct bytes text, int (*is_wanted)(int))
{
    bool has = false;
    for (size_t at = 0; !has && at < text.size; at++) {
        has = is_wanted(text.data[at]) != 0;
    }
    return has;
}

static int is_foreign_to_id(int byte)
{
    return !isalnum(byte) && byte != '-' && byte != '_';
}

/* An id in base 62 or 64, such as Firestore's, has so many letters that even a long one may have no digit. */
static bool is_mixed_case_id(struct bytes text)
{
    return has_any(text, isupper) && has_any(text, islower) && !has_any(text, is_foreign_to_id);
}

static enum text_form text_form_of(const struct decoded_field *field_or_null, bool must_be_telling)
{
    const struct bytes text = field_or_null == NULL ? (struct bytes){0} : field_or_null->text;
    const bool is_telling =
        (text.size >= LONG_TEXT_SIZE && !is_mixed_case_id(text)) || !has_any(text, isalpha);
    if (!has_any(text, isdigit) || (must_be_telling && !is_telling)) {
        return text.size == 0 ? FORM_ANY : FORM_NOT_EMPTY;
    }
    if (text.size < (must_be_telling ? TIME_SIZE : TIME_SIZE / 2)) {
        return FORM_WITH_DIGITS;
    }
    const bool may_be_duration =
        must_be_telling && fixed_is_number(text) && memchr(text.data, '.', TIME_SIZE) != NULL;
    return may_be_duration ? FORM_WITH_DIGITS : FORM_LONG;
}

/* --- times ------------------------------------------------------------------------------------- */

/* As text, or in seconds, milliseconds, microseconds or nanoseconds since 1970. */
static bool parse_millis(struct bytes text, int64_t *millis)
{
    struct bytes rest = text;
    const struct bytes whole = words_split(&rest, '.');
    if (whole.size >= TIME_SIZE && (whole.size - TIME_SIZE) % 3 == 0 &&
        fixed_parse((struct bytes){whole.data, TIME_SIZE}, millis)) {
        const struct bytes fraction =
            whole.size > TIME_SIZE ? (struct bytes){whole.data + TIME_SIZE, 3} : rest;
        *millis /= FIXED_ONE;
        for (size_t at = 0; at < 3; at++) {
            *millis =
                10 * *millis +
                (at < fraction.size && isdigit(fraction.data[at]) ? fraction.data[at] - '0' : 0);
        }
        return true;
    }
    const bool is_time = times_parse_timestamp(text, millis);
    *millis /= MICROS_PER_SECOND / MILLIS_PER_SECOND;
    return is_time;
}

static bool parse_seconds(struct bytes text, int64_t *seconds)
{
    const bool is_time = parse_millis(text, seconds);
    *seconds /= MILLIS_PER_SECOND;
    return is_time;
}

/* Without the fraction, which some languages leave out if it is zero. */
static uint64_t format_of(struct bytes time)
{
    uint64_t digest = 1;
    bool is_in_fraction = false;
    for (size_t at = 0; at < time.size; at++) {
        const bool is_digit = isdigit(time.data[at]) != 0;
        is_in_fraction = time.data[at] == '.' || (is_in_fraction && is_digit);
        digest = is_in_fraction ? digest : digest_fold(digest, is_digit ? '0' : time.data[at]);
    }
    return digest;
}

/* The first eight digits from a year on, whatever stands between them. */
static bool parse_date(struct bytes text, int64_t *seconds)
{
    char date[] = "____-__-__";
    size_t size = 0;
    for (size_t at = 0; at < text.size && size < strlen(date); at++) {
        if (isdigit(text.data[at])) {
            size += date[size] == '-';
            date[size++] = (char)text.data[at];
        } else if (size < strlen("2027")) {
            size = 0;
        }
    }
    int64_t days = 0;
    const bool is_date = times_parse_date(bytes_of_text(date), &days);
    *seconds = is_date ? days * SECONDS_PER_DAY : 0;
    return is_date;
}

/* The clock of the run, so long after a moment of it. */
static int64_t clock_at(struct time_offsets offsets,
                        const struct stored_version *version,
                        nanos since_start,
                        int64_t later_s)
{
    const int64_t seconds =
        (int64_t)((CLOCK_BASE + version->clock_start + since_start) / NANOS_PER_S) + later_s;
    return offsets.is_daily ? seconds - seconds % SECONDS_PER_DAY : seconds;
}

static void see_time(struct time_offsets *offsets,
                     const struct stored_version *version,
                     int64_t seconds,
                     bool is_first)
{
    const int64_t offset = seconds - clock_at(*offsets, version, version->written_time, 0);
    offsets->least_s = is_first || offset < offsets->least_s ? offset : offsets->least_s;
    offsets->most_s = is_first || offset > offsets->most_s ? offset : offsets->most_s;
    offsets->is_known &= offsets->most_s - offsets->least_s <= TIME_MARGIN_S;
}

static void see_date(struct time_offsets *offsets,
                     const struct stored_version *version,
                     struct bytes text,
                     bool is_first)
{
    int64_t seconds = 0;
    offsets->is_known = offsets->is_known && parse_date(text, &seconds);
    see_time(offsets, version, seconds, is_first);
}

/* The clock may have been read at any time between the start of the run and the write. */
static bool
is_in_time(struct time_offsets offsets, const struct stored_version *version, int64_t seconds)
{
    const int64_t margin = offsets.is_daily ? 0 : TIME_MARGIN_S;
    return seconds >= clock_at(offsets, version, 0, -margin) + offsets.least_s &&
           seconds <= clock_at(offsets, version, version->written_time, margin) + offsets.most_s;
}

static bool
has_date(struct time_offsets offsets, const struct stored_version *version, struct bytes text)
{
    int64_t seconds = 0;
    return !offsets.is_known ||
           (parse_date(text, &seconds) && is_in_time(offsets, version, seconds));
}

/* --- rows -------------------------------------------------------------------------------------- */

static uint32_t count_words(struct row_values values, const struct decoded_field *field)
{
    const struct decoded_field *word = field + 1;
    while (word < values.fields + values.count && word->word != 0) {
        word++;
    }
    return (uint32_t)(word - field - 1);
}

/* Of the words that do not vary. One that is missing is a difference of its own. */
static bool
has_words_in_order(const struct stored_row *row, uint32_t index, const struct decoded_field *found)
{
    const struct expected_write *write = row->expected_or_null;
    const uint32_t count = count_words(row->values, found);
    uint32_t next = 1;
    for (uint32_t i = index + 1;
         i < write->field_count && write->fields[i].id == found->id + (i - index);
         i++) {
        if (field_varies(write->rules[i]) || !write_agrees(write, i, row->values)) {
            continue;
        }
        while (next <= count && !bytes_equal(found[next].text, write->fields[i].text)) {
            next++;
        }
        if (next++ > count) {
            return count == 0;
        }
    }
    return true;
}

/* How far a time lies ahead of one of its message; false if either is lacking. */
static bool offset_from(enum message_time origin,
                        const struct stored_row *row,
                        struct bytes text,
                        int64_t *offset_ms)
{
    const int64_t own = row->message_or_null->times_ms[origin];
    const bool is_time = parse_millis(text, offset_ms);
    *offset_ms -= own;
    return is_time && own != 0;
}

bool forms_follows_message(const struct field_form *form)
{
    return form->own_times[MESSAGE_PUBLISHED].is_known || form->own_times[MESSAGE_STAMPED].is_known;
}

static bool
has_own_time(const struct field_form *form, const struct stored_row *row, struct bytes text)
{
    for (enum message_time origin = 0; origin < MESSAGE_TIME_COUNT; origin++) {
        const struct own_time time = form->own_times[origin];
        int64_t offset_ms = 0;
        const bool has_offset = time.is_known && offset_from(origin, row, text, &offset_ms);
        if (has_offset && offset_ms >= time.least_ms && offset_ms <= time.most_ms) {
            return true;
        }
    }
    return false;
}

static bool has_time(const struct field_form *form, const struct stored_row *row, struct bytes text)
{
    const bool has_format = form->time_format == 0 || form->time_format == format_of(text);
    if (forms_follows_message(form) && !row->is_shared) {
        return has_format && has_own_time(form, row, text);
    }
    int64_t seconds = 0;
    if (form->offsets.is_known) {
        return has_format && parse_seconds(text, &seconds) &&
               is_in_time(form->offsets, row->version, seconds);
    }
    const bool has_first_digit =
        form->text != FORM_LONG || form->first_digit == 0 || text.data[0] == form->first_digit;
    return has_first_digit && has_date(form->date, row->version, text);
}

bool forms_fit(const struct stored_row *row, uint64_t field_id)
{
    const struct expected_write *write = row->expected_or_null;
    const struct decoded_field *field = row_find_or_null(write_values(write), field_id, 0);
    CHECK(field != NULL);
    const uint32_t index = (uint32_t)(field - write->fields);
    const struct field_form *form = &write->forms[index];
    const struct decoded_field *found = row_find_or_null(row->values, field_id, index);
    if (form->text == FORM_ANY || found == NULL) {
        return form->text == FORM_ANY;
    }
    /* An id without padding is sometimes a little shorter. */
    const bool is_cut = form->is_unique && 4 * found->text.size < 3 * form->least_size;
    if (is_cut || text_form_of(found, false) < form->text || !has_time(form, row, found->text)) {
        return false;
    }
    const bool has_all_words =
        form->word_count == 0 || count_words(row->values, found) == form->word_count;
    return row->is_shared || (has_all_words && has_words_in_order(row, index, found));
}

bool forms_fit_timestamp(const struct stored_row *row)
{
    const struct time_offsets offsets = row->expected_or_null->timestamp_offsets;
    return !offsets.is_known ||
           is_in_time(offsets, row->version, row->version->timestamp / MICROS_PER_SECOND);
}

bool forms_fit_location(const struct stored_row *row)
{
    return has_date(row->expected_or_null->location_date,
                    row->version,
                    bytes_of_text(reference_short_name(row->version->output)));
}

bool forms_is_shared(const struct final_state *state,
                     const struct expected_write *write,
                     uint64_t field_id)
{
    struct text_pool scratch = {0};
    struct pool_index *seen = pool_index_create(&scratch);
    bool is = false;
    for (record_id id = 1; !is && id <= state->run->message_count; id++) {
        const struct decoded_field *found = final_state_field(state, id, write, field_id);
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
    const bool may_recur = parse_seconds(text, &(int64_t){0}) || text_has_marker_place(text);
    return has_any(text, isalpha) && text.size >= LONG_TEXT_SIZE && !may_recur;
}

/* A process may draw a short id of its own at each start. */
static bool has_id_word(struct bytes text)
{
    size_t size = 0;
    bool has_digit = false;
    bool has = is_mixed_case_id(text) && text.size >= LONG_TEXT_SIZE;
    for (size_t at = 0; at < text.size; at++) {
        size = isalnum(text.data[at]) ? size + 1 : 0;
        has_digit = size > 0 && (has_digit || isdigit(text.data[at]));
        has |= has_digit && size > strlen("2027");
    }
    return has;
}

/* How often the value changes from one message to the next, or from `last_or_null` to the first. */
static uint32_t count_changes(const struct final_state *state,
                              const struct expected_write *write,
                              uint64_t field_id,
                              const struct decoded_field *last_or_null)
{
    const struct decoded_field *last = last_or_null;
    uint32_t count = 0;
    for (record_id id = 1; id <= state->run->message_count; id++) {
        const struct decoded_field *found = final_state_field(state, id, write, field_id);
        count += found != NULL && last != NULL && !bytes_equal(found->text, last->text);
        last = found != NULL ? found : last;
    }
    return count;
}

static const struct decoded_field *last_value_in(const struct final_state *state,
                                                 const struct expected_write *write,
                                                 uint64_t field_id)
{
    const struct stored_row *row = NULL;
    for (record_id id = state->run->message_count; row == NULL && id >= 1; id--) {
        row = final_state_row(state, id, write);
    }
    return row == NULL ? NULL : row_find_or_null(row->values, field_id, 0);
}

static void see_value(struct field_form *form,
                      const struct stored_row *row,
                      const struct decoded_field *field_or_null,
                      bool is_first)
{
    const enum text_form text = text_form_of(field_or_null, true);
    form->text = is_first || text < form->text ? text : form->text;
    if (form->text == FORM_ANY) {
        *form = (struct field_form){0};
        return;
    }
    CHECK(field_or_null != NULL);
    const uint8_t first = text == FORM_LONG ? field_or_null->text.data[0] : 0;
    form->first_digit = isdigit(first) && (is_first || first == form->first_digit) ? first : 0;
    /* A number may be the size of a batch. */
    form->is_steady &= !has_id_word(field_or_null->text) && !fixed_is_number(field_or_null->text);
    form->is_unique &= may_be_random_id(field_or_null->text);
    int64_t seconds = 0;
    form->offsets.is_known &= parse_seconds(field_or_null->text, &seconds);
    see_time(&form->offsets, row->version, seconds, is_first);
    const uint64_t format = format_of(field_or_null->text);
    form->time_format = is_first || format == form->time_format ? format : 0;
    see_date(&form->date, row->version, field_or_null->text, is_first);
    const size_t size = field_or_null->text.size;
    form->least_size = is_first || size < form->least_size ? size : form->least_size;
    const uint32_t words = count_words(row->values, field_or_null);
    form->word_count = is_first || words == form->word_count ? words : 0;
}

/* Returns how many rows have been seen now. */
static uint32_t
see_state(struct expected_write *write, const struct final_state *state, uint32_t count)
{
    for (record_id id = 1; id <= state->run->message_count; id++) {
        const struct stored_row *row = final_state_row(state, id, write);
        if (row == NULL) {
            continue;
        }
        for (uint32_t i = 0; i < write->field_count; i++) {
            const bool varies = field_varies(write->rules[i]) && write->fields[i].word == 0;
            see_value(&write->forms[i],
                      row,
                      varies ? row_find_or_null(row->values, write->fields[i].id, i) : NULL,
                      count == 0);
        }
        see_date(&write->location_date,
                 row->version,
                 bytes_of_text(reference_short_name(row->version->output)),
                 count == 0);
        see_time(&write->timestamp_offsets,
                 row->version,
                 row->version->timestamp / MICROS_PER_SECOND,
                 count++ == 0);
    }
    return count;
}

/* What a process draws or reads from the clock at its start is the same in all its rows too, but a restart
 * may change it. A new process must therefore go on with the value that an older one wrote last. */
static bool
follows_only_clock(struct trials *trials, const struct expected_write *write, uint64_t id)
{
    const struct final_state *twin = trials_state(trials, EXPERIMENT_TWIN);
    const struct final_state *restarted = trials_state(trials, EXPERIMENT_RESTARTED);
    return twin != NULL && restarted != NULL &&
           count_changes(restarted, write, id, last_value_in(twin, write, id)) == 0;
}

/* Whether the value is the same in all rows of a run, and changes with the clock as the name of a week does. The twin
 * may pass the end of a year. */
static bool is_steady(struct trials *trials, const struct expected_write *write, uint64_t id)
{
    const struct final_state *twin = trials->reference->twin;
    const bool is_same_within = count_changes(trials->first, write, id, NULL) == 0 &&
                                count_changes(twin, write, id, NULL) <= 1;
    return is_same_within &&
           count_changes(twin, write, id, last_value_in(trials->first, write, id)) > 0 &&
           follows_only_clock(trials, write, id);
}

static void learn_forms(struct trials *trials, struct expected_write *write)
{
    const struct reference *reference = trials->reference;
    /* A time follows the clock only if it has met two of them. No experiment can set a real one. */
    const bool may_be_time = write->is_in_both_runs && !reference->has_real_clock;
    const struct time_offsets dates = {.is_known = may_be_time, .is_daily = true};
    write->location_date = dates;
    write->forms = text_memory(reference->pool, write->field_count + 1, sizeof(*write->forms));
    for (uint32_t i = 0; i < write->field_count; i++) {
        write->forms[i] =
            (struct field_form){.is_unique = write->rules[i] == FIELD_MASKED,
                                .is_steady = may_be_time && write->rules[i] == FIELD_MASKED,
                                .offsets.is_known = may_be_time,
                                .date = dates};
    }
    write->timestamp_offsets.is_known = may_be_time && write->kind->column[0] != '\0';
    const uint32_t count = see_state(write, reference->twin, see_state(write, trials->first, 0));
    write->timestamp_offsets.is_known &= count > 0;
    write->location_date.is_known &= count > 0;
    for (uint32_t i = 0; i < write->field_count; i++) {
        const uint64_t id = write->fields[i].id;
        struct field_form *form = &write->forms[i];
        /* A date that can be read needs no twin. */
        form->is_steady &=
            count >= UNIQUE_ROWS_MIN && !form->offsets.is_known && !form->date.is_known;
        form->is_steady = form->is_steady && is_steady(trials, write, id);
        form->is_unique &= count >= UNIQUE_ROWS_MIN;
        form->is_unique = form->is_unique && !forms_is_shared(trials->first, write, id) &&
                          !forms_is_shared(reference->twin, write, id);
    }
}

/* A time in whole seconds lies less than one behind. */
static void see_own_times(struct own_time *time,
                          enum message_time origin,
                          const struct final_state *state,
                          const struct expected_write *write,
                          uint32_t field)
{
    uint32_t count = 0;
    for (record_id id = 1; time->is_known && id <= state->run->message_count; id++) {
        const struct stored_row *row = final_state_row(state, id, write);
        if (row == NULL) {
            continue;
        }
        auto found = row_find_or_null(row->values, write->fields[field].id, field);
        int64_t offset_ms = 0;
        time->is_known = found != NULL && offset_from(origin, row, found->text, &offset_ms);
        time->least_ms = offset_ms < time->least_ms ? offset_ms : time->least_ms;
        time->most_ms = offset_ms > time->most_ms ? offset_ms : time->most_ms;
        count++;
    }
    time->is_known =
        time->is_known && count >= 2 && time->most_ms - time->least_ms < MILLIS_PER_SECOND;
}

/* A worker that is prompt reads a clock which shows the time of its message. Only older messages tell them apart. */
static struct own_time own_time_of(struct trials *trials,
                                   enum message_time origin,
                                   const struct expected_write *write,
                                   uint32_t field)
{
    struct own_time time = {.is_known = true, .least_ms = INT64_MAX, .most_ms = INT64_MIN};
    see_own_times(&time, origin, trials->first, write, field);
    see_own_times(&time, origin, trials->reference->twin, write, field);
    if (!time.is_known || trials_state(trials, EXPERIMENT_AGED) == NULL) {
        return (struct own_time){0};
    }
    see_own_times(&time, origin, trials_state(trials, EXPERIMENT_AGED), write, field);
    if (!time.is_known) {
        return (struct own_time){0};
    }
    /* Pub/Sub's publish time is sometimes a whole second, which the rows so far may not have shown. A time in
     * floating point may be rounded either way. */
    time.is_exact = time.most_ms - time.least_ms <= 1 &&
                    (trials->reference->has_offsets || origin == MESSAGE_STAMPED);
    const int64_t margin_ms = time.is_exact ? 1 : MILLIS_PER_SECOND;
    time.least_ms -= margin_ms;
    time.most_ms += margin_ms;
    return time;
}

/* Without faults a message is published at about its stamped time, so a field may fit both. They part when a run
 * delays the publication. An exact fit decides; otherwise the runs have not shown which one the worker stores. */
static void learn_own_times(struct trials *trials, struct expected_write *write, uint32_t field)
{
    struct own_time *times = write->forms[field].own_times;
    bool has_exact = false;
    for (enum message_time origin = 0; origin < MESSAGE_TIME_COUNT; origin++) {
        times[origin] = own_time_of(trials, origin, write, field);
        has_exact |= times[origin].is_exact;
    }
    for (enum message_time origin = 0; origin < MESSAGE_TIME_COUNT; origin++) {
        times[origin].is_known &= times[origin].is_exact || !has_exact;
    }
}

void forms_learn(struct trials *trials, struct expected_write *write)
{
    learn_forms(trials, write);
    for (uint32_t i = 0; i < write->field_count; i++) {
        if (write->forms[i].offsets.is_known && write_is_single(write)) {
            learn_own_times(trials, write, i);
        }
    }
}
