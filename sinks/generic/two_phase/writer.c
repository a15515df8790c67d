/* The writer of the two-phase commit sink; writer.h has the protocol. */
#include "sinks/generic/two_phase/writer.h"

#include "sinks/base/digest.h"
#include "sinks/base/format.h"
#include "sinks/effects.h"
#include "sinks/generic/two_phase/sink_type.h"

#include <string.h>

struct leftover {
    struct list_link link;
    struct bytes name;
    uint8_t text[TWO_PHASE_NAME_MAX];
};

/* --- recovery --------------------------------------------------------------------------------- */

static void on_open(void *state, const struct sink_event *event)
{
    struct two_phase_writer *writer = state;
    struct sink_operator *op = &writer->session.op;
    struct two_phase_recovery *recovery = &writer->recovery;
    const uint32_t count = event->u.open.piece_count;
    writer->must_scan = true;
    writer->session.next_id.job &= TWO_PHASE_JOB_ID_BITS;
    writer->session.next_id.job |= op->now.nonce & ~TWO_PHASE_JOB_ID_BITS;
    recovery->can_defer = writer->session.target->admit == NULL;
    recovery->self = writer->session.next_id;
    recovery->restored = event->u.open.restored;
    recovery->states = count == 0 ? NULL : operator_take(op, count * sizeof(recovery->states[0]));
    recovery->state_count = recovery->states == NULL ? 0 : count;
    for (uint32_t i = 0; i < recovery->state_count; i++) {
        const enum err err =
            two_phase_id_decode(event->u.open.pieces[i].data, &recovery->states[i]);
        if (err != ERR_OK) {
            operator_fail(
                op, SINK_REASON_STATE, NULL, "cannot restore the writer state: %s", err_name(err));
        }
    }
}

/* Where a transaction that the scan found is queued, or NULL to leave it alone. */
static struct list *queue_of_leftover(struct two_phase_writer *writer, struct bytes name)
{
    const struct two_phase_session *session = &writer->session;
    struct two_phase_id id;
    if (!two_phase_name_parse(session->prefix, name, &id)) {
        return NULL;
    }
    const enum two_phase_ruling ruling = two_phase_rule(&writer->recovery, &id);
    if (ruling == TWO_PHASE_ABORT_IF_CURRENT && session->op.state == OPERATOR_OPENING) {
        /* Admitting a record waits for such a transaction, so no barrier could get past it. */
        return session->target->admit != NULL ? &writer->leftovers : &writer->unconfirmed;
    }
    return ruling == TWO_PHASE_ABORT ? &writer->leftovers : NULL;
}

static void on_scanned(void *state, enum two_phase_result result)
{
    (void)result;
    struct two_phase_writer *writer = state;
    struct two_phase_session *session = &writer->session;
    writer->must_scan = false;
    writer->scanned_at = session->op.now.monotonic;
    for (uint32_t i = 0; i < session->names.count; i++) {
        const struct bytes name = session->names.items[i];
        struct list *queue = queue_of_leftover(writer, name);
        struct leftover *leftover =
            queue == NULL ? NULL : operator_take(&session->op, sizeof(*leftover));
        if (leftover != NULL) {
            leftover->name =
                (struct bytes){memcpy(leftover->text, name.data, name.size), name.size};
            list_push_back(queue, &leftover->link);
        }
    }
    session->names = (struct port_texts){0};
}

static void drop_leftover(struct two_phase_writer *writer)
{
    struct leftover *leftover =
        LIST_ITEM(list_pop_front(&writer->leftovers), struct leftover, link);
    allocator_give(writer->session.op.env.allocator, leftover, sizeof(*leftover));
}

static void on_aborted(void *state, enum two_phase_result result)
{
    (void)result;
    struct two_phase_writer *writer = state;
    effects_metric(writer->session.op.effects, TWO_PHASE_LEFTOVERS_ABORTED, 1);
    drop_leftover(writer);
}

