/* Compares the rows that two builds have stored for the same input.
 *
 * A row is a JSON object of texts, and the order of rows means nothing. Times and random ids differ after any change.
 * So each build also makes a second run, with another clock and other random numbers, and of a field that then varies
 * only that fact and the words that stay are compared. No rule reads the name of a field. */
#ifndef SIM_CHECK_BASE_ROW_DIFFERENCES_H
#define SIM_CHECK_BASE_ROW_DIFFERENCES_H

#include "sim/os/text.h"

#include <jansson.h>

#define ROW_OUTPUT "@output" /* the member with the row's table, topic, queue or bucket */

/* Arrays of rows. Without a second run, pass the first one twice. */
struct build_rows {
    json_t *runs[2];
};

struct row_difference {
    struct row_difference *next;
    const char *output;
    uint32_t base_count;    /* of all its rows */
    uint32_t missing_count; /* only the base has these rows */
    uint32_t extra_count;
    const char *fields; /* that differ between the missing and the extra rows, with commas; or "" */
    const char *missing; /* one such row in words, or "no such row" */
    const char *extra;   /* the one that is most like it */
};

/* One for each output that differs, in the pool. A restart may lawfully store a row again. */
struct row_difference *row_differences_find(struct text_pool *texts,
                                            struct build_rows base,
                                            struct build_rows now,
                                            bool ignores_copies);

#endif
