/* The life of a transactional id, and what a partition lets a producer append. */
#include "models/two_phase/cluster.h"

#include "models/clause_probe.h"
#include "sim/core/engine/feed.h"

#define EPOCH_EXHAUSTED 32766u /* the last 16-bit epoch is reserved for fencing */
#define LATE            1u     /* of marker_site and expiry_site */

enum event {
    EVENT_TIMEOUT = 1, /* a: transactional id */
    EVENT_SCAN,        /* the same */
    EVENT_MARKERS,     /* the same */
};

struct claim {
    struct broker_producer *producer;
    uint64_t id;
    uint32_t epoch;
};

static struct world *world_of(const struct cluster *cluster)
{
    return cluster->logs.target.env.world;
}

static sched_handle schedule(const struct cluster *cluster,
                             const struct broker_producer *producer,
                             enum event event,
                             nanos delay)
{
    const nanos due = nanos_add(world_now(world_of(cluster)), delay);
    return model_at(&cluster->logs.target.env, due, (uint8_t)event, producer->resource, 0);
}

/* KT-15. */
void cluster_refresh(struct cluster *cluster, struct broker_producer *producer)
{
    const nanos idle = nanos_sub(world_now(world_of(cluster)), producer->updated_at);
    if (idle < cluster_option(cluster, CLUSTER_ID_EXPIRATION) ||
        producer->state == TRANSACTION_ONGOING || producer->state == TRANSACTION_PREPARE) {
        return;
    }
    if (producer->state == TRANSACTION_EMPTY) {
        list_remove(&cluster->listed, &producer->link);
    }
    CLAUSE_APPLIES(producer->state == TRANSACTION_UNKNOWN ? "" : "KT-15");
    *producer = (struct broker_producer){.older = producer->older, .resource = producer->resource};
}

static struct broker_producer *producer_at(struct cluster *cluster, uint32_t resource)
{
    struct broker_producer **place =
        arena_array_at(&cluster->producers, world_of(cluster)->arena, resource, sizeof(void *));
    if (*place == NULL) {
        *place = target_take(&cluster->logs.target, sizeof(**place));
        (*place)->resource = resource;
        (*place)->older = cluster->newest;
        cluster->newest = *place;
    }
    cluster_refresh(cluster, *place);
    return *place;
}

static struct broker_producer *producer_named(struct cluster *cluster,
                                              struct bytes transactional_id)
{
    return producer_at(cluster, world_resource(world_of(cluster), transactional_id));
}

static struct claim resolve(struct cluster *cluster, struct broker_claim claim)
{
    return (struct claim){producer_named(cluster, claim.transactional_id), claim.id, claim.epoch};
}

static struct broker_slot *slot_of(struct cluster *cluster,
                                   struct broker_producer *producer,
                                   struct bytes topic,
                                   uint32_t partition)
{
    struct broker_log *log = broker_log_of(&cluster->logs, topic, partition);
    struct broker_slot **place = &producer->slots;
    while (*place != NULL && (*place)->log != log) {
        place = &(*place)->next;
    }
    if (*place == NULL) {
        *place = broker_log_add_slot(&cluster->logs, log, producer->id);
    }
    return *place;
}

/* KT-01, KT-05. */
static enum broker_error authenticate(struct claim claim)
{
    if (claim.producer->state == TRANSACTION_UNKNOWN || claim.producer->id != claim.id) {
        return BROKER_INVALID_PRODUCER_ID_MAPPING;
    }
    if (claim.producer->epoch != claim.epoch) {
        CLAUSE_APPLIES("KT-01 KT-05");
        return BROKER_PRODUCER_FENCED;
    }
    return BROKER_NONE;
}

/* --- ending a transaction --------------------------------------------------------------------- */

