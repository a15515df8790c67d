/* State and functions that the files of the Pub/Sub model share. */
#ifndef MODELS_PUBSUB_STATE_H
#define MODELS_PUBSUB_STATE_H

#include "models/clause_probe.h"
#include "models/pubsub/pubsub.h"
#include "models/pubsub/retry.h"
#include "models/scratch.h"
#include "models/tree.h"
#include "sim/core/engine/feed_plan.h"
#include "sim/core/link/failure.h"
#include "sinks/base/list.h"

enum pubsub_mark {
    MARK_PUBSUB_BEFORE = MARK_FIRST(PUBSUB) - 1,
#define MARK(id, name, sentence, unit_test) MARK_##id,
#include "models/pubsub/marks.def"
#undef MARK
};

enum pubsub_model_option {
#define OPTION(constant, ...) constant,
#include "models/pubsub/options.def"
#undef OPTION
};

/* clang-format off */
enum pubsub_site {
#include "models/as_site_constants.def"
#include "models/pubsub/sites.def"
};

#include "models/as_outcome_constants.def"
#include "models/pubsub/sites.def"
#include "models/as_end.def"
/* clang-format on */

enum consumer_kind {
    CONSUMER_NONE = 0,
    CONSUMER_PLAIN,
    CONSUMER_BY_MESSAGE_ID,
    CONSUMER_BY_EVENT_ID,
};

enum pubsub_event {
    EVENT_POLL = 0,
    EVENT_PUSH,
};

#define ACK_SECONDS_MIN      10
#define ACK_SECONDS_MAX      600
#define ACK_DEADLINE_DEFAULT SECONDS(10)

struct topic {
    struct tree_node node;
    const struct pubsub_topic *settings;
    struct list subscriptions;
    uint32_t resource;
    nanos visible_by; /* until then a publish may not find it */
};

/* A message at the moment it is stored. */
struct published {
    const struct pubsub_message *message;
    uint32_t id;
    uint32_t resource;
    nanos at;
    nanos ready_at;  /* orders the deliveries; 0: at once, and in the order of ids */
    record_id input; /* of a worker; 0 for a message that a client has published */
    struct model_content content;
    const struct model_env *origin; /* under which the consumer's effects are journaled */
};

/* The unacknowledged messages of a subscription. */
struct backlog {
    bool ordered;
    bool exactly_once;
    nanos ack_deadline;
    nanos retention;
    struct pubsub_retry retry;
    uint64_t stream; /* that is pulling, if its leases are counted apart; else 0 */
    uint32_t count;
    nanos rests_until;   /* nothing is delivered before then, unless a new message arrives */
    struct tree entries; /* by id */
    struct tree ready;   /* by ready_at and id: what the next pull may start with */
    struct tree leases;  /* by deadline and id; also what is withheld until then */
    struct arena_array
        final_attempts; /* uint32_t by id: the attempt whose ack id acknowledged it */
    struct tree keys;   /* the entries of each ordering key */
};

/* A delivery. The id of the message and the attempt make up its ack id. */
struct lease {
    const struct published *published;
    uint32_t attempt;
    uint32_t failures; /* earlier leases that expired or were handed back */
};

struct subscription {
    struct tree_node node;
    struct pubsub_subscription *settings;
    struct topic *topic; /* NULL once it is deleted */
    struct list_link link;
    struct backlog backlog;
    bool is_deleted;
};

struct pubsub {
    struct model_env env;
    struct model_scratch scratch;
    struct tree topics;
    struct tree subscriptions;
    uint32_t last_id;
    struct backlog inbox; /* the consumer's subscription */
    struct tree seen;     /* the ids that the consumer remembers */
    nanos poll_at;
    struct list streams; /* of StreamingPull */
    nanos push_at;
    /* Only a worker meets dead letters, backoff, forgotten acknowledgements and flow control by stream. */
    bool serves_worker;
    nanos last_publish_time; /* of a worker's input */
    struct pubsub_worker_counts counts;
    struct subscription *fed_or_null;                /* that a worker reads */
    struct subscription *other_fed[FEED_OTHERS_MAX]; /* each is NULL until it is read */
    bool has_first_rows;                             /* they have been published */
    nanos fed_at;                                    /* when that last got or gave a message */
    struct feed_reader reader;                       /* whose request or stream is being served */
    pubsub_observer *observer_or_null;
    void *observer_context;
    uint64_t digest;
};

