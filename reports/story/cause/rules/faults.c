/* A row's custody has only the requests that are known to carry it. A worker may also lose it at a failed
 * look-up, at a write in which it cannot be recognised, or at a rebalance. Only a fault can be such a cause:
 * what the service answers by its own rules, it also answers in the run without faults. */
#include "reports/story/cause/inquiry.h"
#include "reports/story/cause/rules/stall.h"
#include "reports/story/facts/history.h"
#include "reports/story/journal/asides.h"
#include "reports/story/journal/message_text.h"
#include "sim/core/engine/feed.h"
#include "sim/core/link/failure.h"
#include "sim/core/link/later_steps.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <string.h>

#define LOST_WRITES_SHOWN 3u
#define RELEASES_SEARCHED 1000u
#define TIMEOUT_MIN       SECONDS(1)

/* The time in which one process had a message: the positions of its last delivery and its release. */
struct handling {
    uint32_t delivered;
    uint32_t released;
};

static struct handling handling_before(const struct traced_run *run, uint32_t released)
{
    const struct journal_entry *release = trace_entry(run, released);
    uint32_t at = released;
    while (at > 0 && (trace_entry(run, at)->kind != HOST_RECORD ||
                      trace_entry(run, at)->record != release->record)) {
        at--;
    }
    return (struct handling){at, released};
}

static bool is_of(const struct traced_run *run, struct handling handling, uint32_t at)
{
    return trace_is_same_operator(trace_entry(run, at), trace_entry(run, handling.delivered));
}

/* What the process printed at the moment of a failure. It has given a request up before the link learns of that. */
static struct log_error reaction_to(const struct traced_run *run, uint32_t failure)
{
    uint32_t end = failure;
    while (end < run->world->journal->count &&
           trace_entry(run, end)->time == trace_entry(run, failure)->time) {
        end++;
    }
    uint32_t start = failure;
    while (trace_entry(run, failure)->kind == WIRE_CANCELLED && start > 0 &&
           trace_entry(run, start)->time == trace_entry(run, failure)->time) {
        start--;
    }
    return asides_last_error(run, (struct aside_range){start, end, failure});
}

/* Whether the entry at a position sends a request that equals another one, and meets no fault. */
static bool succeeds_alike(const struct inquiry *inquiry, uint32_t at, uint32_t issued)
{
    const struct traced_run *run = inquiry->run;
    if (trace_entry(run, at)->kind != WIRE_ISSUED ||
        trace_message(run, at)->method != trace_message(run, issued)->method ||
        trace_entry(run, at)->value != trace_entry(run, issued)->value) {
        return false;
    }
    const uint32_t response = inquiry_response(inquiry, at);
    return response != NO_POSITION && !inquiry_is_faulted(run, response);
}

/* A write that an earlier delivery has made is not the one that is missing. */
static bool
was_made_before(const struct inquiry *inquiry, struct handling handling, uint32_t issued)
{
    for (uint32_t at = 0; at < handling.delivered; at++) {
        if (succeeds_alike(inquiry, at, issued)) {
            return true;
        }
    }
    return false;
}

/* Whether the request took effect all the same, or an equal one succeeded. */
static bool is_overcome(const struct inquiry *inquiry, struct handling handling, uint32_t issued)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = issued; at < handling.released; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->request == trace_entry(run, issued)->request) {
            if (entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED) {
                return true;
            }
        } else if (is_of(run, handling, at) && succeeds_alike(inquiry, at, issued)) {
            return true;
        }
    }
    return false;
}

/* How well a failed request explains that something of the record is missing; 0: not at all. */
static uint32_t weight_of(const struct inquiry *inquiry, struct handling handling, uint32_t failure)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t issued = inquiry_request_of(inquiry, failure);
    const struct printed_message *request = trace_message(run, issued);
    const bool carries = inquiry->diagnosis.chain.carries[trace_entry(run, failure)->request];
    if (request->method == NULL ||
        (request->record_count > 0 && !carries && !trace_is_read(run, issued)) ||
        words_contain(FEED_READING_CALLS " " FEED_RELEASING_CALLS " Metadata FindCoordinator",
                      bytes_of_text(request->method->name))) {
        return 0;
    }
    /* In a batch, an equal look-up may be that of another message. An exception shows that this one was given up. */
    if (is_overcome(inquiry, handling, issued)) {
        return !carries && reaction_to(run, failure).trace.size > 0 ? 1 : 0;
    }
    return carries && !was_made_before(inquiry, handling, issued) ? 4
           : trace_is_read(run, issued)                           ? 2
                                                                  : 3;
}

