#include "sim/judge/learn/totals.h"

#include "sim/judge/decode/names.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdlib.h>

#define GROWTH_STEPS 3u
/* Seconds since 1970 lie between these. */
#define TIME_MIN (INT64_C(1300000000) * FIXED_ONE)
#define TIME_MAX (INT64_C(2200000000) * FIXED_ONE)

struct tally_entry {
    struct tally_entry *next;
    const struct stored_version *version;
    const struct reference_output *destination;
    struct measure *measure;
    int64_t amount;
    struct bytes value;      /* of MEASURE_VALUES, as a key */
    uint32_t *round_or_null; /* in which that was last counted */
};

/* Sums of hashes and times overflow, and are then no totals. */
static int64_t plus(int64_t sum, int64_t amount, int64_t times)
{
    return (int64_t)((uint64_t)sum + (uint64_t)amount * (uint64_t)times);
}

const char *totals_describe(struct text_pool *pool, const struct measure *measure)
{
    static const char *const words[] = {[MEASURE_ROWS] = "the number of rows",
                                        [MEASURE_VALUES] = "the number of different values of",
                                        [MEASURE_SUM] = "the sum of",
                                        [MEASURE_LOGGED_SUM] = "the sum of",
                                        [MEASURE_PLACE] = "one row's",
                                        [MEASURE_PEAK] = "the running total"};
    const char *text =
        text_format(pool,
                    "%s%s%s%s%s%s in %s",
                    words[measure->kind],
                    measure->kind == MEASURE_ROWS && measure->field[0] != '\0' ? " with" : "",
                    measure->field[0] == '\0' ? "" : " ",
                    measure->field,
                    measure->group[0] == '\0' ? "" : " for ",
                    measure->group,
                    reference_short_name(measure->destination->name));
    return words_printable(pool, bytes_of_text(text));
}

bool totals_is_unjudged_counter(const struct measure *measure)
{
    const bool is_judged = measure->is_total || measure->has_totals_by_place;
    return measure->keeps_growing && !is_judged && !measure->is_bookkeeping;
}

bool totals_have(const struct totals *totals,
                 const struct reference_output *destination,
                 const char *field,
                 bool must_be_sum)
{
    bool has = false;
    for (auto measure = totals->measures; measure != NULL; measure = measure->next) {
        if (measure->destination == destination && strcmp(measure->field, field) == 0) {
            has |= measure->is_total && (measure_is_sum(measure) || !must_be_sum);
        }
    }
    return has;
}

/* NULL if the reference has no such measure, and the tally adds none. */
static struct measure *
measure_of(struct tally *tally, struct tally_entry entry, struct measure wanted)
{
    const struct reference *reference = tally->reference;
    const char *output = entry.destination->name;
    const char *where =
        wanted.kind == MEASURE_PLACE ? (const char *)entry.version->place.data : output;
    const char *service = entry.destination->form->service->model->name;
    const struct bytes key = bytes_of_text(text_format(&tally->run->pool,
                                                       "%d %s %s %s %s",
                                                       (int)wanted.kind,
                                                       service,
                                                       where,
                                                       wanted.field,
                                                       wanted.group));
    struct totals *totals = reference->totals;
    struct measure *measure = pool_index_find_or_null(totals->index, key);
    if (measure == NULL && tally->adds_measures) {
        measure = *totals->end = pool_index_at(totals->index, key, sizeof(*measure));
        totals->end = &measure->next;
        *measure =
            (struct measure){.index = totals->measure_count++,
                             .kind = wanted.kind,
                             .destination = entry.destination,
                             .field = text_copy(reference->pool, bytes_of_text(wanted.field)),
                             .group = text_copy(reference->pool, bytes_of_text(wanted.group))};
        measure->is_bookkeeping = names_list_resource(reference->flags.ignore, output) ||
                                  reference_ignores(reference, output, wanted.field);
    }
    return measure;
}