static void confirm_leftovers(struct two_phase_writer *writer)
{
    while (!list_is_empty(&writer->unconfirmed)) {
        list_push_back(&writer->leftovers, list_pop_front(&writer->unconfirmed));
    }
}

/* Checkpoints start only after every subtask has opened. A barrier therefore proves that this
 * attempt was still the current one after its first scan. */
static void on_barrier(void *state, const struct sink_event *event)
{
    (void)event;
    struct two_phase_writer *writer = state;
    const struct two_phase_session *session = &writer->session;
    confirm_leftovers(writer);
    writer->must_scan = session->target->recover != NULL &&
                        nanos_sub(session->op.now.monotonic, writer->scanned_at) >=
                            two_phase_option(session, TWO_PHASE_ORPHAN_SCAN_INTERVAL);
}

/* --- records ---------------------------------------------------------------------------------- */

static void on_admitted(void *state, enum two_phase_result result)
{
    (void)result;
    struct two_phase_writer *writer = state;
    const struct two_phase_target *target = writer->session.target;
    const struct two_phase_client *client = target->client;
    struct batch_entry *entry = writer->unadmitted;
    writer->unadmitted = NULL;
    effects_token(writer->session.op.effects, SINK_EFFECT_ACCEPTED, entry->token);
    if (target->is_new != NULL && !target->is_new(&writer->session)) {
        batch_entry_destroy(&writer->batcher, entry);
        return;
    }
    const uint32_t partition =
        client->partition_of == NULL ? 0 : client->partition_of(&writer->session, entry->item);
    batch_queue_add(&writer->queues[partition], entry, (struct bytes){0});
}

static void on_record(void *state, const struct sink_event *event)
{
    struct two_phase_writer *writer = state;
    struct two_phase_session *session = &writer->session;
    const struct sink_record *record = &event->u.record;
    struct bytes destination = session->destination;
    struct bytes payload = {0};
    if (!operator_resolve(&session->op, record, &destination) ||
        !operator_serialize(&session->op, record, destination, &payload)) {
        return;
    }
    if (!bytes_equal(destination, session->destination)) {
        operator_fail(&session->op,
                      SINK_REASON_RESOLVER,
                      NULL,
                      "the resolver returned %.*s, but this sink writes to %.*s",
                      FORMAT_BYTES(destination),
                      FORMAT_BYTES(session->destination));
        return;
    }
    session->split = record->split;
    session->position = record->position;
    writer->unadmitted = batch_entry_create(
        &writer->batcher, record->token, session->target->client->item, payload, destination);
    if (writer->unadmitted != NULL && session->target->admit == NULL) {
        on_admitted(writer, TWO_PHASE_DONE);
    }
}

/* --- the transaction -------------------------------------------------------------------------- */

/* No checkpoint covers the transaction yet, so the restart replays its records. */
static bool survived(struct two_phase_writer *writer, enum two_phase_result result)
{
    struct two_phase_session *session = &writer->session;
    if (result == TWO_PHASE_LOST) {
        operator_fail(&session->op,
                      SINK_REASON_SERVICE,
                      NULL,
                      "transaction %.*s timed out or was aborted before its pre-commit",
                      FORMAT_BYTES(session->transaction.name));
    }
    return result != TWO_PHASE_LOST;
}

static void on_begun(void *state, enum two_phase_result result)
{
    struct two_phase_writer *writer = state;
    if (survived(writer, result)) {
        writer->stage = WRITER_BEGUN;
    }
}

static void on_written(void *state, enum two_phase_result result)
{
    struct two_phase_writer *writer = state;
    struct batch *batch = writer->session.batch;
    if (!survived(writer, result)) {
        return;
    }
    writer->session.transaction.records += batch->count;
    for (uint32_t i = 0; i < batch->count; i++) {
        batch_settle(batch, i);
    }
    batch_finish(batch);
    writer->session.batch = NULL;
    effects_phase(writer->session.op.effects, TWO_PHASE_WRITTEN);
}

