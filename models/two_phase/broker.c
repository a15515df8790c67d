/* The model of a Kafka-style broker: its transaction coordinator (broker_clauses.def).
 *
 * Guarantees: epochs fence earlier producers, a decision reaches every partition, and source
 * offsets commit with their transaction. Freedoms: a marker may lag (KT-09) and a timeout may be
 * noticed a scan late (KT-10). Faults: those of any call (KT-13). Not modelled: replication, size
 * limits, retention, fencing by consumer generation, and transactions version 2 (KIP-890).
 *
 *   state      | InitProducerId        | add partitions | EndTxn                  | timeout
 *   Empty      | epoch + 1             | Ongoing        | INVALID_TXN_STATE       |
 *   Ongoing    | epoch + 1, abort      | Ongoing        | Prepare                 | epoch + 1, abort
 *   Prepare    | CONCURRENT            | CONCURRENT     | same result: CONCURRENT |
 *   Complete   | epoch + 1, Empty      | Ongoing        | same result: OK         |
 *
 * A record is WORLD_CREATED in "TOPIC/PARTITION" when a read_committed consumer can read it. */
#include "models/two_phase/broker_log.h"
#include "sinks/base/digest.h"
#include "sinks/base/list.h"

enum broker_mark {
    MARK_BROKER_BEFORE = MARK_FIRST(BROKER) - 1,
#define MARK(id, name, sentence) MARK_##id,
#include "models/two_phase/broker_marks.def"
#undef MARK
};

/* The constants of the sites and of their outcomes, then the tables. The order matters. */
/* clang-format off */
#define SITE(constant, ...) constant,
#define FATE_SITE SITE
enum {
#include "models/two_phase/broker_sites.def"
};
#include "models/as_end.def"
#define OUTCOME(constant, name, weight, kind, clause) constant
#define FATE_SITE(...)
#define SITE(constant, id, key, name, sentence, ...) enum { __VA_ARGS__ };
#include "models/two_phase/broker_sites.def"
#include "models/as_end.def"
#include "models/as_outcomes.def"
#include "models/two_phase/broker_sites.def"
#include "models/as_fates.def"
#include "models/two_phase/broker_sites.def"
static const struct choice_site sites[] = {
#include "models/as_sites.def"
#include "models/two_phase/broker_sites.def"
#include "models/as_end.def"
};
/* clang-format on */

#define EPOCH_EXHAUSTED 32766u /* the last 16-bit epoch is reserved for fencing */
#define OFFSETS_TOPIC   "__consumer_offsets"

enum option {
    OPTION_PARTITIONS,
    OPTION_MAX_TIMEOUT,
    OPTION_SCAN_INTERVAL,
    OPTION_MARKER_LAG,
    OPTION_ID_EXPIRATION,
    OPTION_OTHER_PRODUCER,
};

enum other_producer {
    OTHER_NONE = 0,
    OTHER_SAME_PARTITION,
    OTHER_OWN_TOPIC
};

enum event {
    EVENT_TIMEOUT = 1, /* a: transactional id */
    EVENT_SCAN,        /* the same */
    EVENT_MARKERS,     /* the same */
};

struct producer {
    struct list_link link; /* in broker.listed while Empty or Ongoing */
    enum {
        STATE_UNKNOWN = 0,
        STATE_EMPTY,
        STATE_ONGOING,
        STATE_PREPARE,
        STATE_COMPLETE
    } state;
    uint32_t resource;
    uint64_t id;
    uint32_t epoch;
    bool commits; /* the decision, from Prepare on */
    struct model_request commit;
    nanos timeout;
    nanos updated_at;
    sched_handle expiry; /* while Ongoing */
    struct broker_slot *slots;
};

struct broker {
    struct broker_logs logs;
    struct arena_array producers; /* by resource: struct producer * */
    struct list listed;
    uint64_t producer_count;
    uint32_t preparing; /* transactions whose markers lag */
    union {
        struct broker_init_response init;
        struct broker_produce_response produce;
        struct broker_offset offset;
        struct broker_list_response list;
    } response;
};

/* The producer that a request claims to be. */
struct claim {
    struct producer *producer;
    uint64_t id;
    uint32_t epoch;
};

#define CLAIM_OF(broker, request)                                                                  \
    ((struct claim){producer_named(broker, (request)->transactional_id),                           \
                    (request)->producer_id,                                                        \
                    (request)->epoch})