/* Returns the measure, or NULL. */
static struct measure *add_entry(struct tally *tally,
                                 struct tally_entry entry,
                                 enum measure_kind kind,
                                 const char *field,
                                 const char *group)
{
    entry.measure =
        measure_of(tally, entry, (struct measure){.kind = kind, .field = field, .group = group});
    if (entry.measure != NULL) {
        entry.next = tally->entries;
        tally->entries = POOL_COPY(&tally->run->pool, entry);
    }
    return entry.measure;
}

static void see_step(struct measure *measure,
                     const struct stored_version *version,
                     const struct decoded_field *field,
                     int64_t amount)
{
    const struct stored_version *earlier = version->earlier_or_null;
    int64_t before = 0;
    const bool had_number =
        earlier != NULL && earlier->rows.count > 0 &&
        fixed_parse(row_text(earlier->rows.items[earlier->rows.count - 1], field->id, 0), &before);
    const bool is_time = amount >= TIME_MIN && amount <= TIME_MAX;
    if (had_number && before != amount && !is_time) {
        measure->steps++;
        measure->has_risen |= amount > before;
        measure->has_fallen |= amount < before;
    }
    measure->keeps_growing |= version->is_increment;
}

static void
add_number(struct tally *tally, struct tally_entry entry, const struct decoded_field *field)
{
    const struct stored_version *version = entry.version;
    const bool is_data = field->name[0] != '@' || strcmp(field->name, "@data") == 0;
    if (!is_data || !fixed_parse(field->text, &entry.amount)) {
        return;
    }
    struct measure *sum = add_entry(tally, entry, MEASURE_SUM, field->name, "");
    if (sum == NULL) {
        return;
    }
    if (tally->adds_measures) {
        see_step(sum, version, field, entry.amount);
    }
    if (version->form->store == STORE_LOG) {
        (void)add_entry(tally, entry, MEASURE_LOGGED_SUM, field->name, "");
    } else if (version->place.size > 0 && !version_is_consumed(version) &&
               version->form->store != STORE_WAREHOUSE) {
        struct measure *of_place = add_entry(tally, entry, MEASURE_PLACE, field->name, "");
        tally->has_new_place |= of_place == NULL && sum->has_totals_by_place;
        if (of_place != NULL && tally->adds_measures) {
            of_place->sum_or_null = sum;
        }
    }
}

static void
add_value(struct tally *tally, struct tally_entry entry, const struct decoded_field *field)
{
    struct text_pool *pool = &tally->run->pool;
    const struct measure *measure = add_entry(tally, entry, MEASURE_VALUES, field->name, "");
    if (measure != NULL) {
        const struct bytes value = bytes_of_text(
            text_format(pool, "%" PRIu32 " %" PRIx64, measure->index, digest_bytes(field->text)));
        tally->values = tally->values == NULL ? pool_index_create(pool) : tally->values;
        tally->entries->value = value;
        tally->entries->round_or_null = pool_index_at(tally->values, value, sizeof(uint32_t));
    }
}

/* Any field that its sample fixes may be what a balance is kept by. The runs show which one is. */
static void add_peaks(struct tally *tally, const struct stored_row *row)
{
    struct text_pool *pool = &tally->run->pool;
    auto write = reference_match(tally->reference, tally->run->messages[row->record].sample, row);
    for (uint32_t i = 0; write != NULL && i < write->field_count; i++) {
        const struct decoded_field *field = &write->fields[i];
        struct tally_entry entry = {.version = row->version,
                                    .destination = write->kind->destination};
        /* A word may be a column of CSV, but not the digits of a negative number. */
        const bool is_digits =
            field->word != 0 && fixed_is_number(row_text(row->values, field->id - field->word, i));
        if (write->rules[i] != FIELD_CUMULATIVE || is_digits ||
            !fixed_parse(row_text(row->values, field->id, i), &entry.amount)) {
            continue;
        }
        (void)add_entry(tally, entry, MEASURE_PEAK, field->name, "");
        for (uint32_t k = 0; k < write->field_count; k++) {
            const struct decoded_field *by = &write->fields[k];
            if ((by->word == 0 || field->word != 0) && !field_varies(write->rules[k]) &&
                !text_has_marker_place(by->text)) {
                const char *group = text_format(pool, "%s %s", by->name, text_copy(pool, by->text));
                (void)add_entry(tally, entry, MEASURE_PEAK, field->name, group);
            }
        }
    }
}

