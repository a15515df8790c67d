/* Builds the source log and the journal that the oracles read. */
#include "scenarios/src/commands/serve/evidence.h"

#include "sim/judge/oracle_ledger.h"

#include <stdlib.h>

struct replay {
    const struct backend *backend;
    const struct effects *effects;
    struct arena arena;
    struct sched sched;
    struct journal journal;
    struct trace trace;
    struct world world;
    struct store store;
    struct judge judge;
    struct judge_facts facts;
    struct source_log log;
    uint32_t split_starts[2];
    record_id *log_ids;     /* by the backend's id; 0: not in the log */
    record_id *backend_ids; /* by the log's id */
    record_id first_unexpected;
    uint32_t revivals_played;
};

/* One split, in the order in which checkpoints covered the records, so that each checkpoint is a
 * position in it. Without expectations the log is whatever was stored. */
static void build_log(struct replay *replay)
{
    const struct records *records = &replay->backend->records;
    const size_t room = records->ids.count + (size_t)1;
    struct source_record *items = arena_take_zeroed(&replay->arena, room * sizeof(*items));
    replay->log_ids = arena_take_zeroed(&replay->arena, room * sizeof(record_id));
    replay->backend_ids = arena_take_zeroed(&replay->arena, room * sizeof(record_id));
    uint32_t count = records->covered_count;
    for (record_id id = 1; id < room; id++) {
        const struct served_record *record = records_at(records, id);
        if (record->is_expected || (records->expected.size == 0 && !record->is_batch)) {
            const record_id place = record->covered_rank != 0 ? record->covered_rank : ++count;
            replay->log_ids[id] = place;
            replay->backend_ids[place] = id;
            items[place - 1] = (struct source_record){.record.position = place - 1, .digest = id};
        }
    }
    replay->split_starts[1] = count;
    replay->log = (struct source_log){.records = items,
                                      .record_count = count,
                                      .split_starts = replay->split_starts,
                                      .split_count = 1};
}

static void add_oracle(const struct replay *replay,
                       struct judgement *judgement,
                       const struct oracle_type *type,
                       const char *obstacle_or_null)
{
    for (uint32_t i = 0; i < judgement->result_count; i++) {
        if (judgement->results[i].type == type) {
            return;
        }
    }
    judgement->results[judgement->result_count++] = (struct oracle_result){
        .type = type,
        .not_judged_or_null = obstacle_or_null != NULL
                                  ? obstacle_or_null
                                  : oracle_not_judged(type, &replay->facts, &replay->log),
    };
}

/* What an oracle lacks in this session, or NULL. */
static const char *
missing_input(const struct replay *replay, const struct oracle_type *type, bool is_complete)
{
    /* Equal payloads are duplicates only if the user says that they identify records. */
    if (type->served == ORACLE_SERVED_WITH_KEYS && replay->backend->settings->key_or_null != NULL) {
        return NULL;
    }
    if (replay->backend->records.expected.size == 0) {
        return "needs the expected records";
    }
    return type->served == ORACLE_SERVED_AT_END && !is_complete ? "needs a client that finished"
                                                                : NULL;
}

static void
choose_oracles(const struct replay *replay, bool is_complete, struct judgement *judgement)
{
    const enum sink_guarantee guarantee = (enum sink_guarantee)replay->backend->settings->guarantee;
    /* The oracles of records come first, those of the strongest guarantee at their head. */
    for (uint8_t audience = ORACLE_FOR_EXACTLY_ONCE; audience >= ORACLE_FOR_ALL; audience--) {
        for (size_t i = 0; i < oracle_type_count; i++) {
            const struct oracle_type *type = oracle_types[i];
            if (type->audience == audience && type->served >= ORACLE_SERVED_WITH_KEYS &&
                oracle_is_for(type, guarantee, SINK_KIND_NONE)) {
                add_oracle(replay, judgement, type, missing_input(replay, type, is_complete));
            }
        }
    }
    for (size_t i = 0; i < oracle_type_count; i++) {
        const uint8_t served = oracle_types[i]->served;
        if (served == ORACLE_SERVED_ALWAYS ||
            (served == ORACLE_SERVED_IF_STAGED && replay->facts.staged)) {
            add_oracle(replay, judgement, oracle_types[i], NULL);
        }
    }
    for (size_t i = 0; i < oracle_type_count; i++) {
        if ((oracle_types[i]->needs & ~(uint32_t)EVIDENCE_CHECKPOINTS) != 0) {
            add_oracle(replay, judgement, oracle_types[i], "needs the simulated engine");
        }
    }
}

