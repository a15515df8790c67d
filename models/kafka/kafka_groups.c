#include "models/kafka/kafka_groups.h"

#include "models/clause_probe.h"

#include <inttypes.h>

/* The defaults of group.initial.rebalance.delay.ms, and of the least and greatest session timeouts. */
#define INITIAL_DELAY  SECONDS(3)
#define SESSION_MIN_MS 6000
#define SESSION_MAX_MS 1800000

enum state {
    STATE_EMPTY = 0,
    STATE_PREPARING,
    STATE_COMPLETING,
    STATE_STABLE,
};

struct member {
    struct member *next;
    struct bytes id;
    const struct kafka_group_request *join; /* its latest */
    struct bytes assignment;
    uint64_t waiting; /* its unanswered JoinGroup while Preparing, or SyncGroup; 0: none */
    bool has_synced;
    nanos expires_at; /* unless it waits */
};

struct group {
    struct kafka_groups *all;
    uint32_t resource;
    enum state state;
    int32_t generation;
    struct bytes protocol;
    struct member *members; /* oldest first */
    struct member *pending; /* have been given an id, with which they must join again */
    struct member *leader_or_null;
    nanos delayed_until; /* of the first rebalance */
    bool has_newcomer;   /* during that delay */
    nanos phase_ends_at; /* when those that have not joined, or not synchronized, are removed */
    nanos wake_at;
};

static nanos now_of(const struct group *group)
{
    return world_now(group->all->env->world);
}

static struct group *group_at(struct kafka_groups *groups, uint32_t resource)
{
    struct arena *arena = groups->env->world->arena;
    struct group **place = arena_array_at(&groups->groups, arena, resource, sizeof(void *));
    if (*place == NULL) {
        *place = arena_take_zeroed(arena, sizeof(**place));
        **place = (struct group){.all = groups, .resource = resource, .phase_ends_at = TIME_NEVER};
    }
    scratch_reset(&groups->scratch);
    return *place;
}

static struct group *group_of(struct kafka_groups *groups,
                              const struct kafka_group_request *request)
{
    return group_at(groups, world_resource(groups->env->world, request->group));
}

/* The link to the member with this id, or the NULL at the end of the list. */
static struct member **link_to(struct member **list, struct bytes id)
{
    while (*list != NULL && !bytes_equal((*list)->id, id)) {
        list = &(*list)->next;
    }
    return list;
}

static struct member *static_member(const struct group *group, struct bytes instance_id)
{
    struct member *member = instance_id.size == 0 ? NULL : group->members;
    while (member != NULL && !bytes_equal(member->join->instance_id, instance_id)) {
        member = member->next;
    }
    return member;
}

static const struct kafka_group_entry *entry_named(struct port_list entries, struct bytes name)
{
    for (uint32_t i = 0; i < entries.count; i++) {
        const struct kafka_group_entry *entry = entries.items[i];
        if (bytes_equal(entry->name, name)) {
            return entry;
        }
    }
    return NULL;
}

static struct bytes data_named(struct port_list entries, struct bytes name)
{
    const struct kafka_group_entry *entry = entry_named(entries, name);
    return entry != NULL ? entry->data : (struct bytes){0};
}

static void renew_session(const struct group *group, struct member *member)
{
    member->expires_at = now_of(group) + MS((uint64_t)member->join->session_timeout_ms);
}

static void respond(const struct group *group,
                    struct member *member,
                    enum broker_error error,
                    const struct kafka_group_response *response_or_null)
{
    const uint64_t request = member->waiting;
    if (request != 0) {
        member->waiting = 0;
        renew_session(group, member);
        group->all->respond(group->all->context, request, error, response_or_null);
    }
}

/* --- rebalances ------------------------------------------------------------------------------- */