/* What becomes of it is an expected write of that message. */
static bool is_given_for_message(const struct tally *tally, const struct stored_version *version)
{
    if (version->request != 0) {
        return false;
    }
    struct buffer records = version_records(tally->run, version);
    const bool is = records.size > 0;
    buffer_fini(&records);
    return is;
}

void tally_add(struct tally *tally,
               const struct stored_version *version,
               uint32_t row_index,
               const struct stored_row *rows_or_null)
{
    const struct reference_output *destination = reference_destination(tally->reference, version);
    const struct write_kind *kind =
        rows_or_null == NULL ? NULL : reference_kind(tally->reference, rows_or_null);
    const struct row_values values = version->rows.items[row_index];
    if (kind != NULL && kind->has_cumulative_field && !kind->is_rewritten) {
        add_peaks(tally, rows_or_null);
    }
    /* A row that has just one message is compared with the twin instead. */
    const bool may_sum_up = kind != NULL && (kind->is_rewritten || kind->may_be_summary);
    if (rows_or_null != NULL && !may_sum_up) {
        return;
    }
    if (destination == NULL || version->is_deletion || is_given_for_message(tally, version)) {
        return;
    }
    const struct tally_entry entry = {
        .version = version, .destination = destination, .amount = FIXED_ONE};
    if (rows_or_null == NULL) {
        (void)add_entry(tally, entry, MEASURE_ROWS, version->column, "");
    }
    for (uint32_t i = 0; i < values.count; i++) {
        if (values.fields[i].word == 0) {
            add_number(tally, entry, &values.fields[i]);
        }
        if (values.fields[i].word == 0 && rows_or_null == NULL) {
            add_value(tally, entry, &values.fields[i]);
        }
    }
}

void tally_read(struct tally *tally, struct tally_reading *readings)
{
    memset(readings, 0, tally->reference->totals->measure_count * sizeof(*readings));
    tally->round++;
    for (auto entry = tally->entries; entry != NULL; entry = entry->next) {
        const struct stored_version *version = entry->version;
        struct tally_reading *reading = &readings[entry->measure->index];
        const bool counts_all =
            version->form->store == STORE_LOG && entry->measure->kind != MEASURE_SUM;
        bool counts = counts_all || version_is_current(version);
        if (counts && entry->round_or_null != NULL) {
            counts = *entry->round_or_null != tally->round && version->request != 0;
            *entry->round_or_null = tally->round;
        }
        const bool is_given = version->request == 0 && entry->round_or_null == NULL &&
                              version->earlier_or_null == NULL;
        if (entry->measure->kind != MEASURE_PEAK) {
            reading->value = plus(reading->value, entry->amount, (int64_t)counts - is_given);
        } else if (counts && llabs(entry->amount) > llabs(reading->value)) {
            reading->value = entry->amount;
        }
        reading->last_or_null = reading->last_or_null == NULL ? version : reading->last_or_null;
    }
}

/* 1 if all messages that change a measure raise it, and -1 if they all lower it; otherwise 0. */
static int direction_of(const struct reference *reference, const struct measure *measure)
{
    bool adds = false;
    bool subtracts = false;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        adds |= measure->weights[i] > 0;
        subtracts |= measure->weights[i] < 0;
    }
    return adds - subtracts;
}

static enum tally_verdict compare(const struct reference *reference,
                                  const struct measure *measure,
                                  const struct tally_messages *by_sample,
                                  struct tally_reading *reading)
{
    int64_t rounding = 0;
    reading->least = reading->most = 0;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        const int64_t weight = measure->weights[i];
        const uint32_t all = by_sample[i].due + by_sample[i].possible;
        reading->least = plus(reading->least, weight, weight > 0 ? by_sample[i].due : all);
        reading->most = plus(reading->most, weight, weight > 0 ? all : by_sample[i].due);
        rounding += weight % FIXED_ONE == 0 ? 0 : 2 * all;
    }
    const bool is_below = plus(reading->least, reading->value, -1) > rounding;
    if (!is_below && plus(reading->value, reading->most, -1) <= rounding) {
        return TALLY_RIGHT;
    }
    const int direction = direction_of(reference, measure);
    return direction == 0 ? TALLY_WRONG : is_below == (direction > 0) ? TALLY_SHORT : TALLY_EXCESS;
}

