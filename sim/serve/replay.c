#include "sim/serve/replay.h"

#include "scenarios/read/records/letters.h"
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/os/words.h"
#include "sim/serve/source.h"

#include <stdlib.h>

#define TARGET_SERVICE 0u
#define LETTER_SERVICE 1u
/* The oracles ignore what no request caused, but here the service acts on the client's settings. */
#define BY_THE_SERVICE UINT32_MAX

struct replay {
    const struct backend *backend;
    const struct effects *effects;
    enum evidence_view view;
    struct judgement *judgement;
    struct text_pool scratch;
    struct arena arena;
    struct sched sched;
    struct journal journal;
    struct trace trace;
    struct world world;
    struct store store;
    struct judge judge;
    struct judge_facts facts;
    struct served_source source;
    uint32_t checkpoints_played;
    record_id first_unexpected;
    uint32_t *written_at; /* by the log's id: the position of its latest write, + 1 */
    uint32_t last_write;  /* likewise, of any record */
};

static struct judge_facts facts_of(const struct replay *replay)
{
    const bool is_exact = replay->backend->settings->guarantee == SINK_EXACTLY_ONCE;
    const uint32_t reported =
        replay->backend->records.covered_count > 0 ? EVIDENCE_CHECKPOINTS : EVIDENCE_NONE;
    return (struct judge_facts){
        /* The oracles of the other views ask for more only to judge more. */
        .evidence_missing = replay->view == VIEW_WRITES ? EVIDENCE_ALL - reported : EVIDENCE_NONE,
        .staged = is_exact,
        .counts_every_write = is_exact,
        .target_service = TARGET_SERVICE,
        .sink_services = 1u << TARGET_SERVICE,
        .dead_letter_service = LETTER_SERVICE,
        .destinations = replay->source.destinations,
        .destination_count = replay->source.destination_count,
    };
}

static bool is_judged(const struct replay *replay, const struct oracle_result *result)
{
    return result->view == replay->view && result->not_judged_or_null == NULL;
}

static void note_host(struct replay *replay, struct journal_entry entry)
{
    entry.lane = lane_make(LANE_WRITER, 0);
    entry.attempt = 1;
    world_note(&replay->world, entry);
}

static void start_job(struct replay *replay)
{
    const struct source_log *log = &replay->source.log;
    const struct oracle_type *types[ORACLE_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < replay->judgement->result_count; i++) {
        struct oracle_result *result = &replay->judgement->results[i];
        if (is_judged(replay, result)) {
            result->not_judged_or_null = oracle_not_judged(result->type, &replay->facts, log);
        }
        if (is_judged(replay, result)) {
            types[count++] = result->type;
        }
    }
    sched_init(&replay->sched, &replay->arena, NULL, &(struct sched_options){0});
    journal_init(&replay->journal, &replay->arena);
    replay->journal.keeps_last = true;
    replay->trace = (struct trace){0};
    world_init(&replay->world,
               &replay->arena,
               NULL,
               &replay->sched,
               &replay->journal,
               &replay->trace,
               NULL);
    if (replay->view != VIEW_DESTINATIONS) {
        replay->world.resources = replay->backend->world.resources;
    }
    store_init(&replay->store, &replay->arena, log, 1);
    judge_init(&replay->judge, &replay->world, log, &replay->store, &replay->facts, types, count);
    note_host(replay, (struct journal_entry){.kind = HOST_JOB_STARTED, .a = 1});
}

/* --- the journal ------------------------------------------------------------------------------- */

static void play_checkpoints(struct replay *replay, uint32_t position)
{
    const struct buffer *all = &replay->backend->records.checkpoints;
    for (; replay->view == VIEW_WRITES &&
           replay->checkpoints_played < BUFFER_COUNT(all, struct served_checkpoint);
         replay->checkpoints_played++) {
        const struct served_checkpoint *next =
            BUFFER_AT(all, struct served_checkpoint, replay->checkpoints_played);
        if (next->position > position) {
            break;
        }
        struct stored_checkpoint *checkpoint = store_begin(&replay->store, 1);
        uint64_t *covered = arena_take(&replay->arena, sizeof(*covered));
        *covered = next->covered_count;
        checkpoint->positions = covered;
        store_complete(&replay->store, checkpoint, 0);
        note_host(replay,
                  (struct journal_entry){.kind = HOST_CHECKPOINT_COMPLETED,
                                         .checkpoint = checkpoint->number});
    }
}