static void begin_phase(struct group *group, enum state state)
{
    int32_t timeout_ms = 1;
    for (const struct member *at = group->members; at != NULL; at = at->next) {
        timeout_ms = at->join->rebalance_timeout_ms > timeout_ms ? at->join->rebalance_timeout_ms
                                                                 : timeout_ms;
    }
    group->state = state;
    group->phase_ends_at =
        state == STATE_EMPTY ? TIME_NEVER : now_of(group) + MS((uint64_t)timeout_ms);
}

static void prepare(struct group *group)
{
    if (group->state == STATE_PREPARING) {
        return;
    }
    CLAUSE_APPLIES("KP-15");
    for (struct member *at = group->members; at != NULL; at = at->next) {
        respond(group, at, BROKER_REBALANCE_IN_PROGRESS, NULL);
    }
    group->delayed_until = group->state == STATE_EMPTY ? now_of(group) + INITIAL_DELAY : 0;
    group->has_newcomer = false;
    begin_phase(group, STATE_PREPARING);
}

static void remove_member(struct group *group, struct member *member)
{
    *link_to(&group->members, member->id) = member->next;
    group->leader_or_null = group->leader_or_null == member ? NULL : group->leader_or_null;
    respond(group, member, BROKER_UNKNOWN_MEMBER_ID, NULL);
    prepare(group);
}

/* The first of these protocols that every member supports, or nothing. */
static struct bytes first_common(const struct group *group, struct port_list protocols)
{
    for (uint32_t i = 0; i < protocols.count; i++) {
        const struct kafka_group_entry *protocol = protocols.items[i];
        const struct member *at = group->members;
        while (at != NULL && entry_named(at->join->entries, protocol->name) != NULL) {
            at = at->next;
        }
        if (at == NULL) {
            return protocol->name;
        }
    }
    return (struct bytes){0};
}

static void elect_protocol(struct group *group)
{
    uint32_t most = 0;
    for (const struct member *at = group->members; at != NULL; at = at->next) {
        const struct bytes choice = first_common(group, at->join->entries);
        uint32_t votes = 0;
        for (const struct member *voter = at; voter != NULL; voter = voter->next) {
            votes += bytes_equal(first_common(group, voter->join->entries), choice);
        }
        if (votes > most) {
            most = votes;
            group->protocol = choice;
        }
    }
}

static struct bytes leader_id(const struct group *group)
{
    return group->leader_or_null != NULL ? group->leader_or_null->id : (struct bytes){0};
}

/* Only the leader learns the subscriptions. */
static void respond_to_join(const struct group *group, struct member *member, struct bytes leader)
{
    struct model_scratch *scratch = &group->all->scratch;
    const void **items = NULL;
    uint32_t count = 0;
    for (const struct member *at = group->members; at != NULL && bytes_equal(member->id, leader);
         at = at->next) {
        struct kafka_group_entry *entry = SCRATCH_NEW(scratch, struct kafka_group_entry, 1);
        *entry = (struct kafka_group_entry){
            at->id, data_named(at->join->entries, group->protocol), at->join->instance_id};
        items = scratch_grow(scratch, items, count);
        items[count++] = entry;
    }
    const struct kafka_group_response response = {.generation = group->generation,
                                                  .protocol = group->protocol,
                                                  .leader_id = leader,
                                                  .member_id = member->id,
                                                  .members = {items, count}};
    respond(group, member, BROKER_NONE, &response);
}

static void complete_join(struct group *group)
{
    struct member *leader = group->leader_or_null;
    for (struct member *at = group->members; at != NULL && (leader == NULL || leader->waiting == 0);
         at = at->next) {
        leader = at;
    }
    if (leader != NULL &&
        leader->waiting == 0) { /* only static members are left, and none has joined */
        begin_phase(group, STATE_PREPARING);
        return;
    }
    group->leader_or_null = leader;
    group->generation++;
    begin_phase(group, leader == NULL ? STATE_EMPTY : STATE_COMPLETING);
    elect_protocol(group);
    for (struct member *at = group->members; at != NULL; at = at->next) {
        at->has_synced = false;
        respond_to_join(group, at, leader_id(group));
    }
}

