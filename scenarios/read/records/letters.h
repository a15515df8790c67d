/* Finds the record that a dead letter is about, in whatever form the letter has. */
#ifndef SCENARIOS_READ_RECORDS_LETTERS_H
#define SCENARIOS_READ_RECORDS_LETTERS_H

#include "sim/core/history/source_log.h"

#define LETTER_KEY_MIN 6u /* a shorter key may be in a letter by chance */

struct letter_search {
    struct bytes letter; /* set before use; all else is zero */
    record_id record;    /* read: the best so far */
    uint64_t rank;       /* private */
};

/* The longest key in the letter wins. A bad record goes before a valid one, which an error message may name. */
void letters_consider(struct letter_search *search, record_id id, struct bytes key, bool is_bad);

#endif
