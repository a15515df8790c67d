#include "sim/core/engine/group.h"

#include "sim/core/engine/engine.h"
#include "sim/core/outputs.h"

#define ZOMBIE_RECORDS_MAX 16u
#define UNAWARE_FOR        SECONDS(3) /* heartbeat.interval.ms */
#define PAUSED_FOR         SECONDS(2)
#define COMMIT_LATE_BY     SECONDS(6) /* beyond offset.flush.timeout.ms */
#define CALLS_UNPAUSED     8u
#define CALLS_STALLED      24u
#define CALL_PAUSE_FIRST   MS(50)
#define CALL_PAUSE_MAX     MINUTES(4) /* below max.poll.interval.ms */
#define STUCK_AFTER        HOURS(1)

/* The outcomes of the group's sites. */
enum {
    POLL_ALL = 0,
    POLL_ONE_RECORD,
    POLL_ONE_PARTITION
};
enum {
    MEMBER_STAYS = 0,
    MEMBER_GIVES_ONE,
    MEMBER_REBALANCED,
    MEMBER_EXPELLED,
    MEMBER_UNAWARE,
    MEMBER_PAUSED
};
enum {
    COMMIT_OK = 0,
    COMMIT_LATE,
    COMMIT_FAILED,
    COMMIT_RESPONSE_LOST
};

/* What a member knows of a partition. */
struct share {
    bool is_leaving;
    bool is_wanted;
    uint64_t position;
};

struct member {
    struct member *next;
    struct half *half;
    struct group_settings settings;
    struct share *shares; /* by partition */
    bool is_expelled;
    bool is_releasing; /* it was told to, and has not answered */
    bool awaits_assignment;
    bool is_to_pause;
    nanos learns_at;  /* of being expelled */
    nanos release_by; /* or it is expelled */
    nanos poll_by;    /* likewise; TIME_NEVER inside a poll, and 0 before the first */
    nanos watched_at; /* when an event looks at that */
    uint32_t zombie_records;
    uint32_t idle_calls;   /* since the group's last progress */
    uint32_t rows_at_call; /* that tasks had accepted before its last call */
};

struct partition {
    struct member *owner_or_null;
    struct member *target_or_null;
    bool has_committed;
    uint64_t committed; /* an offset; the next two count records */
    uint64_t reached;   /* the highest that was committed, or that a task has sought */
    uint64_t fetched;
    uint32_t moves; /* how many members further on its target is */
};

struct group {
    struct job *job;
    struct member *members; /* in the order of joining */
    struct partition *partitions;
    uint32_t partition_count;
    struct group_range *ranges;
    bool *is_skipped; /* by record - 1 */
    uint32_t last_moved;
    bool has_commits;
    bool keeps_own_offsets;
    bool has_seen_heal;
    nanos progress_at;
    nanos linger;
    nanos lingers_until;
};

struct group *group_create(struct job *job)
{
    struct arena *arena = job->world->arena;
    const struct source_log *log = job->config->log;
    struct group *group = arena_take(arena, sizeof(*group));
    *group = (struct group){
        .job = job,
        .partitions = arena_take_zeroed(arena, log->split_count * sizeof(struct partition)),
        .partition_count = log->split_count,
        .ranges = arena_take(arena, log->split_count * sizeof(struct group_range)),
        .is_skipped = arena_take_zeroed(arena, log->record_count + (size_t)1),
    };
    return group;
}

bool group_exists(const struct world *world)
{
    const struct fault *fault = world->fault;
    return fault != NULL && fault->moment_or_null == moment_now &&
           ((const struct job *)fault->moment_context)->group_or_null != NULL;
}

static struct group *group_of(const struct sink_env *env)
{
    return half_of(env)->job->group_or_null;
}

static struct member *member_of(const struct sink_env *env)
{
    struct member *member = group_of(env)->members;
    while (member != NULL && member->half != half_of(env)) {
        member = member->next;
    }
    return member;
}

static void note(const struct half *half, struct journal_entry entry)
{
    entry.lane = half->lane;
    entry.attempt = half->attempt;
    job_note(half->job, entry);
}

static void wake_at(const struct group *group, nanos due)
{
    (void)job_schedule(group->job, group->job->coordinator_node, ENGINE_GROUP, due, 0, 0);
}