/* Where each instance or each hour gets a row of its own, only the sum over the rows is known. */
enum tally_verdict tally_judge(const struct tally *tally,
                               const struct measure *measure,
                               const struct tally_messages *by_sample,
                               struct tally_reading *reading)
{
    return !measure->is_total || (measure->kind == MEASURE_PLACE && tally->has_new_place)
               ? TALLY_RIGHT
               : compare(tally->reference, measure, by_sample, reading);
}

/* --- learning ---------------------------------------------------------------------------------- */

static const struct tally_reading *read_run(struct tally *tally)
{
    for (auto version = tally->run->first_or_null; version != NULL; version = version->next) {
        for (uint32_t i = 0; i < version->rows.count; i++) {
            tally_add(tally, version, i, reference_trace(tally->reference, tally->run, version, i));
        }
    }
    struct tally_reading *readings =
        text_memory(&tally->run->pool, tally->reference->totals->measure_count, sizeof(*readings));
    tally_read(tally, readings);
    return readings;
}

/* The second run has more messages, so a total must have grown. */
static bool may_be_total(const struct reference *reference, const struct measure *measure)
{
    const bool is_result = !measure->is_bookkeeping && !measure->is_random;
    const bool has_grown = measure->seen[0] != measure->seen[1] && measure->seen[0] != 0;
    /* Exactly-once covers a counter even outside of --destination. */
    const bool is_judged = !measure->destination->is_ignored ||
                           (measure->keeps_growing && reference->flags.forbids_duplicates);
    return is_result && has_grown && is_judged;
}

/* True if one may be a total. */
static bool find_measures(struct reference *reference, const struct trials *trials)
{
    struct totals *totals = reference->totals = text_memory(reference->pool, 1, sizeof(*totals));
    struct tally tallies[TRIALS_PAIR];
    *totals =
        (struct totals){.index = pool_index_create(reference->pool), .end = &totals->measures};
    for (uint32_t i = 0; i < TRIALS_PAIR; i++) {
        tallies[i] =
            (struct tally){.reference = reference, .run = trials->runs[i], .adds_measures = true};
        const struct tally_reading *readings = read_run(&tallies[i]);
        for (auto measure = totals->measures; measure != NULL; measure = measure->next) {
            measure->seen[i] = readings[measure->index].value;
        }
    }
    /* The second run has all messages of the first, so it has their hashes, but not their times. */
    for (auto entry = tallies[0].entries; entry != NULL; entry = entry->next) {
        entry->measure->is_random |=
            entry->round_or_null != NULL &&
            (tallies[1].values == NULL ||
             pool_index_find_or_null(tallies[1].values, entry->value) == NULL);
    }
    bool has_candidate = false;
    for (auto measure = totals->measures; measure != NULL; measure = measure->next) {
        measure->keeps_growing |= measure->steps >= GROWTH_STEPS &&
                                  measure->has_risen != measure->has_fallen &&
                                  measure->seen[0] != measure->seen[1];
        has_candidate |= may_be_total(reference, measure);
    }
    return has_candidate;
}

/* A worker that keeps its own offsets may release nothing. */
static void count_finished(const struct observed_run *run, struct tally_messages *by_sample)
{
    bool releases = false;
    for (record_id id = 1; id <= run->message_count; id++) {
        releases |= run->messages[id].is_released;
    }
    for (record_id id = 1; id <= run->message_count; id++) {
        const struct observed_message *message = &run->messages[id];
        by_sample[message->sample].due +=
            message->deliveries > 0 && (message->is_released || !releases);
    }
}

struct totals_reading totals_read(const struct reference *reference, struct observed_run *run)
{
    struct totals_reading reading = {
        .readings = read_run(&(struct tally){.reference = reference, .run = run})};
    count_finished(run, reading.counts);
    return reading;
}

