#include "sim/engine/feed.h"

#include "sim/engine/engine.h"
#include "sim/judge/oracle_ledger.h"

/* A worker has fallen quiet after its patience, or after this much fruitless work. */
#define PATIENCE_PER_REQUEST   MS(100)
#define PATIENCE_PER_DELIVERY  SECONDS(10) /* of each row; the shortest lease */
#define IDLE_STARTS_MAX        8u
#define BLOCKED_REQUESTS_MAX   300u
#define BLOCKED_STARTS_MAX     2u
#define BLOCKED_REDELIVERY_MAX 16u
/* Once no row waits to be both stored and acknowledged. It outlasts a client's usual deadline. */
#define PATIENCE_AT_END SECONDS(75)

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

struct row {
    bool is_released;
    bool is_stored;
    uint16_t read_by;            /* the last attempt; 0: none */
    struct feed_reader releaser; /* until the next feed_advance */
};

/* What the counters were at the last progress. */
struct progress {
    nanos at;
    uint32_t requests;
    uint32_t starts;
    uint32_t faults;
    uint32_t bad_deliveries;
    uint32_t deliveries;
};

struct feed {
    struct job *job;
    struct feed_source source;
    struct bytes unfed;
    struct row *rows; /* by record - 1 */
    const struct feed_envelope *envelopes_or_null;
    uint32_t next_split;
    uint32_t bursts;
    nanos produce_at;
    nanos wake_at;
    uint32_t effects;
    uint32_t bad_deliveries;
    uint32_t cycles; /* events that have stored a row */
    bool has_releases;
    /* Of the rows that must be stored. */
    uint32_t unreleased;
    uint32_t unstored;
    uint32_t waiting; /* both */
    struct progress progress;
    bool was_down;            /* after the last event */
    uint16_t restarted_after; /* the attempt that was restarted for lack of progress; 0: none */
    struct half *to_restart_or_null; /* after its present step */
    struct feed_outcome outcome;
};

struct feed *feed_create(struct job *job)
{
    struct arena *arena = job->world->arena;
    struct feed *feed = arena_take(arena, sizeof(*feed));
    *feed = (struct feed){
        .job = job,
        .rows = arena_take_zeroed(arena, (job->config->log->record_count + 1) * sizeof(struct row)),
        .produce_at = TIME_NEVER,
        .effects = UINT32_MAX,
    };
    return feed;
}

struct feed *feed_of(const struct world *world)
{
    return group_exists(world) ? ((struct job *)world->fault->moment_context)->feed_or_null : NULL;
}

const struct source_log *feed_log(const struct feed *feed)
{
    return feed->job->config->log;
}

struct feed_reader feed_reader_of(const struct sink_env *env)
{
    return (struct feed_reader){half_of(env)->lane, half_of(env)->attempt};
}

const struct feed_source *feed_source(const struct feed *feed)
{
    return &feed->source;
}

struct bytes feed_unfed_source(const struct feed *feed)
{
    return feed->unfed;
}

void feed_set_envelopes(struct feed *feed, const struct feed_envelope *envelopes)
{
    feed->envelopes_or_null = envelopes;
}

struct feed_envelope feed_envelope_of(const struct feed *feed, record_id record)
{
    const struct bytes key = feed_log(feed)->records[record - 1].record.key;
    return feed->envelopes_or_null != NULL
               ? feed->envelopes_or_null[record - 1]
               : (struct feed_envelope){.has_key = key.size > 0, .key = key};
}

struct feed_outcome feed_outcome(const struct feed *feed)
{
    return feed->outcome;
}

bool feed_is_done(const struct feed *feed)
{
    return feed->outcome.ending != FEED_GOES_ON;
}

static uint32_t faults_of(const struct world *world)
{
    return world->kind_counts[HOST_INJECTED] + world->kind_counts[HOST_HEAL];
}

static void see_progress(struct feed *feed)
{
    const struct world *world = feed->job->world;
    feed->progress = (struct progress){world_now(world),
                                       world->kind_counts[WIRE_ISSUED],
                                       feed->job->attempt,
                                       faults_of(world),
                                       feed->bad_deliveries,
                                       world->kind_counts[HOST_RECORD]};
}

/* --- the source -------------------------------------------------------------------------------- */

