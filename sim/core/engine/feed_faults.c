/* The faults that only a worker meets: signals, slow writes and lost responses to pushes. */
#include "sim/core/engine/feed_state.h"

#define FREEZE_LEAST SECONDS(90) /* twice Kafka's default session */
/* A longer limit is meant never to be reached, and each heartbeat until then would be simulated. */
#define LIMIT_OUTLASTED_MAX MINUTES(30)

/* The outcomes of worker.signal. */
enum {
    SIGNAL_NONE = 0,
    SIGNAL_KILL,
    SIGNAL_TERMINATE,
    SIGNAL_KILL_FOR_LONG,
};

/* The outcomes of worker.write. */
enum {
    WRITE_AT_ONCE = 0,
    WRITE_SLOW,
    WRITE_SLOWER,
    WRITE_SLOWEST,
    WRITE_WITH_SIGTERM,
};

/* The outcomes of worker.freeze. */
enum {
    FREEZE_NONE = 0,
    FREEZE_AFTER_WRITE,
    FREEZE_BEFORE_WRITE,
};

struct half *feed_running_or_null(const struct job *job, uint32_t subtask)
{
    struct half *half = subtask < job->subtasks ? job->tasks[subtask].writer : NULL;
    return half != NULL && half->opened && !half->gone && !job->finished && job_is_live(job) &&
                   region_is_whole(half->region, job)
               ? half
               : NULL;
}

void feed_note_fault(const struct half *half, struct journal_entry entry)
{
    struct world *world = half->job->world;
    entry.kind = HOST_INJECTED;
    entry.lane = half->lane;
    entry.attempt = half->attempt;
    fault_lasts_until(world->fault, nanos_add(world_now(world), entry.a));
    job_note(half->job, entry);
}

void feed_offer_signal(struct feed *feed, uint32_t node)
{
    struct job *job = feed->job;
    const lane place = job->world->nodes[node].lane;
    struct half *half =
        feed_running_or_null(job, lane_kind_of(place) == LANE_TASK ? lane_index_of(place) : 0);
    if (feed->plan.habits.job.is_whole_job) {
        if (half != NULL && !feed_is_done(feed)) {
            flink_job_offer_failure(feed, half);
        }
        return;
    }
    const uint32_t signal =
        half == NULL || feed_is_done(feed)
            ? SIGNAL_NONE
            : engine_pick(job, ENGINE_SITE_WORKER_SIGNAL, half->lane, CHOICE_ALL);
    if (signal == SIGNAL_TERMINATE) {
        feed_note_fault(half, (struct journal_entry){.code = FAULT_CRASH, .b = FEED_SIGTERM});
        job_fail_at(half, STOP_CAUSE_RESTART, SINK_REASON_NONE);
    } else if (signal != SIGNAL_NONE) {
        crash_subtask(job, half->node, signal == SIGNAL_KILL ? DOWNTIME_SHORT : DOWNTIME_REQUEST);
    }
}

/* The acknowledgement of a row that is not stored is only a suspected loss. A kill there proves it. */
void feed_offer_proof(struct feed *feed, struct feed_reader suspect)
{
    struct job *job = feed->job;
    const struct half *half = feed_running_or_null(job, lane_index_of(suspect.lane));
    if (half != NULL && half->attempt == suspect.attempt && !feed_is_done(feed) &&
        engine_pick(job, ENGINE_SITE_WORKER_EARLY_ACK, half->lane, CHOICE_ALL) != 0) {
        crash_subtask(job, half->node, DOWNTIME_SHORT);
    }
}

nanos feed_draw_write_delay(const struct sink_env *env, bool must_be_short)
{
    /* They outlast auto.commit.interval.ms, a lease and a grace period, and max.poll.interval.ms. The
     * first is not on the wire, and the longest grows with the worker's own limits. */
    static const nanos delays[] = {0, SECONDS(7), SECONDS(40), MINUTES(6), SECONDS(7)};
    struct half *half = half_of(env);
    if (flink_job_exists(half->job->world)) {
        return flink_job_draw_write_delay(half->job->feed_or_null, half);
    }
    const uint32_t wanted =
        must_be_short ? ~(1u << WRITE_SLOWER | 1u << WRITE_SLOWEST) : CHOICE_ALL;
    const uint32_t outcome = engine_pick(half->job, ENGINE_SITE_WORKER_WRITE, half->lane, wanted);
    struct feed *feed = half->job->feed_or_null;
    nanos delay = delays[outcome];
    if (outcome == WRITE_SLOWEST && feed->seen.hold_max + MINUTES(1) > delay &&
        feed->seen.hold_max <= LIMIT_OUTLASTED_MAX) {
        delay = feed->seen.hold_max + MINUTES(1);
        feed_expect_redelivery(feed, world_now(half->job->world) + delay);
    }
    if (outcome == WRITE_WITH_SIGTERM && !half->closing) {
        feed_note_fault(half, (struct journal_entry){.code = FAULT_CRASH, .b = FEED_SIGTERM});
        feed->to_restart_or_null = half;
    }
    if (delay > 0) {
        feed_note_fault(half, (struct journal_entry){.code = FAULT_LATENCY, .a = delay});
        half->job->world->dirty = true;
    }
    return delay;
}

bool feed_draw_lost_response(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    const bool is_lost =
        engine_pick(half->job, ENGINE_SITE_WORKER_PUSH, half->lane, CHOICE_ALL) != 0;
    if (is_lost) {
        feed_note_fault(half, (struct journal_entry){.code = FAULT_ANSWER_LOST});
    }
    return is_lost;
}

struct feed_freeze feed_draw_freeze(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    const uint32_t outcome =
        half->closing ? FREEZE_NONE
                      : engine_pick(half->job, ENGINE_SITE_WORKER_FREEZE, half->lane, CHOICE_ALL);
    if (outcome == FREEZE_NONE) {
        return (struct feed_freeze){0};
    }
    const nanos session = half->job->feed_or_null->seen.session_timeout;
    const nanos length =
        2 * session > FREEZE_LEAST && session <= LIMIT_OUTLASTED_MAX ? 2 * session : FREEZE_LEAST;
    feed_note_fault(half,
                    (struct journal_entry){.code = FAULT_LATENCY, .a = length, .b = FEED_SIGSTOP});
    /* The run must last until it has written the rows that it still holds. */
    feed_expect_redelivery(half->job->feed_or_null, world_now(half->job->world) + length);
    half->job->world->dirty = true;
    return (struct feed_freeze){length, outcome == FREEZE_BEFORE_WRITE};
}