static void on_pre_committed(void *state, enum two_phase_result result)
{
    struct two_phase_writer *writer = state;
    if (survived(writer, result)) {
        writer->stage = WRITER_PRE_COMMITTED;
        effects_phase(writer->session.op.effects, TWO_PHASE_PRE_COMMITTED);
    }
}

/* False if there is nothing to do. */
static bool start_recovery(struct two_phase_writer *writer)
{
    struct two_phase_session *session = &writer->session;
    if (!list_is_empty(&writer->leftovers)) {
        session->leftover = LIST_ITEM(list_first(&writer->leftovers), struct leftover, link)->name;
        two_phase_run(session, session->target->abort, on_aborted);
    } else if (writer->must_scan) {
        two_phase_run(session, session->target->recover, on_scanned);
    } else if (session->op.state == OPERATOR_OPENING) {
        operator_opened(&session->op);
    } else {
        return false;
    }
    return true;
}

/* Likewise. */
static bool start_writing(struct two_phase_writer *writer)
{
    struct two_phase_session *session = &writer->session;
    const struct two_phase_target *target = session->target;
    if (session->batch == NULL) {
        session->batch = batcher_next(&writer->batcher, false);
    }
    if (writer->unadmitted != NULL) {
        two_phase_run(session, target->admit, on_admitted);
    } else if (session->batch != NULL && writer->stage == WRITER_NO_TRANSACTION &&
               !target->autocommits) {
        two_phase_new_transaction(session);
        two_phase_run(session, target->begin, on_begun);
    } else if (session->batch != NULL) {
        session->partition = (uint32_t)(session->batch->queue - writer->queues);
        two_phase_run(session, target->write, on_written);
    } else if (session->op.state == OPERATOR_DRAINING && writer->stage == WRITER_BEGUN) {
        two_phase_run(session, target->pre_commit, on_pre_committed);
    } else {
        return false;
    }
    return true;
}

/* Each turn starts a call or completes an operation that needs none. */
static void advance(void *state)
{
    struct two_phase_writer *writer = state;
    bool progressed = true;
    while (progressed && two_phase_is_idle(&writer->session)) {
        progressed = start_recovery(writer) || start_writing(writer);
    }
}

static bool is_full(const void *state)
{
    const struct two_phase_writer *writer = state;
    return batcher_is_full(&writer->batcher);
}

/* advance has just run, so an idle session has nothing left to write or pre-commit. */
static bool is_drained(const void *state)
{
    const struct two_phase_writer *writer = state;
    return two_phase_is_idle(&writer->session);
}

static void emit_committable(struct two_phase_session *session)
{
    const size_t size = sizeof(struct sink_committable) + TWO_PHASE_FRAME_MAX;
    struct sink_committable *committable = operator_take(&session->op, size);
    if (committable == NULL) {
        return;
    }
    struct byte_writer frame;
    byte_writer_init(&frame, (uint8_t *)(committable + 1), TWO_PHASE_FRAME_MAX);
    committable->header.identity = two_phase_transaction_encode(&session->transaction, &frame);
    committable->header.deadline = TIME_NEVER;
    committable->data = byte_writer_view(&frame);
    committable->block_size = size;
    effects_add(session->op.effects, SINK_EFFECT_COMMITTABLES)->u.committables = committable;
}

static void emit_state(struct two_phase_session *session)
{
    uint8_t *memory = operator_scratch(&session->op, TWO_PHASE_FRAME_MAX);
    if (memory != NULL) {
        struct byte_writer frame;
        byte_writer_init(&frame, memory, TWO_PHASE_FRAME_MAX);
        two_phase_id_encode(&session->next_id, &frame);
        effects_add(session->op.effects, SINK_EFFECT_STATE_PIECE)->u.piece =
            byte_writer_view(&frame);
    }
}

