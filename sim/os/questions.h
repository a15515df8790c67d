/* What only the user can decide, because correct and wrong programs look alike in every run. An open question
 * withholds the verdict until `sinkproof accept` or a flag answers it. */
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
    struct report_question *next;
};

/* The id as a file of accepted findings can have it. Other characters become dashes, and a long one ends in a
 * digest of the whole. */
const char *question_id(struct text_pool *pool, const char *id);

/* Append a copy, unless the list has that id. NULL is the empty list. */
void questions_add(struct text_pool *pool,
                   struct report_question **list,
                   struct report_question question);

void questions_add_all(struct text_pool *pool,
                       struct report_question **list,
                       const struct report_question *more_or_null);

size_t questions_count(const struct report_question *list_or_null);

#endif