static void linger(struct group *group)
{
    if (group->linger > 0) {
        group->lingers_until = nanos_add(world_now(group->job->world), group->linger);
        wake_at(group, group->lingers_until);
    }
}

static void see_progress(struct group *group)
{
    linger(group);
    group->progress_at = world_now(group->job->world);
    for (struct member *member = group->members; member != NULL; member = member->next) {
        member->idle_calls = 0;
    }
}

/* The offset after so many records of a partition. */
static uint64_t offset_after(const struct group *group, uint32_t partition, uint64_t count)
{
    const struct source_log *log = group->job->config->log;
    return count == 0 ? log->first_position
                      : log->records[log->split_starts[partition] + count - 1].record.position + 1;
}

static uint64_t end_offset(const struct group *group, uint32_t partition)
{
    return offset_after(group, partition, group->job->positions[partition]);
}

/* How many records lie before an offset. One that is out of range counts as the earliest. */
static uint64_t index_of(const struct group *group, struct group_offset at)
{
    uint64_t low = 0;
    uint64_t high =
        at.offset > end_offset(group, at.partition) ? 0 : group->job->positions[at.partition];
    while (low < high) {
        const uint64_t middle = (low + high + 1) / 2;
        if (offset_after(group, at.partition, middle) <= at.offset) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    return low;
}

/* --- membership -------------------------------------------------------------------------------- */

static void choose_targets(struct group *group)
{
    uint32_t count = 0;
    for (const struct member *member = group->members; member != NULL; member = member->next) {
        count += member->is_expelled ? 0u : 1u;
    }
    for (uint32_t i = 0; i < group->partition_count; i++) {
        struct member *target = count == 0 ? NULL : group->members;
        uint32_t skipped = count == 0 ? 0 : (i + group->partitions[i].moves) % count;
        for (; target != NULL && (target->is_expelled || skipped > 0); target = target->next) {
            skipped -= target->is_expelled ? 0u : 1u;
        }
        group->partitions[i].target_or_null = target;
    }
}

static void rebalance(struct group *group)
{
    choose_targets(group);
    for (struct member *member = group->members; member != NULL; member = member->next) {
        member->awaits_assignment = !member->is_expelled;
    }
}

static bool must_release(const struct group *group, const struct member *member, uint32_t index)
{
    const struct partition *partition = &group->partitions[index];
    return partition->owner_or_null == member && member->awaits_assignment &&
           (partition->target_or_null != member || !member->settings.is_cooperative);
}

static void take_partitions_from(struct group *group, const struct member *member)
{
    for (uint32_t i = 0; i < group->partition_count; i++) {
        if (group->partitions[i].owner_or_null == member) {
            group->partitions[i].owner_or_null = NULL;
        }
    }
}

static void expel(struct group *group, struct member *member, nanos unaware_for)
{
    note(member->half, (struct journal_entry){.kind = HOST_EXPELLED});
    member->is_expelled = true;
    member->learns_at = nanos_add(world_now(group->job->world), unaware_for);
    if (unaware_for > 0 && unaware_for != TIME_NEVER) {
        wake_at(group, member->learns_at);
    }
    take_partitions_from(group, member);
    rebalance(group);
}

static void remove_member(struct group *group, const struct member *member)
{
    struct member **place = &group->members;
    while (*place != member) {
        place = &(*place)->next;
    }
    *place = member->next;
    if (!member->is_expelled) {
        take_partitions_from(group, member);
        rebalance(group);
    }
}

void group_join(const struct sink_env *env, struct group_settings settings)
{
    struct group *group = group_of(env);
    struct arena *arena = group->job->world->arena;
    struct member **place = &group->members;
    while (*place != NULL) {
        place = &(*place)->next;
    }
    *place = arena_take(arena, sizeof(**place));
    **place = (struct member){
        .half = half_of(env),
        .settings = settings,
        .shares = arena_take_zeroed(arena, group->partition_count * sizeof(struct share)),
    };
    group->linger = settings.linger;
    linger(group);
    rebalance(group);
}

void group_leave(const struct sink_env *env)
{
    const struct member *member = member_of(env);
    if (member != NULL) {
        remove_member(group_of(env), member);
    }
}

void group_release(const struct sink_env *env)
{
    struct group *group = group_of(env);
    struct member *member = member_of(env);
    if (member == NULL) {
        return;
    }
    bool had_lost = true;
    for (uint32_t i = 0; i < group->partition_count; i++) {
        had_lost &= !member->shares[i].is_leaving;
        if (member->shares[i].is_leaving && group->partitions[i].owner_or_null == member) {
            group->partitions[i].owner_or_null = NULL;
        }
        member->shares[i] = (struct share){0};
    }
    member->is_releasing = false;
    member->poll_by = member->poll_by == 0 ? 0 : TIME_NEVER; /* listeners run inside a poll */
    if (had_lost && !member->half->zombie) {
        member->is_expelled = false;
        rebalance(group);
    }
}

/* --- messages ---------------------------------------------------------------------------------- */

static uint32_t count_to_release(const struct group *group, const struct member *member)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < group->partition_count; i++) {
        count += must_release(group, member, i) ? 1u : 0u;
    }
    return count;
}

