/* How a run reads what a Java or Python sink stored. Unlike a payload of a sink in C, such a value
 * may hold any number of rows, and may be unreadable. */
#ifndef SIM_CORE_READING_H
#define SIM_CORE_READING_H

#include "sim/core/model.h"

/* The rows of a stored value that is not simply one row. Those that are no record have the digest
 * of the whole value. */
struct reading_pack {
    const struct model_content *rows;
    uint32_t count;
    uint32_t withdrawn_count;       /* further rows, which a total no longer counts */
    bool is_damaged;                /* it is cut off or malformed */
    const char *unreadable_or_null; /* why it cannot be judged */
    /* Instead of all the above, for one row with a known key and wrong fields; see the journal. */
    record_id closest;
    uint32_t wrong_fields;
};

struct readback;

/* Supplied by the scenario. */
struct reading_rules {
    void *context;
    uint32_t service; /* values of any other are no records */
    /* May return that of reading_add_pack. */
    struct model_content (*content_of)(void *context,
                                       struct world *world,
                                       struct bytes value,
                                       uint64_t digest);
    /* Say how a value differs from the records; it may write nothing. */
    void (*explain)(const void *context, struct bytes value, struct byte_writer *writer);
    /* For traces: the records whose amounts make up a number that is added to a row. */
    void (*find_amounts_or_null)(const void *context,
                                 struct bytes row_key,
                                 uint64_t number,
                                 void *receiver,
                                 void (*found)(void *receiver, record_id record));
    const struct readback *readback_or_null;
    const char *note_or_null; /* for the report of every run */
    bool reads_all_services;  /* as for a worker, whose dead letters may go anywhere */
    bool has_decoder;         /* the sink says how to read its payloads */
    struct port_texts totals; /* the columns in which a shared row sums its records up */
    bool shares_rows;         /* records are meant to write to the same row */
    bool keeps_envelopes;     /* as in struct world */
};

struct audit;

struct reading_state {
    /* read */
    const struct reading_rules *rules;
    const char *unreadable_or_null; /* of the first such value that was journalled as data */
    bool has_damaged_value;         /* one was journalled as data; it may hold any number of rows */
    /* Where the user's reader says which rows a destination has, its model journals none. */
    void (*conclude_or_null)(void *context); /* set if so: reads a last time, before the verdict */
    void *conclude_context;
    bool is_reader_calling;            /* the model, which then draws nothing */
    bool has_new_request;              /* until the reader's driver has seen it */
    struct model_request last_request; /* of the sink to that model, without its payload */
    bool has_unnamed_letter;           /* a dead letter in which no key was found */
    struct arena_array ordering_keys;  /* for content_of */
    struct audit *audit_or_null;       /* set by the host of a worker */
    /* private */
    struct arena_array packs;
    uint32_t pack_count;
};

void reading_attach(struct world *world, const struct reading_rules *rules);

/* Copies all that the pack points to. */
struct model_content
reading_add_pack(struct world *world, uint64_t digest, struct reading_pack pack);

/* For model_content_of. */
struct model_content
reading_content_of(const struct model_env *env, struct bytes value, uint64_t digest);

/* The rows of any content; they may point to it. */
struct reading_pack reading_pack_of(const struct world *world, const struct model_content *content);

/* Whether a row of the content is no record. */
bool reading_has_stray(const struct world *world, const struct model_content *content);

/* Say how the stored value with this digest differs from the records; it may write nothing. */
void reading_explain(const struct world *world, uint64_t digest, struct byte_writer *writer);

/* Whether the user's reader, and not this model, finds the rows in what is stored. */
bool reading_is_left_to_reader(const struct model_env *env);
bool reading_is_reader_calling(const struct world *world);

/* A model that can have such a reader calls this for each request. */
void reading_see_request(const struct model_env *env, const struct model_request *request);

/* Before the verdict of any run. */
void reading_conclude(const struct world *world);

#endif
