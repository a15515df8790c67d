/* What a worker did between the delivery of a missing message and its release.
 *
 * The tracking has only the requests that are known to carry the message. A worker may also lose it at a failed
 * look-up, at a write in which it cannot be recognised, or at a rebalance. Only a fault can be such a cause:
 * what the service answers by its own rules, it also answers in the run without faults. */
#include "reports/story/cause/rules/rules.h"
#include "reports/story/facts/history.h"
#include "reports/story/journal/message_text.h"
#include "sim/core/engine/descriptor.h"
#include "sim/core/link/failure.h"
#include "sim/core/link/later_steps.h"

#include <inttypes.h>
#include <string.h>

#define LOST_WRITES_SHOWN 3u
#define RELEASES_SEARCHED 1000u
#define TIMEOUT_MIN       SECONDS(1)

/* How well a failed request explains that something of the message is missing. */
enum suspicion : uint8_t {
    SUSPICION_NONE = 0,
    SUSPICION_THREW,        /* An equal request succeeded, but the worker printed an exception. */
    SUSPICION_FAILED_READ,  /* The write may depend on this look-up. */
    SUSPICION_FAILED_WRITE, /* This may not be the write that is missing. */
    SUSPICION_OWN_WRITE,    /* It carries the message, and no earlier delivery has made it. */
};

static struct span span_before(const struct traced_run *run, uint32_t released)
{
    const struct journal_entry *release = trace_entry(run, released);
    uint32_t at = released;
    while (at > 0 && !entry_delivers(trace_entry(run, at), release->record)) {
        at--;
    }
    return (struct span){at, released};
}

static bool is_of(const struct traced_run *run, struct span span, uint32_t at)
{
    return entry_has_operator_of(run, at, span.delivered);
}

/* Whether an entry is an error or a cancellation of a request that carries the message. */
static bool fails_write(const struct analysis *analysis, uint32_t at)
{
    return entry_fails_request(analysis->run, at) && analysis_carries(analysis, at);
}

/* Where a process may have begun to react to a failure. It gives a request up before the link learns of that. */
static uint32_t start_of_failure(const struct traced_run *run, uint32_t failure, uint32_t earliest)
{
    const struct journal_entry *entry = trace_entry(run, failure);
    uint32_t start = failure;
    while (entry->kind == WIRE_CANCELLED && start > earliest &&
           trace_entry(run, start)->time == entry->time) {
        start--;
    }
    return start;
}

/* What the process printed at the moment of a failure. */
static struct log_error reaction_to(const struct traced_run *run, uint32_t failure)
{
    uint32_t end = failure;
    while (end < run->world->journal->count &&
           trace_entry(run, end)->time == trace_entry(run, failure)->time) {
        end++;
    }
    return asides_last_error(run,
                             (struct aside_range){start_of_failure(run, failure, 0), end, failure});
}

/* Whether the entry at a position sends a request that equals another one, and meets no fault. */
static bool succeeds_alike(const struct analysis *analysis, uint32_t at, uint32_t issued)
{
    const struct traced_run *run = analysis->run;
    if (trace_entry(run, at)->kind != WIRE_ISSUED ||
        trace_message(run, at)->method != trace_message(run, issued)->method ||
        trace_entry(run, at)->value != trace_entry(run, issued)->value) {
        return false;
    }
    const uint32_t response = analysis_response(analysis, at);
    return response != NO_POSITION && !analysis_is_faulted(run, response);
}

/* A write that an earlier delivery has made is not the one that is missing. */
static bool was_made_before(const struct analysis *analysis, struct span span, uint32_t issued)
{
    for (uint32_t at = 0; at < span.delivered; at++) {
        if (succeeds_alike(analysis, at, issued)) {
            return true;
        }
    }
    return false;
}