static bool is_first_phase(const struct group *group)
{
    for (const struct member *member = group->members; member != NULL; member = member->next) {
        if (!member->is_expelled && (member->is_releasing || count_to_release(group, member) > 0)) {
            return true;
        }
    }
    return false;
}

/* Where a fetch from the member's position begins. */
static uint64_t fetch_start(const struct group *group, const struct member *member, uint32_t index)
{
    return index_of(group, (struct group_offset){index, member->shares[index].position});
}

static uint32_t available(const struct group *group, const struct member *member, uint32_t index)
{
    return member->shares[index].is_wanted
               ? (uint32_t)(group->job->positions[index] - fetch_start(group, member, index))
               : 0;
}

/* A zombie has only what its consumer had buffered. */
static uint32_t poll_room(const struct group *group, const struct member *member)
{
    const uint32_t room = member->settings.poll_records_max;
    const uint32_t buffered =
        group->job->config->zombie_input ? ZOMBIE_RECORDS_MAX - member->zombie_records : 0;
    return member->half->zombie && buffered < room ? buffered : room;
}

static uint32_t available_in_all(const struct group *group, const struct member *member)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < group->partition_count; i++) {
        count += available(group, member, i);
    }
    return count < poll_room(group, member) ? count : poll_room(group, member);
}

static enum group_message_kind next_kind(const struct group *group, const struct member *member)
{
    if (member->half->closing || member->half->failed || member->is_releasing) {
        return GROUP_NOTHING;
    }
    if (member->is_to_pause) {
        return GROUP_PAUSE;
    }
    if (member->is_expelled && !member->half->zombie &&
        world_now(group->job->world) >= member->learns_at) {
        return GROUP_LOSE;
    }
    if (member->awaits_assignment && count_to_release(group, member) > 0) {
        return GROUP_REVOKE;
    }
    if (member->awaits_assignment && !is_first_phase(group)) {
        return GROUP_ASSIGN;
    }
    return available_in_all(group, member) > 0 ? GROUP_RECORDS : GROUP_NOTHING;
}

static uint32_t revoke(struct group *group, struct member *member)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < group->partition_count; i++) {
        if (must_release(group, member, i)) {
            member->shares[i].is_leaving = true;
            group->ranges[count++] = (struct group_range){.at.partition = i};
        }
    }
    member->is_releasing = true;
    member->release_by =
        nanos_add(world_now(group->job->world), member->settings.poll_interval_max);
    wake_at(group, member->release_by);
    return count;
}

/* Records that come before the connector first reads a partition are not meant for it under "latest".
 * So that setting skips records here only if a partition is assigned again before its first commit. */
static struct group_offset
first_offset(struct group *group, const struct member *member, uint32_t index)
{
    struct partition *partition = &group->partitions[index];
    struct group_offset at = {
        index, partition->has_committed ? partition->committed : offset_after(group, index, 0)};
    if (member->settings.resets_to_latest && !partition->has_committed && partition->fetched > 0) {
        at.offset = end_offset(group, index);
        partition->reached = group->job->positions[index];
        note(member->half,
             (struct journal_entry){
                 .kind = HOST_SEEK, .code = GROUP_SEEK_TO_LATEST, .a = index, .b = at.offset});
        see_progress(group);
    }
    return at;
}

static uint32_t assign(struct group *group, struct member *member)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < group->partition_count; i++) {
        struct partition *partition = &group->partitions[i];
        if (partition->target_or_null == member && partition->owner_or_null == NULL) {
            partition->owner_or_null = member;
            group->ranges[count++] = (struct group_range){.at = first_offset(group, member, i)};
        }
    }
    member->awaits_assignment = false;
    return count;
}

