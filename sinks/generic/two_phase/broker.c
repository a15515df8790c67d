/* The broker target. The broker has no prepare call: a flushed, open transaction is the prepared
 * one, and it can still time out. */
#include "sinks/generic/two_phase/broker.h"

#include "sinks/base/digest.h"

#include <inttypes.h>
#include <string.h>

#define PARTITIONS_MAX 64u

enum partitioner {
    PARTITION_BY_KEY = 0,
    PARTITION_BY_SUBTASK
};

struct producer {
    uint32_t sequences[PARTITIONS_MAX]; /* records that this transaction has in each partition */
    struct map offsets;                 /* split to the first position that is not written */
    struct broker_partition partition;
    const void *partitions[1];
    union {
        struct broker_init_request init;
        struct broker_add_partitions_request add_partitions;
        struct broker_produce_request produce;
        struct broker_add_offsets_request add_offsets;
        struct broker_commit_offsets_request commit_offsets;
        struct broker_fetch_offset_request fetch_offset;
        struct broker_end_request end;
        struct broker_list_request list;
    } request;
};

/* The first three fields of a transactional request. */
#define PRODUCER_OF(session)                                                                       \
    .transactional_id = (session)->transaction.name,                                               \
    .producer_id = (session)->transaction.producer_id, .epoch = (session)->transaction.epoch

static enum two_phase_result classify(struct two_phase_session *session,
                                      const struct port_answer *answer)
{
    switch (two_phase_reason(answer)) {
    case BROKER_CONCURRENT_TRANSACTIONS:
    case BROKER_NOT_ENOUGH_REPLICAS:
    case BROKER_UNSTABLE_OFFSET_COMMIT:
        return TWO_PHASE_RETRY;
    case BROKER_PRODUCER_FENCED:
    case BROKER_INVALID_PRODUCER_EPOCH:
    case BROKER_INVALID_PRODUCER_ID_MAPPING:
    case BROKER_INVALID_TXN_STATE:
        return TWO_PHASE_LOST;
    case BROKER_INVALID_TRANSACTION_TIMEOUT:
        operator_fail(&session->op,
                      SINK_REASON_CONFIG,
                      &answer->status,
                      "transaction_timeout is %" PRIu64
                      " ms, above the broker's transaction.max.timeout.ms",
                      two_phase_option(session, BROKER_SINK_TRANSACTION_TIMEOUT) / NANOS_PER_MS);
        return TWO_PHASE_ERROR;
    default:
        return two_phase_code(answer) == PORT_OK ? TWO_PHASE_NEXT : TWO_PHASE_ERROR;
    }
}

/* --- recover and abort ------------------------------------------------------------------------ */

/* The first scan includes ids without a transaction, which a late request could still open. */
static const void *list_request(struct two_phase_session *session)
{
    struct producer *producer = session->own;
    producer->request.list.include_empty = session->op.state == OPERATOR_OPENING;
    return &producer->request;
}

static enum two_phase_result list_response(struct two_phase_session *session,
                                           const struct port_answer *answer)
{
    if (two_phase_code(answer) != PORT_OK) {
        return TWO_PHASE_ERROR;
    }
    const struct broker_list_response *response = answer->payload;
    session->names = response->transactional_ids;
    return TWO_PHASE_DONE;
}

static const void *init_request_for(struct two_phase_session *session, struct bytes name)
{
    struct producer *producer = session->own;
    producer->request.init = (struct broker_init_request){
        .transactional_id = name,
        .timeout_ms = two_phase_option(session, BROKER_SINK_TRANSACTION_TIMEOUT) / NANOS_PER_MS};
    return &producer->request;
}

static const void *fence_request(struct two_phase_session *session)
{
    return init_request_for(session, session->leftover);
}

/* CONCURRENT_TRANSACTIONS says that the abort is under way; nobody needs the new epoch. */
static enum two_phase_result fence_response(struct two_phase_session *session,
                                            const struct port_answer *answer)
{
    return two_phase_reason(answer) == BROKER_CONCURRENT_TRANSACTIONS ? TWO_PHASE_DONE
                                                                      : classify(session, answer);
}