/* The fault that the process did not get over while it had the message, or 0. */
static uint32_t find_failure(const struct inquiry *inquiry, struct handling handling)
{
    uint32_t found = 0;
    uint32_t best = 1;
    for (uint32_t at = handling.delivered; at < handling.released; at++) {
        const uint32_t weight =
            is_of(inquiry->run, handling, at) && inquiry_is_faulted(inquiry->run, at)
                ? weight_of(inquiry, handling, at)
                : 0;
        found = weight >= best ? at : found;
        best = weight >= best ? weight : best;
    }
    return found;
}

/* A connection or token that could not be had, with no request after it; or 0. */
static uint32_t find_failed_connection(const struct traced_run *run, struct handling handling)
{
    uint32_t found = 0;
    for (uint32_t at = handling.delivered; at < handling.released; at++) {
        const struct failure *failure = failure_met(run->world, trace_entry(run, at));
        found = failure != NULL && failure_precedes_request(failure) && is_of(run, handling, at)
                    ? at
                    : found;
    }
    return found;
}

/* The first look-up that was slow, or the registry that failed, while the process had the message, or 0. */
static uint32_t find_failed_lookup(const struct traced_run *run, struct handling handling)
{
    for (uint32_t at = handling.delivered; at < handling.released; at++) {
        if (failure_is_of_look_up(trace_entry(run, at)) && is_of(run, handling, at)) {
            return at;
        }
    }
    return 0;
}

/* Where the process learnt of a rebalance, or joined one; or 0. */
static uint32_t find_rebalance(const struct inquiry *inquiry, struct handling handling)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = handling.delivered; at < handling.released; at++) {
        const bool is_told = trace_is_error(run, at) && !trace_is_injected(run, at) &&
                             trace_is_call(run, inquiry_request_of(inquiry, at), "Heartbeat");
        if (is_of(run, handling, at) && (is_told || trace_is_call(run, at, "JoinGroup"))) {
            return at;
        }
    }
    return 0;
}

/* Whether the worker's own code let the message go, and only after a position. A client may commit offsets by
 * itself, or send an acknowledgement well after the call that asked for it. */
static bool
is_released_after(const struct inquiry *inquiry, struct handling handling, uint32_t position)
{
    const struct traced_run *run = inquiry->run;
    const struct aside_range range = {handling.delivered, handling.released, handling.released};
    bool is_after = trace_entry(run, handling.released)->code != FEED_COMMITTED;
    for (const struct aside *call = asides_next(run, ASIDE_RELEASE_CALL, range, NULL); call != NULL;
         call = asides_next(run, ASIDE_RELEASE_CALL, range, call)) {
        if (call->record == inquiry->diagnosis.record && call->position < position) {
            return false;
        }
        is_after |= call->position >= position;
    }
    return is_after;
}

/* A client's own time limit can end a write without a trace in the journal. The worker then prints an exception
 * a while after the write began, and lets the message go. */
static struct log_error
find_timeout(const struct inquiry *inquiry, struct handling handling, uint32_t began)
{
    const struct traced_run *run = inquiry->run;
    uint32_t late = began;
    while (late < handling.released &&
           trace_entry(run, late)->time < trace_entry(run, began)->time + TIMEOUT_MIN) {
        late++;
    }
    if (trace_entry(run, late)->time < trace_entry(run, began)->time + TIMEOUT_MIN) {
        return (struct log_error){0};
    }
    const struct log_error error = asides_last_error(
        run, (struct aside_range){late - 1, handling.released, handling.released});
    return run->world->kind_counts[HOST_INJECTED] > 0 && error.trace.size > 0 &&
                   is_released_after(inquiry, handling, late)
               ? error
               : (struct log_error){0};
}

