/* The consumer group of a Kafka Connect sink. It takes the place of channels and checkpoints.
 *
 * Each split of the source log is a partition, and a source is a producer that appends to it. The log and
 * the committed offsets outlive every restart. A writer is a task, whose consumer is a member.
 *
 * A rebalance has two phases, as in Kafka's ConsumerCoordinator. Members release partitions: all of them
 * under the eager protocol, and only those that move under the cooperative one. When the last has done so,
 * each gets its new partitions with their committed offsets. A member that crashed, lost contact or took too
 * long is expelled. It can fetch until it learns of that, but its commits are refused.
 *
 * The partitions of several topics are numbered together. Offsets are the positions of the records, which
 * may have gaps.
 *
 * Not modelled: partitions that are added, retention, and the session timeout that passes before the
 * partitions of a crashed member move. */
#ifndef SIM_CORE_ENGINE_GROUP_H
#define SIM_CORE_ENGINE_GROUP_H

#include "sim/core/history/journal.h"
#include "sinks/sink.h"

struct group_settings {
    bool is_cooperative;
    bool resets_to_latest; /* auto.offset.reset */
    nanos linger; /* how long the job stays up after its last commit, for a task that loads later */
    uint32_t poll_records_max; /* max.poll.records */
    nanos poll_interval_max;   /* max.poll.interval.ms */
};

struct group_offset {
    uint32_t partition;
    uint64_t offset;
};

/* Of one partition. An offset beyond the end of the log is reset to the earliest, so `first` can differ
 * from the record at `at`. */
struct group_range {
    struct group_offset at;
    record_id first;
    uint32_t count;
};

enum group_message_kind {
    GROUP_NOTHING = 0,
    GROUP_ASSIGN,  /* these partitions, from these offsets */
    GROUP_REVOKE,  /* these partitions; group_release must follow */
    GROUP_LOSE,    /* all its partitions; group_release must follow */
    GROUP_RECORDS, /* the result of a poll; group_want must follow for more */
    GROUP_PAUSE,   /* the connector is paused through the REST API, and resumed after `duration` */
};

/* The ranges are valid until the next call. */
struct group_message {
    enum group_message_kind kind;
    const struct group_range *ranges;
    uint32_t range_count;
    nanos duration;
};

enum group_commit_result {
    GROUP_COMMITTED = 0,
    GROUP_COMMIT_TIMED_OUT, /* it may have been applied */
    GROUP_COMMIT_FENCED,    /* the sender is no member */
};

struct group_commit_response {
    enum group_commit_result result;
    nanos delay;
};

/* A member is named by the sink_env of its writer. It gets a MORE event whenever it has a message. */

void group_join(const struct sink_env *env, struct group_settings settings);
void group_leave(const struct sink_env *env);
struct group_message group_next(const struct sink_env *env);
void group_release(const struct sink_env *env);

/* Whether the topic has such a partition. The functions below need one that it has. */
bool group_has_partition(const struct sink_env *env, uint64_t partition);

/* The record at an offset; 0 if none has been produced there. */
record_id group_record_at(const struct sink_env *env, struct group_offset at);

/* It polls these partitions from these offsets, and no others. */
void group_want(const struct sink_env *env, const struct group_offset *offsets, uint32_t count);

/* The code of a HOST_SEEK. */
enum group_seek_cause {
    GROUP_SEEK_OF_WORKER = 0,
    GROUP_SEEK_TO_LATEST, /* by auto.offset.reset */
};

void group_seek(const struct sink_env *env, struct group_offset to);

struct group_commit_response
group_commit(const struct sink_env *env, const struct group_offset *offsets, uint32_t count);

/* Note a record in the journal. `kind` is HOST_RECORD when `put` gets it, HOST_ACCEPTED when that has
 * returned, and HOST_SKIPPED when the worker filters it out or tolerates its failure. */
void group_note_record(const struct sink_env *env, record_id record, enum journal_kind kind);
void group_note_dead_letter(const struct sink_env *env, record_id record);

/* Its consumer is inside `poll`; or its thread calls the task, after a pause that does not count. A
 * member that has polled, and then stays away for max.poll.interval.ms, leaves the group. */
void group_note_poll(const struct sink_env *env);
void group_note_call(const struct sink_env *env, nanos pause);

/* How long its thread stands still before a call of `put` or `preCommit`. The pauses grow while calls bring
 * no progress, so that an hour of retries costs a few dozen calls. */
nanos group_pause_before_call(const struct sink_env *env);

enum group_progress {
    GROUP_PROGRESSES = 0,
    GROUP_STALLS, /* faults must end */
    GROUP_STUCK,
};

struct job;
struct world;

/* Whether the world has a job, and that job a group. */
bool group_exists(const struct world *world);

/* `patience` is how long a task may keep a record before it writes it. A job without a group progresses. */
enum group_progress group_judge_progress(struct job *job, nanos patience);

#endif