/* --- begin, write and commit ------------------------------------------------------------------ */

/* A retry takes a new id. If the first attempt arrived late, it would abort our own transaction. */
static const void *init_request(struct two_phase_session *session)
{
    if (session->is_retry) {
        two_phase_new_transaction(session);
    }
    return init_request_for(session, session->transaction.name);
}

static enum two_phase_result init_response(struct two_phase_session *session,
                                           const struct port_answer *answer)
{
    struct producer *producer = session->own;
    if (two_phase_code(answer) == PORT_OK) {
        const struct broker_init_response *response = answer->payload;
        session->transaction.producer_id = response->producer_id;
        session->transaction.epoch = response->epoch;
        memset(producer->sequences, 0, sizeof(producer->sequences));
    }
    return classify(session, answer);
}

static const void *add_partition_request(struct two_phase_session *session)
{
    struct producer *producer = session->own;
    producer->partition.index = session->partition;
    producer->partitions[0] = &producer->partition;
    producer->request.add_partitions =
        (struct broker_add_partitions_request){PRODUCER_OF(session),
                                               .topic = session->destination,
                                               .partitions = {producer->partitions, 1}};
    return &producer->request;
}

static const void *enrol_request(struct two_phase_session *session)
{
    const struct producer *producer = session->own;
    return producer->sequences[session->partition] == 0 ? add_partition_request(session) : NULL;
}

static const void *produce_request(struct two_phase_session *session)
{
    struct producer *producer = session->own;
    producer->request.produce = (struct broker_produce_request){
        PRODUCER_OF(session),
        .topic = session->destination,
        .partition = session->partition,
        .sequence = producer->sequences[session->partition],
        .records = {session->batch->items, session->batch->count},
    };
    return &producer->request;
}

static enum two_phase_result produce_response(struct two_phase_session *session,
                                              const struct port_answer *answer)
{
    struct producer *producer = session->own;
    if (two_phase_code(answer) == PORT_OK) {
        producer->sequences[session->partition] += session->batch->count;
    }
    return classify(session, answer);
}

static const void *notify_request(struct two_phase_session *session)
{
    struct producer *producer = session->own;
    producer->request.produce = (struct broker_produce_request){
        .topic = BYTES_LITERAL(BROKER_NOTIFICATION_TOPIC),
        .records = {session->batch->items, session->batch->count},
    };
    return two_phase_option(session, BROKER_SINK_NOTIFY) != 0 ? &producer->request : NULL;
}

static const void *commit_request(struct two_phase_session *session)
{
    struct producer *producer = session->own;
    producer->request.end = (struct broker_end_request){PRODUCER_OF(session), .commit = true};
    return &producer->request;
}

/* --- source offsets --------------------------------------------------------------------------- */

static struct bytes group_of(const struct two_phase_session *session)
{
    return session->op.env.options[TWO_PHASE_PREFIX].text;
}

static struct bytes split_key(const struct two_phase_session *session)
{
    return (struct bytes){(const uint8_t *)&session->split, sizeof(session->split)};
}

static bool
next_offset(const struct producer *producer, uint32_t *cursor, struct broker_offset *offset)
{
    struct bytes key = {0};
    if (!map_next(&producer->offsets, cursor, &key, &offset->offset)) {
        return false;
    }
    memcpy(&offset->partition, key.data, sizeof(offset->partition));
    return true;
}

static void set_offset(struct two_phase_session *session, uint64_t offset)
{
    struct producer *producer = session->own;
    if (map_set(&producer->offsets, split_key(session), offset) != ERR_OK) {
        operator_fail_memory(&session->op);
    }
}

static const void *fetch_offset_request(struct two_phase_session *session)
{
    struct producer *producer = session->own;
    uint64_t offset = 0;
    producer->request.fetch_offset =
        (struct broker_fetch_offset_request){group_of(session), session->split};
    return map_get(&producer->offsets, split_key(session), &offset) ? NULL : &producer->request;
}