static bool snapshot(void *state)
{
    struct two_phase_writer *writer = state;
    struct two_phase_session *session = &writer->session;
    if (writer->stage == WRITER_PRE_COMMITTED) {
        emit_committable(session);
        writer->stage = WRITER_NO_TRANSACTION;
    }
    if (operator_is_live(&session->op) && !session->target->autocommits &&
        session->op.barrier != SINK_END_OF_INPUT) {
        emit_state(session);
    }
    return true;
}

/* --- lifecycle -------------------------------------------------------------------------------- */

const struct operator_handlers two_phase_writer_handlers = {
    .on = {[SINK_EVENT_OPEN] = on_open,
           [SINK_EVENT_RECORD] = on_record,
           [SINK_EVENT_BARRIER] = on_barrier},
    .advance = advance,
    .is_full = is_full,
    .is_drained = is_drained,
    .snapshot = snapshot,
};

enum err two_phase_writer_init(struct two_phase_writer *writer,
                               const struct sink_env *env,
                               const struct two_phase_target *target,
                               const struct operator_handlers *handlers)
{
    struct two_phase_session *session = &writer->session;
    const enum err err = two_phase_session_init(session, env, target, handlers);
    if (err != ERR_OK) {
        return err;
    }
    writer->queues =
        allocator_take_zeroed(env->allocator, session->partition_count * sizeof(writer->queues[0]));
    if (writer->queues == NULL) {
        two_phase_session_fini(session);
        return ERR_LIMIT;
    }
    const struct batcher_options options = {
        .batch_max = {.count = two_phase_option(session, TWO_PHASE_MAX_BATCH_RECORDS),
                      .bytes = two_phase_option(session, TWO_PHASE_MAX_BATCH_BYTES)},
        .pending_max = {.count = two_phase_option(session, TWO_PHASE_MAX_BUFFERED_RECORDS)},
        .linger = two_phase_option(session, TWO_PHASE_LINGER),
    };
    batcher_init(&writer->batcher, &session->op, &options);
    for (uint32_t i = 0; i < session->partition_count; i++) {
        batch_queue_init(&writer->queues[i], &writer->batcher, 1);
    }
    list_init(&writer->leftovers);
    list_init(&writer->unconfirmed);
    return ERR_OK;
}

static uint64_t leftovers_digest(uint64_t digest, const struct list *list)
{
    for (struct list_link *link = list_first(list); link != NULL; link = list_next(list, link)) {
        digest = digest_fold(digest, digest_bytes(LIST_ITEM(link, struct leftover, link)->name));
    }
    return digest_fold(digest, list->count);
}

uint64_t two_phase_writer_digest(const void *state)
{
    const struct two_phase_writer *writer = state;
    uint64_t digest = batcher_digest(two_phase_session_digest(&writer->session), &writer->batcher);
    for (uint32_t i = 0; i < writer->recovery.state_count; i++) {
        digest = two_phase_id_digest(digest, &writer->recovery.states[i]);
    }
    digest = leftovers_digest(leftovers_digest(digest, &writer->leftovers), &writer->unconfirmed);
    digest = digest_fold(digest, writer->unadmitted == NULL ? 0 : writer->unadmitted->token);
    digest = digest_fold(digest, (uint64_t)writer->stage << 1 | writer->must_scan);
    return digest_fold(digest, writer->scanned_at);
}

void two_phase_writer_fini(void *state)
{
    struct two_phase_writer *writer = state;
    const struct allocator *allocator = writer->session.op.env.allocator;
    confirm_leftovers(writer);
    while (!list_is_empty(&writer->leftovers)) {
        drop_leftover(writer);
    }
    if (writer->unadmitted != NULL) {
        batch_entry_destroy(&writer->batcher, writer->unadmitted);
    }
    batcher_fini(&writer->batcher);
    allocator_give(
        allocator, writer->queues, writer->session.partition_count * sizeof(writer->queues[0]));
    allocator_give(allocator,
                   writer->recovery.states,
                   writer->recovery.state_count * sizeof(writer->recovery.states[0]));
    two_phase_session_fini(&writer->session);
}