/* The record's route if the entry lies in it, so that both have one name. */
static uint32_t destination_of(struct replay *replay, const struct effect *effect, record_id record)
{
    struct bytes name = bytes_of_text("the destination");
    struct text_pool scratch = {0};
    if (replay->source.destination_count > 0 && record != 0) {
        struct destinations found = {0};
        name = replay->source.destinations[replay->source.log.records[record - 1].destination - 1];
        if (name.size > 0 &&
            !destinations_include(replay->backend, (const char *)name.data, &effect->entry)) {
            destinations_add(&found, replay->backend, &effect->entry);
            name = bytes_of_text(destinations_text(&found, &scratch));
        }
    }
    const uint32_t resource = world_resource(&replay->world, name);
    text_pool_fini(&scratch);
    return resource;
}

/* A value that holds several records may replace one that held some of the same. */
static bool is_written_again(struct replay *replay, const struct effect *effect, record_id record)
{
    if (effect_is_write(&effect->entry)) {
        replay->written_at[record] = replay->last_write = effect->position + 1;
    }
    const struct journal_entry *write =
        replay->last_write == 0
            ? NULL
            : journal_at(replay->backend->world.journal, replay->last_write - 1);
    return effect->entry.kind == WORLD_OVERWRITTEN && effect->part != 0 && write != NULL &&
           replay->written_at[record] == replay->last_write &&
           write->request == effect->entry.request && write->resource == effect->entry.resource;
}

static void play_effect(struct replay *replay, const struct effect *effect)
{
    const struct records *records = &replay->backend->records;
    const struct served_request *request = backend_request(replay->backend, effect->entry.request);
    struct journal_entry entry = effect->entry;
    /* A bad or skipped row is declared by its key. */
    if (replay->view == VIEW_ROWS && effect->key != 0 &&
        records_at(records, effect->key)->mark != ROW_VALID) {
        entry.record = effect->key;
    }
    if (replay->source.log_ids[entry.record] == 0 && replay->first_unexpected == 0) {
        replay->first_unexpected = entry.record;
    }
    entry.value = entry.record == 0 ? 0 : entry.value;
    entry.record = replay->source.log_ids[entry.record];
    entry.service = TARGET_SERVICE;
    entry.request = entry.request == 0 ? BY_THE_SERVICE : entry.request;
    if (replay->view == VIEW_DESTINATIONS) {
        entry.resource = destination_of(replay, effect, entry.record);
    }
    if (effect_stores_record(effect) && replay->facts.counts_every_write) {
        entry.kind = WORLD_CREATED;
    }
    /* A dropped table takes its rows with it. */
    if (entry.kind == WORLD_HIDDEN && entry.code == 0 && request->method != NULL &&
        !request->is_write) {
        entry.kind = WORLD_OVERWRITTEN;
    }
    if (!is_written_again(replay, effect, entry.record)) {
        world_note(&replay->world, entry);
    }
}

static void play_letter(struct replay *replay, const struct effect *effect)
{
    const struct served_source *source = &replay->source;
    struct letter_search search = {.letter = effect_stored(effect).value};
    const record_id named = source->log_ids[effect->key];
    for (record_id id = 1; named == 0 && id <= source->log.record_count; id++) {
        const uint8_t traits = source->log.records[id - 1].traits;
        letters_consider(&search,
                         id,
                         source->keys[source->backend_ids[id]],
                         traits != 0 && traits != RECORD_SKIPPED);
    }
    const record_id record = named != 0 ? named : search.record;
    replay->judgement->unnamed_letters += record == 0;
    world_note(&replay->world,
               (struct journal_entry){.kind = WORLD_SECONDARY,
                                      .code = SECONDARY_DEAD_LETTER,
                                      .service = LETTER_SERVICE,
                                      .record = record});
}

static void play_journal(struct replay *replay)
{
    const char *letters = replay->backend->settings->declared.dead_letters;
    for (struct effect effect = {.effects = replay->effects}; effect_next(&effect);) {
        play_checkpoints(replay, effect.position);
        if (effect.is_selected) {
            play_effect(replay, &effect);
        } else if (replay->view == VIEW_ROWS && effect_is_write(&effect.entry) &&
                   effect.entry.value != 0 &&
                   destinations_include(replay->backend, letters, &effect.entry)) {
            play_letter(replay, &effect);
        }
    }
    play_checkpoints(replay, UINT32_MAX);
}

/* --- results ----------------------------------------------------------------------------------- */