/* Whether the request took effect all the same, or an equal one succeeded. */
static bool is_overcome(const struct analysis *analysis, struct span span, uint32_t issued)
{
    const struct traced_run *run = analysis->run;
    for (uint32_t at = issued; at < span.released; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->request == trace_entry(run, issued)->request) {
            if (entry_stores(entry)) {
                return true;
            }
        } else if (is_of(run, span, at) && succeeds_alike(analysis, at, issued)) {
            return true;
        }
    }
    return false;
}

static enum suspicion
suspicion_of(const struct analysis *analysis, struct span span, uint32_t failure)
{
    const struct traced_run *run = analysis->run;
    const uint32_t issued = analysis_request_of(analysis, failure);
    const struct printed_message *request = trace_message(run, issued);
    const bool carries = analysis_carries(analysis, failure);
    const bool writes_others = request->record_count > 0 && !carries && !trace_is_read(run, issued);
    if (request->method == NULL || writes_others || analysis_is_of_source(request->method)) {
        return SUSPICION_NONE;
    }
    /* In a batch, an equal look-up may be that of another message. An exception shows that this one was given up. */
    if (is_overcome(analysis, span, issued)) {
        return !carries && reaction_to(run, failure).trace.size > 0 ? SUSPICION_THREW
                                                                    : SUSPICION_NONE;
    }
    if (carries && !was_made_before(analysis, span, issued)) {
        return SUSPICION_OWN_WRITE;
    }
    return trace_is_read(run, issued) ? SUSPICION_FAILED_READ : SUSPICION_FAILED_WRITE;
}

/* The last of the most suspicious faults that the process met while it had the message, or 0. */
static uint32_t find_fault(const struct analysis *analysis, struct span span)
{
    uint32_t found = 0;
    enum suspicion best = SUSPICION_THREW;
    for (uint32_t at = span.delivered; at < span.released; at++) {
        if (is_of(analysis->run, span, at) && analysis_is_faulted(analysis->run, at)) {
            const enum suspicion suspicion = suspicion_of(analysis, span, at);
            found = suspicion >= best ? at : found;
            best = suspicion >= best ? suspicion : best;
        }
    }
    return found;
}

/* The last connection or token that could not be had, or 0. */
static uint32_t find_failed_connection(const struct traced_run *run, struct span span)
{
    for (uint32_t at = span.released; at-- > span.delivered;) {
        if (analysis_is_failed_connection(run, at) && is_of(run, span, at)) {
            return at;
        }
    }
    return 0;
}

/* The first look-up that was slow, or the registry that failed, while the process had the message, or 0. */
static uint32_t find_failed_lookup(const struct traced_run *run, struct span span)
{
    for (uint32_t at = span.delivered; at < span.released; at++) {
        if (failure_is_of_look_up(trace_entry(run, at)) && is_of(run, span, at)) {
            return at;
        }
    }
    return 0;
}

/* Where the process learnt of a rebalance, or joined one; or 0. */
static uint32_t find_rebalance(const struct analysis *analysis, struct span span)
{
    const struct traced_run *run = analysis->run;
    for (uint32_t at = span.delivered; at < span.released; at++) {
        const bool is_told = entry_is_own_error(run, at) &&
                             trace_is_call(run, analysis_request_of(analysis, at), "Heartbeat");
        if (is_of(run, span, at) && (is_told || trace_is_call(run, at, "JoinGroup"))) {
            return at;
        }
    }
    return 0;
}

/* Whether the worker's own code let the message go, and only after a position. A client may commit offsets by
 * itself, or send an acknowledgement well after the call that asked for it. */
static bool is_released_after(const struct analysis *analysis, struct span span, uint32_t position)
{
    const struct traced_run *run = analysis->run;
    const struct aside_range range = {span.delivered, span.released, span.released};
    bool is_after = trace_entry(run, span.released)->code != FEED_COMMITTED;
    for (const struct aside *call = asides_next(run, ASIDE_RELEASE_CALL, range, NULL); call != NULL;
         call = asides_next(run, ASIDE_RELEASE_CALL, range, call)) {
        if (call->record == analysis->diagnosis.record && call->position < position) {
            return false;
        }
        is_after |= call->position >= position;
    }
    return is_after;
}