static void forget_wants(const struct group *group, struct member *member)
{
    for (uint32_t i = 0; i < group->partition_count; i++) {
        member->shares[i].is_wanted = false;
    }
}

static void move_one(struct group *group, const struct member *member)
{
    for (uint32_t i = 1; i <= group->partition_count; i++) {
        const uint32_t index = (group->last_moved + i) % group->partition_count;
        if (group->partitions[index].owner_or_null == member) {
            group->partitions[index].moves++;
            group->last_moved = index;
            return;
        }
    }
}

static void disturb(struct group *group, struct member *member)
{
    if (member->is_expelled || !region_is_whole(member->half->region, group->job)) {
        return;
    }
    const uint32_t outcome =
        engine_pick(group->job, ENGINE_SITE_GROUP_MEMBER, member->half->lane, CHOICE_ALL);
    if (outcome == MEMBER_GIVES_ONE) {
        move_one(group, member);
        rebalance(group);
    } else if (outcome == MEMBER_REBALANCED) {
        for (uint32_t i = 0; i < group->partition_count; i++) {
            group->partitions[i].moves++;
        }
        rebalance(group);
    } else if (outcome == MEMBER_EXPELLED || outcome == MEMBER_UNAWARE) {
        expel(group, member, outcome == MEMBER_UNAWARE ? UNAWARE_FOR : 0);
    }
    member->is_to_pause |= outcome == MEMBER_PAUSED;
}

static uint32_t fetch(struct group *group, struct member *member)
{
    uint32_t room = available_in_all(group, member);
    const uint32_t size =
        room > 1 ? engine_pick(group->job, ENGINE_SITE_GROUP_POLL, member->half->lane, CHOICE_ALL)
                 : POLL_ALL;
    room = size == POLL_ONE_RECORD ? 1 : room;
    uint32_t count = 0;
    for (uint32_t i = 0; i < group->partition_count && room > 0; i++) {
        const uint32_t there = available(group, member, i);
        const uint32_t taken = there < room ? there : room;
        const uint64_t start = fetch_start(group, member, i);
        if (taken == 0) {
            continue;
        }
        group->ranges[count] = (struct group_range){
            .at = {i, member->shares[i].position},
            .first = group->job->config->log->split_starts[i] + (uint32_t)start + 1,
            .count = taken};
        count++;
        room = size == POLL_ONE_PARTITION ? 0 : room - taken;
        member->zombie_records += member->half->zombie ? taken : 0;
        if (start + taken > group->partitions[i].fetched) {
            group->partitions[i].fetched = start + taken;
            see_progress(group);
        }
    }
    forget_wants(group, member);
    disturb(group, member);
    return count;
}

struct group_message group_next(const struct sink_env *env)
{
    struct group *group = group_of(env);
    struct member *member = member_of(env);
    struct group_message message = {
        .kind = member == NULL ? GROUP_NOTHING : next_kind(group, member), .ranges = group->ranges};
    switch (message.kind) {
    case GROUP_NOTHING:
        return message;
    case GROUP_ASSIGN:
        message.range_count = assign(group, member);
        return message;
    case GROUP_REVOKE:
        message.range_count = revoke(group, member);
        return message;
    case GROUP_LOSE:
        member->is_releasing = true;
        return message;
    case GROUP_RECORDS:
        message.range_count = fetch(group, member);
        return message;
    case GROUP_PAUSE:
        member->is_to_pause = false;
        message.duration = PAUSED_FOR;
        return message;
    }
    UNREACHABLE();
}

void group_note_poll(const struct sink_env *env)
{
    struct member *member = member_of(env);
    if (member != NULL) {
        member->poll_by = TIME_NEVER;
    }
}

void group_note_call(const struct sink_env *env, nanos pause)
{
    struct member *member = member_of(env);
    if (member == NULL || member->poll_by == 0) {
        return;
    }
    if (member->poll_by == TIME_NEVER) {
        member->poll_by =
            nanos_add(world_now(member->half->job->world), member->settings.poll_interval_max);
    }
    member->poll_by = nanos_add(member->poll_by, pause);
}

/* At most one event waits for each member, however often it polls. */
static bool has_missed_poll(const struct group *group, struct member *member, nanos now)
{
    if (member->poll_by == 0 || member->poll_by == TIME_NEVER || member->half->closing) {
        return false;
    }
    if (now < member->poll_by && now >= member->watched_at) {
        member->watched_at = member->poll_by;
        wake_at(group, member->poll_by);
    }
    return now >= member->poll_by;
}