bool feed_attach(struct feed *feed, const struct feed_source *source)
{
    if (feed->source.kind != FEED_NONE) {
        if (feed->unfed.size == 0 && !bytes_equal(source->name, feed->source.name)) {
            feed->unfed = job_copy(feed->job, source->name);
        }
        return false;
    }
    feed->source = *source;
    feed->source.name = job_copy(feed->job, source->name);
    feed->produce_at = world_now(feed->job->world);
    return true;
}

static void produce_one(struct feed *feed)
{
    struct job *job = feed->job;
    const struct source_log *log = feed_log(feed);
    uint32_t split = feed->next_split % log->split_count;
    while (job->positions[split] == log->split_starts[split + 1] - log->split_starts[split]) {
        split = (split + 1) % log->split_count;
    }
    const uint32_t index = log->split_starts[split] + (uint32_t)job->positions[split]++;
    feed->next_split = split + 1;
    if (--job->emitted_left == job->faults_start) {
        job->world->choice->faults_held = false;
    }
    feed->source.produce(feed->source.context, index + 1, &log->records[index].record);
}

/* Rows keep arriving while the worker is down. */
static void produce(struct feed *feed)
{
    struct job *job = feed->job;
    const struct job_config *config = job->config;
    const nanos now = world_now(job->world);
    if (now < feed->produce_at) {
        return;
    }
    feed->produce_at = delay_input(job);
    if (now < feed->produce_at) {
        return;
    }
    for (uint32_t i = 0; i < config->record_burst && job->emitted_left > 0; i++) {
        produce_one(feed);
    }
    const bool is_idle = config->idle > 0 && ++feed->bursts % config->idle_every == 0;
    feed->produce_at = job->emitted_left == 0
                           ? TIME_NEVER
                           : now + config->record_interval + (is_idle ? config->idle : 0);
    see_progress(feed);
}

static struct row *row_of(const struct feed *feed, record_id record)
{
    CHECK(record >= 1);
    CHECK(record <= feed_log(feed)->record_count);
    return &feed->rows[record - 1];
}

void feed_deliver(struct feed *feed, struct feed_reader reader, record_id record)
{
    struct row *row = row_of(feed, record);
    job_note(
        feed->job,
        (struct journal_entry){
            .kind = HOST_RECORD, .lane = reader.lane, .attempt = reader.attempt, .record = record});
    feed->bad_deliveries += (feed_log(feed)->records[record - 1].traits & ~RECORD_SKIPPED) != 0;
    if (row->read_by == 0) {
        see_progress(feed);
    }
    row->read_by = reader.attempt;
    delay_reach(feed->job, DELAY_AT_BARRIER, feed->cycles + 1);
}

void feed_release(struct feed *feed,
                  struct feed_reader reader,
                  record_id record,
                  enum feed_release how)
{
    struct row *row = row_of(feed, record);
    if (row->is_released) {
        return;
    }
    row->is_released = true;
    row->releaser = how != FEED_RESET_TO_LATEST ? reader : (struct feed_reader){0};
    feed->has_releases = true;
    feed->job->world->dirty = true;
    job_note(feed->job,
             (struct journal_entry){.kind = HOST_ACKNOWLEDGED,
                                    .code = (uint8_t)how,
                                    .lane = reader.lane,
                                    .attempt = reader.attempt,
                                    .record = record,
                                    .a = row->is_stored});
    see_progress(feed);
    delay_reach(feed->job, DELAY_BEFORE_COMMIT, feed->cycles);
}

/* --- signals and slow writes ------------------------------------------------------------------- */

static struct half *running_or_null(const struct job *job, uint32_t subtask)
{
    struct half *half = subtask < job->subtasks ? job->tasks[subtask].writer : NULL;
    return half != NULL && half->opened && !half->gone && !job->finished && job_is_live(job) &&
                   region_is_whole(half->region, job)
               ? half
               : NULL;
}

static void note_fault(const struct half *half, struct journal_entry entry)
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
        running_or_null(job, lane_kind_of(place) == LANE_TASK ? lane_index_of(place) : 0);
    const uint32_t signal =
        half == NULL || feed_is_done(feed)
            ? SIGNAL_NONE
            : engine_pick(job, ENGINE_SITE_WORKER_SIGNAL, half->lane, CHOICE_ALL);
    if (signal == SIGNAL_TERMINATE) {
        note_fault(half, (struct journal_entry){.code = FAULT_CRASH, .b = FEED_SIGTERM});
        job_fail_at(half, STOP_CAUSE_RESTART, SINK_REASON_NONE);
    } else if (signal != SIGNAL_NONE) {
        crash_subtask(job, half->node, signal == SIGNAL_KILL ? DOWNTIME_SHORT : DOWNTIME_REQUEST);
    }
}