/* A bad message, which the process had at the same time, may explain any exception. */
static bool has_bad_neighbour(const struct traced_run *run, struct handling handling)
{
    for (uint32_t at = 0; at < handling.released; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == HOST_RECORD &&
            run->transcript_or_null->log->records[entry->record - 1].traits != 0 &&
            trace_release_of(run, entry->record) > handling.delivered) {
            return true;
        }
    }
    return false;
}

/* Whether a request is the first on a connection to a database. */
static bool opens_session(const struct traced_run *run, uint32_t issued)
{
    const struct transcript_detail *request = transcript_at(run->transcript_or_null, issued);
    bool does = request->call != 0 && message_is_of_session(&request->message);
    for (const struct transcript_detail *earlier = run->transcript_or_null->details;
         does && earlier < request;
         earlier++) {
        does = earlier->call != request->call;
    }
    return does;
}

static void blame_connection(struct inquiry *inquiry,
                             struct handling handling,
                             uint32_t position,
                             const char *triggers)
{
    inquiry_decide(inquiry, STEP_NOT_CONNECTED, position);
    inquiry_show(inquiry, position);
    inquiry_show(inquiry, handling.released);
    inquiry->diagnosis.triggers = triggers;
    inquiry_say_released(inquiry, "its write had failed before it was sent");
}

/* The message was let go while its request had no response. */
static void explain_unanswered(struct inquiry *inquiry, struct handling handling)
{
    const uint32_t write = inquiry->hold.write;
    const struct log_error error = find_timeout(inquiry, handling, write);
    if (error.line_or_null != NULL) {
        inquiry_decide(inquiry, STEP_TRANSIENT_ERROR_IGNORED, write);
        inquiry_show(inquiry, write);
        inquiry_show(inquiry, handling.released);
        inquiry_add_logged(inquiry, error);
        inquiry->diagnosis.triggers = TRIGGER_TIMEOUT;
        inquiry_say_released(inquiry, "the client had given up its write, which got no response");
    }
}

/* Whether requests had effects, but none is known to carry any record, as when they are compressed. */
static bool are_requests_opaque(const struct inquiry *inquiry)
{
    bool has_effects = false;
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        has_effects |= entry->kind == WORLD_CREATED && entry->request != 0;
        if (entry->kind == WIRE_ISSUED && trace_message(inquiry->run, at)->record_count > 0) {
            return false;
        }
    }
    return has_effects;
}

/* Add what the process printed at its last failure before the release. */
static void add_last_reaction(struct inquiry *inquiry, struct handling handling)
{
    const uint32_t request = find_failure(inquiry, handling);
    const uint32_t failure =
        request != 0 ? request : find_failed_connection(inquiry->run, handling);
    if (failure != 0) {
        inquiry_add_logged(inquiry, reaction_to(inquiry->run, failure));
    }
}

static void explain_unsent(struct inquiry *inquiry, struct handling handling)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const bool is_proven = diagnosis->step == STEP_ACKNOWLEDGED_UNSENT; /* no kill came between */
    const uint32_t request = find_failure(inquiry, handling);
    const uint32_t lookup = request == 0 ? find_failed_lookup(inquiry->run, handling) : 0;
    const uint32_t failure = request != 0  ? request
                             : lookup != 0 ? lookup
                                           : find_failed_connection(inquiry->run, handling);
    const uint32_t rebalance = find_rebalance(inquiry, handling);
    if (rebalance != 0) {
        inquiry_show(inquiry, rebalance);
    }
    const struct traced_run *run = inquiry->run;
    const bool is_of_connection =
        failure != lookup &&
        (request == 0 || opens_session(run, inquiry_request_of(inquiry, request)));
    const struct log_error timeout =
        failure == 0 && rebalance == 0 && !has_bad_neighbour(run, handling)
            ? find_timeout(inquiry, handling, handling.delivered)
            : (struct log_error){0};
    const bool is_at_rebalance = failure == 0 && rebalance != 0 && is_proven;
    if (!is_at_rebalance && diagnose_rewind(inquiry)) {
        add_last_reaction(inquiry, handling);
    } else if (is_of_connection && (is_proven || is_released_after(inquiry, handling, failure))) {
        blame_connection(
            inquiry,
            handling,
            failure,
            request != 0 ? triggers_of_response(run, request)
                         : triggers_of_failure(failure_met(run->world, trace_entry(run, failure))));
        inquiry_add_logged(inquiry, reaction_to(run, failure));
    } else if (timeout.line_or_null != NULL) {
        blame_connection(inquiry, handling, handling.released, TRIGGER_TIMEOUT);
        inquiry_add_logged(inquiry, timeout);
    } else if (lookup != 0 && !is_proven) {
        inquiry_show(inquiry, lookup);
    } else if (failure != 0) {
        inquiry_show(inquiry, handling.released);
        inquiry_decide(inquiry, STEP_UNSENT_AFTER_ERROR, failure);
        inquiry_show(inquiry, failure);
        inquiry_add_logged(inquiry, reaction_to(inquiry->run, failure));
        diagnosis->triggers = is_proven ? TRIGGER_FAILED_REQUEST : diagnosis->triggers;
    } else if (is_at_rebalance) {
        diagnosis->step = STEP_UNSENT_AT_REBALANCE;
    } else if (is_proven && are_requests_opaque(inquiry)) {
        diagnosis->step = STEP_ACKNOWLEDGED_EARLY;
        inquiry_say_released(inquiry,
                             "it was not stored; sinkproof cannot tell which requests carried it");
    }
    if (diagnosis->step == STEP_NOT_CONNECTED || diagnosis->step == STEP_ACKNOWLEDGED_UNSENT) {
        inquiry_show_failures(inquiry, inquiry_failures(inquiry));
    }
}