void group_update(struct group *group)
{
    const nanos now = world_now(group->job->world);
    for (struct member *member = group->members; member != NULL; member = member->next) {
        const bool is_late = (member->is_releasing && now >= member->release_by) ||
                             has_missed_poll(group, member, now);
        if (member->half->gone) {
            remove_member(group, member);
        } else if (!member->is_expelled && (member->half->zombie || is_late)) {
            expel(group, member, 0);
        }
    }
    for (const struct member *member = group->members; member != NULL; member = member->next) {
        if (next_kind(group, member) != GROUP_NOTHING) {
            (void)host_wake(&member->half->env, now);
        }
    }
}

/* --- offsets and records ----------------------------------------------------------------------- */

bool group_has_partition(const struct sink_env *env, uint64_t partition)
{
    return partition < group_of(env)->partition_count;
}

record_id group_record_at(const struct sink_env *env, struct group_offset at)
{
    const struct job *job = half_of(env)->job;
    const uint64_t index = index_of(group_of(env), at);
    return index < job->positions[at.partition] &&
                   offset_after(group_of(env), at.partition, index + 1) == at.offset + 1
               ? job->config->log->split_starts[at.partition] + (uint32_t)index + 1
               : 0;
}

void group_want(const struct sink_env *env, const struct group_offset *offsets, uint32_t count)
{
    struct member *member = member_of(env);
    if (member == NULL) {
        return;
    }
    forget_wants(group_of(env), member);
    for (uint32_t i = 0; i < count; i++) {
        member->shares[offsets[i].partition].is_wanted = true;
        member->shares[offsets[i].partition].position = offsets[i].offset;
    }
}

static void reach(struct group *group, struct group_offset at)
{
    struct partition *partition = &group->partitions[at.partition];
    if (index_of(group, at) > partition->reached) {
        partition->reached = index_of(group, at);
        see_progress(group);
    }
}

void group_seek(const struct sink_env *env, struct group_offset to)
{
    note(half_of(env),
         (struct journal_entry){.kind = HOST_SEEK, .a = to.partition, .b = to.offset});
    reach(group_of(env), to);
}

static void note_request(const struct group *group, const struct half *half, struct group_offset at)
{
    const uint32_t index = (uint32_t)index_of(group, at);
    const uint32_t start = group->job->config->log->split_starts[at.partition];
    note(half,
         (struct journal_entry){.kind = HOST_OFFSET_COMMIT,
                                .record = index == 0 ? 0 : start + index,
                                .a = at.partition,
                                .b = at.offset});
}

struct group_commit_response
group_commit(const struct sink_env *env, const struct group_offset *offsets, uint32_t count)
{
    struct group *group = group_of(env);
    struct job *job = group->job;
    struct member *member = member_of(env);
    for (uint32_t i = 0; i < count; i++) {
        note_request(group, half_of(env), offsets[i]);
    }
    group->has_commits = true;
    job->world->dirty = true;
    if (member == NULL || member->is_expelled) {
        note(half_of(env), (struct journal_entry){.kind = HOST_OFFSETS_REFUSED});
        return (struct group_commit_response){.result = GROUP_COMMIT_FENCED};
    }
    const uint32_t fate =
        engine_pick(job, ENGINE_SITE_GROUP_COMMIT, member->half->lane, CHOICE_ALL);
    if (fate == COMMIT_FAILED || delay_fails_offset_commit(job)) {
        note(member->half, (struct journal_entry){.kind = HOST_OFFSETS_REFUSED});
        return (struct group_commit_response){.result = GROUP_COMMIT_TIMED_OUT};
    }
    for (uint32_t i = 0; i < count; i++) {
        struct partition *partition = &group->partitions[offsets[i].partition];
        partition->has_committed = true;
        partition->committed =
            index_of(group, offsets[i]) == 0 ? job->config->log->first_position : offsets[i].offset;
        reach(group, offsets[i]);
    }
    if (!half_is_orphan(member->half)) {
        job->last_completed_at = world_now(job->world);
    }
    disturb(group, member);
    return (struct group_commit_response){
        .result = fate == COMMIT_RESPONSE_LOST ? GROUP_COMMIT_TIMED_OUT : GROUP_COMMITTED,
        .delay = fate == COMMIT_LATE ? COMMIT_LATE_BY : 0};
}

