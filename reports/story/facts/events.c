#include "reports/story/facts/events.h"

#include "reports/story/journal/entries.h"
#include "sim/core/engine/descriptor.h"
#include "sim/core/engine/flink_job.h"
#include "sim/core/engine/group.h"
#include "sim/core/link/failure.h"

#include <string.h>

enum stretch {
    STRETCH_RUN = 0,
    STRETCH_SINCE_READ, /* from the record's first delivery; without one, the whole run */
    STRETCH_DECIDING,   /* only the deciding step */
};

typedef bool event_test(const struct premise_subject *subject, uint32_t at);

static const struct journal_entry *entry_of(const struct premise_subject *subject, uint32_t at)
{
    return trace_entry(subject->run, at);
}

/* Without a record, an entry about any counts. */
static bool is_own(const struct premise_subject *subject, uint32_t at, enum journal_kind kind)
{
    const struct journal_entry *entry = entry_of(subject, at);
    return entry->kind == kind && (subject->record == 0 || entry->record == subject->record);
}

static bool is_job_event(const struct journal_entry *entry, enum flink_job_event event)
{
    return entry_is(entry, HOST_FLINK_JOB, event);
}

static bool reads(const struct premise_subject *subject, uint32_t at)
{
    return is_own(subject, at, HOST_RECORD);
}

static bool reads_another(const struct premise_subject *subject, uint32_t at)
{
    const struct journal_entry *entry = entry_of(subject, at);
    return entry->kind == HOST_RECORD && entry->record != subject->record;
}

static bool passes(const struct premise_subject *subject, uint32_t at)
{
    const struct journal_entry *entry = entry_of(subject, at);
    return IS_ONE_OF(entry->kind,
                     HOST_BARRIER,
                     HOST_INPUT_ENDED,
                     HOST_OFFSET_COMMIT,
                     HOST_JOB_FINISHED) ||
           is_own(subject, at, HOST_ACKNOWLEDGED) ||
           is_job_event(entry, FLINK_JOB_CHECKPOINT_BEGINS);
}

static bool completes_checkpoint(const struct premise_subject *subject, uint32_t at)
{
    const struct journal_entry *entry = entry_of(subject, at);
    return entry->kind == HOST_CHECKPOINT_COMPLETED ||
           is_job_event(entry, FLINK_JOB_CHECKPOINT_COMPLETES);
}

static bool skips_notification(const struct premise_subject *subject, uint32_t at)
{
    return is_job_event(entry_of(subject, at), FLINK_JOB_CHECKPOINT_IS_ABORTED) ||
           is_job_event(entry_of(subject, at), FLINK_JOB_CHECKPOINT_FAILS) ||
           is_job_event(entry_of(subject, at), FLINK_JOB_NOTIFICATION_IS_SKIPPED);
}

static bool stays_down(const struct premise_subject *subject, uint32_t at)
{
    const struct journal_entry *entry = entry_of(subject, at);
    return is_job_event(entry, FLINK_JOB_FAILS_TERMINALLY) && entry->b != 0;
}

static bool drops_late_rows(const struct premise_subject *subject, uint32_t at)
{
    return is_job_event(entry_of(subject, at), FLINK_JOB_DROPS_LATE_ROWS);
}

static bool expires_state(const struct premise_subject *subject, uint32_t at)
{
    return is_job_event(entry_of(subject, at), FLINK_JOB_STATE_EXPIRES);
}

static bool is_unpublished(const struct premise_subject *subject, uint32_t at)
{
    const record_id record = entry_of(subject, at)->record;
    bool is = record != 0 && engine_descriptor_of_run(subject->run->world)->fetches_input;
    for (uint32_t i = 0; is && i < at; i++) {
        is = !entry_delivers(entry_of(subject, i), record);
    }
    return is;
}

static bool copies_in_abort(const struct premise_subject *subject, uint32_t at)
{
    const struct failure *failure = failure_met(subject->run->world, entry_of(subject, at));
    if (failure != NULL && strcmp(failure->name, "aborted_only") == 0) {
        return subject->position < subject->run->world->journal->count &&
               is_unpublished(subject, subject->position);
    }
    return subject->record != 0 && is_own(subject, at, HOST_INJECTED) &&
           engine_descriptor_of_run(subject->run->world)->fetches_input;
}

static bool calls_commit(const struct premise_subject *subject, uint32_t at)
{
    const struct journal_entry *entry = entry_of(subject, at);
    return entry->kind == HOST_COMMIT || entry->kind == HOST_COMMIT_REQUEST ||
           entry_is(entry, HOST_CALL, HOST_CALL_COMMIT);
}

static bool is_effect(const struct journal_entry *entry)
{
    return lane_kind_of(entry->lane) == LANE_SERVICE && entry->kind != WORLD_REFUSED &&
           entry->kind != HOST_INJECTED;
}

