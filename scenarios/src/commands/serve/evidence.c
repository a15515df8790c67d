/* Builds the source log and the journal that the oracles read. */
#include "scenarios/src/commands/serve/evidence.h"

#include "scenarios/src/base/words.h"
#include "sim/judge/oracle_ledger.h"

#include <stdlib.h>

struct replay {
    const struct backend *backend;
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
};

bool evidence_includes(const struct backend *backend, const struct journal_entry *entry)
{
    return entry->kind >= WORLD_CREATED && entry->kind <= WORLD_HIDDEN &&
           destinations_select(backend, entry);
}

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
        if (record->is_expected || records->expected.size == 0) {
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
                       const char *name,
                       const char *obstacle_or_null)
{
    const struct oracle_type *type = oracle_by_name(bytes_of_text(name));
    CHECK(type != NULL);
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

static void
choose_oracles(const struct replay *replay, bool is_complete, struct judgement *judgement)
{
    const struct served_settings *settings = replay->backend->settings;
    const char *no_records =
        replay->backend->records.expected.size == 0 ? "needs the expected records" : NULL;
    const char *no_end =
        no_records == NULL && !is_complete ? "needs a client that finished" : no_records;
    if (settings->guarantee == SINK_EXACTLY_ONCE) {
        add_oracle(replay, judgement, "exactly-once-write", no_end);
    }
    if (settings->guarantee >= SINK_EFFECTIVELY_ONCE) {
        /* Equal payloads are duplicates only if the user says that they identify records. */
        add_oracle(replay,
                   judgement,
                   "effectively-once",
                   settings->key_or_null == NULL ? no_records : NULL);
    }
    add_oracle(replay, judgement, "at-least-once", no_end);
    add_oracle(replay, judgement, "value-intact", no_records);
    add_oracle(replay, judgement, "checkpoint-durable", NULL);
    if (replay->facts.staged) {
        add_oracle(replay, judgement, "no-early-visibility", NULL);
    }
    for (size_t i = 0; i < oracle_type_count; i++) {
        if ((oracle_types[i]->needs & ~(uint32_t)EVIDENCE_CHECKPOINTS) != 0) {
            add_oracle(replay, judgement, oracle_types[i]->name, "needs the simulated engine");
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
        if (records_at(&replay->backend->records, replay->backend_ids[id])->may_be_dropped) {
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

static void
play_effect(struct replay *replay, struct journal_entry entry, struct judgement *judgement)
{
    if (entry.record == 0) {
        entry.value = 0;
    } else if (evidence_is_write(&entry)) {
        destinations_add(&judgement->judged, replay->backend, &entry);
        judgement->writes++;
        judgement->services |= UINT32_C(1) << entry.service;
    }
    if (replay->log_ids[entry.record] == 0 && replay->first_unexpected == 0) {
        replay->first_unexpected = entry.record;
    }
    entry.record = replay->log_ids[entry.record];
    entry.service = (uint16_t)replay->facts.target_service;
    world_note(&replay->world, entry);
}

static void play_journal(struct replay *replay, struct judgement *judgement)
{
    const struct journal *journal = replay->backend->world.journal;
    const struct buffer *checkpoints = &replay->backend->records.checkpoints;
    const uint32_t count = BUFFER_COUNT(checkpoints, struct served_checkpoint);
    uint32_t position = 0;
    for (uint32_t i = 0; i <= count; i++) {
        const struct served_checkpoint *next =
            i < count ? BUFFER_AT(checkpoints, struct served_checkpoint, i) : NULL;
        for (; position < (next == NULL ? journal->count : next->position); position++) {
            const struct journal_entry *entry = journal_at(journal, position);
            if (evidence_includes(replay->backend, entry)) {
                play_effect(replay, *entry, judgement);
            } else if (evidence_is_write(entry) && entry->record != 0) {
                destinations_add(&judgement->excluded, replay->backend, entry);
            }
        }
        if (next != NULL) {
            complete_checkpoint(replay, next->covered_count);
        }
    }
}

static bool is_by_write_method(const struct backend *backend, const struct journal_entry *entry)
{
    const struct port_method *method = backend_request(backend, entry->request)->method;
    return method != NULL && words_contain(served_services[entry->service]->write_methods,
                                           bytes_of_text(method->name));
}

/* Whether an entry stores a value without a key, deletes data, or destroys another record's data.
 * last_or_null is the previous write to its resource. Entries without a value are about a table or stream. */
static bool is_unjudged(const struct backend *backend,
                        const struct journal_entry *entry,
                        const struct journal_entry *last_or_null)
{
    const bool is_same_record = last_or_null != NULL && last_or_null->record == entry->record;
    if (entry->kind == WORLD_REMOVED) {
        return last_or_null != NULL && last_or_null->record != 0 &&
               is_by_write_method(backend, entry);
    }
    if (entry->kind == WORLD_OVERWRITTEN) {
        return entry->record != 0 && !(is_same_record && last_or_null->request == entry->request);
    }
    if (entry->kind == WORLD_REPLACED && served_services[entry->service]->updates == UPDATES_ROWS &&
        !is_same_record) {
        return true;
    }
    return evidence_is_write(entry) && entry->record == 0 && entry->value != 0;
}

static void find_unjudged(const struct backend *backend, struct judgement *judgement)
{
    const struct journal *journal = backend->world.journal;
    struct text_pool pool = {0};
    const struct journal_entry **last = text_memory(
        &pool, world_resource_count(&backend->world) + (size_t)1, sizeof(struct journal_entry *));
    for (uint32_t position = 0; position < journal->count; position++) {
        const struct journal_entry *entry = journal_at(journal, position);
        if (is_unjudged(backend, entry, last[entry->resource]) &&
            destinations_select(backend, entry)) {
            judgement->has_unjudged = true;
            judgement->has_unjudged_at_destination |=
                backend->settings->destination_or_null != NULL ||
                destinations_contain(&judgement->judged, backend, entry);
        }
        if (evidence_is_write(entry)) {
            last[entry->resource] = entry;
        }
    }
    text_pool_fini(&pool);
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
    for (record_id id = 1; id <= replay->log.record_count; id++) {
        judgement->duplicated_count += ledger_writes(replay->judge.ledger, id) > 1;
    }
}

bool evidence_judge(const struct backend *backend, bool is_complete, struct judgement *judgement)
{
    struct replay *replay = memory_take(sizeof(*replay));
    *judgement = (struct judgement){0};
    if (!backend_map_arena(&replay->arena, backend->arena.used * 2)) {
        free(replay);
        return false;
    }
    replay->backend = backend;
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
    find_unjudged(backend, judgement);
    if (is_complete && backend->records.expected.size > 0) {
        judge_end(&replay->judge, RUN_END_COMPLETE);
    }
    collect(replay, judgement);
    backend_unmap_arena(&replay->arena);
    free(replay);
    return true;
}