/* KT-09. */
static void write_markers(struct cluster *cluster, struct broker_producer *producer, bool may_lag)
{
    producer->state = TRANSACTION_COMPLETE;
    producer->updated_at = world_now(world_of(cluster));
    for (struct broker_slot *slot = producer->slots; slot != NULL; slot = slot->next) {
        if (!slot->enrolled) {
            continue;
        }
        if (may_lag &&
            target_pick(&cluster->logs.target, cluster->marker_site, CHOICE_ALL) == LATE) {
            producer->state = TRANSACTION_PREPARE;
        } else {
            broker_log_mark(&cluster->logs,
                            slot,
                            producer->epoch,
                            producer->commits ? &producer->commit : NULL);
        }
    }
    if (producer->state == TRANSACTION_PREPARE) {
        CLAUSE_APPLIES("KT-08");
        cluster->preparing++;
        producer->timer =
            schedule(cluster, producer, EVENT_MARKERS, cluster_option(cluster, CLUSTER_MARKER_LAG));
    }
}

static void
decide(struct cluster *cluster, struct broker_producer *producer, enum target_cause cause)
{
    CHECK(producer->state == TRANSACTION_ONGOING);
    if (cause != TARGET_TIMED_OUT) {
        if (producer->timer != SCHED_NONE) {
            sched_cancel(world_of(cluster)->sched, producer->timer);
        }
        producer->commit = *cluster->logs.target.request_or_null;
    }
    producer->commits = cause == TARGET_COMMITTED;
    list_remove(&cluster->listed, &producer->link);
    target_note(&cluster->logs.target,
                cause == TARGET_TIMED_OUT ? WORLD_EXPIRED : WORLD_REMOVED,
                producer->resource,
                cause);
    write_markers(cluster, producer, true);
}

static void
fence(struct cluster *cluster, struct broker_producer *producer, enum target_cause cause)
{
    producer->epoch++;
    producer->has_bumped_itself = cluster->has_version_2;
    decide(cluster, producer, cause);
}

/* KT-14. */
enum broker_error cluster_end(struct cluster *cluster, const struct broker_end_request *request)
{
    const struct claim claim = resolve(cluster, BROKER_CLAIM_OF(request));
    struct broker_producer *producer = claim.producer;
    const enum broker_error error = authenticate(claim);
    if (error != BROKER_NONE) {
        SOMETIMES(world_of(cluster), BROKER_COMMIT_FENCED, error == BROKER_PRODUCER_FENCED);
        return error;
    }
    if (producer->state == TRANSACTION_ONGOING) {
        decide(cluster, producer, request->commit ? TARGET_COMMITTED : TARGET_ABORTED);
        return BROKER_NONE;
    }
    if (producer->state == TRANSACTION_EMPTY || producer->commits != request->commit) {
        return BROKER_INVALID_TXN_STATE;
    }
    CLAUSE_APPLIES("KT-14");
    SOMETIMES(world_of(cluster), BROKER_RECOMMIT, request->commit);
    return producer->state == TRANSACTION_PREPARE ? BROKER_CONCURRENT_TRANSACTIONS : BROKER_NONE;
}

static void hurry_markers(struct cluster *cluster, struct broker_producer *producer)
{
    if (producer->state == TRANSACTION_PREPARE) {
        sched_cancel(world_of(cluster)->sched, producer->timer);
        cluster->preparing--;
        write_markers(cluster, producer, false);
    }
}

static void renew_id(struct cluster *cluster, struct broker_producer *producer)
{
    producer->id = ++cluster->producer_count;
    producer->epoch = 0;
    producer->has_bumped_itself = false;
    producer->slots = NULL;
}

/* KP-33, KP-34, KT-04. */
static void close_epoch(struct cluster *cluster, struct broker_producer *producer, bool commits)
{
    if (producer->state == TRANSACTION_ONGOING) {
        fence(cluster, producer, commits ? TARGET_COMMITTED : TARGET_ABORTED);
    } else {
        CLAUSE_APPLIES("KP-34");
        if (producer->state == TRANSACTION_EMPTY) {
            list_remove(&cluster->listed, &producer->link);
        }
        producer->epoch++;
        producer->commits = false;
        write_markers(cluster, producer, false);
    }
    producer->has_bumped_itself = true;
    if (producer->epoch > EPOCH_EXHAUSTED) {
        hurry_markers(cluster, producer);
        producer->exhausted_id = producer->id;
        renew_id(cluster, producer);
    }
}