static bool have_all_joined(const struct group *group)
{
    const struct member *at = group->members;
    while (at != NULL && at->waiting != 0) {
        at = at->next;
    }
    return at == NULL && group->pending == NULL;
}

static void remove_late_members(struct group *group)
{
    const nanos now = now_of(group);
    const bool is_over = now >= group->phase_ends_at;
    const bool was_preparing = group->state == STATE_PREPARING;
    for (struct member *at = group->members; at != NULL; at = at->next) {
        const bool is_due = was_preparing ? at->join->instance_id.size == 0 : !at->has_synced;
        if (at->waiting == 0 && (now >= at->expires_at || (is_over && is_due))) {
            CLAUSE_APPLIES("KP-16");
            remove_member(group, at);
        }
    }
    for (const struct member *at = group->pending; at != NULL; at = at->next) {
        if (now >= at->expires_at) {
            *link_to(&group->pending, at->id) = at->next;
        }
    }
}

static void wake_by(struct group *group, nanos due)
{
    const nanos now = now_of(group);
    if (due > now && due != TIME_NEVER && (due < group->wake_at || group->wake_at <= now)) {
        group->wake_at = due;
    }
}

static void set_timer(struct group *group)
{
    const nanos before = group->wake_at;
    wake_by(group, group->phase_ends_at);
    wake_by(group, group->delayed_until);
    for (const struct member *at = group->members; at != NULL; at = at->next) {
        wake_by(group, at->expires_at);
    }
    for (const struct member *at = group->pending; at != NULL; at = at->next) {
        wake_by(group, at->expires_at);
    }
    if (group->wake_at != before) {
        (void)model_at(group->all->env, group->wake_at, KAFKA_GROUPS_EVENT, group->resource, 0);
    }
}

/* Do what has become due, after each change and at each timer. */
static void advance(struct group *group)
{
    const nanos now = now_of(group);
    remove_late_members(group);
    if (group->has_newcomer && now >= group->delayed_until) {
        group->has_newcomer = false;
        group->delayed_until += INITIAL_DELAY;
    }
    if (group->state == STATE_PREPARING &&
        (now >= group->phase_ends_at || (now >= group->delayed_until && have_all_joined(group)))) {
        complete_join(group);
    }
    set_timer(group);
}

void kafka_groups_event(struct kafka_groups *groups, uint64_t resource)
{
    advance(group_at(groups, narrow_u32(resource)));
}

bool kafka_groups_has_members(struct kafka_groups *groups,
                              const struct kafka_group_request *request)
{
    return group_of(groups, request)->members != NULL;
}

void kafka_groups_rebalance(struct kafka_groups *groups, const struct kafka_group_request *request)
{
    struct group *group = group_of(groups, request);
    prepare(group);
    advance(group);
}

/* --- JoinGroup -------------------------------------------------------------------------------- */

/* NULL, with an error, if the sender is no member. */
static struct member *
identify(struct group *group, const struct kafka_group_request *request, enum broker_error *error)
{
    struct member *member = *link_to(&group->members, request->member_id);
    const struct member *holder = static_member(group, request->instance_id);
    *error = holder != NULL && holder != member ? BROKER_FENCED_INSTANCE_ID
             : member == NULL || (holder == NULL && request->instance_id.size > 0)
                 ? BROKER_UNKNOWN_MEMBER_ID
                 : BROKER_NONE;
    return *error == BROKER_NONE ? member : NULL;
}

static void give_id(struct group *group, struct member *member)
{
    struct model_scratch *scratch = &group->all->scratch;
    CLAUSE_APPLIES("KP-25");
    const uint32_t count = ++group->all->member_count;
    const uint32_t number = group->all->has_newcomers_first ? UINT32_MAX - count : count;
    member->id = scratch_keep(scratch, scratch_format(scratch, "member-%" PRIu32, number));
}

static void
update(struct group *group, struct member *member, const struct kafka_group_request *join)
{
    member->join = scratch_keep_message(&group->all->scratch, &kafka_group_request_message, join);
}

