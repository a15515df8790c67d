/* What the writes to a service store. The judge of workers knows a service only through this form, which
 * each service with a network API defines in its stored.c. */
#ifndef SCENARIOS_READ_SERVICES_STORED_H
#define SCENARIOS_READ_SERVICES_STORED_H

#include "scenarios/read/services/service.h"
#include "sim/core/readback.h"
#include "sim/os/buffer.h"

#define STORED_NAME "@name" /* the field with the name of an object or a task, or a row's key */

enum stored_encoding {
    STORED_TEXT = 0,
    STORED_WRAPPED, /* it may be in base64, or compressed */
    STORED_JSON,
};

struct stored_item {
    const char *name;
    struct bytes text;
    enum stored_encoding encoding;
};

enum stored_body {
    STORED_NOTHING = 0, /* the value is malformed */
    STORED_ITEMS,       /* the items are the columns of a row */
    STORED_ROW,         /* the body is one row as JSON */
    STORED_PAYLOAD,     /* the body is the user's, in any format, and the items are its envelope */
    STORED_CELL,        /* the body is the value of one column */
};

struct stored_value {
    enum stored_body kind;
    const struct stored_item *items;
    uint32_t item_count;
    struct bytes body;
};

enum stored_event {
    STORED_UNCHANGED = 0,
    STORED_WRITTEN,
    STORED_REMOVED,
};

/* A write replaces what has the same place and version, and hides a lower version. */
struct stored_place {
    struct bytes resource;
    struct bytes family;
    struct bytes qualifier;
    int64_t version;
};

enum stored_store {
    STORE_TABLE = 0, /* rows that have keys */
    STORE_WAREHOUSE, /* rows without keys, which a job can load or copy */
    STORE_BUCKET,    /* named objects in folders, which a job can load */
    STORE_QUEUE,     /* a consumer takes each write as it comes, so no later one corrects it */
    STORE_LOG,       /* likewise; but all records stay, and those of a key are its versions */
};

struct stored_form {
    const struct served_service *service;
    enum stored_store store;
    /* The result lives in the pool or in the value, whose bytes may be hostile. */
    struct stored_value (*open)(struct text_pool *pool, struct bytes value);
    /* What a journalled effect with this value does. NULL if the model reports each change to the audit. */
    enum stored_event (*read_effect_or_null)(struct text_pool *pool,
                                             const struct model_effect *effect,
                                             struct bytes value,
                                             struct stored_place *place);
    readback_reader *read_rows_or_null; /* if the service merges a write into its row */
    /* What stands between the table or bucket and STORED_NAME in the name of a resource. */
    const char *name_prefix_or_null;
    const char *own_member_or_null; /* of a row, which the model adds for itself */
    /* Whether a request makes the service write what it holds elsewhere. */
    bool (*is_job_or_null)(const struct model_request *request);
};

#define SERVED(name) extern const struct stored_form stored_##name;
#include "scenarios/read/services/services.def"

/* In the order of served_services. */
extern const struct stored_form *const stored_forms[SERVED_COUNT];

static inline bool stored_is_consumed(const struct stored_form *form)
{
    return form->store == STORE_QUEUE || form->store == STORE_LOG;
}

/* --- for the services -------------------------------------------------------------------------- */

struct stored_value stored_open_row(struct text_pool *pool, struct bytes value);
enum stored_event stored_read_row_effect(struct text_pool *pool,
                                         const struct model_effect *effect,
                                         struct bytes value,
                                         struct stored_place *place);

/* Each message has a place of its own. One that no request has written is the worker's input. */
enum stored_event stored_read_message_effect(struct text_pool *pool,
                                             const struct model_effect *effect,
                                             struct bytes value,
                                             struct stored_place *place);

/* `items` holds struct stored_item. The first adds nothing for an empty text. */
void stored_add_text(struct buffer *items, const char *name, struct bytes text);
void stored_add_attribute(struct buffer *items,
                          struct text_pool *pool,
                          struct bytes name,
                          struct bytes value);

/* Move the items into a value. */
struct stored_value stored_finish(struct text_pool *pool,
                                  struct buffer *items,
                                  enum stored_body kind,
                                  struct bytes body);

/* Eight bytes of a small number, big-endian, as a decimal; any other value as it is. */
struct bytes stored_counter_text(struct text_pool *pool, struct bytes value);

#endif