static enum two_phase_result fetch_offset_response(struct two_phase_session *session,
                                                   const struct port_answer *answer)
{
    if (two_phase_code(answer) != PORT_OK) {
        return classify(session, answer) == TWO_PHASE_RETRY ? TWO_PHASE_RETRY : TWO_PHASE_ERROR;
    }
    const struct broker_offset *response = answer->payload;
    set_offset(session, response->offset);
    return TWO_PHASE_NEXT;
}

/* Dropping the records below the committed offset is the sink's way to seek the source there. */
static bool is_beyond_offset(struct two_phase_session *session)
{
    const struct producer *producer = session->own;
    uint64_t offset = 0;
    if (map_get(&producer->offsets, split_key(session), &offset) && session->position < offset) {
        return false;
    }
    set_offset(session, session->position + 1);
    return true;
}

static const void *add_offsets_request(struct two_phase_session *session)
{
    struct producer *producer = session->own;
    producer->request.add_offsets =
        (struct broker_add_offsets_request){PRODUCER_OF(session), .group = group_of(session)};
    return &producer->request;
}

static const void *commit_offsets_request(struct two_phase_session *session)
{
    struct producer *producer = session->own;
    const uint32_t count = producer->offsets.count;
    struct broker_offset *offsets =
        two_phase_buffer(session, count * (sizeof(*offsets) + sizeof(void *)));
    if (offsets == NULL) {
        return NULL;
    }
    const void **items = (void *)(offsets + count);
    uint32_t cursor = 0;
    for (uint32_t i = 0; i < count && next_offset(producer, &cursor, &offsets[i]); i++) {
        items[i] = &offsets[i];
    }
    producer->request.commit_offsets = (struct broker_commit_offsets_request){
        PRODUCER_OF(session), .group = group_of(session), .offsets = {items, count}};
    return &producer->request;
}

/* --- the sinks -------------------------------------------------------------------------------- */

static void client_init(struct two_phase_session *session)
{
    struct producer *producer = session->own;
    map_init(&producer->offsets, session->op.env.allocator);
    session->partition_count = narrow_u32(two_phase_option(session, BROKER_SINK_PARTITIONS));
    CHECK(session->partition_count <= PARTITIONS_MAX);
}

static void client_fini(struct two_phase_session *session)
{
    struct producer *producer = session->own;
    map_fini(&producer->offsets);
}

static uint64_t client_digest(const struct two_phase_session *session)
{
    const struct producer *producer = session->own;
    uint64_t digest = session->partition;
    for (uint32_t i = 0; i < session->partition_count; i++) {
        digest = digest_fold(digest, producer->sequences[i]);
    }
    struct broker_offset offset = {0};
    for (uint32_t cursor = 0; next_offset(producer, &cursor, &offset);) {
        digest = digest_fold(digest_fold(digest, offset.partition), offset.offset);
    }
    return digest;
}

static uint32_t partition_of(const struct two_phase_session *session, const void *item)
{
    const struct broker_record *record = item;
    const bool by_key = record->key.size > 0 &&
                        two_phase_option(session, BROKER_SINK_PARTITIONER) == PARTITION_BY_KEY;
    const uint64_t hash = by_key ? digest_bytes(record->key) : session->op.env.subtask;
    return (uint32_t)(hash % session->partition_count);
}

const struct two_phase_client broker_client = {
    .item = &broker_record_message,
    .state_size = sizeof(struct producer),
    .init = client_init,
    .fini = client_fini,
    .digest = client_digest,
    .partition_of = partition_of,
    .error_name = broker_error_name,
};

static const char *const partitioners[] = {"key", "subtask", NULL};

