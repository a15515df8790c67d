/* One way in which the final state of a run differs from that of a run without faults. If order 7 has
 * `region = "unknown"` where the twin has "north", that is a DIFFERENCE_VALUE with the row and the field. */
#ifndef SIM_JUDGE_COMPARE_DIFFERENCE_H
#define SIM_JUDGE_COMPARE_DIFFERENCE_H

#include "sim/judge/learn/reference.h"

enum difference_kind : uint8_t {
    DIFFERENCE_NONE = 0,
    /* Of a row of a message. */
    DIFFERENCE_VALUE,    /* a field has another value, is NULL, or is new */
    DIFFERENCE_TYPE,     /* a number has become a text, or the reverse */
    DIFFERENCE_PAIR,     /* two fields that vary together no longer agree */
    DIFFERENCE_FORM,     /* a field that varies anyway is NULL, or is unlike all its usual values */
    DIFFERENCE_UNSTEADY, /* a field that changes only slowly with the clock differs between rows */
    DIFFERENCE_SHARED,   /* another message has the same random id */
    DIFFERENCE_REFERENCE, /* a generated id leads to no row, or to another one */
    DIFFERENCE_TIMESTAMP, /* of a cell */
    DIFFERENCE_SHARD,     /* it lies in another of the places that such rows go to */
    DIFFERENCE_FOLDER,    /* such rows go anywhere, but never to a name of this length or date */
    DIFFERENCE_MISPLACED, /* it lies where only the rows of other messages go */
    DIFFERENCE_GARBLED,   /* it has the whole message, in the form of no write */
    DIFFERENCE_FEWER,     /* its message has fewer rows of another write, or none */
    DIFFERENCE_DIVERTED,  /* it is missing, and the message is in a place that takes no such rows */
    DIFFERENCE_UNRECOVERED, /* it is a dead letter of the last message of its sample */
    DIFFERENCE_LOST, /* the row about something that it names, such as its customer, is missing */
    DIFFERENCE_UNSTORED, /* it lacks an expected write as it would without faults, which may be the bug */
    /* Of any row. */
    DIFFERENCE_EXTRA, /* the twin has no such row */
    DIFFERENCE_CONSTANT, /* it names no message, and differs in what all rows of its place have in common */
    DIFFERENCE_UNMARKED, /* the rows of one place that name no message are not the twin's */
};

/* Sets of kinds have a bit for each. */
#define OF(kind) (UINT32_C(1) << DIFFERENCE_##kind)

/* In both rows and in the values, "{n}" stands for the marker of the message. */
struct difference {
    struct difference *next;
    enum difference_kind kind;
    /* The stored row, with its message, its place and its request. Of DIFFERENCE_UNMARKED: any of its place.
     * If a row is missing, this is one of the shared twin, with the message that lacks it. */
    const struct stored_row *stored;
    const struct expected_write *lacking_or_null; /* of DIFFERENCE_FEWER */
    const struct unmarked_place *place_or_null;   /* of a row that names no message */
    uint32_t count;                               /* of its rows that are stored */
    struct row_values expected; /* the row without faults; it has no fields if there is none */
    struct row_values found;    /* of DIFFERENCE_UNMARKED: a row that the twin lacks, if any */
    /* Its text is the expected value; for a word, one of the words that the stored field must have. */
    struct decoded_field field;
    enum field_rule rule;       /* of that field */
    bool is_expected;           /* false if the field is NULL without faults */
    bool needs_twin;            /* the message comes too late for the twin that all runs share */
    const char *excuse_or_null; /* the name of the row of excuses.c that has decided it */
};

static inline bool difference_is(const struct difference *difference, uint32_t kinds)
{
    return (kinds >> difference->kind & 1) != 0;
}

static inline const struct expected_write *difference_write_or_null(const struct difference *of)
{
    return of->lacking_or_null != NULL ? of->lacking_or_null : of->stored->expected_or_null;
}

#endif
