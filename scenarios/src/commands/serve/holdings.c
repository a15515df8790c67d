/* Follows each stored copy of a record through the journal. */
#include "scenarios/src/commands/serve/holdings.h"

/* Copies and positions count from 1 here. A row holds one copy of a key, of its newest version. */
struct copy {
    record_id record;
    record_id key;
    uint32_t resource;
    uint32_t next_of_key;
    uint32_t next_of_row;
    uint32_t written_at;
    uint32_t destroyed_at; /* 0: it is still there */
    record_id replaced_by;
};

struct scan {
    const struct effects *effects;
    struct buffer copies;
    uint32_t *of_key;      /* the first copy, by id */
    uint32_t *of_row;      /* by resource */
    uint32_t *live_counts; /* by key */
    bool *was_written;     /* by id */
    struct effect write;   /* the last one */
    bool write_is_keyless; /* and has not turned out to be a delete yet */
    struct holdings result;
};

static struct copy *copy_at(const struct scan *scan, uint32_t index)
{
    return index == 0 ? NULL : BUFFER_AT(&scan->copies, struct copy, index - 1);
}

static void
destroy(struct scan *scan, struct copy *copy, const struct effect *effect, record_id replaced_by)
{
    if (copy->destroyed_at == 0) {
        copy->destroyed_at = effect->position + 1;
        copy->replaced_by = replaced_by;
        scan->live_counts[copy->key]--;
    }
}

static void clear_row(struct scan *scan, const struct effect *effect, record_id kept_key)
{
    for (struct copy *copy = copy_at(scan, scan->of_row[effect->entry.resource]); copy != NULL;
         copy = copy_at(scan, copy->next_of_row)) {
        if (copy->key != kept_key) {
            destroy(scan, copy, effect, kept_key);
        }
    }
}

static struct copy *copy_for(struct scan *scan, const struct effect *effect)
{
    const uint32_t resource = effect->entry.resource;
    const bool is_row = effect_is_on_row(effect);
    for (struct copy *copy = copy_at(scan, scan->of_key[effect->key]); is_row && copy != NULL;
         copy = copy_at(scan, copy->next_of_key)) {
        if (copy->resource == resource) {
            return copy;
        }
    }
    *BUFFER_ADD(&scan->copies, struct copy) =
        (struct copy){.key = effect->key,
                      .resource = resource,
                      .next_of_key = scan->of_key[effect->key],
                      .next_of_row = scan->of_row[resource],
                      .destroyed_at = UINT32_MAX};
    scan->of_key[effect->key] = BUFFER_COUNT(&scan->copies, struct copy);
    scan->of_row[resource] = is_row ? scan->of_key[effect->key] : 0;
    return BUFFER_AT(&scan->copies, struct copy, scan->of_key[effect->key] - 1);
}

static void store(struct scan *scan, const struct effect *effect)
{
    if (scan->of_key[effect->key] != 0 && scan->live_counts[effect->key] == 0) {
        *BUFFER_ADD(&scan->result.revivals, struct revival) =
            (struct revival){effect->position, effect->key};
    }
    struct copy *copy = copy_for(scan, effect);
    if (copy->destroyed_at != 0 || effect->entry.code != EFFECT_SHADOWED) {
        copy->record = effect->entry.record;
    }
    scan->live_counts[effect->key] += copy->destroyed_at != 0;
    scan->was_written[effect->entry.record] = true;
    copy->destroyed_at = 0;
    copy->written_at = effect->position + 1;
    if (effect->entry.kind == WORLD_REPLACED && effect_updates(effect) == UPDATES_ROWS) {
        clear_row(scan, effect, effect->key);
    }
}

static bool follows_write(const struct scan *scan, const struct effect *effect)
{
    return effect->entry.request != 0 && effect->entry.request == scan->write.entry.request &&
           effect->entry.resource == scan->write.entry.resource;
}

/* A record may update itself. What a write without a key does to one is unknown. */
static void overwrite(struct scan *scan, const struct effect *effect)
{
    const bool is_by_write = effect->entry.kind == WORLD_OVERWRITTEN &&
                             follows_write(scan, effect) && effect_is_on_row(effect);
    for (struct copy *copy = copy_at(scan, scan->of_key[effect->key]); copy != NULL;
         copy = copy_at(scan, copy->next_of_key)) {
        if (copy->resource != effect->entry.resource || copy->destroyed_at != 0 ||
            (is_by_write &&
             (scan->write.key == 0 || copy->written_at == scan->write.position + 1))) {
            continue;
        }
        destroy(scan, copy, effect, is_by_write ? scan->write.key : 0);
        if (effect->entry.kind == WORLD_HIDDEN) { /* it is noted for each copy */
            return;
        }
    }
}

static void settle_keyless(struct scan *scan)
{
    if (scan->write_is_keyless) {
        destinations_add(&scan->result.keyless, scan->effects->backend, &scan->write.entry);
    }
    scan->write_is_keyless = false;
}

