/* Judges what has no marker, such as sums and hashed keys.
 *
 * A measure is a number in what is stored: a count of rows, a count of different values, or a sum. It is a total
 * if, in all runs without faults, each message added an amount that depends only on its sample. If the orders of two
 * samples add 1250 and 730 to `revenue`, three of the first and one of the second must make it 4480 in any run. */
#ifndef SIM_JUDGE_LEARN_TOTALS_H
#define SIM_JUDGE_LEARN_TOTALS_H

#include "sim/judge/learn/trials.h"

enum measure_kind {
    MEASURE_ROWS = 0,
    MEASURE_VALUES,     /* different ones, of a field */
    MEASURE_SUM,        /* of a field, over the latest versions */
    MEASURE_LOGGED_SUM, /* over all records of a topic */
    MEASURE_PLACE,      /* a field of one row */
    MEASURE_PEAK, /* the value furthest from zero of a cumulative field, such as a running balance */
};

struct measure {
    struct measure *next;
    uint32_t index;
    enum measure_kind kind;
    const struct reference_output *destination;
    const char *field;
    const char *group; /* of a peak: the rows that have this value of another field; empty: all */
    bool is_total;
    bool is_bookkeeping;     /* it follows offsets or batches, or the user ignores it */
    bool may_count_attempts; /* of a total: each delivery adds one, whatever its message has */
    bool is_added_up;        /* of a sum: a row has the amounts of several messages */
    bool keeps_growing;      /* in one place, as a counter does */
    int64_t weights[WORKER_SAMPLES_MAX]; /* in millionths */
    bool has_totals_by_place;            /* of a sum */
    struct measure *sum_or_null;         /* over all places */
                                         /* private */
    int64_t seen[TRIALS_PAIR];
    bool is_random;
    bool has_risen;
    bool has_fallen;
    uint32_t steps;
};

static inline bool measure_is_sum(const struct measure *measure)
{
    return measure->kind > MEASURE_VALUES && measure->kind != MEASURE_PEAK;
}

struct totals {
    struct measure *measures;
    uint32_t measure_count;
    bool has_total;
    /* private */
    struct pool_index *index;
    struct measure **end;
};

/* Add the measures to a reference that has its writes, and decide which are totals. */
void totals_learn(struct trials *trials);

/* Whether a total judges this field; with `must_be_sum`, by its sum over all rows or in one. */
bool totals_have(const struct totals *totals,
                 const struct reference_output *destination,
                 const char *field,
                 bool must_be_sum);

/* Whether messages that came one by one each added a number of their own. */
bool totals_add_own_numbers(const struct reference *reference, const struct measure *measure);

/* Whether a sum behaves like a counter, and is neither a total nor bookkeeping. */
bool totals_is_unjudged_counter(const struct measure *measure);

/* "the sum of cents in totals" */
const char *totals_describe(struct text_pool *pool, const struct measure *measure);

/* The measures of one run. Zeroed but for the first two members, it is empty. */
struct tally {
    const struct reference *reference;
    struct observed_run *run;
    /* private */
    struct tally_entry *entries;
    struct pool_index *values;
    uint32_t round;
    bool adds_measures;
    bool has_new_place;
};

struct tally_reading {
    int64_t value;
    int64_t least; /* set by tally_judge */
    int64_t most;
    const struct stored_version *last_or_null; /* that has changed it */
};

/* Count a row of a version, given the result of reference_trace. */
void tally_add(struct tally *tally,
               const struct stored_version *version,
               uint32_t row_index,
               const struct stored_row *rows_or_null);

/* Set one reading for each measure, with nothing expected. */
void tally_read(struct tally *tally, struct tally_reading *readings);

/* Of one sample: the messages that must have been added, and the further ones that may have been. */
struct tally_messages {
    uint32_t due;
    uint32_t possible;
};

enum tally_verdict {
    TALLY_RIGHT = 0,
    TALLY_SHORT,
    TALLY_EXCESS,
    TALLY_WRONG, /* its amounts have both signs, so it may be either */
};

/* Set the bounds of a reading, and compare it with them. */
enum tally_verdict tally_judge(const struct tally *tally,
                               const struct measure *measure,
                               const struct tally_messages *by_sample,
                               struct tally_reading *reading);

/* All measures at the end of a run without faults. */
struct totals_reading {
    const struct tally_reading *readings;
    struct tally_messages counts[WORKER_SAMPLES_MAX];
};

struct totals_reading totals_read(const struct reference *reference, struct observed_run *run);
enum tally_verdict totals_compare(const struct reference *reference,
                                  const struct measure *measure,
                                  const struct totals_reading *reading);

#endif