static struct world *world_of(const struct broker *broker)
{
    return broker->logs.target.env.world;
}

static uint64_t option_of(const struct broker *broker, enum option option)
{
    return broker->logs.target.env.options[option].number;
}

static sched_handle schedule(const struct broker *broker,
                             const struct producer *producer,
                             enum event event,
                             nanos delay)
{
    const nanos due = nanos_add(world_now(world_of(broker)), delay);
    return model_at(&broker->logs.target.env, due, (uint8_t)event, producer->resource, 0);
}

/* KT-15. */
static void forget_if_idle(struct broker *broker, struct producer *producer)
{
    const nanos idle = nanos_sub(world_now(world_of(broker)), producer->updated_at);
    if (idle < option_of(broker, OPTION_ID_EXPIRATION) || producer->state == STATE_ONGOING ||
        producer->state == STATE_PREPARE) {
        return;
    }
    if (producer->state == STATE_EMPTY) {
        list_remove(&broker->listed, &producer->link);
    }
    *producer = (struct producer){.resource = producer->resource};
}

static struct producer *producer_at(struct broker *broker, uint32_t resource)
{
    struct producer **place =
        arena_array_at(&broker->producers, world_of(broker)->arena, resource, sizeof(void *));
    if (*place == NULL) {
        *place = target_take(&broker->logs.target, sizeof(**place));
        (*place)->resource = resource;
    }
    forget_if_idle(broker, *place);
    return *place;
}

static struct producer *producer_named(struct broker *broker, struct bytes transactional_id)
{
    return producer_at(broker, world_resource(world_of(broker), transactional_id));
}

static struct broker_slot *
slot_of(struct broker *broker, struct producer *producer, struct bytes topic, uint32_t partition)
{
    struct broker_log *log = broker_log_of(&broker->logs, topic, partition);
    struct broker_slot **place = &producer->slots;
    while (*place != NULL && (*place)->log != log) {
        place = &(*place)->next;
    }
    if (*place == NULL) {
        *place = target_take(&broker->logs.target, sizeof(**place));
        (*place)->log = log;
    }
    return *place;
}

/* KT-01, KT-05. */
static enum broker_error authenticate(struct claim claim)
{
    if (claim.producer->state == STATE_UNKNOWN || claim.producer->id != claim.id) {
        return BROKER_INVALID_PRODUCER_ID_MAPPING;
    }
    return claim.producer->epoch == claim.epoch ? BROKER_NONE : BROKER_PRODUCER_FENCED;
}

/* --- ending a transaction --------------------------------------------------------------------- */

/* KT-09. */
static void write_markers(struct broker *broker, struct producer *producer, bool may_lag)
{
    producer->state = STATE_COMPLETE;
    producer->updated_at = world_now(world_of(broker));
    for (struct broker_slot *slot = producer->slots; slot != NULL; slot = slot->next) {
        if (!slot->enrolled) {
            continue;
        }
        if (may_lag &&
            target_pick(&broker->logs.target, &sites[SITE_MARKER], CHOICE_ALL) == MARKER_LATE) {
            producer->state = STATE_PREPARE;
        } else {
            broker_log_mark(
                &broker->logs, slot, producer->epoch, producer->commits ? &producer->commit : NULL);
        }
    }
    if (producer->state == STATE_PREPARE) {
        broker->preparing++;
        (void)schedule(broker, producer, EVENT_MARKERS, option_of(broker, OPTION_MARKER_LAG));
    }
}

static void decide(struct broker *broker, struct producer *producer, enum target_cause cause)
{
    CHECK(producer->state == STATE_ONGOING);
    if (cause != TARGET_TIMED_OUT) {
        sched_cancel(world_of(broker)->sched, producer->expiry);
        producer->commit = *broker->logs.target.request_or_null;
    }
    producer->commits = cause == TARGET_COMMITTED;
    list_remove(&broker->listed, &producer->link);
    target_note(&broker->logs.target,
                cause == TARGET_TIMED_OUT ? WORLD_EXPIRED : WORLD_REMOVED,
                producer->resource,
                cause);
    write_markers(broker, producer, true);
}