static void note_host(struct replay *replay, struct journal_entry entry)
{
    entry.lane = lane_make(LANE_WRITER, 0);
    entry.attempt = 1;
    world_note(&replay->world, entry);
}

static void start_job(struct replay *replay, const struct judgement *judgement)
{
    const struct oracle_type *types[ORACLE_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < judgement->result_count; i++) {
        if (judgement->results[i].not_judged_or_null == NULL) {
            types[count++] = judgement->results[i].type;
        }
    }
    sched_init(&replay->sched, &replay->arena, NULL, &(struct sched_options){0});
    journal_init(&replay->journal, &replay->arena);
    replay->journal.keeps_last = true;
    trace_init(&replay->trace, &replay->arena, 1);
    world_init(&replay->world,
               &replay->arena,
               NULL,
               &replay->sched,
               &replay->journal,
               &replay->trace,
               NULL);
    replay->world.resources = replay->backend->world.resources;
    store_init(&replay->store, &replay->arena, &replay->log, 1);
    judge_init(
        &replay->judge, &replay->world, &replay->log, &replay->store, &replay->facts, types, count);
    note_host(replay, (struct journal_entry){.kind = HOST_JOB_STARTED, .a = 1});
    for (record_id id = 1; id <= replay->log.record_count; id++) {
        if (records_at(&replay->backend->records, replay->backend_ids[id])->may_be_dropped ||
            effects_may_skip(replay->effects, replay->backend_ids[id])) {
            note_host(replay, (struct journal_entry){.kind = HOST_RECORD, .record = id});
            note_host(replay, (struct journal_entry){.kind = HOST_SKIPPED, .record = id});
        }
    }
}

static void complete_checkpoint(struct replay *replay, uint32_t covered_count)
{
    struct stored_checkpoint *checkpoint = store_begin(&replay->store, 1);
    uint64_t *position = arena_take(&replay->arena, sizeof(*position));
    *position = covered_count;
    checkpoint->positions = position;
    store_complete(&replay->store, checkpoint, 0);
    note_host(replay,
              (struct journal_entry){.kind = HOST_CHECKPOINT_COMPLETED,
                                     .checkpoint = checkpoint->number});
}

/* Whether a write brings back a key of which nothing was left. */
static bool
revives(struct replay *replay, const struct effect *effect, const struct judgement *judgement)
{
    const struct buffer *revivals = &judgement->holdings.revivals;
    if (replay->revivals_played == BUFFER_COUNT(revivals, struct revival)) {
        return false;
    }
    const struct revival *next = BUFFER_AT(revivals, struct revival, replay->revivals_played);
    const bool is_next = next->position == effect->position && next->key == effect->key;
    replay->revivals_played += is_next;
    return is_next;
}

static void
play_effect(struct replay *replay, const struct effect *effect, struct judgement *judgement)
{
    const bool counts_writes = replay->backend->settings->guarantee == SINK_EXACTLY_ONCE;
    struct journal_entry entry = effect->entry;
    if (replay->log_ids[entry.record] == 0 && replay->first_unexpected == 0) {
        replay->first_unexpected = entry.record;
    }
    entry.value = entry.record == 0 ? 0 : entry.value;
    entry.record = replay->log_ids[entry.record];
    entry.service = (uint16_t)replay->facts.target_service;
    if (effect_stores_record(effect)) {
        destinations_add(&judgement->judged, replay->backend, &effect->entry);
        judgement->writes++;
        judgement->services |= UINT32_C(1) << effect->entry.service;
        /* The oracles count creations. Exactly once forbids a repeated write even if it changes nothing;
         * effectively once allows one that replaces destroyed data. */
        entry.kind = counts_writes ? WORLD_CREATED : entry.kind;
        if (revives(replay, effect, judgement) && !counts_writes) {
            struct journal_entry hidden = entry;
            hidden.kind = WORLD_HIDDEN;
            hidden.code = 0;
            world_note(&replay->world, hidden);
        }
    }
    world_note(&replay->world, entry);
}