/* The last error of a write of the message since a position, unless an equal request then succeeded; or 0. It may be
 * the service's own, and may follow the release. */
static uint32_t find_failed_write(const struct inquiry *inquiry, struct handling handling)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = inquiry->end; at-- > handling.delivered;) {
        const struct journal_entry *entry = trace_entry(run, at);
        if ((entry->kind == WIRE_CANCELLED || trace_is_error(run, at)) &&
            is_of(run, handling, at) && inquiry->diagnosis.chain.carries[entry->request] &&
            !history_is_read(run, inquiry_request_of(inquiry, at)) &&
            !is_overcome(inquiry,
                         (struct handling){handling.delivered, inquiry->end},
                         inquiry_request_of(inquiry, at))) {
            return at;
        }
    }
    return 0;
}

/* Whether the message was last delivered after all the effects that it has. */
static bool came_again(const struct inquiry *inquiry, struct handling handling)
{
    uint32_t effect = 0;
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        const bool stores = entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED;
        effect = stores && entry->record == inquiry->diagnosis.record ? at : effect;
    }
    return effect != 0 && effect < handling.delivered;
}

/* A client of a server repeats a command on a new connection, so only its text is the same. */
static bool is_sent_again(const struct inquiry *inquiry, struct handling handling, uint32_t failure)
{
    const struct traced_run *run = inquiry->run;
    const char *text = trace_message(run, inquiry_request_of(inquiry, failure))->text;
    for (uint32_t at = failure; at < handling.released; at++) {
        if (trace_entry(run, at)->kind == WIRE_ISSUED && is_of(run, handling, at) &&
            strcmp(trace_message(run, at)->text, text) == 0) {
            return true;
        }
    }
    return false;
}

static void blame_part(struct inquiry *inquiry, uint32_t failure)
{
    const struct traced_run *run = inquiry->run;
    inquiry_settle(inquiry, STEP_PART_IGNORED, failure);
    inquiry->diagnosis.triggers = triggers_of_response(run, failure);
    inquiry->diagnosis.why_or_null =
        text_format(run->texts,
                    "request %" PRIu32 " failed, and the message was acknowledged all the same",
                    trace_entry(run, failure)->request);
}