/* KT-14. */
static enum broker_error end_transaction(struct broker *broker, const void *payload)
{
    const struct broker_end_request *request = payload;
    const struct claim claim = CLAIM_OF(broker, request);
    struct producer *producer = claim.producer;
    const enum broker_error error = authenticate(claim);
    if (error != BROKER_NONE) {
        SOMETIMES(world_of(broker), BROKER_COMMIT_FENCED, error == BROKER_PRODUCER_FENCED);
        return error;
    }
    if (producer->state == STATE_ONGOING) {
        decide(broker, producer, request->commit ? TARGET_COMMITTED : TARGET_ABORTED);
        return BROKER_NONE;
    }
    if (producer->state == STATE_EMPTY || producer->commits != request->commit) {
        return BROKER_INVALID_TXN_STATE;
    }
    SOMETIMES(world_of(broker), BROKER_RECOMMIT, request->commit);
    return producer->state == STATE_PREPARE ? BROKER_CONCURRENT_TRANSACTIONS : BROKER_NONE;
}

/* KT-09 to KT-12. */
static void model_event(void *state, uint8_t what, uint64_t a, uint64_t b)
{
    (void)b;
    struct broker *broker = state;
    struct producer *producer = producer_at(broker, narrow_u32(a));
    target_enter(&broker->logs.target, NULL);
    if (what == EVENT_MARKERS) {
        broker->preparing--;
        write_markers(broker, producer, false);
    } else if (what == EVENT_TIMEOUT &&
               target_pick(&broker->logs.target, &sites[SITE_EXPIRY], CHOICE_ALL) ==
                   EXPIRY_NEXT_SCAN) {
        producer->expiry =
            schedule(broker, producer, EVENT_SCAN, option_of(broker, OPTION_SCAN_INTERVAL));
    } else {
        COVER(world_of(broker), BROKER_EXPIRED);
        producer->epoch++;
        decide(broker, producer, TARGET_TIMED_OUT);
    }
}

/* --- starting one ----------------------------------------------------------------------------- */

/* KT-02 to KT-04. */
static enum broker_error init_producer(struct broker *broker, const void *payload)
{
    const struct broker_init_request *request = payload;
    const nanos timeout = nanos_mul(MS(1), request->timeout_ms);
    if (request->transactional_id.size == 0) {
        return BROKER_INVALID_REQUEST;
    }
    if (timeout == 0 || timeout > option_of(broker, OPTION_MAX_TIMEOUT)) {
        return BROKER_INVALID_TRANSACTION_TIMEOUT;
    }
    struct producer *producer = producer_named(broker, request->transactional_id);
    if (producer->state == STATE_PREPARE) {
        return BROKER_CONCURRENT_TRANSACTIONS;
    }
    producer->epoch++;
    if (producer->state == STATE_ONGOING) {
        COVER(world_of(broker), BROKER_FENCED);
        decide(broker, producer, TARGET_ABORTED);
        return BROKER_CONCURRENT_TRANSACTIONS;
    }
    if (producer->state == STATE_UNKNOWN || producer->epoch > EPOCH_EXHAUSTED) {
        broker->producer_count++;
        producer->id = broker->producer_count;
        producer->epoch = 0;
        producer->slots = NULL;
    }
    if (producer->state != STATE_EMPTY) {
        list_push_back(&broker->listed, &producer->link);
    }
    producer->state = STATE_EMPTY;
    producer->timeout = timeout;
    producer->updated_at = world_now(world_of(broker));
    broker->response.init = (struct broker_init_response){producer->id, producer->epoch};
    return BROKER_NONE;
}

/* KT-08, KT-10. */
static enum broker_error
enrol(struct broker *broker, struct claim claim, struct bytes topic, uint32_t partition)
{
    struct producer *producer = claim.producer;
    const enum broker_error error = authenticate(claim);
    if (error != BROKER_NONE) {
        return error;
    }
    if (producer->state == STATE_PREPARE) {
        return BROKER_CONCURRENT_TRANSACTIONS;
    }
    if (producer->state == STATE_COMPLETE) {
        list_push_back(&broker->listed, &producer->link);
    }
    if (producer->state != STATE_ONGOING) {
        producer->state = STATE_ONGOING;
        producer->expiry = schedule(broker, producer, EVENT_TIMEOUT, producer->timeout);
        target_note(&broker->logs.target, WORLD_CREATED, producer->resource, TARGET_CAUSE_NONE);
    }
    slot_of(broker, producer, topic, partition)->enrolled = true;
    return BROKER_NONE;
}