static bool has_same_protocols(const struct member *member, struct port_list protocols)
{
    bool is_same = member->join->entries.count == protocols.count;
    for (uint32_t i = 0; is_same && i < protocols.count; i++) {
        const struct kafka_group_entry *old = member->join->entries.items[i];
        const struct kafka_group_entry *given = protocols.items[i];
        is_same = bytes_equal(old->name, given->name) && bytes_equal(old->data, given->data);
    }
    return is_same;
}

static void add_member(struct group *group, struct member *member, uint64_t ticket)
{
    member->next = NULL;
    *link_to(&group->members, member->id) = member;
    group->has_newcomer = now_of(group) < group->delayed_until;
    prepare(group);
    member->waiting = ticket;
}

static void
join_new(struct group *group, uint64_t ticket, const struct kafka_group_request *request)
{
    struct member *member = arena_take_zeroed(group->all->env->world->arena, sizeof(*member));
    give_id(group, member);
    update(group, member, request);
    if (!request->needs_member_id || request->instance_id.size > 0) {
        add_member(group, member, ticket);
        return;
    }
    *link_to(&group->pending, member->id) = member;
    member->waiting = ticket;
    respond(group,
            member,
            BROKER_NONE,
            &(struct kafka_group_response){
                .generation = -1, .member_id = member->id, .must_join_again = true});
}

/* A static member that has restarted takes the place of its predecessor. In a stable group it is not
 * told that it leads, because its assignment would not be passed on. */
static void replace(struct group *group,
                    struct member *member,
                    uint64_t ticket,
                    const struct kafka_group_request *request)
{
    CLAUSE_APPLIES("KP-18");
    const struct bytes old_leader = leader_id(group);
    const struct bytes old_protocol = group->protocol;
    respond(group, member, BROKER_FENCED_INSTANCE_ID, NULL);
    give_id(group, member);
    update(group, member, request);
    elect_protocol(group);
    if (group->state != STATE_STABLE || !bytes_equal(old_protocol, group->protocol)) {
        prepare(group);
    }
    member->waiting = ticket;
    if (group->state == STATE_STABLE) {
        respond_to_join(group, member, old_leader);
    }
}

static void rejoin(struct group *group,
                   struct member *member,
                   uint64_t ticket,
                   const struct kafka_group_request *request)
{
    const bool has_changed = !has_same_protocols(member, request->entries);
    respond(group, member, BROKER_REBALANCE_IN_PROGRESS, NULL); /* a request that it has given up */
    update(group, member, request);
    if (has_changed || (group->state == STATE_STABLE && member == group->leader_or_null)) {
        prepare(group);
    }
    member->waiting = ticket;
    if (group->state != STATE_PREPARING) {
        respond_to_join(group, member, leader_id(group));
    }
}

static enum broker_error validate_join(const struct group *group,
                                       const struct kafka_group_request *request)
{
    if (request->group.size == 0) {
        return BROKER_INVALID_GROUP_ID;
    }
    if (request->session_timeout_ms < SESSION_MIN_MS ||
        request->session_timeout_ms > SESSION_MAX_MS) {
        return BROKER_INVALID_SESSION_TIMEOUT;
    }
    const bool has_type = group->members == NULL ? request->protocol_type.size > 0
                                                 : bytes_equal(group->members->join->protocol_type,
                                                               request->protocol_type);
    return has_type && first_common(group, request->entries).size > 0
               ? BROKER_NONE
               : BROKER_INCONSISTENT_GROUP_PROTOCOL;
}

enum broker_error kafka_groups_join(struct kafka_groups *groups,
                                    uint64_t ticket,
                                    const struct kafka_group_request *request)
{
    struct group *group = group_of(groups, request);
    enum broker_error error = validate_join(group, request);
    if (error != BROKER_NONE) {
        return error;
    }
    struct member *pending = *link_to(&group->pending, request->member_id);
    struct member *holder = static_member(group, request->instance_id);
    if (request->member_id.size == 0 && holder != NULL) {
        replace(group, holder, ticket, request);
    } else if (request->member_id.size == 0) {
        join_new(group, ticket, request);
    } else if (pending != NULL) {
        *link_to(&group->pending, pending->id) = pending->next;
        update(group, pending, request);
        add_member(group, pending, ticket);
    } else {
        struct member *member = identify(group, request, &error);
        if (member != NULL) {
            rejoin(group, member, ticket, request);
        }
    }
    advance(group);
    return error;
}