/* Entries without a value are about a table or a stream. */
static bool is_keyless(const struct journal_entry *entry)
{
    return effect_is_write(entry) && entry->record == 0 && entry->value != 0;
}

static bool takes_data(const struct effect *effect)
{
    const struct journal_entry *entry = &effect->entry;
    return entry->kind == WORLD_OVERWRITTEN || (entry->kind == WORLD_HIDDEN && entry->code == 0) ||
           (entry->kind == WORLD_REMOVED && effect_is_on_row(effect));
}

static void follow(struct scan *scan, const struct effect *effect)
{
    if (effect_is_write(&effect->entry)) {
        settle_keyless(scan);
        scan->write = *effect;
        scan->write_is_keyless = is_keyless(&effect->entry);
        if (effect->key != 0) {
            store(scan, effect);
        }
    } else if (effect->entry.kind == WORLD_REMOVED && takes_data(effect)) {
        scan->write_is_keyless &= !follows_write(scan, effect);
        clear_row(scan, effect, 0);
    } else if (takes_data(effect)) {
        overwrite(scan, effect);
    }
}

static void note_destroyed(struct scan *scan, record_id id, const struct copy *copy)
{
    const struct journal *journal = scan->effects->backend->world.journal;
    if (scan->result.destroyed_count++ == 0) {
        scan->result.destroyed = id;
        scan->result.destroying_request = journal_at(journal, copy->destroyed_at - 1)->request;
        scan->result.replaced_by = copy->replaced_by;
    }
}

/* In a changelog only the last version of a key must be there, and no other. */
static void judge_changelog(struct scan *scan, record_id key)
{
    const struct records *records = &scan->effects->backend->records;
    record_id latest = key;
    while (records_at(records, latest)->next != 0) {
        latest = records_at(records, latest)->next;
    }
    const bool is_deleted = records_at(records, latest)->is_delete;
    if (records_at(records, latest)->may_be_dropped ||
        (!is_deleted && !scan->was_written[latest])) {
        return;
    }
    if (!is_deleted && scan->live_counts[key] == 0) {
        note_destroyed(scan, latest, BUFFER_AT(&scan->copies, struct copy, scan->of_key[key] - 1));
    }
    for (const struct copy *copy = copy_at(scan, scan->of_key[key]); copy != NULL;
         copy = copy_at(scan, copy->next_of_key)) {
        if (copy->destroyed_at == 0 && (copy->record != latest || is_deleted) &&
            scan->result.stale == 0) {
            scan->result.stale = copy->record;
            scan->result.latest = latest;
        }
    }
}

static void find_losses(struct scan *scan, struct text_pool *pool)
{
    const struct records *records = &scan->effects->backend->records;
    /* By id: a copy that is still there, or else the last one. */
    const struct copy **best =
        text_memory(pool, records->ids.count + (size_t)1, sizeof(struct copy *));
    for (uint32_t i = 0; i < BUFFER_COUNT(&scan->copies, struct copy); i++) {
        const struct copy *copy = BUFFER_AT(&scan->copies, struct copy, i);
        if (best[copy->record] == NULL || best[copy->record]->destroyed_at != 0) {
            best[copy->record] = copy;
        }
    }
    for (uint32_t i = 0; i < BUFFER_COUNT(&records->expected, record_id); i++) {
        const record_id id = *BUFFER_AT(&records->expected, record_id, i);
        const struct served_record *record = records_at(records, id);
        if (scan->effects->is_changelog) {
            if (!record->is_later_version) {
                judge_changelog(scan, id);
            }
        } else if (best[id] != NULL && best[id]->destroyed_at != 0 && !record->may_be_dropped) {
            note_destroyed(scan, id, best[id]);
        }
    }
}

/* Most runs only add records, and need no memory here. */
static bool only_adds(const struct effects *effects)
{
    for (struct effect effect = {.effects = effects}; effect_next(&effect);) {
        if (effect.is_selected && (effect.entry.kind == WORLD_REPLACED ||
                                   is_keyless(&effect.entry) || takes_data(&effect))) {
            return false;
        }
    }
    return !effects->is_changelog;
}

struct holdings holdings_judge(const struct effects *effects)
{
    if (only_adds(effects)) {
        return (struct holdings){0};
    }
    const size_t ids = effects->backend->records.ids.count + (size_t)1;
    const size_t resources = world_resource_count(&effects->backend->world) + (size_t)1;
    struct text_pool pool = {0};
    struct scan scan = {
        .effects = effects,
        .of_key = text_memory(&pool, ids, sizeof(uint32_t)),
        .of_row = text_memory(&pool, resources, sizeof(uint32_t)),
        .live_counts = text_memory(&pool, ids, sizeof(uint32_t)),
        .was_written = text_memory(&pool, ids, sizeof(bool)),
    };
    for (struct effect effect = {.effects = effects}; effect_next(&effect);) {
        if (effect.is_selected) {
            follow(&scan, &effect);
        }
    }
    settle_keyless(&scan);
    find_losses(&scan, &pool);
    buffer_fini(&scan.copies);
    text_pool_fini(&pool);
    return scan.result;
}
