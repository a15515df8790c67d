/* no-leak: what the sink makes beside its data is bounded: created = live + removed.
 *
 * What carries no record's content is a resource: a stream, a transaction, a table, a staged object.
 * Judged at the target service: a resource of the sink's requests that is created is not alive already,
 * one that is removed is alive, and at the end of finished work no more are alive than the mode states
 * (the live attempt's). Where a service offers no call that removes one, an attempt of a half makes no
 * more than the mode states: one where it has none, or instead of one that it abandons. Judged of memory: what a half took is given back when it has ended, which the
 * host says as it disposes of it.
 *
 * A sink that cleans up (struct judge_resources) leaves nothing behind at any of its services, except
 * what existed when a fault, an error or a restart intervened. One that creates on demand creates
 * nothing in a writer, or for a destination, that has had no record to write. No connection is open
 * when an operator has closed.
 *
 * Nothing says what a hosted sink may leave at a service, so its process is judged: threads,
 * connections and collections do not keep growing. So are its prepared transactions, which hold their locks
 * for ever. None is left in the end, unless a fault followed both it and the job's last start.
 *
 * Claims: BQ-EO-12, TX-2PC-9, TX-2PC-9b. Mutants that must trip it: a record that is held and not given
 * back (m-ct-15); a stream for each checkpoint (m-eo-45).
 * Not to be flagged: resources that something outside the job makes; data that stays; what is alive in
 * a job that stands in a terminal error; the resource of a call whose answer never came, where another
 * one takes its place. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"

#include <inttypes.h>

/* A resource that the sink created. */
struct created {
    struct created *older;
    uint32_t resource;
    uint32_t position;
    nanos requested_at;
    bool alive;
};

struct no_leak {
    struct oracle_table resources; /* by resource: struct created */
    struct oracle_table pending;   /* by request that made one and has no answer: its resource */
    struct oracle_table made;      /* by half and attempt: resources it made and knows of */
    struct created *newest;
    nanos undisturbed_from; /* no fault, error or restart since */
    nanos started_at;       /* of the latest attempt of the job */
    uint32_t started_position;
    bool had_zombie; /* whose session may keep others from ending its transaction */
    uint32_t live;
    uint32_t created;
};

static bool is_hosted(const struct judge *judge)
{
    return (judge->facts->evidence_missing & EVIDENCE_INTENT) != 0;
}

/* As the model of PostgreSQL and the relay name one. */
static bool is_prepared_transaction(const struct judge *judge, uint32_t resource)
{
    const struct bytes prefix = BYTES_LITERAL("transaction ");
    const struct bytes name = resource == 0 || resource > world_resource_count(judge->world)
                                  ? BYTES_LITERAL("")
                                  : world_resource_name(judge->world, resource);
    return name.size > prefix.size && bytes_equal((struct bytes){name.data, prefix.size}, prefix);
}

/* Whether the entry is about a resource that the sink made. */
static bool is_own_resource(const struct judge *judge, const struct journal_entry *entry)
{
    const struct ledger_request *request = ledger_request(judge->ledger, entry->request);
    if (entry->record != 0 || request == NULL || !ledger_is_sink_lane(request->lane)) {
        return false;
    }
    if (is_hosted(judge)) {
        return is_prepared_transaction(judge, entry->resource);
    }
    return entry->service == judge->facts->target_service ? entry->value == 0
                                                          : judge->facts->resources.cleans_up;
}

static void report(struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    judge_violation(judge,
                    (struct violation){.class = FINDING_LEAK,
                                       .position = position,
                                       .subject_kind = SUBJECT_EFFECT,
                                       .subject = entry->resource,
                                       .resource = entry->resource},
                    "{resource} was created although it already existed");
}

static bool is_judged_by_attempt(const struct judge *judge)
{
    return judge->facts->resources_made_max > 0 && !judge->facts->resources.cleans_up &&
           !is_hosted(judge);
}

static void
note_pending(struct no_leak *leak, const struct judge *judge, const struct journal_entry *entry)
{
    if (is_judged_by_attempt(judge)) {
        uint32_t *resource =
            oracle_table_at(&leak->pending, judge->arena, entry->request, sizeof(void *));
        *resource = entry->resource;
    }
}

/* A half hears that what it asked for is made. */
static void on_answer(struct no_leak *leak,
                      struct judge *judge,
                      const struct journal_entry *entry,
                      uint32_t position)
{
    const uint32_t *pending = oracle_table_find(&leak->pending, entry->request);
    if (pending == NULL || !ledger_is_success(entry)) {
        return;
    }
    const uint32_t resource = *pending;
    const struct ledger_request *request = ledger_request(judge->ledger, entry->request);
    CHECK(request != NULL);
    const uint64_t half = (uint64_t)request->attempt << 16 | request->lane;
    uint32_t *made = oracle_table_at(&leak->made, judge->arena, half, sizeof(*made));
    oracle_table_drop(&leak->pending, entry->request);
    (*made)++;
    /* An evicted destination gets a new resource when it is written to again. */
    const nanos idle = judge->facts->resources.idle_timeout;
    const nanos age =
        entry->time - (request->attempt >= judge->ledger->started ? leak->started_at : 0);
    const uint64_t allowed =
        nanos_mul(judge->facts->resources_made_max, idle == 0 ? 1 : 1 + age / idle);
    if (*made > allowed) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_LEAK,
                                           .position = position,
                                           .subject_kind = SUBJECT_LANE,
                                           .subject = request->lane,
                                           .resource = resource},
                        "with {resource}, attempt %u has created %" PRIu32
                        " resources; it needs at most %" PRIu64,
                        (unsigned)request->attempt,
                        *made,
                        allowed);
    }
}