enum tally_verdict totals_compare(const struct reference *reference,
                                  const struct measure *measure,
                                  const struct totals_reading *reading)
{
    return compare(reference,
                   measure,
                   reading->counts,
                   &(struct tally_reading){.value = reading->readings[measure->index].value});
}

/* The run has no other messages than the sample's, and those of earlier samples that it follows. */
static void see_sample(struct reference *reference, uint32_t sample, struct observed_run *run)
{
    const struct totals_reading reading = totals_read(reference, run);
    for (auto measure = reference->totals->measures;
         measure != NULL && reading.counts[sample].due > 0;
         measure = measure->next) {
        int64_t value = reading.readings[measure->index].value;
        for (uint32_t i = 0; i < sample; i++) {
            value = plus(value, measure->weights[i], -(int64_t)reading.counts[i].due);
        }
        measure->weights[sample] = value / reading.counts[sample].due;
        /* A fraction of a row for each message is one row for each batch. */
        measure->is_random |=
            measure->kind <= MEASURE_VALUES && measure->weights[sample] % FIXED_ONE != 0;
    }
}

bool totals_add_own_numbers(const struct reference *reference, const struct measure *measure)
{
    bool does = false;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        const struct row_values message = reference->samples[i].message;
        bool has = measure->weights[i] == 0;
        for (uint32_t k = 0; !has && k < message.count; k++) {
            int64_t number = 0;
            has = message.fields[k].word == 0 && fixed_parse(message.fields[k].text, &number) &&
                  number == measure->weights[i];
        }
        if (!has) {
            return false;
        }
        does |= measure->weights[i] > FIXED_ONE;
    }
    return does;
}

/* An offset counts the messages of the first run, and the gaps of the second as well. */
static bool is_offset(const struct trials *trials, const struct measure *measure)
{
    const int64_t count = trials->runs[0]->message_count * FIXED_ONE;
    return trials->reference->has_offsets &&
           (measure->seen[0] == count || measure->seen[0] == count - FIXED_ONE);
}

/* A run in which the messages came together, and added less than their own numbers, has lost updates. */
static bool fits(const struct reference *reference,
                 const struct measure *measure,
                 const struct tally_messages *counts,
                 int64_t value)
{
    const enum tally_verdict verdict =
        compare(reference, measure, counts, &(struct tally_reading){.value = value});
    return verdict == TALLY_RIGHT || (verdict == TALLY_SHORT && measure->steps > 0 &&
                                      totals_add_own_numbers(reference, measure));
}

static void finish(struct reference *reference, const struct trials *trials)
{
    struct tally_messages counts[TRIALS_PAIR][WORKER_SAMPLES_MAX] = {{{0}}};
    for (uint32_t i = 0; i < TRIALS_PAIR; i++) {
        count_finished(trials->runs[i], counts[i]);
    }
    for (auto measure = reference->totals->measures; measure != NULL; measure = measure->next) {
        measure->is_total = may_be_total(reference, measure);
        for (uint32_t i = 0; i < TRIALS_PAIR; i++) {
            measure->is_total &= fits(reference, measure, counts[i], measure->seen[i]);
        }
        /* The furthest value is the last only if no amount takes back another. */
        measure->is_total &= measure->kind != MEASURE_PEAK || direction_of(reference, measure) != 0;
        measure->is_bookkeeping |= !measure->is_total && is_offset(trials, measure);
        for (uint32_t i = 0; measure->is_total && i < reference->sample_count; i++) {
            reference->samples[i].is_counted |= measure->weights[i] != 0;
        }
        measure->is_added_up = measure->steps > 0 || measure->keeps_growing;
        if (measure->is_total && measure->sum_or_null != NULL) {
            measure->sum_or_null->has_totals_by_place = true;
        }
        reference->totals->has_total |= measure->is_total;
    }
}

void totals_learn(struct trials *trials)
{
    struct reference *reference = trials->reference;
    const bool has_candidate = find_measures(reference, trials);
    for (uint32_t i = 0; has_candidate && i < reference->sample_count; i++) {
        auto run = trials_vary(trials, (struct variation){EXPERIMENT_ALONE, UINT64_C(1) << i});
        if (run != NULL) {
            see_sample(reference, i, run);
        }
    }
    finish(reference, trials);
}