/* Oracles number records, which users know by key. */
static void
write_name(const void *context, enum finding_role role, uint32_t id, struct byte_writer *writer)
{
    const struct replay *replay = context;
    struct text_pool scratch = {0};
    byte_writer_text(
        writer,
        role == FINDING_ROLE_RESOURCE
            ? words_printable(&scratch, world_resource_name(&replay->world, id))
            : records_name(&replay->backend->records, replay->source.backend_ids[id], &scratch));
    text_pool_fini(&scratch);
}

static const char *
render(const struct replay *replay, const struct finding *finding, struct text_pool *pool)
{
    struct byte_writer writer = {0};
    finding_render(finding, &writer, replay, write_name); /* measures */
    byte_writer_init(&writer, text_memory(pool, writer.size + 1, 1), writer.size);
    finding_render(finding, &writer, replay, write_name);
    return text_copy(pool, byte_writer_view(&writer));
}

static void collect(const struct replay *replay,
                    const struct finding *finding,
                    struct text_pool *pool,
                    struct oracle_result *result)
{
    result->verdict = finding->verdict;
    result->message = finding->verdict == VERDICT_OK ? "" : render(replay, finding, pool);
    if (finding->verdict != VERDICT_VIOLATION) {
        return;
    }
    if (finding->subject_kind == SUBJECT_RECORD) {
        const uint32_t request = ledger_record(replay->judge.ledger, finding->record)->destroyed_by;
        result->record = replay->source.backend_ids[finding->record];
        result->other = replay->source.backend_ids[finding->other];
        result->destroying_request = request == BY_THE_SERVICE ? 0 : request;
        if (request != 0 && result->type == &oracle_at_least_once) {
            const struct port_method *method = backend_request(replay->backend, request)->method;
            result->message =
                text_format(pool,
                            "%s by %s",
                            result->message,
                            method != NULL ? method->name : "the service, as its settings ask");
        }
    } else if (replay->first_unexpected != 0) {
        result->record = replay->first_unexpected;
        result->message =
            text_format(pool,
                        "unexpected data: %s was stored but is not among the expected records",
                        records_name(&replay->backend->records, result->record, pool));
    }
}

static void count(const struct replay *replay, struct judgement *judgement)
{
    const struct ledger *ledger = replay->judge.ledger;
    judgement->missing_count = ledger->missing_count;
    judgement->first_missing =
        ledger->missing_count == 0 ? 0 : replay->source.backend_ids[ledger->missing[0]];
    for (record_id id = 1; id <= replay->source.log.record_count; id++) {
        const struct ledger_record *record = ledger_record(ledger, id);
        judgement->duplicated_count += ledger_writes(ledger, id) > 1;
        judgement->destroyed_count += record->destroyed_by != 0 && !record->is_optional;
    }
}

bool replay_judge(const struct effects *effects,
                  enum evidence_view view,
                  bool is_complete,
                  struct text_pool *pool,
                  struct judgement *judgement)
{
    const struct backend *backend = effects->backend;
    struct replay *replay = memory_take(sizeof(*replay));
    if (!backend_map_arena(&replay->arena, backend->arena.used * 2)) {
        free(replay);
        return false;
    }
    replay->backend = backend;
    replay->effects = effects;
    replay->view = view;
    replay->judgement = judgement;
    source_build(&replay->source,
                 effects,
                 view == VIEW_WRITES ? SOURCE_AS_COVERED : SOURCE_AS_EXPECTED,
                 &replay->arena,
                 &replay->scratch);
    replay->written_at = text_memory(
        &replay->scratch, replay->source.log.record_count + (size_t)1, sizeof(uint32_t));
    replay->facts = facts_of(replay);
    start_job(replay);
    play_journal(replay);
    if (view != VIEW_WRITES || (is_complete && backend->records.expected.size > 0)) {
        judge_end(&replay->judge, is_complete ? RUN_END_COMPLETE : RUN_END_FAILED);
    }
    const struct finding *finding = replay->judge.findings;
    for (uint32_t i = 0; i < judgement->result_count; i++) {
        if (is_judged(replay, &judgement->results[i])) {
            collect(replay, finding++, pool, &judgement->results[i]);
        }
    }
    if (view == VIEW_WRITES) {
        count(replay, judgement);
    }
    judgement->has_order_keys |= replay->source.has_order_keys;
    text_pool_fini(&replay->scratch);
    backend_unmap_arena(&replay->arena);
    free(replay);
    return true;
}