/* The acknowledgement of a row that is not stored is only a suspected loss. A kill there proves it. */
static void offer_proof(struct feed *feed, struct feed_reader suspect)
{
    struct job *job = feed->job;
    const struct half *half = running_or_null(job, lane_index_of(suspect.lane));
    if (half != NULL && half->attempt == suspect.attempt &&
        engine_pick(job, ENGINE_SITE_WORKER_EARLY_ACK, half->lane, CHOICE_ALL) != 0) {
        crash_subtask(job, half->node, DOWNTIME_SHORT);
    }
}

nanos feed_draw_write_delay(const struct sink_env *env, bool must_be_short)
{
    /* They outlast auto.commit.interval.ms, a lease and a grace period, and max.poll.interval.ms. */
    static const nanos delays[] = {0, SECONDS(7), SECONDS(40), MINUTES(6), SECONDS(7)};
    struct half *half = half_of(env);
    const uint32_t wanted =
        must_be_short ? ~(1u << WRITE_SLOWER | 1u << WRITE_SLOWEST) : CHOICE_ALL;
    const uint32_t outcome = engine_pick(half->job, ENGINE_SITE_WORKER_WRITE, half->lane, wanted);
    const nanos delay = delays[outcome];
    if (outcome == WRITE_WITH_SIGTERM && !half->closing) {
        note_fault(half, (struct journal_entry){.code = FAULT_CRASH, .b = FEED_SIGTERM});
        half->job->feed_or_null->to_restart_or_null = half;
    }
    if (delay > 0) {
        note_fault(half, (struct journal_entry){.code = FAULT_LATENCY, .a = delay});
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
        note_fault(half, (struct journal_entry){.code = FAULT_ANSWER_LOST});
    }
    return is_lost;
}

void feed_note_exit(const struct sink_env *env)
{
    half_of(env)->job->feed_or_null->to_restart_or_null = half_of(env);
}

/* --- progress ---------------------------------------------------------------------------------- */

static uint32_t effects_of(const struct world *world)
{
    const uint32_t *counts = world->kind_counts;
    return counts[WORLD_CREATED] + counts[WORLD_REPLACED] + counts[WORLD_VISIBLE] +
           counts[WORLD_SECONDARY];
}

/* Returns who has just released a row that is not stored; its attempt is 0 if nobody has. */
static struct feed_reader count_rows(struct feed *feed, const struct ledger *ledger)
{
    struct feed_reader suspect = {0};
    feed->unreleased = feed->unstored = feed->waiting = 0;
    for (record_id id = 1; id <= feed_log(feed)->record_count; id++) {
        struct row *row = row_of(feed, id);
        if (feed_log(feed)->records[id - 1].is_optional) {
            continue;
        }
        row->is_stored |= ledger_effects(ledger, id) + ledger_kin(ledger, id)->dead_letters > 0;
        if (row->releaser.attempt != 0 && !row->is_stored) {
            suspect = row->releaser;
        }
        row->releaser.attempt = 0;
        feed->unreleased += !row->is_released;
        feed->unstored += !row->is_stored;
        feed->waiting += !row->is_released && !row->is_stored;
    }
    return suspect;
}

static void follow_rows(struct feed *feed, const struct ledger *ledger)
{
    if (!feed->has_releases && feed->effects == effects_of(feed->job->world)) {
        return;
    }
    const uint32_t unstored = feed->unstored;
    feed->has_releases = false;
    feed->effects = effects_of(feed->job->world);
    const struct feed_reader suspect = count_rows(feed, ledger);
    if (feed->unstored < unstored) {
        feed->outcome.needed_restart |= feed->restarted_after != 0;
        see_progress(feed);
        delay_reach(feed->job, DELAY_BEFORE_CHECKPOINT, ++feed->cycles);
        if (feed->job->delay.is_crash_due) {
            (void)job_advance_delay(feed->job);
        }
    }
    if (suspect.attempt != 0) {
        offer_proof(feed, suspect);
    }
}