void group_note_record(const struct sink_env *env, record_id record, enum journal_kind kind)
{
    const struct half *half = half_of(env);
    if (kind == HOST_SKIPPED) {
        group_of(env)->is_skipped[record - 1] = true;
    }
    if (kind != HOST_ACCEPTED) {
        const uint8_t handed = half->zombie ? HOST_ZOMBIE_RECORD : HOST_RECORD;
        note(half, (struct journal_entry){.kind = handed, .record = record});
    }
    if (kind != HOST_RECORD) {
        note(half, (struct journal_entry){.kind = (uint8_t)kind, .record = record});
    }
}

void group_note_dead_letter(const struct sink_env *env, record_id record)
{
    struct world *world = half_of(env)->job->world;
    const uint32_t topic = world_resource(world, BYTES_LITERAL("the dead-letter topic"));
    note(half_of(env),
         (struct journal_entry){.kind = WORLD_SECONDARY,
                                .code = SECONDARY_DEAD_LETTER,
                                .record = record,
                                .resource = topic});
}

/* --- progress ---------------------------------------------------------------------------------- */

/* An experiment on memory counts rows that are read again too. Pauses between those would use up its
 * outage. */
static bool feeds_experiment(struct member *member)
{
    const struct job *job = member->half->job;
    const uint32_t before = member->rows_at_call;
    member->rows_at_call = job->world->kind_counts[HOST_ACCEPTED];
    return job->config->memory_trial != 0 && member->rows_at_call > before &&
           before < job->config->log->record_count;
}

nanos group_pause_before_call(const struct sink_env *env)
{
    struct member *member = member_of(env);
    if (member == NULL || member->half->closing || feeds_experiment(member) ||
        ++member->idle_calls <= CALLS_UNPAUSED) {
        return 0;
    }
    const uint32_t calls = member->idle_calls < CALLS_STALLED ? member->idle_calls : CALLS_STALLED;
    const nanos pause = CALL_PAUSE_FIRST << (calls - CALLS_UNPAUSED);
    return pause < CALL_PAUSE_MAX ? pause : CALL_PAUSE_MAX;
}

/* A task that tracks its own offsets never commits the records at the end that it was not given. */
static bool is_consumed(const struct group *group, uint32_t index)
{
    const uint32_t *starts = &group->job->config->log->split_starts[index];
    const struct partition *partition = &group->partitions[index];
    uint32_t end = starts[1];
    while (end > starts[0] && group->is_skipped[end - 1]) {
        end--;
    }
    return (group->keeps_own_offsets ? partition->fetched : partition->reached) >= end - starts[0];
}

static bool is_all_consumed(const struct group *group)
{
    for (uint32_t i = 0; i < group->partition_count; i++) {
        if (!is_consumed(group, i)) {
            return false;
        }
    }
    return true;
}

bool group_is_done(const struct group *group)
{
    const bool has_lingered =
        group->linger == 0 ||
        (group->has_seen_heal && world_now(group->job->world) >= group->lingers_until);
    return has_lingered && is_all_consumed(group);
}

enum group_progress group_judge_progress(struct job *job, nanos patience)
{
    struct group *group = job->group_or_null;
    if (group == NULL || job->emitted_left > 0 || job->finished) {
        return GROUP_PROGRESSES;
    }
    if (job->healed && !group->has_seen_heal) {
        group->has_seen_heal = true;
        see_progress(group);
    }
    const struct member *member = group->members;
    while (member != NULL && member->idle_calls < CALLS_STALLED) {
        member = member->next;
    }
    if (member == NULL) {
        return GROUP_PROGRESSES;
    }
    const nanos fault_end = job->world->fault->last_at;
    const nanos since = group->progress_at > fault_end ? group->progress_at : fault_end;
    if (!job->healed ||
        nanos_sub(world_now(job->world), since) < nanos_add(STUCK_AFTER, patience)) {
        return GROUP_STALLS;
    }
    /* SinkTask.preCommit: a task that stores offsets with its data may leave Kafka's alone. */
    group->keeps_own_offsets = !group->has_commits && job->sink->guarantee > SINK_AT_LEAST_ONCE;
    return is_all_consumed(group) ? GROUP_STALLS : GROUP_STUCK;
}