/* Whether some writer has been handed a record for the destination that a resource belongs to. */
static bool is_destination_used(const struct judge *judge, uint32_t resource)
{
    const struct source_log *log = judge->log;
    const uint32_t count = judge->facts->destination_count;
    bool is_known = false;
    for (uint32_t i = 0; i < count; i++) {
        if (!ledger_is_within(world_resource_name(judge->world, resource),
                              judge->facts->destinations[i])) {
            continue;
        }
        is_known = true;
        for (uint32_t split = i; split < log->split_count; split += count) {
            for (uint32_t at = log->split_starts[split]; at < log->split_starts[split + 1]; at++) {
                if (judge->ledger->records[at].was_fed) {
                    return true;
                }
            }
        }
    }
    return !is_known;
}

static void judge_need(struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    const struct ledger_request *request = ledger_request(judge->ledger, entry->request);
    if (!judge->facts->resources.on_demand || is_hosted(judge) ||
        (judge->facts->evidence_missing & EVIDENCE_RECORDS) != 0 || request == NULL) {
        return;
    }
    const bool is_idle = lane_kind_of(request->lane) == LANE_WRITER &&
                         !ledger_was_fed(judge->ledger, request->lane, request->attempt);
    if (is_idle || !is_destination_used(judge, entry->resource)) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_NEEDLESS_RESOURCE,
                                           .position = position,
                                           .subject_kind = SUBJECT_EFFECT,
                                           .subject = entry->resource,
                                           .resource = entry->resource},
                        "request %" PRIu32 " created {resource} with no record to write to it",
                        entry->request);
    }
}

static void on_created(struct no_leak *leak,
                       struct judge *judge,
                       const struct journal_entry *entry,
                       uint32_t position)
{
    const struct ledger_request *request = ledger_request(judge->ledger, entry->request);
    struct created *created =
        oracle_table_at(&leak->resources, judge->arena, entry->resource, sizeof(*created));
    CHECK(request != NULL);
    if (created->alive) {
        report(judge, entry, position);
        return;
    }
    if (judge->facts->resources.recovers && ledger_is_replaced(judge->ledger, entry)) {
        return; /* the recovery scan may be over */
    }
    if (created->resource == 0) {
        *created = (struct created){.older = leak->newest, .resource = entry->resource};
        leak->newest = created;
    }
    created->position = position;
    /* The end of all faults can cut short the pause that held the request back. */
    created->requested_at = request->leaves_at < entry->time ? request->leaves_at : entry->time;
    created->alive = true;
    leak->live++;
    leak->created++;
    if (ledger_is_replaced(judge->ledger, entry)) {
        leak->undisturbed_from = entry->time + 1;
    }
    note_pending(leak, judge, entry);
    judge_need(judge, entry, position);
}

static void on_removed(struct no_leak *leak, const struct journal_entry *entry)
{
    struct created *created = oracle_table_find(&leak->resources, entry->resource);
    if (created != NULL && created->alive) {
        created->alive = false;
        leak->live--;
    }
}

static void on_contract(struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    if (entry->code == CONTRACT_LEAK && entry->b != 0) {
        /* A collection of a hosted sink has grown over `a` entries of the kind `b`. */
        judge_violation(
            judge,
            (struct violation){
                .class = FINDING_LEAK, .position = position, .subject_kind = SUBJECT_JOB},
            "the sink's memory keeps growing, over %" PRIu64 " %s",
            entry->a,
            entry->b == HOST_JOB_STARTED ? "restarts in one process"
            : entry->b == HOST_ACCEPTED  ? "rows that it took while all its requests failed"
            : entry->b == HOST_RECORD    ? "rows"
            : entry->b == WORLD_CREATED  ? "destinations"
            : entry->b == HOST_BARRIER   ? "rows that it took without sending any"
                                         : "checkpoints");
    } else if (entry->code == CONTRACT_LEAK || entry->code == CONTRACT_CONNECTION_LEAK) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_LEAK,
                                           .position = position,
                                           .subject_kind = SUBJECT_LANE,
                                           .subject = entry->lane},
                        "%" PRIu64 " %s",
                        entry->a,
                        entry->code == CONTRACT_LEAK ? "bytes of memory were never freed"
                                                     : "connection(s) were still open after close");
    } else if (entry->code == CONTRACT_THREAD_GROWTH || entry->code == CONTRACT_CONNECTION_GROWTH) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_LEAK,
                                           .position = position,
                                           .subject_kind = SUBJECT_JOB},
                        "%s, over %" PRIu64 " %s",
                        contract_rule_name(entry->code),
                        entry->a,
                        entry->b == HOST_JOB_STARTED ? "restarts in one process" : "checkpoints");
    }
}