enum broker_error cluster_end_epoch(struct cluster *cluster,
                                    const struct broker_end_request *request,
                                    struct broker_init_response *response)
{
    CLAUSE_APPLIES("KP-33");
    struct claim claim = resolve(cluster, BROKER_CLAIM_OF(request));
    struct broker_producer *producer = claim.producer;
    const bool has_ended =
        producer->state == TRANSACTION_PREPARE || producer->state == TRANSACTION_COMPLETE;
    const bool is_retry =
        has_ended &&
        (claim.id == producer->id ? claim.epoch + 1 == producer->epoch
                                  : claim.id == producer->exhausted_id &&
                                        claim.epoch == EPOCH_EXHAUSTED && producer->epoch == 0);
    const enum broker_error error = is_retry ? BROKER_NONE : authenticate(claim);
    if (error != BROKER_NONE || (!is_retry && producer->state == TRANSACTION_PREPARE)) {
        return error != BROKER_NONE ? error : BROKER_PRODUCER_FENCED;
    }
    if (is_retry ? producer->commits != request->commit
                 : request->commit && producer->state != TRANSACTION_ONGOING) {
        return BROKER_INVALID_TXN_STATE;
    }
    if (producer->state == TRANSACTION_PREPARE) {
        return BROKER_CONCURRENT_TRANSACTIONS;
    }
    if (!is_retry) {
        close_epoch(cluster, producer, request->commit);
    }
    *response = (struct broker_init_response){producer->id, producer->epoch};
    return BROKER_NONE;
}

/* KT-09 to KT-12. */
void cluster_event(void *state, uint8_t what, uint64_t a, uint64_t b)
{
    (void)b;
    struct cluster *cluster = state;
    struct broker_producer *producer = producer_at(cluster, narrow_u32(a));
    target_enter(&cluster->logs.target, NULL);
    if (what == EVENT_MARKERS) {
        cluster->preparing--;
        write_markers(cluster, producer, false);
    } else if (what == EVENT_TIMEOUT &&
               target_pick(&cluster->logs.target, cluster->expiry_site, CHOICE_ALL) == LATE) {
        producer->timer =
            schedule(cluster, producer, EVENT_SCAN, cluster_option(cluster, CLUSTER_SCAN_INTERVAL));
    } else {
        CLAUSE_APPLIES("KT-11 KT-12");
        COVER(world_of(cluster), BROKER_EXPIRED);
        fence(cluster, producer, TARGET_TIMED_OUT);
    }
}

void cluster_write_late_markers(void *state)
{
    struct cluster *cluster = state;
    target_enter(&cluster->logs.target, NULL);
    for (struct broker_producer *at = cluster->newest; at != NULL; at = at->older) {
        hurry_markers(cluster, at);
    }
}

/* --- starting one ----------------------------------------------------------------------------- */

/* Its transactions write to other topics, and never time out. */
static void add_other_job(struct cluster *cluster, struct bytes own_id)
{
    for (uint32_t i = 0; i < OTHER_JOB_NAME_COUNT; i++) {
        const uint32_t resource = other_job_resource(&cluster->logs.target.env, own_id, i);
        struct broker_producer *producer = producer_at(cluster, resource);
        producer->state = TRANSACTION_ONGOING;
        producer->id = ++cluster->producer_count;
        producer->timer = SCHED_NONE;
        list_push_back(&cluster->listed, &producer->link);
    }
}

/* KT-04, KT-19. */
static enum broker_error next_epoch(struct cluster *cluster,
                                    struct broker_producer *producer,
                                    const struct broker_init_request *request)
{
    const bool is_known = producer->state != TRANSACTION_UNKNOWN;
    if (is_known && request->producer_id != 0 && request->epoch != producer->epoch) {
        CLAUSE_APPLIES("KT-19");
        const bool is_retry = producer->has_bumped_itself && request->epoch + 1 == producer->epoch;
        return is_retry ? BROKER_NONE : BROKER_PRODUCER_FENCED;
    }
    producer->epoch++;
    producer->has_bumped_itself = request->producer_id != 0;
    if (!is_known || producer->epoch > EPOCH_EXHAUSTED) {
        CLAUSE_APPLIES(is_known ? "KT-04" : "KT-01");
        renew_id(cluster, producer);
    }
    return BROKER_NONE;
}

