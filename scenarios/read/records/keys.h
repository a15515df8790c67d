/* Finds the fields and the key of a stored record, for any service. */
#ifndef SCENARIOS_READ_RECORDS_KEYS_H
#define SCENARIOS_READ_RECORDS_KEYS_H

#include "scenarios/read/records/payload.h"
#include "scenarios/read/services/service.h"

#define KEY_FIELDS_MAX 8u

struct field_name {
    const char *name; /* in the user's records */
    const char *stored_name;
};

struct field_names {
    const struct field_name *items;
    size_t count;
};

/* Read FIELD[=STORED_NAME],... False if it is malformed. */
MUST_USE bool keys_parse_names(struct text_pool *pool, const char *list, struct field_names *names);

/* Whether a stored name begins with "@", as those of a task's name, URL and headers do. */
bool keys_name_envelope(struct field_names names);

struct stored_record {
    const struct served_service *service;
    struct bytes value; /* as the model journals it */
    struct bytes part;  /* the JSON of this record if it had to be unpacked; else empty */
};

/* "a.b" reaches into a field that holds JSON. "a[].b" is b of the part. A part's other fields hide
 * those of the whole value. */
struct stored_field
keys_field(struct text_pool *scratch, const struct stored_record *record, const char *name);

/* The text of its key; empty if a field is missing, null or empty. Without names, the key is the
 * payload. */
struct bytes
keys_of(struct text_pool *scratch, const struct stored_record *record, struct field_names names);

/* The message, task body or file of a value; empty for a row of a table. */
struct bytes keys_payload(struct text_pool *scratch, const struct stored_record *whole);

/* A problem of struct payload, and the first bytes of that payload. */
const char *keys_describe_payload(struct text_pool *scratch,
                                  const struct stored_record *whole,
                                  const char *problem);

struct keys_layout {
    struct field_names key;
    const char *const *columns; /* for CSV without a header */
    uint32_t column_count;
};

/* The parts of a value: the items of the array that a name of the key marks with "[]", or else the
 * rows of its payload. PAYLOAD_WHOLE if it has none. A key or field may still be found outside a
 * payload that cannot be read. */
struct payload keys_unpack(struct text_pool *scratch,
                           const struct stored_record *whole,
                           const struct keys_layout *layout);

/* The text of a key of several fields, with commas between them. */
struct bytes keys_join(struct text_pool *scratch, const struct bytes *fields, size_t count);

#endif
