/* Kafka's transaction coordinator and the checks of a partition leader (broker_clauses.def). The
 * models `broker` and `kafka` differ only in their requests and faults, and share this state.
 *
 *   state      | InitProducerId        | add partitions | EndTxn                  | timeout
 *   Empty      | epoch + 1             | Ongoing        | INVALID_TXN_STATE       |
 *   Ongoing    | epoch + 1, abort      | Ongoing        | Prepare                 | epoch + 1, abort
 *   Prepare    | CONCURRENT            | CONCURRENT     | same result: CONCURRENT |
 *   Complete   | epoch + 1, Empty      | Ongoing        | same result: OK         |
 *
 * A record is WORLD_CREATED in "TOPIC/PARTITION" when a read_committed consumer can read it. */
#ifndef MODELS_TWO_PHASE_CLUSTER_H
#define MODELS_TWO_PHASE_CLUSTER_H

#include "models/other_job.h"
#include "models/two_phase/broker_log.h"
#include "sinks/base/list.h"

enum broker_mark {
    MARK_BROKER_BEFORE = MARK_FIRST(BROKER) - 1,
#define MARK(id, name, sentence) MARK_##id,
#include "models/two_phase/broker_marks.def"
#undef MARK
};

/* The first options of both models. */
enum cluster_option {
    CLUSTER_PARTITIONS,
    CLUSTER_MAX_TIMEOUT,
    CLUSTER_SCAN_INTERVAL,
    CLUSTER_MARKER_LAG,
    CLUSTER_ID_EXPIRATION,
    CLUSTER_OTHER_JOB,
    CLUSTER_OPTION_COUNT,
};

/* clang-format off */
#define CLUSTER_OPTIONS(partitions)                                                            \
    {.key = "partitions", .type = SINK_OPTION_COUNT, .fallback = (partitions), .min = 1,           \
     .max = 100000, .sentence = "Partitions of every topic."},                                     \
    {.key = "transaction_max_timeout", .type = SINK_OPTION_DURATION, .fallback = MINUTES(15),      \
     .min = MS(1), .max = MS(INT32_MAX),                                                           \
     .sentence = "The longest timeout that a producer may ask for."},                              \
    {.key = "timeout_scan_interval", .type = SINK_OPTION_DURATION, .fallback = SECONDS(10),        \
     .min = MS(1), .max = HOURS(1), .sentence = "How late the coordinator may notice a timeout."}, \
    {.key = "marker_lag", .type = SINK_OPTION_DURATION, .fallback = MS(200), .min = MS(1),         \
     .max = HOURS(1), .sentence = "How long a late marker takes to reach its partition."},         \
    {.key = "transactional_id_expiration", .type = SINK_OPTION_DURATION, .fallback = DAYS(7),      \
     .min = MS(1), .max = DAYS(365),                                                               \
     .sentence = "How long an idle transactional id is remembered."},                           \
    OTHER_JOB_OPTION
/* clang-format on */

#define CLUSTER_TIMING_COUNT 3
extern const struct sink_timing cluster_timings[CLUSTER_TIMING_COUNT];

enum transaction_state {
    TRANSACTION_UNKNOWN = 0,
    TRANSACTION_EMPTY,
    TRANSACTION_ONGOING,
    TRANSACTION_PREPARE,
    TRANSACTION_COMPLETE
};

/* What the coordinator knows of a transactional id. */
struct broker_producer {
    /* read */
    struct broker_producer *older; /* the id that was first named before this one */
    enum transaction_state state;
    uint32_t resource;
    uint64_t id;
    uint64_t transaction_count; /* that have begun under this transactional id */
    bool commits;               /* the decision, from Prepare on */
    /* private */
    struct list_link link; /* in cluster.listed while Empty or Ongoing */
    uint32_t epoch;
    uint64_t exhausted_id;  /* that its last EndTxn replaced */
    bool has_bumped_itself; /* the last epoch was asked for by the holder of the one before */
    struct model_request commit;
    nanos timeout;
    nanos updated_at;
    sched_handle timer; /* of the timeout while Ongoing, of the markers while Prepare */
    struct broker_slot *slots;
};

/* The first member of each model's state. */
struct cluster {
    struct broker_logs logs;
    /* Set before init. Outcome 1 of each is the late one. */
    const struct choice_site *marker_site;
    const struct choice_site *expiry_site;
    bool has_version_2; /* of transactions (KIP-890); may be set at any time */
    /* read */
    struct broker_producer *newest;
    /* private */
    struct arena_array producers; /* by resource: struct broker_producer * */
    struct list listed;
    uint64_t producer_count;
    bool has_begun;     /* a transaction */
    uint32_t preparing; /* transactions whose markers lag */
};

/* The producer that a request claims to be. */
struct broker_claim {
    struct bytes transactional_id;
    uint64_t id;
    uint32_t epoch;
};

#define BROKER_CLAIM_OF(request)                                                                   \
    ((struct broker_claim){(request)->transactional_id, (request)->producer_id, (request)->epoch})

void cluster_init(struct cluster *cluster, const struct model_env *env);

static inline uint64_t cluster_option(const struct cluster *cluster, uint32_t option)
{
    return cluster->logs.target.env.options[option].number;
}

enum broker_error cluster_init_producer(struct cluster *cluster,
                                        const struct broker_init_request *request,
                                        struct broker_init_response *response);

/* Add a partition to the producer's transaction, which starts with its first. */
enum broker_error cluster_enrol(struct cluster *cluster,
                                struct broker_claim claim,
                                struct bytes topic,
                                uint32_t partition);

enum broker_error cluster_end(struct cluster *cluster, const struct broker_end_request *request);

/* The same under version 2, where the response has the producer's next epoch. */
enum broker_error cluster_end_epoch(struct cluster *cluster,
                                    const struct broker_end_request *request,
                                    struct broker_init_response *response);

/* Under version 2, a partition enrols itself at a transaction's first write. */
enum broker_error cluster_enrol_for_write(struct cluster *cluster,
                                          struct broker_claim claim,
                                          struct bytes topic,
                                          uint32_t partition);

struct broker_append {
    struct broker_log *log;
    uint64_t base_offset;
    bool is_retry;   /* nothing was appended */
    bool opens_span; /* the transaction's first batch in this partition */
};

/* The partition must exist. */
enum broker_error cluster_produce(struct cluster *cluster,
                                  const struct broker_produce_request *request,
                                  struct broker_append *append);

/* The same for a transactional batch under version 2. */
enum broker_error cluster_enrol_and_produce(struct cluster *cluster,
                                            const struct broker_produce_request *request,
                                            struct broker_append *append);

enum broker_error cluster_commit_offsets(struct cluster *cluster,
                                         const struct broker_commit_offsets_request *request);

/* Put the ids that are Ongoing, and optionally those that are Empty, into the target's listing. */
void cluster_list(struct cluster *cluster, bool include_empty);

/* Forget the id if it has expired. Call before reading its state. */
void cluster_refresh(struct cluster *cluster, struct broker_producer *producer);

/* Fail the request with one of Kafka's errors. */
void cluster_fail(struct model_replies *replies, enum broker_error error);
enum port_code cluster_code_of(enum broker_error error);

/* Members of struct model_type. */
void cluster_event(void *state, uint8_t what, uint64_t a, uint64_t b);
void cluster_write_late_markers(void *state);
uint32_t cluster_pending(const void *state);

/* Of a topic that no client has created. In the run of a worker, there is one for each split of its source. */
uint32_t cluster_partition_count(const struct cluster *cluster);

#endif