/* A message lacks one of its writes. The cause is the step at which its last delivery went another way than usual. */
static void explain_part(struct inquiry *inquiry, struct handling handling)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t fault = find_failure(inquiry, handling);
    const uint32_t error = find_failed_write(inquiry, handling);
    const bool is_of_message =
        fault != 0 && diagnosis->chain.carries[trace_entry(run, fault)->request];
    if (is_of_message && !is_sent_again(inquiry, handling, fault)) {
        blame_part(inquiry, fault);
    } else if (diagnose_own_mark(inquiry, handling.released)) {
        return;
    } else if (!is_of_message && came_again(inquiry, handling)) {
        inquiry_settle(inquiry, STEP_TAKEN_FOR_DONE, handling.released);
        diagnosis->why_or_null = "the message was delivered again after its first writes, and was "
                                 "acknowledged without the rest";
    } else if (fault != 0 || (error != 0 && error < handling.released)) {
        blame_part(inquiry, fault != 0 ? fault : error);
    } else if (error != 0 || diagnose_early_end(inquiry, handling.released) != 0) {
        inquiry_show(inquiry, error != 0 ? error : diagnose_early_end(inquiry, handling.released));
        inquiry_settle(inquiry, STEP_ACKNOWLEDGED_EARLY, handling.released);
    }
}

/* A client may send an acknowledgement well after the call that asked for it. */
static void explain_early_call(struct inquiry *inquiry, struct handling handling)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const struct aside_range range = {handling.delivered, inquiry->hold.since, handling.delivered};
    const struct aside *call = asides_next(run, ASIDE_RELEASE_CALL, range, NULL);
    while (call != NULL && call->record != diagnosis->record) {
        call = asides_next(run, ASIDE_RELEASE_CALL, range, call);
    }
    /* A call after an earlier failure of the write may be the worker's way to give up. */
    for (uint32_t at = handling.delivered; call != NULL && at < call->position; at++) {
        call = trace_is_error(run, at) && diagnosis->chain.carries[trace_entry(run, at)->request]
                   ? NULL
                   : call;
    }
    if (call != NULL) {
        inquiry_decide(inquiry, STEP_ACKNOWLEDGED_EARLY, handling.released);
        diagnosis->triggers = TRIGGER_FAILED_REQUEST;
        diagnosis->why_or_null = "the worker acknowledged it before the write had a response; the "
                                 "client sent that acknowledgement later";
    }
}

/* The client commits by itself if the worker's calls are known, and none of them commits. */
static void advise_on_automatic_commit(struct inquiry *inquiry, struct handling handling)
{
    const struct traced_run *run = inquiry->run;
    const struct aside_range life = {0, handling.released, handling.released};
    const struct aside_range since = {handling.delivered, handling.released, handling.released};
    if (trace_entry(run, handling.released)->code == FEED_COMMITTED &&
        asides_next(run, ASIDE_READ_CALL, life, NULL) != NULL &&
        asides_next(run, ASIDE_RELEASE_CALL, since, NULL) == NULL) {
        inquiry->diagnosis.remedy = REMEDY_MANUAL_COMMIT;
    }
}

/* Whether a step says that the worker made no further attempt to store the message. */
static bool is_given_up(enum step_kind step)
{
    return step == STEP_NOT_CONNECTED || step == STEP_UNSENT_AFTER_ERROR ||
           step == STEP_ERROR_IGNORED || step == STEP_TRANSIENT_ERROR_IGNORED ||
           step == STEP_NOT_STORED || step == STEP_UNDETERMINED;
}

/* The response to a search that lacked the latest writes, or NO_POSITION. It reports no error. */
static uint32_t find_stale_search(const struct traced_run *run, struct handling handling)
{
    for (uint32_t at = handling.released; at > handling.delivered; at--) {
        const struct journal_entry *entry = trace_entry(run, at);
        const struct failure *failure = failure_met(run->world, entry);
        if (failure == NULL || strcmp(failure->name, "not_refreshed") != 0) {
            continue;
        }
        const uint32_t response = trace_find(run, WIRE_ANSWERED, entry->request, handling.released);
        if (response != NO_POSITION && is_of(run, handling, response)) {
            return response;
        }
    }
    return NO_POSITION;
}

