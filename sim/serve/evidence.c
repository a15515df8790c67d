/* Chooses the oracles for a served run, and finds where it wrote. */
#include "sim/serve/evidence.h"

#include "sim/core/ledger/oracle_set.h"
#include "sim/serve/replay.h"

#define NEEDS_RECORDS "needs the expected records"
#define NEEDS_END     "needs a client that finished"

static void add_oracle(struct judgement *judgement, struct oracle_result result)
{
    for (uint32_t i = 0; i < judgement->result_count; i++) {
        if (judgement->results[i].type == result.type &&
            judgement->results[i].reported_as == result.reported_as) {
            return;
        }
    }
    CHECK(judgement->result_count < ARRAY_COUNT(judgement->results));
    judgement->results[judgement->result_count++] = result;
}

static void add_in_view(struct judgement *judgement,
                        const struct oracle_type *type,
                        enum evidence_view view,
                        const char *obstacle_or_null)
{
    add_oracle(judgement,
               (struct oracle_result){.type = type,
                                      .reported_as = type,
                                      .view = (uint8_t)view,
                                      .not_judged_or_null = obstacle_or_null});
}

/* What an oracle lacks in this session, or NULL. */
static const char *
missing_input(const struct backend *backend, const struct oracle_type *type, bool is_complete)
{
    /* Equal payloads are duplicates only if the user says that they identify records. */
    if (type->served == ORACLE_SERVED_WITH_KEYS && backend->settings->key_or_null != NULL) {
        return NULL;
    }
    if (backend->records.expected.size == 0) {
        return NEEDS_RECORDS;
    }
    return type->served == ORACLE_SERVED_AT_END && !is_complete ? NEEDS_END : NULL;
}

static void
choose_by_guarantee(const struct backend *backend, bool is_complete, struct judgement *judgement)
{
    const enum sink_guarantee guarantee = (enum sink_guarantee)backend->settings->guarantee;
    /* The oracles of records come first, those of the strongest guarantee at their head. */
    for (uint8_t audience = ORACLE_FOR_EXACTLY_ONCE; audience >= ORACLE_FOR_ALL; audience--) {
        for (size_t i = 0; i < oracle_type_count; i++) {
            const struct oracle_type *type = oracle_types[i];
            if (type->audience == audience && type->served >= ORACLE_SERVED_WITH_KEYS &&
                oracle_is_for(type, guarantee, SINK_KIND_NONE)) {
                add_in_view(
                    judgement, type, VIEW_WRITES, missing_input(backend, type, is_complete));
            }
        }
    }
    for (size_t i = 0; i < oracle_type_count; i++) {
        const uint8_t served = oracle_types[i]->served;
        if (served == ORACLE_SERVED_ALWAYS ||
            (served == ORACLE_SERVED_IF_STAGED && guarantee == SINK_EXACTLY_ONCE)) {
            add_in_view(judgement, oracle_types[i], VIEW_WRITES, NULL);
        }
    }
}

/* A served run shows only a part of what this oracle judges, and that counts as a part of another. */
static void add_as_part(struct judgement *judgement,
                        const struct oracle_type *type,
                        enum evidence_view view,
                        const struct oracle_type *whole)
{
    add_oracle(judgement,
               (struct oracle_result){.type = type, .reported_as = whole, .view = (uint8_t)view});
}

static void
choose_by_declarations(const struct effects *effects, bool is_complete, struct judgement *judgement)
{
    const struct served_settings *settings = effects->backend->settings;
    const struct served_declarations *declared = &settings->declared;
    const bool has_records = effects->backend->records.expected.size > 0;
    if (effects->is_changelog) {
        add_in_view(judgement, &oracle_latest_per_key, VIEW_ROWS, is_complete ? NULL : NEEDS_END);
    } else if (has_records && is_complete && !settings->allows_unjudged) {
        add_as_part(judgement, &oracle_record_survives, VIEW_WRITES, &oracle_at_least_once);
    }
    if (declared->routes.count > 0) {
        add_in_view(judgement, &oracle_scope, VIEW_DESTINATIONS, NULL);
    }
    if (declared->rows[ROW_BAD].size > 0 || declared->rows[ROW_SKIPPED].size > 0) {
        add_as_part(judgement, &oracle_accounting, VIEW_ROWS, &oracle_value_intact);
    }
    if (declared->policy == POLICY_DEAD_LETTER) {
        add_in_view(judgement, &oracle_dead_letter_complete, VIEW_ROWS, NULL);
    }
    add_in_view(judgement,
                &oracle_order_per_key,
                VIEW_DESTINATIONS,
                settings->order_by_or_null == NULL ? "see --order-by"
                : has_records                      ? NULL
                                                   : NEEDS_RECORDS);
}

/* Entries without a value are about a table or a stream. Some models note a delete as a write
 * without a key, which the removal of its row follows. */
static void find_destinations(const struct effects *effects, struct judgement *judgement)
{
    const struct backend *backend = effects->backend;
    struct journal_entry keyless = {0};
    for (struct effect effect = {.effects = effects}; effect_next(&effect);) {
        const struct journal_entry *entry = &effect.entry;
        if (effect_stores_record(&effect)) {
            destinations_add(&judgement->judged, backend, entry);
            judgement->writes++;
            judgement->services |= UINT32_C(1) << entry->service;
        } else if (effect_is_write(entry) && entry->record != 0) {
            destinations_add(&judgement->excluded, backend, entry);
        } else if (effect.is_selected && effect_is_write(entry) && entry->value != 0) {
            if (keyless.value != 0) {
                destinations_add(&judgement->keyless, backend, &keyless);
            }
            keyless = *entry;
        } else if (entry->kind == WORLD_REMOVED && entry->request != 0 &&
                   entry->request == keyless.request && entry->resource == keyless.resource &&
                   effect_is_on_row(&effect)) {
            keyless.value = 0;
        }
    }
    if (keyless.value != 0) {
        destinations_add(&judgement->keyless, backend, &keyless);
    }
    judgement->has_keyless_at_destination =
        judgement->keyless.count > 0 &&
        (backend->settings->destination_or_null != NULL ||
         destinations_overlap(&judgement->keyless, &judgement->judged));
}

bool evidence_judge(const struct effects *effects,
                    bool is_complete,
                    struct text_pool *pool,
                    struct judgement *judgement)
{
    *judgement = (struct judgement){0};
    find_destinations(effects, judgement);
    choose_by_guarantee(effects->backend, is_complete, judgement);
    choose_by_declarations(effects, is_complete, judgement);
    for (size_t i = 0; i < oracle_type_count; i++) {
        if ((oracle_types[i]->needs & ~(uint32_t)EVIDENCE_CHECKPOINTS) != 0) {
            add_in_view(judgement, oracle_types[i], VIEW_WRITES, EVIDENCE_NEEDS_ENGINE);
        }
    }
    for (enum evidence_view view = VIEW_WRITES; view < VIEW_COUNT; view++) {
        bool is_needed = view == VIEW_WRITES;
        for (uint32_t i = 0; i < judgement->result_count; i++) {
            is_needed |= judgement->results[i].view == view &&
                         judgement->results[i].not_judged_or_null == NULL;
        }
        if (is_needed && !replay_judge(effects, view, is_complete, pool, judgement)) {
            return false;
        }
    }
    return true;
}
