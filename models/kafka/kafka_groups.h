/* The membership of consumer groups, under Kafka's classic protocol (KP-15 to KP-18). The members
 * assign the partitions themselves, so subscriptions and assignments are opaque here.
 *
 *   state      | JoinGroup                  | SyncGroup             | Heartbeat   | OffsetCommit
 *   Empty      | Preparing, for at least 3 s| no member             | no member   | if of no member
 *   Preparing  | waits; the last: Completing| REBALANCE_IN_PROGRESS | the same    | stored
 *   Completing | Preparing if new or changed| waits; leader: Stable | OK          | REBALANCE_IN_PROGRESS
 *   Stable     | the same, or if the leader | its assignment        | OK          | stored
 *
 * A member that leaves or times out also makes the group prepare.
 *
 * The coordinator follows Kafka's classic protocol, with any assignor and with static members. As
 * on a default broker, a new group waits 3 s for more members, and a killed member keeps its
 * partitions until its session times out. A heartbeat may bring a rebalance or the news that the
 * member was removed. A new member's id may sort first. A commit may be refused, or fail after it
 * was stored.
 *
 * With `group.protocol=consumer` (KIP-848), the coordinator assigns the partitions, and a session
 * lasts 45 s. Only the assignor `range` keeps equal partitions of two topics together.
 *
 * Offsets that a producer sends to its transaction count when the transaction commits. Until then,
 * a consumer that requires stable offsets has to wait. */
#ifndef MODELS_KAFKA_KAFKA_GROUPS_H
#define MODELS_KAFKA_KAFKA_GROUPS_H

#include "models/scratch.h"
#include "sim/core/model.h"
#include "sinks/port/kafka.h"

#define KAFKA_GROUPS_EVENT 16 /* of the model; `a` is for kafka_groups_event */

struct kafka_groups {
    /* Set before use. */
    const struct model_env *env;
    struct model_scratch scratch;
    void *context;
    /* Answers a JoinGroup or SyncGroup, at once or later. The response is borrowed. */
    void (*respond)(void *context,
                    uint64_t request,
                    enum broker_error error,
                    const struct kafka_group_response *response_or_null);
    bool has_newcomers_first; /* in the order of ids (KP-25) */
    /* private */
    struct arena_array groups; /* by the resource of its name */
    uint32_t member_count;     /* that have ever had an id */
};

/* Unless these return an error, `respond` is called once with the ticket, which is not 0. */
enum broker_error kafka_groups_join(struct kafka_groups *groups,
                                    uint64_t ticket,
                                    const struct kafka_group_request *request);
enum broker_error kafka_groups_sync(struct kafka_groups *groups,
                                    uint64_t ticket,
                                    const struct kafka_group_request *request);

enum broker_error kafka_groups_heartbeat(struct kafka_groups *groups,
                                         const struct kafka_group_request *request);
enum broker_error kafka_groups_leave(struct kafka_groups *groups,
                                     const struct kafka_group_request *request);
enum broker_error kafka_groups_admit_commit(struct kafka_groups *groups,
                                            const struct kafka_group_request *request);

bool kafka_groups_has_members(struct kafka_groups *groups,
                              const struct kafka_group_request *request);

/* Begin a rebalance of the request's group, as if another consumer had joined and left. */
void kafka_groups_rebalance(struct kafka_groups *groups, const struct kafka_group_request *request);

void kafka_groups_event(struct kafka_groups *groups, uint64_t resource);

#endif