/* Clean-up is best effort. NOT_FOUND is the ordinary response to a look-up. */
static bool disturbs(const struct journal_entry *entry)
{
    if (entry->kind == WIRE_ANSWERED) {
        return entry->code != PORT_OK && entry->code != PORT_NOT_FOUND;
    }
    return entry->kind == HOST_INJECTED || entry->kind == HOST_REGION_STARTED ||
           (entry->kind == HOST_JOB_STARTED && entry->attempt > 1);
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct no_leak *leak = state;
    leak->had_zombie |= entry->kind == HOST_ZOMBIE;
    if (disturbs(entry)) {
        leak->undisturbed_from = entry->time + 1;
    }
    if (entry->kind == WIRE_ANSWERED) {
        on_answer(leak, judge, entry, position);
    } else if (entry->kind == WORLD_CREATED && is_own_resource(judge, entry)) {
        on_created(leak, judge, entry, position);
    } else if (entry->kind == WORLD_REMOVED || entry->kind == WORLD_EXPIRED) {
        on_removed(leak, entry);
    } else if (entry->kind == WORLD_CONFIGURED && entry->code == CONFIGURED_CREATED) {
        judge_need(judge, entry, position);
    } else if (entry->kind == HOST_JOB_STARTED) {
        leak->started_at = entry->time;
        leak->started_position = position;
    } else if (entry->kind == HOST_CONTRACT) {
        on_contract(judge, entry, position);
    }
}

static void judge_clean_up(const struct no_leak *leak, struct judge *judge)
{
    for (const struct created *created = leak->newest; created != NULL; created = created->older) {
        if (created->alive && created->requested_at >= leak->undisturbed_from) {
            judge_violation(
                judge,
                (struct violation){.class = FINDING_LEAK,
                                   .position = created->position,
                                   .subject_kind = SUBJECT_EFFECT,
                                   .subject = created->resource,
                                   .resource = created->resource},
                "{resource} was never deleted, although no fault followed its creation");
            return;
        }
    }
}

static void judge_prepared(const struct no_leak *leak, struct judge *judge)
{
    const bool could_recover = !leak->had_zombie && leak->undisturbed_from <= leak->started_at + 1;
    for (const struct created *created = leak->newest; created != NULL; created = created->older) {
        const bool is_orphan = created->position < leak->started_position;
        if (created->alive &&
            (is_orphan ? could_recover : created->requested_at >= leak->undisturbed_from)) {
            judge_violation(judge,
                            (struct violation){.class = FINDING_LEAK,
                                               .position = created->position,
                                               .subject_kind = SUBJECT_EFFECT,
                                               .subject = created->resource,
                                               .resource = created->resource},
                            "{resource} is still prepared after the job has finished, although no "
                            "fault followed %s",
                            is_orphan ? "the last restart" : "it");
            return;
        }
    }
}

static uint32_t oldest_alive(const struct no_leak *leak)
{
    uint32_t resource = 0;
    for (const struct created *created = leak->newest; created != NULL; created = created->older) {
        resource = created->alive ? created->resource : resource;
    }
    return resource;
}

static void at_end(void *state, struct judge *judge)
{
    const struct no_leak *leak = state;
    const uint32_t allowed = judge->facts->resources_live_max;
    if (judge->end != RUN_END_COMPLETE) {
        return;
    }
    if (is_hosted(judge)) {
        judge_prepared(leak, judge);
    } else if (judge->facts->resources.cleans_up) {
        judge_clean_up(leak, judge);
    } else if (leak->live > allowed && !is_judged_by_attempt(judge)) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_LEAK,
                                           .position = POSITION_END,
                                           .subject_kind = SUBJECT_JOB,
                                           .resource = oldest_alive(leak)},
                        "%" PRIu32 " of %" PRIu32 " created resources still exist; at most %" PRIu32
                        " may; the oldest is {resource}",
                        leak->live,
                        leak->created,
                        allowed);
    }
}

static const char *const mutants[] = {"m-ct-15", "m-eo-45", "m-hy-03", "m-hy-04", NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_no_leak = {
    .name = "no-leak",
    .sentence = "nothing is created without need, and no resource, connection or memory is leaked",
    .audience = ORACLE_FOR_ALL,
    .harm = HARM_LEAK,
    .is_basic = true,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_SENDERS | EVIDENCE_STATE,
    .kinds = KINDS(HOST_CONTRACT,
                   HOST_INJECTED,
                   HOST_JOB_STARTED,
                   HOST_REGION_STARTED,
                   HOST_ZOMBIE,
                   WORLD_CONFIGURED,
                   WORLD_CREATED,
                   WORLD_REMOVED,
                   WORLD_EXPIRED,
                   WIRE_ANSWERED),
    .kinds_unusual = KINDS(WORLD_CREATED),
    .state_size = sizeof(struct no_leak),
    .on_entry = on_entry,
    .at_end = at_end,
};