static enum broker_error add_partitions(struct broker *broker, const void *payload)
{
    const struct broker_add_partitions_request *request = payload;
    for (uint32_t i = 0; i < request->partitions.count; i++) {
        const struct broker_partition *partition = request->partitions.items[i];
        if (partition->index >= option_of(broker, OPTION_PARTITIONS)) {
            return BROKER_UNKNOWN_TOPIC_OR_PARTITION;
        }
    }
    const struct claim claim = CLAIM_OF(broker, request);
    enum broker_error error = BROKER_NONE;
    for (uint32_t i = 0; error == BROKER_NONE && i < request->partitions.count; i++) {
        const struct broker_partition *partition = request->partitions.items[i];
        error = enrol(broker, claim, request->topic, partition->index);
    }
    return error;
}

static enum broker_error add_offsets(struct broker *broker, const void *payload)
{
    const struct broker_add_offsets_request *request = payload;
    return enrol(broker, CLAIM_OF(broker, request), BYTES_LITERAL(OFFSETS_TOPIC), 0);
}

/* --- writing and reading ---------------------------------------------------------------------- */

/* KT-05. A partition asks the coordinator only about a transaction's first write. */
static enum broker_error verify_write(struct claim claim, const struct broker_slot *slot)
{
    if (slot->open_or_null != NULL && claim.id == claim.producer->id) {
        return claim.epoch == slot->epoch ? BROKER_NONE : BROKER_INVALID_PRODUCER_EPOCH;
    }
    const enum broker_error error = authenticate(claim);
    if (error != BROKER_NONE) {
        return error == BROKER_PRODUCER_FENCED ? BROKER_INVALID_PRODUCER_EPOCH : error;
    }
    if (claim.producer->state == STATE_PREPARE) {
        return BROKER_CONCURRENT_TRANSACTIONS;
    }
    return slot->enrolled ? BROKER_NONE : BROKER_INVALID_TXN_STATE;
}

/* The other producer writes at the worst moment: just after a transaction's first batch. */
static void let_other_produce(struct broker *broker, struct broker_log *log)
{
    const uint64_t other = option_of(broker, OPTION_OTHER_PRODUCER);
    if (other == OTHER_OWN_TOPIC) {
        log = broker_log_of(&broker->logs, BYTES_LITERAL("other"), 0);
    }
    if (other != OTHER_NONE) {
        broker_log_append_foreign(&broker->logs, log);
    }
}

/* KT-18. */
static void remember_earliest(struct broker_slot *slot,
                              const struct broker_produce_request *request)
{
    if (!slot->has_earliest || request->epoch > slot->earliest_epoch ||
        (request->epoch == slot->earliest_epoch && request->sequence < slot->earliest_sequence)) {
        slot->has_earliest = true;
        slot->earliest_epoch = request->epoch;
        slot->earliest_sequence = request->sequence;
    }
}

/* KT-07. */
static enum broker_error produce_in_transaction(struct broker *broker,
                                                const struct broker_produce_request *request)
{
    const struct claim claim = CLAIM_OF(broker, request);
    struct broker_slot *slot = slot_of(broker, claim.producer, request->topic, request->partition);
    const bool is_first = slot->open_or_null == NULL;
    if (is_first && claim.id == claim.producer->id) {
        remember_earliest(slot, request);
    }
    const enum broker_error error = verify_write(claim, slot);
    if (error != BROKER_NONE) {
        return error;
    }
    if (broker_log_find_duplicate(slot, request, &broker->response.produce.base_offset)) {
        COVER(world_of(broker), BROKER_DUPLICATE);
        return BROKER_NONE;
    }
    const uint32_t expected = claim.epoch == slot->epoch ? slot->next_sequence : 0;
    if ((slot->known && request->sequence != expected) ||
        (slot->has_earliest && request->sequence > slot->earliest_sequence)) {
        return BROKER_OUT_OF_ORDER_SEQUENCE_NUMBER;
    }
    broker->response.produce.base_offset = slot->log->end_offset;
    broker_log_append(&broker->logs, slot->log, slot, request);
    if (is_first) {
        let_other_produce(broker, slot->log);
    }
    return BROKER_NONE;
}