const struct sink_option broker_sink_options[BROKER_SINK_OPTION_COUNT] = {
    TWO_PHASE_OPTIONS("topic"),
    TWO_PHASE_NUMBER("transaction_timeout",
                     DURATION,
                     MINUTES(15),
                     MS(1),
                     MS(INT32_MAX),
                     "After this time the broker aborts a transaction, even a checkpointed one."),
    TWO_PHASE_NUMBER("partitions", COUNT, 2, 1, PARTITIONS_MAX, "Partitions to write to."),
    {.key = "partitioner",
     .type = SINK_OPTION_ENUM,
     .max = PARTITION_BY_SUBTASK,
     .names = partitioners,
     .sentence = "What selects the partition. Records without a key go by subtask."},
    TWO_PHASE_NUMBER("notify",
                     BOOL,
                     0,
                     0,
                     1,
                     "Also send each record to the notification topic, outside the transaction."),
};

static const struct two_phase_step list_step = {&broker_list_method, list_request, list_response};
static const struct two_phase_step fence_step = {
    &broker_init_method, fence_request, fence_response};
const struct two_phase_step broker_init_step = {&broker_init_method, init_request, init_response};
const struct two_phase_step broker_enrol_step = {
    &broker_add_partitions_method, enrol_request, classify};
const struct two_phase_step broker_produce_step = {
    &broker_produce_method, produce_request, produce_response};
const struct two_phase_step broker_notify_step = {&broker_produce_method, notify_request, NULL};
/* Adding the last partition again changes nothing, but fails if the transaction has timed out since
 * its last write. Failing before the checkpoint completes loses no record. */
const struct two_phase_step broker_probe_step = {
    &broker_add_partitions_method, add_partition_request, classify};
const struct two_phase_step broker_commit_step = {&broker_end_method, commit_request, classify};
static const struct two_phase_step fetch_offset_step = {
    &broker_fetch_offset_method, fetch_offset_request, fetch_offset_response};
static const struct two_phase_step add_offsets_step = {
    &broker_add_offsets_method, add_offsets_request, classify};
static const struct two_phase_step commit_offsets_step = {
    &broker_commit_offsets_method, commit_offsets_request, classify};

static const struct two_phase_target plain = {
    .client = &broker_client,
    .recover = TWO_PHASE_STEPS(&list_step),
    .abort = TWO_PHASE_STEPS(&fence_step),
    .begin = TWO_PHASE_STEPS(&broker_init_step),
    .write = TWO_PHASE_STEPS(&broker_enrol_step, &broker_produce_step, &broker_notify_step),
    .pre_commit = TWO_PHASE_STEPS(&broker_probe_step),
    .commit = TWO_PHASE_STEPS(&broker_commit_step),
};

TWO_PHASE_WRITER(broker_two_phase, plain);
TWO_PHASE_SINK(broker_two_phase,
               plain,
               broker_sink_options,
               PER_SUBTASK,
               .service = &broker_service,
               .name = "broker-two-phase",
               .sentence = "Produces in one broker transaction per subtask and checkpoint.");

static const struct two_phase_target with_offsets = {
    .client = &broker_client,
    .recover = TWO_PHASE_STEPS(&list_step),
    .abort = TWO_PHASE_STEPS(&fence_step),
    .admit = TWO_PHASE_STEPS(&fetch_offset_step),
    .is_new = is_beyond_offset,
    .begin = TWO_PHASE_STEPS(&broker_init_step),
    .write = TWO_PHASE_STEPS(&broker_enrol_step, &broker_produce_step, &broker_notify_step),
    .pre_commit = TWO_PHASE_STEPS(&add_offsets_step, &commit_offsets_step),
    .commit = TWO_PHASE_STEPS(&broker_commit_step),
};

TWO_PHASE_WRITER(broker_consume_produce, with_offsets);
TWO_PHASE_SINK(
    broker_consume_produce,
    with_offsets,
    broker_sink_options,
    PER_SUBTASK,
    .service = &broker_service,
    .name = "broker-consume-produce",
    .sentence = "Commits the source offsets in each broker transaction, and resumes there.");
