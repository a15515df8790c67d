/* What only the user can decide, because correct and wrong programs look alike in every run. The check reports an
 * open question as a finding with status 2, until `sinkproof accept` or a flag answers it. */
#ifndef SIM_OS_QUESTIONS_H
#define SIM_OS_QUESTIONS_H

#include "sim/os/text.h"

#define QUESTION_ID_SIZE 96u

struct report_question {
    const char *id;   /* KIND/SUBJECT. Users commit it, so it never changes. */
    const char *text; /* whole sentences, which end in a question */
    /* These may be NULL. */
    const char *expected; /* the row without faults */
    const char *stored;
    const char *remedy; /* what to do other than accept it */
    /* An answer covers only these names, with commas between them. If a run asks without them, they follow from what
     * happened to its record. */
    const char *triggers;
    const char
        *former_id;   /* under which an earlier release asked the same; that answer still counts */
    const char *file; /* with `line`, the place to look at. A run that asks finds one by itself. */
    const char *
        saved_run; /* the path of a scenario with a tape that shows it, if the asker has saved one */
    /* These may be 0. */
    uint32_t line;
    uint32_t record;   /* the message that it is about, in the run that asks */
    uint32_t position; /* of the deciding step, in the journal of that run */
    uint32_t
        sample; /* from 1: the trial run asks about this sample, and a later run shows its message */
    uint64_t
        length; /* in nanoseconds: it arises only after a longer delay, and so does its answer apply */
    struct report_question *next;
};

#define QUESTION_TEXT_SIZE 600u

/* The same as a plain value, which may be copied between processes. An empty text stands for NULL. */
struct kept_question {
    char id[QUESTION_ID_SIZE];
    char former_id[QUESTION_ID_SIZE];
    char triggers[QUESTION_ID_SIZE];
    char text[QUESTION_TEXT_SIZE];
    char expected[QUESTION_TEXT_SIZE];
    char stored[QUESTION_TEXT_SIZE];
    char remedy[QUESTION_TEXT_SIZE];
    uint32_t record;
    uint32_t position;
    uint32_t sample;
};

/* A text that does not fit ends in "...". */
struct kept_question question_keep(const struct report_question *question);

/* The texts are borrowed. */
struct report_question question_of_kept(const struct kept_question *kept);

/* The id as a file of accepted findings can have it. Other characters become dashes, and a long one ends in a
 * digest of the whole. */
const char *question_id(struct text_pool *pool, const char *id);

/* Append a copy, unless the list has that id with those triggers. NULL is the empty list. */
void questions_add(struct text_pool *pool,
                   struct report_question **list,
                   struct report_question question);

void questions_add_all(struct text_pool *pool,
                       struct report_question **list,
                       const struct report_question *more_or_null);

#endif