/* --- the requests of a member ----------------------------------------------------------------- */

static struct member *identify_in_generation(struct group *group,
                                             const struct kafka_group_request *request,
                                             enum broker_error *error)
{
    struct member *member = identify(group, request, error);
    if (member != NULL && request->generation != group->generation) {
        *error = BROKER_ILLEGAL_GENERATION;
        return NULL;
    }
    return member;
}

enum broker_error kafka_groups_sync(struct kafka_groups *groups,
                                    uint64_t ticket,
                                    const struct kafka_group_request *request)
{
    struct group *group = group_of(groups, request);
    enum broker_error error = BROKER_NONE;
    struct member *member = identify_in_generation(group, request, &error);
    if (member == NULL || group->state == STATE_PREPARING) {
        return member == NULL ? error : BROKER_REBALANCE_IN_PROGRESS;
    }
    respond(group, member, BROKER_REBALANCE_IN_PROGRESS, NULL); /* a request that it has given up */
    member->waiting = ticket;
    member->has_synced = true;
    if (group->state == STATE_COMPLETING && member == group->leader_or_null) {
        group->state = STATE_STABLE;
        for (struct member *at = group->members; at != NULL; at = at->next) {
            at->assignment = scratch_keep(&groups->scratch, data_named(request->entries, at->id));
        }
    }
    for (struct member *at = group->members; at != NULL && group->state == STATE_STABLE;
         at = at->next) {
        respond(
            group, at, BROKER_NONE, &(struct kafka_group_response){.assignment = at->assignment});
    }
    advance(group);
    return BROKER_NONE;
}

enum broker_error kafka_groups_heartbeat(struct kafka_groups *groups,
                                         const struct kafka_group_request *request)
{
    struct group *group = group_of(groups, request);
    enum broker_error error = BROKER_NONE;
    struct member *member = identify_in_generation(group, request, &error);
    if (member == NULL) {
        return error;
    }
    renew_session(group, member);
    return group->state == STATE_PREPARING ? BROKER_REBALANCE_IN_PROGRESS : BROKER_NONE;
}

enum broker_error kafka_groups_leave(struct kafka_groups *groups,
                                     const struct kafka_group_request *request)
{
    struct group *group = group_of(groups, request);
    enum broker_error error = BROKER_NONE;
    struct member **pending = link_to(&group->pending, request->member_id);
    struct member *member = *pending == NULL ? identify(group, request, &error) : NULL;
    if (*pending != NULL) {
        *pending = (*pending)->next;
    } else if (member != NULL) {
        remove_member(group, member);
    }
    advance(group);
    return error;
}

enum broker_error kafka_groups_admit_commit(struct kafka_groups *groups,
                                            const struct kafka_group_request *request)
{
    CLAUSE_APPLIES("KP-17");
    struct group *group = group_of(groups, request);
    enum broker_error error = BROKER_NONE;
    if (request->generation < 0 && group->state == STATE_EMPTY) {
        return BROKER_NONE;
    }
    struct member *member = identify_in_generation(group, request, &error);
    if (request->transactional_id.size > 0) {
        CLAUSE_APPLIES("KP-24");
        const bool is_anonymous = request->generation < 0 && request->member_id.size == 0 &&
                                  request->instance_id.size == 0;
        return is_anonymous ? BROKER_NONE : error;
    }
    if (member == NULL || group->state == STATE_COMPLETING) {
        return member == NULL ? error : BROKER_REBALANCE_IN_PROGRESS;
    }
    renew_session(group, member);
    return BROKER_NONE;
}
