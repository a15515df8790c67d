/* The changes of stored data in a served run, each with the expected record that it is about.
 *
 * The journal knows a record only by the text of its stored key, because a client may name its
 * records last. Here a stored key is matched with an expected one by type, a value that holds several
 * records gives an effect for each, and a write of a repeated key is told apart by its fields. */
#ifndef SIM_SERVE_EFFECTS_H
#define SIM_SERVE_EFFECTS_H

#include "sim/serve/backend.h"
#include "sim/serve/subscriber.h"

struct effects {
    /* read */
    const struct backend *backend;
    bool is_changelog;   /* repeated keys or deletes are expected, and rows are updated in place */
    record_id ambiguous; /* a version that could not be told from its neighbour; 0: none */
    struct subscriber_custody custody;
    /* private */
    record_id *aliases_or_null; /* by id: the expected key that it is another encoding of */
    struct buffer versions;     /* record_id for each selected write of a repeated key */
    struct text_pool memory;
};

void effects_init(struct effects *effects, const struct backend *backend);
void effects_fini(struct effects *effects);

/* Set `effects` and zero the rest. */
struct effect {
    const struct effects *effects;
    struct journal_entry entry; /* its record is the expected one, if there is one */
    record_id key;              /* the first version of that record */
    uint32_t position;          /* in the journal */
    bool is_selected;           /* by --destination */
    uint64_t part;              /* the digest of the record, if its value holds several */
    /* private */
    uint32_t next_position;
    uint32_t next_member; /* + 1; 0: not inside a batch */
    uint32_t next_version;
};

/* Step to the next effect; false at the end. */
bool effect_next(struct effect *effect);

static inline bool effect_is_write(const struct journal_entry *entry)
{
    return entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED;
}

/* Whether it stores a record at the judged destination. */
static inline bool effect_stores_record(const struct effect *effect)
{
    return effect->is_selected && effect_is_write(&effect->entry) && effect->entry.record != 0;
}

/* What a later write can do to its record. */
enum served_updates effect_updates(const struct effect *effect);

/* Whether its resource is a row that later writes update. */
bool effect_is_on_row(const struct effect *effect);

/* What a write stored. Its value is empty unless values are kept. */
struct stored_record effect_stored(const struct effect *effect);

/* The same with its payload unpacked, if a field is not found otherwise. Sets *unreadable_or_null where
 * that fails. */
struct stored_record effect_unpacked(const struct effect *effect,
                                     struct text_pool *pool,
                                     struct field_names fields,
                                     const char **unreadable_or_null);

#endif
