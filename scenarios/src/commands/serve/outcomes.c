#include "scenarios/src/commands/serve/outcomes.h"

#include "scenarios/src/commands/serve/destinations.h"
#include "scenarios/src/setup/records/fields.h"
#include "scenarios/src/setup/records/letters.h"

struct scan {
    const struct backend *backend;
    struct text_pool *pool;
    const struct bytes *keys; /* by id */
    bool *has_ended;          /* by id: it was stored, or has a dead letter */
    struct outcomes result;
};

static void keep_first(struct wrong_outcome *first, record_id record, const char *text)
{
    *first = first->record == 0 ? (struct wrong_outcome){record, text} : *first;
}

static bool is_failed(const struct served_record *record)
{
    return record->mark == ROW_BAD || record->mark == ROW_REJECTED;
}

/* NULL if it has none. */
static const char *route_of(const struct backend *backend, record_id id)
{
    const struct served_declarations *declared = &backend->settings->declared;
    struct text_pool scratch = {0};
    const struct bytes value =
        service_json_key(&scratch, records_row(&backend->records, id), declared->route_by);
    const struct field_name *route = fields_find(declared->routes, text_copy(&scratch, value));
    text_pool_fini(&scratch);
    return route != NULL ? route->stored_name : backend->settings->destination_or_null;
}

record_id outcomes_find_unrouted(const struct backend *backend)
{
    for (record_id id = 1;
         backend->settings->declared.routes.count > 0 && id <= backend->records.ids.count;
         id++) {
        const struct served_record *record = records_at(&backend->records, id);
        if (record->is_expected && !record->may_be_dropped && !record->is_delete &&
            route_of(backend, id) == NULL) {
            return id;
        }
    }
    return 0;
}

static void follow_write(struct scan *scan, const struct effect *effect)
{
    const struct backend *backend = scan->backend;
    const record_id id = effect->entry.record;
    const enum row_mark mark = (enum row_mark)records_at(&backend->records, effect->key)->mark;
    const char *route = backend->settings->declared.routes.count > 0 ? route_of(backend, id) : NULL;
    scan->has_ended[effect->key] = true;
    if (mark == ROW_BAD || mark == ROW_SKIPPED) {
        keep_first(&scan->result.unwanted,
                   id,
                   text_format(scan->pool,
                               "was stored although it is in %s",
                               served_declarations_flag(mark)));
    }
    if (route != NULL && scan->result.misrouted.record == 0 &&
        !destinations_include(backend, route, &effect->entry)) {
        struct destinations found = {0};
        destinations_add(&found, backend, &effect->entry);
        scan->result.misrouted =
            (struct wrong_outcome){id,
                                   text_format(scan->pool,
                                               "was written to %s, not to %s",
                                               destinations_text(&found, scan->pool),
                                               route)};
    }
}

static bool is_known(const struct records *records, record_id id)
{
    return id != 0 &&
           (records_at(records, id)->is_expected || records_at(records, id)->mark != ROW_VALID);
}

static void follow_letter(struct scan *scan, const struct effect *effect)
{
    const struct records *records = &scan->backend->records;
    struct letter_search search = {.letter = effect_stored(effect).value};
    for (record_id id = 1; !is_known(records, effect->key) && id <= records->ids.count; id++) {
        if (is_known(records, id)) {
            letters_consider(&search, id, scan->keys[id], is_failed(records_at(records, id)));
        }
    }
    const record_id id = is_known(records, effect->key) ? effect->key : search.record;
    scan->has_ended[id] = true;
    scan->result.unnamed_letters += id == 0;
    if (id != 0 && !is_failed(records_at(records, id))) {
        keep_first(
            &scan->result.letter, id, "was sent to the dead-letter queue although it is valid");
    }
}

static void find_dropped(struct scan *scan, enum hosted_policy policy)
{
    const struct records *records = &scan->backend->records;
    uint32_t count = 0;
    for (record_id id = 1; id <= records->ids.count; id++) {
        count += is_failed(records_at(records, id)) && !scan->has_ended[id];
        if (count > scan->result.unnamed_letters) {
            keep_first(&scan->result.dropped,
                       id,
                       policy == POLICY_FAIL ? "was dropped, although it should fail the client"
                                             : "is not in the dead-letter queue");
        }
    }
}

struct outcomes outcomes_judge(const struct effects *effects, struct text_pool *pool)
{
    const struct backend *backend = effects->backend;
    const struct served_declarations *declared = &backend->settings->declared;
    if (declared->policy == POLICY_UNDECLARED && declared->routes.count == 0 &&
        declared->rows[ROW_SKIPPED].size == 0) {
        return (struct outcomes){0};
    }
    struct text_pool scratch = {0};
    struct scan scan = {.backend = backend, .pool = pool};
    scan.keys = records_keys(&backend->records, &scratch);
    scan.has_ended = text_memory(&scratch, backend->records.ids.count + (size_t)1, sizeof(bool));
    for (struct effect effect = {.effects = effects}; effect_next(&effect);) {
        if (effect_stores_record(&effect)) {
            follow_write(&scan, &effect);
        } else if (effect_is_write(&effect.entry) && effect.entry.value != 0 &&
                   destinations_include(backend, declared->dead_letters, &effect.entry)) {
            follow_letter(&scan, &effect);
        }
    }
    if (declared->policy == POLICY_FAIL || declared->policy == POLICY_DEAD_LETTER) {
        find_dropped(&scan, declared->policy);
    }
    text_pool_fini(&scratch);
    return scan.result;
}