static void explain_record(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t released = trace_release_of(run, diagnosis->record);
    if (released == NO_POSITION) {
        return;
    }
    const struct handling handling = handling_before(run, released);
    const enum step_kind step = diagnosis->step;
    const bool is_early = step == STEP_ACKNOWLEDGED_EARLY || step == STEP_ACKNOWLEDGED_UNSENT;
    const bool seems_skipped = step == STEP_ACKNOWLEDGED_UNSENT ||
                               step == STEP_SKIPPED_AT_REDELIVERY || step == STEP_NOT_STORED ||
                               step == STEP_CONFLICT_IGNORED;
    const uint32_t search = find_stale_search(run, handling);
    if (search != NO_POSITION && (seems_skipped || step == STEP_PARTLY_STORED) &&
        find_failed_write(inquiry, handling) == 0) {
        inquiry_settle(inquiry, STEP_STALE_SEARCH, search);
        inquiry_show(inquiry, released);
        diagnosis->request = inquiry_request_of(inquiry, search);
        return;
    }
    if (step == STEP_PARTLY_STORED) {
        explain_part(inquiry, handling);
    } else if (seems_skipped && find_failure(inquiry, handling) == 0 &&
               diagnose_own_mark(inquiry, released)) {
        return;
    } else if (is_early && inquiry->custody.last_write == 0 && !diagnosis->was_visible) {
        if (find_failure(inquiry, handling) != 0 || !diagnose_abandoned_write(inquiry, released)) {
            explain_unsent(inquiry, handling);
        }
    } else if (is_early && inquiry->hold.place == CUSTODY_REQUEST && !diagnosis->was_visible) {
        explain_unanswered(inquiry, handling);
    } else if (!is_early && !diagnosis->was_visible && inquiry->hold.error != 0 &&
               inquiry->hold.since < released) {
        explain_early_call(inquiry, handling);
    }
    if (is_given_up(diagnosis->step) && !diagnosis->was_visible && diagnose_queued_row(inquiry)) {
        add_last_reaction(inquiry, handling);
        diagnosis->logged_trace = (struct bytes){0}; /* the worker has handled that exception */
    } else if (diagnosis->step == STEP_ACKNOWLEDGED_EARLY) {
        advise_on_automatic_commit(inquiry, handling);
    } else if (diagnosis->position < inquiry->end && inquiry_is_faulted(run, diagnosis->position)) {
        inquiry_add_logged(inquiry, reaction_to(inquiry->run, diagnosis->position));
    }
}

/* A total has no record. The messages that it lacks are those that were released after a failed write. */
static void explain_short_total(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    uint32_t shown = 0;
    uint32_t searched = 0;
    for (uint32_t at = 0;
         at < inquiry->end && shown < LOST_WRITES_SHOWN && searched < RELEASES_SEARCHED;
         at++) {
        if (trace_entry(run, at)->kind != HOST_ACKNOWLEDGED) {
            continue;
        }
        searched++;
        struct handling handling = handling_before(run, at);
        const uint32_t delivered = handling.delivered;
        /* In a batch, each message may have a write and an acknowledgement of its own. */
        for (uint32_t before = delivered; before < at; before++) {
            const struct journal_entry *entry = trace_entry(run, before);
            if (entry->kind == HOST_ACKNOWLEDGED && entry->time < trace_entry(run, at)->time &&
                is_of(run, handling, before)) {
                handling.delivered = before;
            }
        }
        const uint32_t failure = find_failure(inquiry, handling);
        if (failure == 0) {
            continue;
        }
        if (shown++ == 0) {
            diagnosis->chain = chain_of_record(run, 0);
            inquiry_decide(inquiry, STEP_SHORT_TOTAL, failure);
            diagnosis->triggers = TRIGGER_FAILED_REQUEST;
            diagnosis->remedy = REMEDY_WORKER_ERROR_IGNORED;
            inquiry_add_logged(inquiry, reaction_to(inquiry->run, failure));
        }
        diagnosis->chain.has[delivered] = true;
        inquiry_show(inquiry, failure);
        inquiry_show(inquiry, at);
    }
}

void diagnose_worker_fault(struct inquiry *inquiry)
{
    const struct diagnosis *diagnosis = &inquiry->diagnosis;
    const enum step_kind step = diagnosis->step;
    if (step == STEP_SHORT_TOTAL && diagnosis->record == 0) {
        explain_short_total(inquiry);
    } else if (diagnosis->class == FINDING_LOSS && diagnosis->record != 0) {
        explain_record(inquiry);
    } else if (step == STEP_HANG || step == STEP_KEEPS_THROWING || step == STEP_NEVER_COMMITS) {
        diagnose_stall_output(inquiry);
    } else if (step == STEP_WRONG_VALUE && diagnosis->record != 0) {
        diagnose_value_of_duplicate(inquiry);
    }
}
