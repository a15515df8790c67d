/* Takes a stored value apart, without being told its format. A part is what one message may have made of it:
 * a row of a file, an item of a batch, or the whole. Nested JSON, base64 and compression are opened. */
#ifndef SIM_JUDGE_CONTENTS_PARTS_H
#define SIM_JUDGE_CONTENTS_PARTS_H

#include "scenarios/read/records/payload.h"
#include "scenarios/read/services/stored.h"

#define PART_NAME     STORED_NAME
#define PART_ENCODING "@encoding" /* of a body, or after the name of a text that has been opened */

struct part_field {
    const char *name; /* "lines[0].sku" */
    uint32_t word;    /* from 1, if this is one word of the last field that has 0 here */
    uint64_t id;      /* of both */
    struct bytes text;
    bool is_literal; /* a number or a boolean of JSON, as against a text with the same characters */
};

struct part {
    const struct part_field *fields; /* none for a null */
    uint32_t count;
    bool is_opaque; /* one field holds several messages, in an unknown format */
};

struct parts {
    const struct part *items;
    uint32_t count;
    struct bytes whole;
};

/* A value that has been decoded. */
struct opened {
    const struct stored_form *form;
    struct bytes value; /* as the model shows it */
    struct stored_value stored;
    struct payload payload; /* of STORED_PAYLOAD */
};

struct parts_source {
    const struct opened *opened;
    struct bytes name;  /* of an object, or the key of a cell's row */
    const char *column; /* of a cell, as a pattern; or empty */
    struct bytes qualifier;
    struct bytes attributes; /* of an object, as JSON; or empty */
};

/* The results live in the pool. Bytes may be hostile. */
const struct opened *
parts_open(struct text_pool *pool, const struct stored_form *form, struct bytes value);
struct parts parts_of_stored(struct text_pool *pool, const struct parts_source *source);
struct part parts_of_message(struct text_pool *pool, struct bytes data);

/* A copy with "{n}" in place of one record's marker. */
struct part part_without_marker(struct text_pool *pool, struct part part, uint32_t record);

/* The search begins at the index `hint`. */
const struct part_field *part_find_or_null(struct part part, uint64_t id, uint32_t hint);

/* Whether a part has this text in the field; for a word, as any word of the field. */
bool part_has_field(struct part part, const struct part_field *wanted, uint32_t hint);

/* Whether both have the same fields and texts, in the same order. */
bool part_equals(struct part one, struct part other);

/* Whether a field only tells how the data is encoded. */
bool part_is_packaging(const char *field);

/* A copy that lives in the pool. */
struct part_field part_field_keep(struct text_pool *pool, struct part_field field);

/* A decimal number in millionths. False for any other text, and from a trillion on. */
bool part_number(struct bytes text, int64_t *millionths);
const char *part_number_text(struct text_pool *pool, int64_t millionths);

#define PART_ONE INT64_C(1000000)

#endif
