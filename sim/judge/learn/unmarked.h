/* Compares rows that name no message, such as a table of customers or of maxima.
 *
 * The rows of one place are compared as a set, in the fields whose values are the same in all runs of the same
 * messages without faults. In a table of customers that is `name`, but not the serial `id` or the time `created`.
 * Their number and their sums are judged as totals. */
#ifndef SIM_JUDGE_LEARN_UNMARKED_H
#define SIM_JUDGE_LEARN_UNMARKED_H

#include "sim/judge/learn/trials.h"

struct unmarked_field {
    struct unmarked_field *next;
    const char *name;
    uint64_t id;
    bool follows_deliveries;
    bool is_identity; /* it has a text of the message, and so tells what the row is about */
};

/* A table, topic, folder or column. */
struct unmarked_place {
    struct unmarked_place *next;
    const struct reference *reference;
    const struct stored_row *example;   /* in the shared twin */
    const char *mask;                   /* of the names of its locations; see names.h */
    struct row_values usual;            /* the fields that each of its rows has */
    struct row_values constants;        /* those of them that have the same value in each */
    struct unmarked_field *fields;      /* that are compared; there may be none */
    struct pool_index *columns_or_null; /* the ids of all fields, unless their names vary */
    bool counts_duplicates;             /* each run has as many, and the guarantee allows no more */
    bool is_saturated;                  /* further messages have added nothing */
    bool is_own_status;                 /* it has constants, and does not follow the messages */
    bool has_examples; /* so nothing else judges its rows, and all but times and ids is compared */
    bool has_exact_counter; /* among its compared fields, under exactly-once; it is no total */
    bool is_required;       /* --compare names a field */
};

/* The reference must have its twin and its totals. */
void unmarked_learn(struct trials *trials);

/* NULL if the shared twin has no such rows. The functions below take a row of the place. */
const struct unmarked_place *unmarked_place_or_null(const struct reference *reference,
                                                    const struct stored_row *row);

/* A field that no row of the place has without faults; or NULL. */
const struct decoded_field *unmarked_new_field(const struct unmarked_place *place,
                                               const struct stored_row *row);

/* The first of a place's usual fields that the row lacks, or of its constants whose text it lacks; or NULL. */
const struct decoded_field *
unmarked_lacked_field(struct row_values fields, const struct stored_row *row, bool needs_text);

/* Whether a field of an output is compared; the output may be NULL, for any. */
bool unmarked_compares(const struct reference *reference,
                       const struct reference_output *destination_or_null,
                       const char *field);

/* False if there is nothing to compare in a place, or the shared twin has the same rows. */
bool unmarked_needs_twin(const struct unmarked_place *place, const struct final_state *state);

/* Whether a row of the shared twin is about something, and the state has no row about that in the place. */
bool unmarked_is_lost(const struct unmarked_place *place,
                      const struct final_state *state,
                      const struct stored_row *row);

/* Whether a row of the place is about something that a message names. */
bool unmarked_is_about(const struct unmarked_place *place,
                       const struct stored_row *row,
                       struct row_values message);

/* Whether a state has a row about the same thing as this one of the shared twin. */
bool unmarked_has_like(const struct unmarked_place *place,
                       const struct final_state *state,
                       const struct stored_row *row);

/* How many different things the rows in the place are about. */
uint32_t unmarked_count_subjects(const struct unmarked_place *place,
                                 const struct final_state *state);

/* How the rows of one place differ from a twin's. */
struct unmarked_gap {
    const struct stored_row *lacked_or_null; /* a row of the twin */
    const struct stored_row *extra_or_null;
    struct decoded_field field; /* that differs; its name is empty if only whole rows do */
    bool has_only_duplicates;   /* only the number of equal rows may differ */
    bool counts_twice;          /* they differ in a field that a redelivery changes */
};

struct unmarked_gap unmarked_compare(const struct unmarked_place *place,
                                     const struct final_state *state,
                                     const struct final_state *twin);

#endif