static bool serves(const struct premise_subject *subject, uint32_t at)
{
    const struct journal_entry *entry = entry_of(subject, at);
    return is_effect(entry) || (entry->kind == WIRE_ANSWERED && entry->code == PORT_OK);
}

static bool is_of_service(const struct premise_subject *subject, uint32_t at)
{
    return is_effect(entry_of(subject, at)) || entry_of(subject, at)->kind == WIRE_ANSWERED;
}

static bool fails_request(const struct premise_subject *subject, uint32_t at)
{
    return entry_fails_request(subject->run, at);
}

static bool throws(const struct journal_entry *entry)
{
    const bool is_of_connect = entry->kind == HOST_CALL && entry->code >= HOST_CALL_PUT_THREW;
    return entry->kind == HOST_HALF_FAILED || is_job_event(entry, FLINK_JOB_TASK_FAILS) ||
           is_of_connect;
}

static bool is_thrown(const struct premise_subject *subject, uint32_t at)
{
    return throws(entry_of(subject, at));
}

static bool is_error(const struct premise_subject *subject, uint32_t at)
{
    return fails_request(subject, at) || is_thrown(subject, at);
}

static bool disturbs(const struct premise_subject *subject, uint32_t at)
{
    return entry_of(subject, at)->kind == HOST_INJECTED || is_error(subject, at);
}

static bool gives_up(const struct premise_subject *subject, uint32_t at)
{
    const struct journal_entry *entry = entry_of(subject, at);
    return entry->kind == HOST_DROPPED || entry->kind == WORLD_SECONDARY;
}

static bool rebalances(const struct premise_subject *subject, uint32_t at)
{
    const struct traced_run *run = subject->run;
    const struct journal_entry *entry = entry_of(subject, at);
    const bool is_told = trace_is_error(run, at) && trace_message(run, at)->method != NULL &&
                         strcmp(trace_message(run, at)->method->name, "Heartbeat") == 0;
    return entry->kind == HOST_EXPELLED || trace_is_call(run, at, "JoinGroup") || is_told;
}

static bool starts_elsewhere(const struct premise_subject *subject, uint32_t at)
{
    const struct journal_entry *entry = entry_of(subject, at);
    const bool is_reset =
        entry_is(entry, HOST_SEEK, GROUP_SEEK_TO_LATEST) ||
        (is_own(subject, at, HOST_ACKNOWLEDGED) && entry->code == FEED_RESET_TO_LATEST);
    const bool is_restart = is_job_event(entry, FLINK_JOB_TASKS_RESTART) ||
                            (entry->kind == HOST_JOB_STARTED && entry->attempt > 1);
    return is_reset || is_restart;
}

static bool exhausts(const struct premise_subject *subject, uint32_t at)
{
    return is_own(subject, at, HOST_ACKNOWLEDGED) && entry_of(subject, at)->code == FEED_EXHAUSTED;
}

static bool is_gone(const struct premise_subject *subject, uint32_t at)
{
    return entry_of(subject, at)->kind == HOST_RECORD_GONE;
}

static bool makes_zombie(const struct premise_subject *subject, uint32_t at)
{
    return entry_of(subject, at)->kind == HOST_ZOMBIE;
}

static bool is_like_request(const struct premise_subject *subject, uint32_t at)
{
    const struct journal_entry *entry = entry_of(subject, at);
    if (subject->request == NO_POSITION || at == subject->request) {
        return false;
    }
    const struct journal_entry *blamed = entry_of(subject, subject->request);
    return entry_is(entry, WIRE_ISSUED, blamed->code) && entry->service == blamed->service;
}

static const struct event_type {
    event_test *test;
    enum stretch stretch;
    uint32_t least; /* with 0, there must be none */
} event_types[PREMISE_COUNT] = {
#define X(constant, name, denial, ...) [PREMISE_##constant] = {__VA_ARGS__},
#include "reports/story/facts/events.def"
#undef X
};

bool events_settle(enum premise premise)
{
    return event_types[premise].test != NULL;
}

static uint32_t first_delivery(const struct premise_subject *subject)
{
    for (uint32_t at = 0; at < subject->end; at++) {
        if (reads(subject, at)) {
            return at;
        }
    }
    return 0;
}

bool events_show(const struct premise_subject *subject, enum premise premise)
{
    const struct event_type *type = &event_types[premise];
    if (type->stretch == STRETCH_DECIDING) {
        return subject->position < subject->run->world->journal->count &&
               type->test(subject, subject->position);
    }
    uint32_t count = 0;
    uint32_t at = type->stretch == STRETCH_RUN ? 0 : first_delivery(subject);
    for (; at < subject->end && (count < type->least || count == 0); at++) {
        count += type->test(subject, at) ? 1 : 0;
    }
    return type->least == 0 ? count == 0 : count >= type->least;
}