static enum broker_error produce(struct broker *broker, const void *payload)
{
    const struct broker_produce_request *request = payload;
    if (request->partition >= option_of(broker, OPTION_PARTITIONS)) {
        return BROKER_UNKNOWN_TOPIC_OR_PARTITION;
    }
    if (request->records.count == 0) {
        return BROKER_INVALID_REQUEST;
    }
    if (request->transactional_id.size > 0) {
        return produce_in_transaction(broker, request);
    }
    struct broker_log *log = broker_log_of(&broker->logs, request->topic, request->partition);
    broker->response.produce.base_offset = log->end_offset;
    broker_log_append(&broker->logs, log, NULL, request);
    return BROKER_NONE;
}

/* KT-06. */
static enum broker_error commit_offsets(struct broker *broker, const void *payload)
{
    const struct broker_commit_offsets_request *request = payload;
    const struct claim claim = CLAIM_OF(broker, request);
    struct broker_slot *slot = slot_of(broker, claim.producer, BYTES_LITERAL(OFFSETS_TOPIC), 0);
    const enum broker_error error = verify_write(claim, slot);
    if (error == BROKER_NONE) {
        broker_log_append_offsets(&broker->logs, slot, request);
    }
    return error;
}

static enum broker_error fetch_offset(struct broker *broker, const void *payload)
{
    const struct broker_fetch_offset_request *request = payload;
    const struct broker_position *position =
        broker_position_of(&broker->logs, request->group, request->partition);
    broker->response.offset = (struct broker_offset){request->partition, position->offset};
    return position->pending > 0 ? BROKER_UNSTABLE_OFFSET_COMMIT : BROKER_NONE;
}

static enum broker_error list_transactions(struct broker *broker, const void *payload)
{
    const struct broker_list_request *request = payload;
    struct target *target = &broker->logs.target;
    for (struct list_link *link = list_first(&broker->listed); link != NULL;) {
        struct producer *producer = LIST_ITEM(link, struct producer, link);
        link = list_next(&broker->listed, link);
        forget_if_idle(broker, producer);
        if (producer->state == STATE_ONGOING ||
            (producer->state == STATE_EMPTY && request->include_empty)) {
            target_list(target, producer->resource, (struct bytes){0});
        }
    }
    broker->response.list.transactional_ids =
        (struct port_texts){target->names, target->name_count};
    return BROKER_NONE;
}

/* --- the model -------------------------------------------------------------------------------- */

static void model_init(void *state, const struct model_env *env)
{
    struct broker *broker = state;
    broker->logs.target.env = *env;
    list_init(&broker->listed);
}

static void
model_handle(void *state, const struct model_request *request, struct model_replies *replies)
{
    /* In the order of the method ids. */
    static enum broker_error (*const handlers[])(struct broker *,
                                                 const void *) = {init_producer,
                                                                  add_partitions,
                                                                  produce,
                                                                  add_offsets,
                                                                  commit_offsets,
                                                                  fetch_offset,
                                                                  end_transaction,
                                                                  list_transactions};
    static const enum port_code codes[] = {
#define BROKER_ERROR(name, number, code) [number] = (code),
#include "sinks/port/broker_errors.def"
#undef BROKER_ERROR
    };
    struct broker *broker = state;
    target_enter(&broker->logs.target, request);
    const enum broker_error error = handlers[request->method->id - 1](broker, request->payload);
    if (error == BROKER_NONE) {
        target_reply(&broker->logs.target, replies, PORT_OK, &broker->response);
    } else {
        target_fail(replies, codes[error], (uint16_t)error, broker_error_name(error));
    }
}

static uint32_t model_pending(const void *state)
{
    const struct broker *broker = state;
    return broker->preparing + broker->logs.withheld;
}

static uint64_t model_identity(const struct port_method *method, const void *payload)
{
    const struct broker_end_request *end = payload;
    return method == &broker_end_method && end->commit ? digest_bytes(end->transactional_id) : 0;
}

static const char *const other_producers[] = {"none", "same_partition", "own_topic", NULL};

