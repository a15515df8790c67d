#include "sim/serve/subscriber.h"

#include "sim/serve/destinations.h"
#include "sim/serve/effects.h"

/* Each moment is the position of the journal's next entry, which follows the Publish; 0: never. */
struct message {
    uint32_t delivered_at;
    uint32_t acknowledged_at;
    uint32_t request;
};

struct row {
    uint32_t delivered_at; /* its first message */
    uint32_t stored_at;    /* + 1, at the destination */
    uint32_t kept_at;      /* + 1, anywhere after its delivery, such as in a staging file */
    struct message last;   /* of its messages to be acknowledged */
    bool is_unacknowledged;
};

struct topic {
    bool has_delivered;
    bool is_bypassed;
};

void subscriber_observe(void *context, enum pubsub_observation what, uint32_t message_id)
{
    struct backend *backend = context;
    while (BUFFER_COUNT(&backend->messages, struct message) <= message_id) {
        *BUFFER_ADD(&backend->messages, struct message) = (struct message){0};
    }
    struct message *message = BUFFER_AT(&backend->messages, struct message, message_id);
    if (what == PUBSUB_DELIVERED && message->delivered_at == 0) {
        message->delivered_at = backend->journal.count;
    } else if (what == PUBSUB_ACKNOWLEDGED) {
        message->acknowledged_at = backend->journal.count;
        message->request = backend_current_request(backend);
    }
}

/* False unless the effect publishes a record to a topic that may be a source. */
static bool find_message(const struct effect *effect, struct message *message)
{
    const struct backend *backend = effect->effects->backend;
    const struct journal_entry *entry = &effect->entry;
    *message = entry->generation < BUFFER_COUNT(&backend->messages, struct message)
                   ? *BUFFER_AT(&backend->messages, struct message, entry->generation)
                   : (struct message){0};
    return entry->service == SERVED_INDEX_pubsub && entry->kind == WORLD_CREATED &&
           entry->record != 0 && !effect->is_selected &&
           !destinations_include(backend, backend->settings->declared.dead_letters, entry);
}

static void keep_earliest(uint32_t *earliest, uint32_t moment)
{
    *earliest = *earliest == 0 || (moment != 0 && moment < *earliest) ? moment : *earliest;
}

static void follow_rows(const struct effects *effects, struct row *rows, struct topic *topics)
{
    struct message message;
    for (struct effect effect = {.effects = effects}; effect_next(&effect);) {
        struct row *row = &rows[effect.key];
        if (effect_stores_record(&effect)) {
            keep_earliest(&row->stored_at, effect.position + 1);
        }
        if (find_message(&effect, &message)) {
            keep_earliest(&row->delivered_at, message.delivered_at);
            topics[effect.entry.resource].has_delivered |= message.delivered_at != 0;
        } else if (effect_is_write(&effect.entry) && row->delivered_at != 0 &&
                   row->delivered_at <= effect.position) {
            keep_earliest(&row->kept_at, effect.position + 1);
        }
    }
    for (struct effect effect = {.effects = effects}; effect_next(&effect);) {
        const struct row *row = &rows[effect.key];
        if (find_message(&effect, &message) && row->stored_at != 0) {
            topics[effect.entry.resource].is_bypassed |=
                row->delivered_at == 0 || row->stored_at <= row->delivered_at;
        }
    }
    for (struct effect effect = {.effects = effects}; effect_next(&effect);) {
        struct row *row = &rows[effect.key];
        if (find_message(&effect, &message) && topics[effect.entry.resource].has_delivered &&
            !topics[effect.entry.resource].is_bypassed) {
            row->is_unacknowledged |= message.acknowledged_at == 0;
            row->last = message.acknowledged_at > row->last.acknowledged_at ? message : row->last;
        }
    }
}

struct subscriber_custody subscriber_custody(const struct effects *effects, struct text_pool *pool)
{
    const struct backend *backend = effects->backend;
    const struct records *records = &backend->records;
    if (backend->messages.size == 0) {
        return (struct subscriber_custody){0};
    }
    struct row *rows = text_memory(pool, records->ids.count + (size_t)1, sizeof(*rows));
    bool *is_held = text_memory(pool, records->ids.count + (size_t)1, sizeof(*is_held));
    struct subscriber_custody custody = {.is_held_or_null = is_held};
    follow_rows(
        effects,
        rows,
        text_memory(pool, world_resource_count(&backend->world) + (size_t)1, sizeof(struct topic)));
    for (record_id id = 1; id <= records->ids.count; id++) {
        const struct row *row = &rows[id];
        if (!records_at(records, id)->is_expected || records_at(records, id)->may_be_dropped) {
            continue;
        }
        is_held[id] = row->is_unacknowledged && row->stored_at == 0;
        custody.held_count += is_held[id];
        if (custody.early == 0 && !row->is_unacknowledged && row->last.acknowledged_at != 0 &&
            row->kept_at > row->last.acknowledged_at) {
            custody.early = id;
            custody.early_request = row->last.request;
        }
    }
    return custody;
}