/* KT-02, KT-03, KT-20. */
enum broker_error cluster_init_producer(struct cluster *cluster,
                                        const struct broker_init_request *request,
                                        struct broker_init_response *response)
{
    if (request->without_transactions) {
        cluster->producer_count++;
        *response = (struct broker_init_response){cluster->producer_count, 0};
        return BROKER_NONE;
    }
    const nanos timeout = nanos_mul(MS(1), request->timeout_ms);
    if (request->transactional_id.size == 0) {
        return BROKER_INVALID_REQUEST;
    }
    if (timeout == 0 || timeout > cluster_option(cluster, CLUSTER_MAX_TIMEOUT)) {
        CLAUSE_APPLIES("KT-03");
        return BROKER_INVALID_TRANSACTION_TIMEOUT;
    }
    struct broker_producer *producer = producer_named(cluster, request->transactional_id);
    if (producer->state != TRANSACTION_UNKNOWN && request->producer_id != 0 &&
        request->producer_id != producer->id) {
        return BROKER_PRODUCER_FENCED;
    }
    if (producer->state == TRANSACTION_PREPARE) {
        return BROKER_CONCURRENT_TRANSACTIONS;
    }
    if (producer->state == TRANSACTION_ONGOING) {
        CLAUSE_APPLIES("KT-02");
        COVER(world_of(cluster), BROKER_FENCED);
        fence(cluster, producer, TARGET_ABORTED);
        return BROKER_CONCURRENT_TRANSACTIONS;
    }
    const enum broker_error error = next_epoch(cluster, producer, request);
    if (error != BROKER_NONE) {
        return error;
    }
    if (producer->state != TRANSACTION_EMPTY) {
        list_push_back(&cluster->listed, &producer->link);
    }
    producer->state = TRANSACTION_EMPTY;
    producer->timeout = timeout;
    producer->updated_at = world_now(world_of(cluster));
    *response = (struct broker_init_response){producer->id, producer->epoch};
    return BROKER_NONE;
}

/* KT-08, KT-10. */
enum broker_error cluster_enrol(struct cluster *cluster,
                                struct broker_claim claimed,
                                struct bytes topic,
                                uint32_t partition)
{
    const struct claim claim = resolve(cluster, claimed);
    struct broker_producer *producer = claim.producer;
    const enum broker_error error = authenticate(claim);
    if (error != BROKER_NONE) {
        return error;
    }
    if (producer->state == TRANSACTION_PREPARE) {
        return BROKER_CONCURRENT_TRANSACTIONS;
    }
    if (producer->state == TRANSACTION_COMPLETE) {
        list_push_back(&cluster->listed, &producer->link);
    }
    if (producer->state != TRANSACTION_ONGOING) {
        producer->state = TRANSACTION_ONGOING;
        producer->transaction_count++;
        producer->timer = schedule(cluster, producer, EVENT_TIMEOUT, producer->timeout);
        struct world *world = cluster->logs.target.env.world;
        world_note_staging(world, TIME_LIMIT_TRANSACTION, producer->timeout);
        time_limits_note(&world->limits,
                         TIME_LIMIT_TRANSACTIONAL_ID,
                         cluster_option(cluster, CLUSTER_ID_EXPIRATION));
        target_note(&cluster->logs.target, WORLD_CREATED, producer->resource, TARGET_CAUSE_NONE);
    }
    if (!cluster->has_begun && cluster_option(cluster, CLUSTER_OTHER_JOB) != 0) {
        cluster->has_begun = true;
        add_other_job(cluster, claimed.transactional_id);
    }
    slot_of(cluster, producer, topic, partition)->enrolled = true;
    return BROKER_NONE;
}

/* --- writing ---------------------------------------------------------------------------------- */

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
    if (claim.producer->state == TRANSACTION_PREPARE) {
        return BROKER_CONCURRENT_TRANSACTIONS;
    }
    return slot->enrolled ? BROKER_NONE : BROKER_INVALID_TXN_STATE;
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