static const struct sink_option options[] = {
    [OPTION_PARTITIONS] = {.key = "partitions",
                           .type = SINK_OPTION_COUNT,
                           .fallback = 64,
                           .min = 1,
                           .max = 100000,
                           .sentence = "Partitions of every topic."},
    [OPTION_MAX_TIMEOUT] = {.key = "transaction_max_timeout",
                            .type = SINK_OPTION_DURATION,
                            .fallback = MINUTES(15),
                            .min = MS(1),
                            .max = MS(INT32_MAX),
                            .sentence = "The longest timeout that a producer may ask for."},
    [OPTION_SCAN_INTERVAL] = {.key = "timeout_scan_interval",
                              .type = SINK_OPTION_DURATION,
                              .fallback = SECONDS(10),
                              .min = MS(1),
                              .max = HOURS(1),
                              .sentence = "How late the coordinator may notice a timeout."},
    [OPTION_MARKER_LAG] = {.key = "marker_lag",
                           .type = SINK_OPTION_DURATION,
                           .fallback = MS(200),
                           .min = MS(1),
                           .max = HOURS(1),
                           .sentence = "How long a late marker takes to reach its partition."},
    [OPTION_ID_EXPIRATION] = {.key = "transactional_id_expiration",
                              .type = SINK_OPTION_DURATION,
                              .fallback = DAYS(7),
                              .min = MS(1),
                              .max = DAYS(365),
                              .sentence = "How long an idle transactional id is remembered."},
    [OPTION_OTHER_PRODUCER] =
        {.key = "other_producer",
         .type = SINK_OPTION_ENUM,
         .max = OTHER_OWN_TOPIC,
         .names = other_producers,
         .sentence = "Where a producer outside the job writes while a transaction is open."},
};

static const struct sink_timing timings[] = {
    {.name = "transaction_timeout",
     .clause = "KT-11",
     .left = {{.fact = SINK_TIMING_OPTION, .key = "transaction_timeout"}},
     .right = {{.fact = SINK_TIMING_FIRST_COMMIT}},
     .sentence = "A transaction must last from its first record through the next checkpoint and a "
                 "recovery."},
    {.name = "transaction_max_timeout",
     .clause = "KT-03",
     .left = {{.fact = SINK_TIMING_OPTION, .option = OPTION_MAX_TIMEOUT}},
     .right = {{.fact = SINK_TIMING_OPTION, .key = "transaction_timeout"}},
     .or_equal = true,
     .sentence = "The broker refuses a producer that asks for a longer timeout."},
    {.name = "transactional_id_expiration",
     .clause = "KT-15",
     .left = {{.fact = SINK_TIMING_OPTION, .option = OPTION_ID_EXPIRATION}},
     .right = {{.fact = SINK_TIMING_REPEAT}, {.fact = SINK_TIMING_REQUEST}},
     .sentence = "A repeated commit succeeds only while the broker remembers the id."},
};

static const char *const readers[] = {
    "read_committed", "read_uncommitted", "subscriber", "deduplicating_subscriber", NULL};

static const struct fate_menu fates[] = {
    {&broker_init_method, &sites[SITE_INIT], init_fates},
    {&broker_add_partitions_method, &sites[SITE_ADD], add_fates},
    {&broker_add_offsets_method, &sites[SITE_ADD], add_fates},
    {&broker_produce_method, &sites[SITE_PRODUCE], produce_fates},
    {&broker_commit_offsets_method, &sites[SITE_PRODUCE], produce_fates},
    {&broker_end_method, &sites[SITE_END], end_fates},
    {&broker_list_method, &sites[SITE_READ], read_fates},
    {&broker_fetch_offset_method, &sites[SITE_READ], read_fates},
};

static const struct clause clauses[] = {
#define CLAUSE(id, class, sentence, source, not_modelled)                                          \
    {id, class, sentence, source, not_modelled},
#include "models/two_phase/broker_clauses.def"
#undef CLAUSE
};

static const struct mark marks[] = {
#define MARK(id, name, sentence) {MARK_##id, name, sentence, NULL},
#include "models/two_phase/broker_marks.def"
#undef MARK
};

const struct model_type broker_model = {
    .name = "broker",
    .sentence = "a Kafka-style broker with transactions, fencing and two isolation levels",
    .service = &broker_service,
    .sites = sites,
    .site_count = ARRAY_COUNT(sites),
    .fates = fates,
    .fate_count = ARRAY_COUNT(fates),
    .clauses = clauses,
    .clause_count = ARRAY_COUNT(clauses),
    .marks = marks,
    .mark_count = ARRAY_COUNT(marks),
    .readers = readers,
    .causes = target_causes,
    .state_size = sizeof(struct broker),
    .init = model_init,
    .handle = model_handle,
    .heal = target_no_heal,
    .identity = model_identity,
    .digest = target_digest,
    .options = options,
    .option_count = ARRAY_COUNT(options),
    .timings = timings,
    .timing_count = ARRAY_COUNT(timings),
    .event = model_event,
    .pending = model_pending,
};
