/* The model of a Kafka-style broker for sinks in C (broker_clauses.def, cluster.h).
 *
 * Guarantees: epochs fence earlier producers, a decision reaches every partition, and source
 * offsets commit with their transaction. Freedoms: a marker may lag (KT-09) and a timeout may be
 * noticed a scan late (KT-10). Faults: those of any call (KT-13). Not modelled: replication, size
 * limits, retention, fencing by consumer generation, and transactions version 2 (KIP-890). */
#include "models/two_phase/cluster.h"
#include "sinks/base/digest.h"

/* The constants of the sites and of their outcomes, then the tables. The order matters. */
/* clang-format off */
enum {
#include "models/as_site_constants.def"
#include "models/two_phase/broker_sites.def"
};
#include "models/as_outcome_constants.def"
#include "models/two_phase/broker_sites.def"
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

enum option {
    OPTION_OTHER_PRODUCER = CLUSTER_OPTION_COUNT
};

enum other_producer {
    OTHER_NONE = 0,
    OTHER_SAME_PARTITION,
    OTHER_OWN_TOPIC
};

struct broker {
    struct cluster cluster;
    union {
        struct broker_init_response init;
        struct broker_produce_response produce;
        struct broker_offset offset;
        struct broker_list_response list;
    } response;
};

static enum broker_error init_producer(struct broker *broker, const void *payload)
{
    return cluster_init_producer(&broker->cluster, payload, &broker->response.init);
}

static enum broker_error add_partitions(struct broker *broker, const void *payload)
{
    const struct broker_add_partitions_request *request = payload;
    struct cluster *cluster = &broker->cluster;
    for (uint32_t i = 0; i < request->partitions.count; i++) {
        const struct broker_partition *partition = request->partitions.items[i];
        if (partition->index >= cluster_partition_count(cluster)) {
            return BROKER_UNKNOWN_TOPIC_OR_PARTITION;
        }
    }
    enum broker_error error = BROKER_NONE;
    for (uint32_t i = 0; error == BROKER_NONE && i < request->partitions.count; i++) {
        const struct broker_partition *partition = request->partitions.items[i];
        error = cluster_enrol(cluster, BROKER_CLAIM_OF(request), request->topic, partition->index);
    }
    return error;
}

static enum broker_error add_offsets(struct broker *broker, const void *payload)
{
    const struct broker_add_offsets_request *request = payload;
    return cluster_enrol(
        &broker->cluster, BROKER_CLAIM_OF(request), BYTES_LITERAL(BROKER_OFFSETS_TOPIC), 0);
}

/* The other producer writes at the worst moment: just after a transaction's first batch. */
static void let_other_produce(struct cluster *cluster, struct broker_log *log)
{
    const uint64_t other = cluster_option(cluster, OPTION_OTHER_PRODUCER);
    if (other == OTHER_OWN_TOPIC) {
        log = broker_log_of(&cluster->logs, BYTES_LITERAL("other"), 0);
    }
    if (other != OTHER_NONE) {
        broker_log_append_foreign(&cluster->logs, log);
    }
}

static enum broker_error produce(struct broker *broker, const void *payload)
{
    const struct broker_produce_request *request = payload;
    if (request->partition >= cluster_partition_count(&broker->cluster)) {
        return BROKER_UNKNOWN_TOPIC_OR_PARTITION;
    }
    struct broker_append append = {0};
    const enum broker_error error = cluster_produce(&broker->cluster, payload, &append);
    broker->response.produce.base_offset = append.base_offset;
    if (error == BROKER_NONE && append.opens_span && !append.is_retry) {
        let_other_produce(&broker->cluster, append.log);
    }
    return error;
}

static enum broker_error commit_offsets(struct broker *broker, const void *payload)
{
    return cluster_commit_offsets(&broker->cluster, payload);
}

static enum broker_error fetch_offset(struct broker *broker, const void *payload)
{
    const struct broker_fetch_offset_request *request = payload;
    const struct broker_position *position =
        broker_position_of(&broker->cluster.logs, request->group, request->partition);
    broker->response.offset = (struct broker_offset){request->partition, position->offset};
    return position->pending > 0 ? BROKER_UNSTABLE_OFFSET_COMMIT : BROKER_NONE;
}

static enum broker_error end_transaction(struct broker *broker, const void *payload)
{
    return cluster_end(&broker->cluster, payload);
}

static enum broker_error list_transactions(struct broker *broker, const void *payload)
{
    const struct broker_list_request *request = payload;
    const struct target *target = &broker->cluster.logs.target;
    cluster_list(&broker->cluster, request->include_empty);
    broker->response.list.transactional_ids =
        (struct port_texts){target->names, target->name_count};
    return BROKER_NONE;
}

/* --- the model -------------------------------------------------------------------------------- */

static void model_init(void *state, const struct model_env *env)
{
    struct cluster *cluster = state;
    cluster->marker_site = &sites[SITE_MARKER];
    cluster->expiry_site = &sites[SITE_EXPIRY];
    cluster->logs.has_notifications = true;
    cluster_init(cluster, env);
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
    struct broker *broker = state;
    target_enter(&broker->cluster.logs.target, request);
    const enum broker_error error = handlers[request->method->id - 1](broker, request->payload);
    if (error == BROKER_NONE) {
        target_reply(&broker->cluster.logs.target, replies, PORT_OK, &broker->response);
    } else {
        cluster_fail(replies, error);
    }
}

static uint64_t model_identity(const struct port_method *method, const void *payload)
{
    const struct broker_end_request *end = payload;
    return method == &broker_end_method && end->commit ? digest_bytes(end->transactional_id) : 0;
}

static const char *const other_producers[] = {"none", "same_partition", "own_topic", NULL};

static const struct sink_option options[] = {
    CLUSTER_OPTIONS(64),
    [OPTION_OTHER_PRODUCER] =
        {.key = "other_producer",
         .type = SINK_OPTION_ENUM,
         .max = OTHER_OWN_TOPIC,
         .names = other_producers,
         .sentence = "Where a producer outside the job writes while a transaction is open."},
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
#include "models/as_rows.def"
#include "models/two_phase/broker_clauses.def"
};

static const struct mark marks[] = {
#include "models/two_phase/broker_marks.def"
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
    .identity = model_identity,
    .digest = target_digest,
    .options = options,
    .option_count = ARRAY_COUNT(options),
    .timings = cluster_timings,
    .timing_count = CLUSTER_TIMING_COUNT,
    .event = cluster_event,
    .pending = cluster_pending,
};