/* KT-07. A partition that does not know the producer takes any sequence number. */
static enum broker_error append_in_sequence(struct cluster *cluster,
                                            struct broker_slot *slot,
                                            const struct broker_produce_request *request,
                                            struct broker_append *append)
{
    if (broker_log_find_duplicate(slot, request, &append->base_offset)) {
        CLAUSE_APPLIES("KT-07");
        COVER(world_of(cluster), BROKER_DUPLICATE);
        append->is_retry = true;
        return BROKER_NONE;
    }
    const uint32_t expected = request->epoch == slot->epoch ? slot->next_sequence : 0;
    if (slot->known && request->sequence != expected) {
        return BROKER_OUT_OF_ORDER_SEQUENCE_NUMBER;
    }
    if (slot->has_earliest && request->sequence > slot->earliest_sequence) {
        CLAUSE_APPLIES("KT-18");
        return BROKER_OUT_OF_ORDER_SEQUENCE_NUMBER;
    }
    broker_log_append(&cluster->logs, slot->log, slot, request);
    return BROKER_NONE;
}

static enum broker_error produce_in_transaction(struct cluster *cluster,
                                                const struct broker_produce_request *request,
                                                struct broker_append *append)
{
    const struct claim claim = resolve(cluster, BROKER_CLAIM_OF(request));
    struct broker_slot *slot = slot_of(cluster, claim.producer, request->topic, request->partition);
    broker_log_forget_if_idle(&cluster->logs, slot);
    append->opens_span = slot->open_or_null == NULL;
    if (append->opens_span && claim.id == claim.producer->id) {
        remember_earliest(slot, request);
    }
    const enum broker_error error = verify_write(claim, slot);
    if (error == BROKER_CONCURRENT_TRANSACTIONS) {
        CLAUSE_APPLIES("KT-22");
        return BROKER_NOT_ENOUGH_REPLICAS;
    }
    return error != BROKER_NONE ? error : append_in_sequence(cluster, slot, request, append);
}

/* KT-20. No coordinator takes part, so the producer may raise its epoch by itself. */
static enum broker_error produce_idempotently(struct cluster *cluster,
                                              const struct broker_produce_request *request,
                                              struct broker_append *append)
{
    CLAUSE_APPLIES("KT-20");
    struct broker_slot *slot = append->log->slots;
    while (slot != NULL && slot->producer_id != request->producer_id) {
        slot = slot->next_of_log;
    }
    if (slot == NULL) {
        slot = broker_log_add_slot(&cluster->logs, append->log, request->producer_id);
    }
    broker_log_forget_if_idle(&cluster->logs, slot);
    if (slot->known && request->epoch < slot->epoch) {
        return BROKER_INVALID_PRODUCER_EPOCH;
    }
    return slot->open_or_null != NULL ? BROKER_INVALID_TXN_STATE
                                      : append_in_sequence(cluster, slot, request, append);
}

enum broker_error cluster_produce(struct cluster *cluster,
                                  const struct broker_produce_request *request,
                                  struct broker_append *append)
{
    if (request->records.count == 0) {
        return BROKER_INVALID_REQUEST;
    }
    struct broker_log *log = broker_log_of(&cluster->logs, request->topic, request->partition);
    *append = (struct broker_append){.log = log, .base_offset = log->end_offset};
    if (request->transactional_id.size > 0) {
        return produce_in_transaction(cluster, request, append);
    }
    if (request->producer_id != 0) {
        return produce_idempotently(cluster, request, append);
    }
    broker_log_append(&cluster->logs, log, NULL, request);
    return BROKER_NONE;
}

enum broker_error cluster_enrol_for_write(struct cluster *cluster,
                                          struct broker_claim claimed,
                                          struct bytes topic,
                                          uint32_t partition)
{
    CLAUSE_APPLIES("KP-32");
    const struct claim claim = resolve(cluster, claimed);
    const struct broker_slot *slot = slot_of(cluster, claim.producer, topic, partition);
    if (slot->open_or_null != NULL && claim.id == claim.producer->id &&
        claim.epoch == slot->epoch) {
        return BROKER_NONE;
    }
    const enum broker_error error = cluster_enrol(cluster, claimed, topic, partition);
    return error == BROKER_PRODUCER_FENCED ? BROKER_INVALID_PRODUCER_EPOCH : error;
}

