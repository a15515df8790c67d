/* What a sink's contract says about how its rows are stored, beyond the first field of the key. */
#ifndef SCENARIOS_READ_RECORDS_TERMS_H
#define SCENARIOS_READ_RECORDS_TERMS_H

#include "scenarios/read/records/keys.h"

/* The user's `decode` function. The result lasts until the next call. */
typedef struct payload record_decoder(void *context, struct bytes data);

struct record_terms {
    struct field_names key;
    struct field_names added; /* that the sink may fill where a row has no value */
    bool declares_decoder;
    record_decoder *decode_or_null; /* the driver's to set, with its context */
    void *decode_context;
    bool declares_reader; /* of whole destinations */
    void *reader_context; /* the driver's */
};

/* Read a host's first line. Returns NULL, or what is wrong with it. */
const char *record_terms_read(struct text_pool *pool, json_t *hello, struct record_terms *terms);

#endif