static nanos quiet_at(const struct feed *feed, nanos patience)
{
    const struct job *job = feed->job;
    const bool has_bad = feed->bad_deliveries > 0;
    const uint32_t requests = job->world->kind_counts[WIRE_ISSUED] - feed->progress.requests;
    const uint32_t deliveries = job->world->kind_counts[HOST_RECORD] - feed->progress.deliveries;
    const bool is_fruitless =
        deliveries > feed_log(feed)->record_count * (1 + patience / PATIENCE_PER_DELIVERY) ||
        requests > BLOCKED_REQUESTS_MAX + (has_bad ? 0 : patience / PATIENCE_PER_REQUEST) ||
        job->attempt - feed->progress.starts >= (has_bad ? BLOCKED_STARTS_MAX : IDLE_STARTS_MAX) ||
        feed->bad_deliveries - feed->progress.bad_deliveries > BLOCKED_REDELIVERY_MAX;
    const nanos fault_end = job->world->fault->last_at;
    const nanos since = feed->progress.at > fault_end ? feed->progress.at : fault_end;
    const bool is_at_end =
        feed->waiting == 0 && (feed->cycles > 0 || job->attempt > 1) && patience > PATIENCE_AT_END;
    return is_fruitless ? since : nanos_add(since, is_at_end ? PATIENCE_AT_END : patience);
}

static bool has_read_since_restart(const struct feed *feed)
{
    for (uint32_t i = 0; i < feed_log(feed)->record_count; i++) {
        if (feed->rows[i].read_by > feed->restarted_after) {
            return true;
        }
    }
    return false;
}

/* FEED_GOES_ON if a restart must show whether the waiting rows are safe. */
static enum feed_ending ending_when_quiet(const struct feed *feed)
{
    if (feed->source.kind == FEED_NONE) {
        return feed->restarted_after == 0 ? FEED_GOES_ON : FEED_STUCK;
    }
    if (feed->waiting == 0) {
        return feed->unreleased == 0 ? FEED_ALL_RELEASED : FEED_LEFT_UNACKNOWLEDGED;
    }
    if (feed->bad_deliveries > 0) {
        return FEED_BLOCKED;
    }
    if (feed->restarted_after == 0) {
        return FEED_GOES_ON;
    }
    return has_read_since_restart(feed) ? FEED_LEFT_WAITING : FEED_STUCK;
}

static void wake_by(struct feed *feed, nanos due)
{
    struct job *job = feed->job;
    if (due < feed->wake_at || feed->wake_at <= world_now(job->world)) {
        feed->wake_at = due;
        (void)job_schedule(job, job->coordinator_node, ENGINE_GROUP, due, 0, 0);
    }
}

static enum group_progress judge_quiet(struct feed *feed, nanos patience)
{
    struct job *job = feed->job;
    const nanos now = world_now(job->world);
    const bool is_settled = job->emitted_left == 0 && feed->unreleased + feed->unstored == 0;
    if (!is_settled && now < quiet_at(feed, patience)) {
        wake_by(feed, quiet_at(feed, patience));
        return GROUP_PROGRESSES;
    }
    feed->outcome.ending = ending_when_quiet(feed);
    if (feed->outcome.ending == FEED_GOES_ON) {
        feed->restarted_after = job->attempt;
        job_fail(job, STOP_CAUSE_RESTART, SINK_REASON_NONE);
        see_progress(feed);
    }
    wake_by(feed, now);
    return feed->outcome.ending == FEED_STUCK ? GROUP_STUCK : GROUP_STALLS;
}

enum group_progress feed_advance(struct feed *feed, const struct ledger *ledger, nanos patience)
{
    struct job *job = feed->job;
    if (feed->to_restart_or_null != NULL && !half_is_orphan(feed->to_restart_or_null) &&
        !job->finished) {
        job_fail_at(feed->to_restart_or_null, STOP_CAUSE_RESTART, SINK_REASON_NONE);
    }
    feed->to_restart_or_null = NULL;
    if (feed_is_done(feed) || job->attempt == 0 || job->failed) {
        return GROUP_PROGRESSES;
    }
    produce(feed);
    follow_rows(feed, ledger);
    if (faults_of(job->world) != feed->progress.faults) {
        see_progress(feed);
    }
    /* The time between two attempts is not the worker's. */
    bool is_down = false;
    for (uint32_t i = 0; i < job->subtasks; i++) {
        is_down |= running_or_null(job, i) == NULL;
    }
    if (is_down || feed->was_down) {
        feed->progress.at = world_now(job->world);
    }
    feed->was_down = is_down;
    if (feed->produce_at != TIME_NEVER) {
        wake_by(feed, feed->produce_at);
        return GROUP_PROGRESSES;
    }
    return judge_quiet(feed, patience);
}