static uint32_t play_checkpoints(struct replay *replay, uint32_t played, uint32_t position)
{
    const struct buffer *checkpoints = &replay->backend->records.checkpoints;
    for (; played < BUFFER_COUNT(checkpoints, struct served_checkpoint); played++) {
        const struct served_checkpoint *next =
            BUFFER_AT(checkpoints, struct served_checkpoint, played);
        if (next->position > position) {
            break;
        }
        complete_checkpoint(replay, next->covered_count);
    }
    return played;
}

/* holdings.c judges these. */
static bool is_deletion(const struct backend *backend, const struct journal_entry *entry)
{
    const struct served_request *request = backend_request(backend, entry->request);
    return entry->kind == WORLD_OVERWRITTEN || (entry->kind == WORLD_HIDDEN && entry->code == 0 &&
                                                request->method != NULL && !request->is_write);
}

static void play_journal(struct replay *replay, struct judgement *judgement)
{
    uint32_t checkpoints = 0;
    for (struct effect effect = {.effects = replay->effects}; effect_next(&effect);) {
        checkpoints = play_checkpoints(replay, checkpoints, effect.position);
        if (effect.is_selected && !is_deletion(replay->backend, &effect.entry)) {
            play_effect(replay, &effect, judgement);
        } else if (effect_is_write(&effect.entry) && effect.entry.record != 0) {
            destinations_add(&judgement->excluded, replay->backend, &effect.entry);
        }
    }
    (void)play_checkpoints(replay, checkpoints, UINT32_MAX);
}

static void collect(const struct replay *replay, struct judgement *judgement)
{
    const struct finding *finding = replay->judge.findings;
    for (uint32_t i = 0; i < judgement->result_count; i++) {
        struct oracle_result *result = &judgement->results[i];
        if (result->not_judged_or_null == NULL) {
            result->finding = *finding;
            result->record = finding->subject_kind == SUBJECT_RECORD
                                 ? replay->backend_ids[finding->subject]
                                 : replay->first_unexpected;
            finding++;
        }
    }
    judgement->missing_count = replay->judge.ledger->missing_count;
    judgement->first_missing =
        judgement->missing_count == 0 ? 0 : replay->backend_ids[replay->judge.ledger->missing[0]];
    for (record_id id = 1; id <= replay->log.record_count; id++) {
        judgement->duplicated_count += ledger_writes(replay->judge.ledger, id) > 1;
    }
}

bool evidence_judge(const struct effects *effects, bool is_complete, struct judgement *judgement)
{
    const struct backend *backend = effects->backend;
    struct replay *replay = memory_take(sizeof(*replay));
    *judgement = (struct judgement){0};
    if (!backend_map_arena(&replay->arena, backend->arena.used * 2)) {
        free(replay);
        return false;
    }
    replay->backend = backend;
    replay->effects = effects;
    judgement->holdings = holdings_judge(effects);
    replay->facts = (struct judge_facts){
        .evidence_missing = backend->records.covered_count == 0
                                ? EVIDENCE_ALL
                                : EVIDENCE_ALL - EVIDENCE_CHECKPOINTS,
        .staged = backend->settings->guarantee == SINK_EXACTLY_ONCE,
        .sink_services = 1,
        .dead_letter_service = UINT32_MAX,
    };
    build_log(replay);
    choose_oracles(replay, is_complete, judgement);
    start_job(replay, judgement);
    play_journal(replay, judgement);
    buffer_fini(&judgement->holdings.revivals);
    judgement->has_keyless_at_destination =
        judgement->holdings.keyless.count > 0 &&
        (backend->settings->destination_or_null != NULL ||
         destinations_overlap(&judgement->holdings.keyless, &judgement->judged));
    if (is_complete && backend->records.expected.size > 0) {
        judge_end(&replay->judge, RUN_END_COMPLETE);
    }
    collect(replay, judgement);
    backend_unmap_arena(&replay->arena);
    free(replay);
    return true;
}