/* A client's own time limit can end a write without a trace in the journal. The worker then prints an exception
 * a while after the write began, and lets the message go. */
static struct log_error
find_timeout(const struct analysis *analysis, struct span span, uint32_t began)
{
    const struct traced_run *run = analysis->run;
    uint32_t late = began;
    while (late < span.released &&
           trace_entry(run, late)->time < trace_entry(run, began)->time + TIMEOUT_MIN) {
        late++;
    }
    if (trace_entry(run, late)->time < trace_entry(run, began)->time + TIMEOUT_MIN) {
        return (struct log_error){0};
    }
    const struct log_error error =
        asides_last_error(run, (struct aside_range){late - 1, span.released, span.released});
    return run->world->kind_counts[HOST_INJECTED] > 0 && error.trace.size > 0 &&
                   is_released_after(analysis, span, late)
               ? error
               : (struct log_error){0};
}

/* A bad message, which the process had at the same time, may explain any exception. */
static bool has_bad_neighbour(const struct traced_run *run, struct span span)
{
    for (uint32_t at = 0; at < span.released; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == HOST_RECORD &&
            run->transcript_or_null->log->records[entry->record - 1].traits != 0 &&
            trace_release_of(run, entry->record) > span.delivered) {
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

/* The first call of a kind about the message, or NULL. */
static const struct aside *
call_or_null(const struct analysis *analysis, enum aside_kind kind, struct aside_range range)
{
    const struct aside *call = asides_next(analysis->run, kind, range, NULL);
    while (call != NULL && call->record != analysis->diagnosis.record) {
        call = asides_next(analysis->run, kind, range, call);
    }
    return call;
}

static bool has_output(const struct analysis *analysis)
{
    return engine_descriptor_of_run(analysis->run->world)->fetches_input &&
           analysis->run->transcript_or_null != NULL;
}

static bool lacks_message(const struct analysis *analysis)
{
    return analysis->diagnosis.class == FINDING_LOSS && analysis->diagnosis.record != 0;
}

bool handling_gather(struct analysis *analysis)
{
    struct handling_facts *handling = &analysis->handling;
    const uint32_t released = has_output(analysis) && lacks_message(analysis)
                                  ? trace_release_of(analysis->run, analysis->diagnosis.record)
                                  : NO_POSITION;
    if (released == NO_POSITION) {
        return false;
    }
    handling->is_known = true;
    handling->is_part = analysis->general_step == STEP_PARTLY_STORED;
    handling->span = span_before(analysis->run, released);
    handling->fault = find_fault(analysis, handling->span);
    return true;
}

bool handling_is_known(struct analysis *analysis)
{
    return analysis->handling.is_known;
}

/* Whether the general cause is that the release came before the end of the write. */
static bool is_released_early(const struct analysis *analysis)
{
    return IS_ONE_OF(analysis->general_step, STEP_ACKNOWLEDGED_EARLY, STEP_ACKNOWLEDGED_UNSENT);
}

/* Whether the worker may have left a write out on purpose. */
static bool seems_skipped(const struct analysis *analysis)
{
    return IS_ONE_OF(analysis->general_step,
                     STEP_ACKNOWLEDGED_UNSENT,
                     STEP_SKIPPED_AT_REDELIVERY,
                     STEP_NOT_STORED,
                     STEP_CONFLICT_IGNORED);
}

/* --- a message that lacks one of its writes ---------------------------------------------------- */

/* The last error of a write of the message, unless an equal request then succeeded; or 0. It may be the service's
 * own, and may follow the release. */
static uint32_t find_failed_write(const struct analysis *analysis)
{
    const struct span span = {analysis->handling.span.delivered, analysis->end};
    for (uint32_t at = analysis->end; at-- > span.delivered;) {
        if (!fails_write(analysis, at) || !is_of(analysis->run, span, at)) {
            continue;
        }
        const uint32_t issued = analysis_request_of(analysis, at);
        if (!history_is_read(analysis->run, issued) && !is_overcome(analysis, span, issued)) {
            return at;
        }
    }
    return 0;
}

static bool has_faulted_part(const struct analysis *analysis)
{
    return analysis->handling.fault != 0 && analysis_carries(analysis, analysis->handling.fault);
}

/* A client of a server repeats a command on a new connection, so only its text is the same. */
bool handling_gave_up_part(const struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const struct handling_facts *handling = &analysis->handling;
    if (!handling->is_part || !has_faulted_part(analysis)) {
        return false;
    }
    const char *text = trace_message(run, analysis_request_of(analysis, handling->fault))->text;
    for (uint32_t at = handling->fault; at < handling->span.released; at++) {
        if (entry_is_request_by(run, at, handling->span.delivered) &&
            strcmp(trace_message(run, at)->text, text) == 0) {
            return false;
        }
    }
    return true;
}

bool handling_met_own_write(const struct analysis *analysis)
{
    const bool skips_without_fault = seems_skipped(analysis) && analysis->handling.fault == 0;
    return (analysis->handling.is_part || skips_without_fault) &&
           history_ends_at_own_write(analysis);
}

bool handling_took_for_done(const struct analysis *analysis)
{
    if (!analysis->handling.is_part || has_faulted_part(analysis)) {
        return false;
    }
    for (uint32_t at = analysis->end; at-- > 0;) {
        const struct journal_entry *entry = trace_entry(analysis->run, at);
        if (entry_stores(entry) && entry->record == analysis->diagnosis.record) {
            return at < analysis->handling.span.delivered;
        }
    }
    return false;
}

void explain_taken_for_done(struct analysis *analysis)
{
    analysis_settle(analysis, analysis->handling.span.released);
    analysis->diagnosis.why_or_null =
        "the message was delivered again after its first writes, and was "
        "acknowledged without the rest";
}

/* The failure before the release that cost the message one of its writes, or 0. */
uint32_t handling_failed_part(const struct analysis *analysis)
{
    const struct handling_facts *handling = &analysis->handling;
    if (!handling->is_part) {
        return 0;
    }
    const uint32_t failure = handling->fault != 0 ? handling->fault : find_failed_write(analysis);
    return failure < handling->span.released ? failure : 0;
}

void explain_failed_part(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const uint32_t failure = handling_failed_part(analysis);
    analysis_settle(analysis, failure);
    analysis->diagnosis.triggers = triggers_of_response(run, failure);
    analysis->diagnosis.why_or_null =
        text_format(run->texts,
                    "request %" PRIu32 " failed, and the message was acknowledged all the same",
                    trace_entry(run, failure)->request);
}

/* The failure, or else the end of the process, that came after the release; or 0. */
uint32_t handling_cut_off_part(const struct analysis *analysis)
{
    if (!analysis->handling.is_part) {
        return 0;
    }
    const uint32_t error = find_failed_write(analysis);
    return error != 0 ? error
                      : release_find_process_end(analysis, analysis->handling.span.released);
}

void explain_cut_off_part(struct analysis *analysis)
{
    analysis_show(analysis, handling_cut_off_part(analysis));
    analysis_settle(analysis, analysis->handling.span.released);
}

/* --- a message that was sent ------------------------------------------------------------------- */

bool handling_gave_up_waiting(const struct analysis *analysis)
{
    const bool is_in_request = analysis->tracking.last_write != 0 &&
                               analysis->location.place == PLACE_REQUEST &&
                               !analysis->diagnosis.was_visible;
    return is_released_early(analysis) && is_in_request &&
           find_timeout(analysis, analysis->handling.span, analysis->location.write).line_or_null !=
               NULL;
}

void explain_write_timeout(struct analysis *analysis)
{
    const uint32_t write = analysis->location.write;
    analysis_point_at(analysis, write);
    analysis_show(analysis, write);
    analysis_show(analysis, analysis->handling.span.released);
    analysis_add_logged(analysis, find_timeout(analysis, analysis->handling.span, write));
    analysis->diagnosis.triggers = TRIGGER_TIMEOUT;
    analysis_say_released(analysis, "the client had given up its write, which got no response");
}

bool handling_called_release_early(const struct analysis *analysis)
{
    const struct span span = analysis->handling.span;
    const struct location *location = &analysis->location;
    const bool failed_before_release = location->error != 0 && location->since < span.released;
    if (!failed_before_release || is_released_early(analysis) || analysis->diagnosis.was_visible) {
        return false;
    }
    const struct aside_range range = {span.delivered, location->since, span.delivered};
    const struct aside *call = call_or_null(analysis, ASIDE_RELEASE_CALL, range);
    /* A call after an earlier failure of the write may be the worker's way to give up. */
    for (uint32_t at = span.delivered; call != NULL && at < call->position; at++) {
        if (trace_is_error(analysis->run, at) && analysis_carries(analysis, at)) {
            return false;
        }
    }
    return call != NULL;
}

void explain_early_call(struct analysis *analysis)
{
    analysis_point_at(analysis, analysis->handling.span.released);
    analysis->diagnosis.triggers = TRIGGER_FAILED_REQUEST;
    analysis->diagnosis.why_or_null =
        "the worker acknowledged it before the write had a response; the "
        "client sent that acknowledgement later";
}

/* --- a message that was never sent ------------------------------------------------------------- */

/* Otherwise the process ended early, and might still have sent the message. */
static bool is_certainly_unsent(const struct analysis *analysis)
{
    return analysis->general_step == STEP_ACKNOWLEDGED_UNSENT;
}

bool unsent_gather(struct analysis *analysis)
{
    struct handling_facts *handling = &analysis->handling;
    const bool is_unsent = analysis->tracking.last_write == 0 && !analysis->diagnosis.was_visible;
    if (!handling->is_known || !is_released_early(analysis) || !is_unsent) {
        return false;
    }
    handling->lookup = handling->fault == 0 ? find_failed_lookup(analysis->run, handling->span) : 0;
    handling->obstacle = handling->fault != 0 ? handling->fault
                         : handling->lookup != 0
                             ? handling->lookup
                             : find_failed_connection(analysis->run, handling->span);
    handling->rebalance = find_rebalance(analysis, handling->span);
    handling->is_at_rebalance =
        handling->obstacle == 0 && handling->rebalance != 0 && is_certainly_unsent(analysis);
    return true;
}

void explain_unsent(struct analysis *analysis)
{
    if (analysis->handling.rebalance != 0) {
        analysis_show(analysis, analysis->handling.rebalance);
    }
    if (IS_ONE_OF(analysis->diagnosis.step, STEP_NOT_CONNECTED, STEP_ACKNOWLEDGED_UNSENT)) {
        analysis_show_failures(analysis, analysis_failures(analysis));
    }
}

/* Add what the process printed at its last failure before the release. */
static void add_last_reaction(struct analysis *analysis)
{
    const struct handling_facts *handling = &analysis->handling;
    const uint32_t failure = handling->fault != 0
                                 ? handling->fault
                                 : find_failed_connection(analysis->run, handling->span);
    if (failure != 0) {
        analysis_add_logged(analysis, reaction_to(analysis->run, failure));
    }
}

/* What failed before the worker released the message. A whole job releases nothing by itself. */
static struct failures failures_before_release(const struct analysis *analysis)
{
    const struct premise_delivery delivery = analysis_delivery(analysis);
    return delivery.release < delivery.end && analysis_is_of_worker(analysis)
               ? analysis_failures(analysis)
               : (struct failures){0};
}

/* The first redelivery after the last failure, or 0. A consumer also gets records again if it joins its group
 * again, or has sent them to its own topic. It has then not rewound. */
uint32_t unsent_find_rewind(const struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const struct premise_delivery delivery = analysis_delivery(analysis);
    const struct failures failures = failures_before_release(analysis);
    if (analysis->handling.is_at_rebalance || failures.count == 0 ||
        trace_entry(run, delivery.release)->code != FEED_COMMITTED) {
        return 0;
    }
    for (uint32_t at = failures.last[0]; at < delivery.release; at++) {
        if (!entry_has_operator_of(run, at, delivery.first)) {
            continue;
        }
        if (trace_is_call(run, at, "JoinGroup") || trace_is_call(run, at, "Produce")) {
            break;
        }
        if (history_is_redelivery(run, at)) {
            return analysis_holds_at(
                       analysis, NEEDS(UNSENT) | NEEDS(OTHERS_REDELIVERED), failures.last[0])
                       ? at
                       : 0;
        }
    }
    return 0;
}

void explain_rewind(struct analysis *analysis)
{
    explain_unsent(analysis);
    analysis_show(analysis, unsent_find_rewind(analysis));
    analysis_show(analysis, analysis->handling.span.released);
    analysis_settle(analysis, analysis_failures(analysis).last[0]);
    analysis->diagnosis.request = NO_POSITION; /* It may have been for another record. */
    analysis->diagnosis.triggers = TRIGGER_FAILED_REQUEST;
    analysis_say_released(analysis,
                          "it was skipped: no request carried it after its last delivery");
    add_last_reaction(analysis);
}

bool unsent_failed_to_connect(const struct analysis *analysis)
{
    const struct handling_facts *handling = &analysis->handling;
    const bool is_of_connection =
        handling->fault != 0
            ? opens_session(analysis->run, analysis_request_of(analysis, handling->fault))
            : handling->obstacle != handling->lookup;
    return is_of_connection && (is_certainly_unsent(analysis) ||
                                is_released_after(analysis, handling->span, handling->obstacle));
}

static void blame_obstacle(struct analysis *analysis, uint32_t position, struct log_error logged)
{
    explain_unsent(analysis);
    analysis_point_at(analysis, position);
    analysis_show(analysis, position);
    analysis_show(analysis, analysis->handling.span.released);
    analysis_add_logged(analysis, logged);
    if (analysis->diagnosis.step == STEP_NOT_CONNECTED) {
        analysis_say_released(analysis, "its write had failed before it was sent");
    }
}

void explain_worker_not_connected(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const uint32_t failure = analysis->handling.obstacle;
    blame_obstacle(analysis, failure, reaction_to(run, failure));
    analysis->diagnosis.triggers =
        analysis->handling.fault != 0
            ? triggers_of_response(run, failure)
            : triggers_of_failure(failure_met(run->world, trace_entry(run, failure)));
}

bool unsent_timed_out(const struct analysis *analysis)
{
    const struct handling_facts *handling = &analysis->handling;
    const bool has_other_reason = handling->obstacle != 0 || handling->rebalance != 0 ||
                                  has_bad_neighbour(analysis->run, handling->span);
    return !has_other_reason &&
           find_timeout(analysis, handling->span, handling->span.delivered).line_or_null != NULL;
}

void explain_unsent_timeout(struct analysis *analysis)
{
    const struct span span = analysis->handling.span;
    blame_obstacle(analysis, span.released, find_timeout(analysis, span, span.delivered));
    analysis->diagnosis.triggers = TRIGGER_TIMEOUT;
}

void explain_slow_lookup(struct analysis *analysis)
{
    explain_unsent(analysis);
    analysis_show(analysis, analysis->handling.lookup);
}

void explain_unsent_after_error(struct analysis *analysis)
{
    blame_obstacle(analysis,
                   analysis->handling.obstacle,
                   reaction_to(analysis->run, analysis->handling.obstacle));
    if (is_certainly_unsent(analysis)) {
        analysis->diagnosis.triggers = TRIGGER_FAILED_REQUEST;
    }
}

/* Whether requests had effects, but none is known to carry any record, as when they are compressed. */
bool unsent_may_be_unrecognised(const struct analysis *analysis)
{
    bool has_effects = false;
    for (uint32_t at = 0; at < analysis->end; at++) {
        const struct journal_entry *entry = trace_entry(analysis->run, at);
        has_effects |= entry->kind == WORLD_CREATED && entry->request != 0;
        if (entry_sends_records(analysis->run, at)) {
            return false;
        }
    }
    return has_effects;
}

void explain_unreadable_requests(struct analysis *analysis)
{
    analysis_say_released(analysis,
                          "it was not stored; sinkproof cannot tell which requests carried it");
}

/* --- any missing message ----------------------------------------------------------------------- */

/* The call by which the worker gave the message to a client after its last failure, as a dead letter or for
 * another try; or NULL. */
static const struct aside *queue_call_or_null(const struct analysis *analysis)
{
    const struct premise_delivery delivery = analysis_delivery(analysis);
    const struct failures failures = failures_before_release(analysis);
    if (failures.count == 0 || analysis->tracking.last_write > failures.last[0]) {
        return NULL;
    }
    const uint32_t failed = start_of_failure(analysis->run, failures.last[0], delivery.first);
    return call_or_null(
        analysis, ASIDE_QUEUE_CALL, (struct aside_range){failed, delivery.release, delivery.first});
}

bool handling_ends_in_queue(const struct analysis *analysis)
{
    const bool seems_given_up =
        !analysis->diagnosis.was_visible && IS_ONE_OF(analysis->diagnosis.step,
                                                      STEP_NOT_CONNECTED,
                                                      STEP_UNSENT_AFTER_ERROR,
                                                      STEP_ERROR_IGNORED,
                                                      STEP_TRANSIENT_ERROR_IGNORED,
                                                      STEP_NOT_STORED,
                                                      STEP_UNDETERMINED);
    return seems_given_up && queue_call_or_null(analysis) != NULL &&
           release_find_process_end(analysis, analysis->handling.span.released) != 0;
}

void explain_queued(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const struct failures failures = analysis_failures(analysis);
    const struct aside *call = queue_call_or_null(analysis);
    const uint32_t released = analysis->handling.span.released;
    CHECK(call != NULL);
    analysis_show_failures(analysis, failures);
    analysis_show(analysis, release_find_process_end(analysis, released));
    analysis_settle(analysis, released);
    diagnosis->triggers = TRIGGER_RESTART;
    analysis_say_released(analysis, "it was still in a client's queue when the process ended");
    diagnosis->why_or_null = text_format(
        run->texts,
        "after %" PRIu32
        " failure%s, the worker handed it to a client at %s, and did not wait for that write",
        failures.count,
        failures.count == 1 ? "" : "s",
        transcript_line(run->texts, call->text));
    add_last_reaction(analysis);
    diagnosis->logged_trace = (struct bytes){0}; /* The worker has handled that exception. */
}

/* The client commits by itself if the worker's calls are known, and none of them commits. */
static void advise_on_automatic_commit(struct analysis *analysis, struct span span)
{
    const struct traced_run *run = analysis->run;
    const struct aside_range life = {0, span.released, span.released};
    const struct aside_range since = {span.delivered, span.released, span.released};
    if (trace_entry(run, span.released)->code == FEED_COMMITTED &&
        asides_next(run, ASIDE_READ_CALL, life, NULL) != NULL &&
        asides_next(run, ASIDE_RELEASE_CALL, since, NULL) == NULL) {
        analysis->diagnosis.remedy = REMEDY_MANUAL_COMMIT;
    }
}

/* The response to a search that lacked the latest writes, or NO_POSITION. It reports no error. */
static uint32_t find_stale_search(const struct traced_run *run, struct span span)
{
    for (uint32_t at = span.released; at > span.delivered; at--) {
        const struct journal_entry *entry = trace_entry(run, at);
        const struct failure *failure = failure_met(run->world, entry);
        if (failure == NULL || strcmp(failure->name, "not_refreshed") != 0) {
            continue;
        }
        const uint32_t response = trace_find(run, WIRE_ANSWERED, entry->request, span.released);
        if (response != NO_POSITION && is_of(run, span, response)) {
            return response;
        }
    }
    return NO_POSITION;
}

bool handling_rests_on_stale_search(const struct analysis *analysis)
{
    const bool lacks_write = seems_skipped(analysis) || analysis->handling.is_part;
    return lacks_write &&
           find_stale_search(analysis->run, analysis->handling.span) != NO_POSITION &&
           find_failed_write(analysis) == 0;
}

void explain_stale_search(struct analysis *analysis)
{
    analysis_settle(analysis, find_stale_search(analysis->run, analysis->handling.span));
    analysis_show(analysis, analysis->handling.span.released);
}

/* Add what the process printed when the deciding step failed. */
static void add_reaction(struct analysis *analysis)
{
    const struct diagnosis *diagnosis = &analysis->diagnosis;
    /* These rest on a response that the worker took for normal, and a queued message has a later failure. */
    const bool has_own_evidence =
        diagnosis->step == STEP_STALE_SEARCH ||
        (diagnosis->step == STEP_OWN_WRITE && !analysis->handling.is_part);
    if (has_own_evidence || handling_ends_in_queue(analysis)) {
        return;
    }
    if (diagnosis->position < analysis->end &&
        analysis_is_faulted(analysis->run, diagnosis->position)) {
        analysis_add_logged(analysis, reaction_to(analysis->run, diagnosis->position));
    }
}

/* A total has no record. The messages that it lacks are those that were released after a failed write. */
static void add_lost_writes(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    uint32_t shown = 0;
    uint32_t searched = 0;
    for (uint32_t at = 0;
         at < analysis->end && shown < LOST_WRITES_SHOWN && searched < RELEASES_SEARCHED;
         at++) {
        if (trace_entry(run, at)->kind != HOST_ACKNOWLEDGED) {
            continue;
        }
        searched++;
        struct span span = span_before(run, at);
        const uint32_t delivered = span.delivered;
        /* In a batch, each message may have a write and an acknowledgement of its own. */
        for (uint32_t before = delivered; before < at; before++) {
            const struct journal_entry *entry = trace_entry(run, before);
            if (entry->kind == HOST_ACKNOWLEDGED && entry->time < trace_entry(run, at)->time &&
                is_of(run, span, before)) {
                span.delivered = before;
            }
        }
        const uint32_t failure = find_fault(analysis, span);
        if (failure == 0) {
            continue;
        }
        if (shown++ == 0) {
            diagnosis->chain = chain_of_record(run, 0);
            analysis_point_at(analysis, failure);
            diagnosis->triggers = TRIGGER_FAILED_REQUEST;
            diagnosis->remedy = REMEDY_WORKER_ERROR_IGNORED;
            analysis_add_logged(analysis, reaction_to(analysis->run, failure));
        }
        diagnosis->chain.has[delivered] = true;
        analysis_show(analysis, failure);
        analysis_show(analysis, at);
    }
}

void handling_add_details(struct analysis *analysis)
{
    const enum step_kind step = analysis->diagnosis.step;
    const bool has_record = analysis->diagnosis.record != 0;
    if (!has_output(analysis)) {
        return;
    }
    if (analysis->handling.is_known && step == STEP_ACKNOWLEDGED_EARLY) {
        advise_on_automatic_commit(analysis, analysis->handling.span);
    } else if (analysis->handling.is_known) {
        add_reaction(analysis);
    } else if (step == STEP_SHORT_TOTAL && !has_record) {
        add_lost_writes(analysis);
    } else if (IS_ONE_OF(step, STEP_HANG, STEP_KEEPS_THROWING, STEP_NEVER_COMMITS)) {
        stall_add_output(analysis);
    } else if (step == STEP_WRONG_VALUE && has_record && !lacks_message(analysis)) {
        duplicate_add_to_wrong_value(analysis);
    }
}