static inline uint64_t pubsub_option(const struct pubsub *model, enum pubsub_model_option option)
{
    return model->env.options[option].number;
}

typedef void pubsub_handler(struct pubsub *model,
                            const struct model_request *request,
                            struct model_replies *replies);

/* pubsub.c. The checks reply with an error when they fail. */
uint32_t pubsub_pick(struct pubsub *model, enum pubsub_site site, uint32_t wanted);
bool pubsub_check_new_name(const struct tree *tree,
                           const char *collection,
                           struct bytes name,
                           struct model_replies *replies);
void *pubsub_find(const struct tree *tree, struct bytes name, struct model_replies *replies);
void pubsub_not_found(struct bytes name, struct model_replies *replies);

/* topics.c */
struct topic *pubsub_add_topic(struct pubsub *model, const struct pubsub_topic *settings);
pubsub_handler pubsub_handle_publish;
pubsub_handler pubsub_handle_create_topic;
pubsub_handler pubsub_handle_get_topic;
pubsub_handler pubsub_handle_delete_topic;

/* subscriptions.c */
pubsub_handler pubsub_handle_create_subscription;
pubsub_handler pubsub_handle_get_subscription;
pubsub_handler pubsub_handle_delete_subscription;
pubsub_handler pubsub_handle_pull;
pubsub_handler pubsub_handle_acknowledge;
pubsub_handler pubsub_handle_modify_ack_deadline;
pubsub_handler pubsub_handle_update_subscription;
/* Lease messages, as a list of ReceivedMessage. */
struct port_list pubsub_receive(struct pubsub *model, struct backlog *backlog, uint32_t count_max);
/* Move the deadlines of deliveries; TIME_NEVER acknowledges them. Returns the ids that failed; the
 * others take effect either way. */
struct failed_ack_ids {
    struct port_texts ids;
    bool is_first_transient; /* the others are invalid */
};
struct failed_ack_ids pubsub_settle(struct pubsub *model,
                                    struct backlog *backlog,
                                    struct port_texts ack_ids,
                                    nanos deadline);

/* lists.c */
pubsub_handler pubsub_handle_list_topics;
pubsub_handler pubsub_handle_list_subscriptions;
pubsub_handler pubsub_handle_list_topic_subscriptions;

/* streaming.c */
pubsub_handler pubsub_handle_streaming_pull;
/* Have pubsub_streams_push called by then, if there is a stream. */
void pubsub_streams_wake(struct pubsub *model, nanos due);
void pubsub_streams_push(struct pubsub *model);

/* backlog.c. A lease stays readable until its message is acknowledged. */
void backlog_add(struct pubsub *model, struct backlog *backlog, const struct published *published);
uint32_t backlog_pull(struct pubsub *model,
                      struct backlog *backlog,
                      uint32_t count_max,
                      struct lease *leases);
bool backlog_is_leased(const struct pubsub *model,
                       const struct backlog *backlog,
                       uint32_t id,
                       uint32_t attempt);
bool backlog_is_acknowledged(const struct backlog *backlog, uint32_t id);
void backlog_acknowledge(struct pubsub *model, struct backlog *backlog, uint32_t id);
void backlog_set_deadline(struct backlog *backlog, uint32_t id, nanos deadline);
/* Deliver a message again although it was acknowledged. False, and no effect, the second time. */
bool backlog_forget_ack(struct pubsub *model, struct backlog *backlog, uint32_t id);
uint32_t backlog_count_leases(struct pubsub *model, struct backlog *backlog, uint32_t count_max);
/* When a lease or a rest next ends. */
nanos backlog_next_expiry(const struct backlog *backlog);
void backlog_clear(struct pubsub *model, struct backlog *backlog);

/* fed.c. The first subscription that a worker pulls from gets its input. */
void pubsub_feed_subscription(struct pubsub *model, struct subscription *subscription);
/* Let the input begin if all fed subscriptions are read, and their first rows are acknowledged. */
void pubsub_feed_attach(struct pubsub *model);
/* Draw from the catalogue whether a step fails for the worker that is being served; NULL if not. */
const struct failure *
pubsub_draw_step(struct pubsub *model, const struct backlog *backlog, const char *name);
/* How long the response to a worker's Pull takes, if it has so many messages. */
nanos pubsub_pull_wait(struct pubsub *model, const struct model_request *request, uint32_t count);

/* consumer.c */
void pubsub_consumer_offer(struct pubsub *model, const struct published *published);
void pubsub_consumer_poll(struct pubsub *model);

#endif