enum broker_error cluster_enrol_and_produce(struct cluster *cluster,
                                            const struct broker_produce_request *request,
                                            struct broker_append *append)
{
    const struct broker_claim claim = BROKER_CLAIM_OF(request);
    const enum broker_error error =
        cluster_enrol_for_write(cluster, claim, request->topic, request->partition);
    if (error != BROKER_NONE) {
        return error;
    }
    const struct broker_slot *slot =
        slot_of(cluster, resolve(cluster, claim).producer, request->topic, request->partition);
    return !slot->known && request->sequence != 0 ? BROKER_OUT_OF_ORDER_SEQUENCE_NUMBER
                                                  : cluster_produce(cluster, request, append);
}

/* KT-06. */
enum broker_error cluster_commit_offsets(struct cluster *cluster,
                                         const struct broker_commit_offsets_request *request)
{
    const struct claim claim = resolve(cluster, BROKER_CLAIM_OF(request));
    struct broker_slot *slot =
        slot_of(cluster, claim.producer, BYTES_LITERAL(BROKER_OFFSETS_TOPIC), 0);
    const enum broker_error error = verify_write(claim, slot);
    if (error == BROKER_NONE) {
        broker_log_append_offsets(&cluster->logs, slot, request);
    }
    return error;
}

/* --- for the models --------------------------------------------------------------------------- */

void cluster_init(struct cluster *cluster, const struct model_env *env)
{
    cluster->logs.target.env = *env;
    list_init(&cluster->listed);
}

void cluster_list(struct cluster *cluster, bool include_empty)
{
    for (struct list_link *link = list_first(&cluster->listed); link != NULL;) {
        struct broker_producer *producer = LIST_ITEM(link, struct broker_producer, link);
        link = list_next(&cluster->listed, link);
        cluster_refresh(cluster, producer);
        if (producer->state == TRANSACTION_ONGOING ||
            (producer->state == TRANSACTION_EMPTY && include_empty)) {
            target_list(&cluster->logs.target, producer->resource, (struct bytes){0});
        }
    }
}

enum port_code cluster_code_of(enum broker_error error)
{
    static const enum port_code codes[] = {
#define BROKER_ERROR(name, number, code) [number] = (code),
#include "sinks/port/broker_errors.def"
#undef BROKER_ERROR
    };
    return codes[error];
}

void cluster_fail(struct model_replies *replies, enum broker_error error)
{
    target_fail(replies, cluster_code_of(error), (uint16_t)error, broker_error_name(error));
}

uint32_t cluster_pending(const void *state)
{
    const struct cluster *cluster = state;
    return cluster->preparing + cluster->logs.withheld;
}

const struct sink_timing cluster_timings[CLUSTER_TIMING_COUNT] = {
    {.name = "transaction_timeout",
     .clause = "KT-11",
     .left = {{.fact = SINK_TIMING_OPTION, .key = "transaction_timeout"}},
     .right = {{.fact = SINK_TIMING_FIRST_COMMIT}},
     .sentence = "A transaction must last from its first record through the next checkpoint and a "
                 "recovery."},
    {.name = "transaction_max_timeout",
     .clause = "KT-03",
     .left = {{.fact = SINK_TIMING_OPTION, .option = CLUSTER_MAX_TIMEOUT}},
     .right = {{.fact = SINK_TIMING_OPTION, .key = "transaction_timeout"}},
     .or_equal = true,
     .sentence = "The broker refuses a producer that asks for a longer timeout."},
    {.name = "transactional_id_expiration",
     .clause = "KT-15",
     .left = {{.fact = SINK_TIMING_OPTION, .option = CLUSTER_ID_EXPIRATION}},
     .right = {{.fact = SINK_TIMING_REPEAT}, {.fact = SINK_TIMING_REQUEST}},
     .sentence = "A repeated commit succeeds only while the broker remembers the id."},
};

uint32_t cluster_partition_count(const struct cluster *cluster)
{
    const struct feed *feed = feed_of(cluster->logs.target.env.world);
    return feed != NULL ? feed_log(feed)->split_count
                        : narrow_u32(cluster_option(cluster, CLUSTER_PARTITIONS));
}
