/* A row that a worker's source has let go, and that is missing. What counts is where the row was at that
 * moment. What ended it later only proves the loss. */
#include "reports/story/cause/inquiry.h"
#include "reports/story/facts/history.h"
#include "reports/story/facts/worker_steps.h"

#include <inttypes.h>

/* A client that retries does so for the first time within this. */
#define FIRST_BACKOFF SECONDS(2)

uint32_t diagnose_early_end(const struct inquiry *inquiry, uint32_t acknowledged)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = 0; at < inquiry->end && trace_entry(run, at)->kind != HOST_JOB_FINISHED;
         at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if ((entry->kind == HOST_CRASHED || entry->kind == HOST_CLOSED ||
             entry->kind == HOST_HALF_FAILED) &&
            trace_is_same_operator(entry, trace_entry(run, acknowledged))) {
            return at;
        }
    }
    return 0;
}

/* The last request with the row before a delivery, if it was refused or given up; else 0. */
static uint32_t find_failed_write(const struct inquiry *inquiry, uint32_t delivered)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = delivered; at-- > 0;) {
        const struct journal_entry *entry = trace_entry(run, at);
        if ((entry->kind == WIRE_ANSWERED || entry->kind == WIRE_CANCELLED) &&
            inquiry->diagnosis.chain.carries[entry->request]) {
            return entry->kind == WIRE_CANCELLED || trace_is_error(run, at) ? at : 0;
        }
    }
    return 0;
}

/* A worker that is killed at its acknowledgement might still have written the row. That is ruled out if it
 * tried the write first at the earlier delivery, and now had none under way. A timer commits offsets in
 * either order. */
static bool writes_first(const struct inquiry *inquiry, uint32_t failed, uint32_t released)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = 0; at < released; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const bool has_tried_to_release =
            at < failed && (entry->kind == HOST_ACKNOWLEDGED
                                ? entry->a == 0
                                : trace_is_error(run, at) && trace_is_release(run, at));
        if (has_tried_to_release ||
            (at > inquiry->hold.handed && worker_steps_is_held_write(entry))) {
            return false;
        }
    }
    return trace_entry(run, released)->code != FEED_COMMITTED &&
           trace_is_same_operator(trace_entry(run, failed), trace_entry(run, released));
}

/* The row's last write had ended before its release. */
static void decide_by_write(struct inquiry *inquiry, uint32_t end)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    inquiry->covered = phrase(run, " and {released}");
    diagnose_by_place(inquiry);
    if (diagnosis->step == STEP_UNDETERMINED) {
        /* A worker has no later checkpoint, so its last request about the row had to commit it. */
        diagnosis->step = STEP_COMMIT_INCOMPLETE;
    } else if (end != 0 && trace_entry(run, end)->kind != HOST_HALF_FAILED &&
               trace_entry(run, end)->time <
                   trace_entry(run, inquiry->hold.since)->time + FIRST_BACKOFF) {
        diagnosis->chain.has[end] = true;
        diagnosis->candidates[0] = diagnosis->step;
        diagnosis->candidates[1] = STEP_ACKNOWLEDGED_EARLY;
        diagnose_among(inquiry, 2);
        diagnosis->why_or_null = "the process ended right afterwards, so this run does not show "
                                 "whether it would still have stored the message";
    }
    diagnose_staged(inquiry);
    diagnose_warning(inquiry);
}

/* For a worker that keeps its own offsets. The process that resumes is not the one that had the row. */
static void decide_by_position(struct inquiry *inquiry, uint32_t resumed)
{
    const struct traced_run *run = inquiry->run;
    const struct hold *hold = &inquiry->hold;
    const uint32_t end = hold->handed == 0 ? 0 : diagnose_early_end(inquiry, hold->handed);
    inquiry_decide(inquiry, STEP_POSITION_SAVED_EARLY, resumed);
    inquiry->diagnosis.chain.has[end] |= end != 0;
    inquiry->diagnosis.triggers = TRIGGER_RESTART;
    inquiry_say(inquiry,
                phrase(run,
                       "data loss: {record} %" PRIu32
                       " was not stored, and the next process started to read beyond it",
                       inquiry->diagnosis.record));
}

void diagnose_ignored_offset(struct inquiry *inquiry, uint32_t read)
{
    const struct traced_run *run = inquiry->run;
    if (feed_of(run->world) == NULL || read >= run->world->journal->count) {
        return;
    }
    uint32_t reset = 0;
    uint32_t asked = 0;
    for (uint32_t at = read; asked == 0 && at-- > 0;) {
        if (trace_is_same_operator(trace_entry(run, at), trace_entry(run, read))) {
            reset = trace_is_call(run, at, "ListOffsets") ? at : reset;
            asked = trace_is_call(run, at, "OffsetFetch") ? at : 0;
        }
    }
    const uint32_t response = asked == 0 ? NO_POSITION : inquiry_response(inquiry, asked);
    if (reset == 0 || response == NO_POSITION || !trace_is_error(run, response)) {
        return;
    }
    inquiry_add_request(inquiry, asked);
    inquiry_add_request(inquiry, reset);
    inquiry->diagnosis.why_or_null =
        "its last OffsetFetch had failed, and it went on without the group's offset";
    inquiry->diagnosis.hazard = HAZARD_IGNORED_OFFSET;
}

/* A whole job releases nothing by itself. */
static bool is_released_by_worker(const struct inquiry *inquiry, struct premise_delivery delivery)
{
    return delivery.release < delivery.end && !terms_of(inquiry->run->world)->keeps_state;
}

/* A consumer also gets records again if it joins its group again, or has sent them to its own topic. It has then
 * not rewound. */
bool diagnose_rewind(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct premise_delivery delivery = inquiry_delivery(inquiry);
    const struct failures failures = inquiry_failures(inquiry);
    if (failures.count == 0 || !is_released_by_worker(inquiry, delivery)) {
        return false;
    }
    const struct journal_entry *receiver = trace_entry(run, delivery.first);
    uint32_t again = failures.last[0];
    for (; again < delivery.release; again++) {
        const struct journal_entry *entry = trace_entry(run, again);
        if (trace_is_same_operator(entry, receiver) &&
            (history_is_redelivery(run, again) || trace_is_call(run, again, "JoinGroup") ||
             trace_is_call(run, again, "Produce"))) {
            break;
        }
    }
    if (trace_entry(run, delivery.release)->code != FEED_COMMITTED ||
        trace_entry(run, again)->kind != HOST_RECORD ||
        !inquiry_holds_at(inquiry, NEEDS(UNSENT) | NEEDS(OTHERS_REDELIVERED), failures.last[0])) {
        return false;
    }
    inquiry_show(inquiry, failures.last[0]);
    inquiry_show(inquiry, again);
    inquiry_show(inquiry, delivery.release);
    inquiry_settle(inquiry, STEP_LEFT_BY_REWIND, failures.last[0]);
    inquiry->diagnosis.request = NO_POSITION; /* it may have been for another record */
    inquiry->diagnosis.triggers = TRIGGER_FAILED_REQUEST;
    inquiry_say_released(inquiry, "it was skipped: no request carried it after its last delivery");
    return true;
}

/* After its last failure, the worker gave the record to a client that sends in the background, as a dead letter
 * or for another try. */
bool diagnose_queued_row(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct premise_delivery delivery = inquiry_delivery(inquiry);
    const struct failures failures = inquiry_failures(inquiry);
    if (failures.count == 0 || !is_released_by_worker(inquiry, delivery)) {
        return false;
    }
    /* A client gives a request up before the link learns of that. */
    uint32_t failed = failures.last[0];
    while (trace_entry(run, failures.last[0])->kind == WIRE_CANCELLED && failed > delivery.first &&
           trace_entry(run, failed)->time == trace_entry(run, failures.last[0])->time) {
        failed--;
    }
    const struct aside_range range = {failed, delivery.release, delivery.first};
    const struct aside *call = asides_next(run, ASIDE_QUEUE_CALL, range, NULL);
    while (call != NULL && call->record != inquiry->diagnosis.record) {
        call = asides_next(run, ASIDE_QUEUE_CALL, range, call);
    }
    const uint32_t end = diagnose_early_end(inquiry, delivery.release);
    if (call == NULL || end == 0 || inquiry->custody.last_write > failures.last[0]) {
        return false;
    }
    inquiry_show_failures(inquiry, failures);
    inquiry_show(inquiry, end);
    inquiry_settle(inquiry, STEP_ACKNOWLEDGED_EARLY, delivery.release);
    inquiry->diagnosis.triggers = TRIGGER_RESTART;
    inquiry_say_released(inquiry, "it was still in a client's queue when the process ended");
    inquiry->diagnosis.why_or_null = text_format(
        run->texts,
        "after %" PRIu32
        " failure%s, the worker handed it to a client at %s, and did not wait for that write",
        failures.count,
        failures.count == 1 ? "" : "s",
        transcript_line(run->texts, call->text));
    return true;
}

static void decide_unread(struct inquiry *inquiry, uint32_t released)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = released; at-- > 0;) {
        if (trace_is_call(run, at, "OffsetCommit") &&
            trace_is_same_operator(trace_entry(run, at), trace_entry(run, released))) {
            inquiry_show(inquiry, at);
            break;
        }
    }
    inquiry_settle(inquiry, STEP_COMMITTED_UNREAD, released);
    inquiry_say_released(inquiry, "it had not been delivered yet");
}

bool diagnose_released_row(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t released = trace_release_of(run, diagnosis->record);
    if (released >= inquiry->end || inquiry->custody.was_visible) {
        return false;
    }
    const uint32_t end = diagnose_early_end(inquiry, released);
    const struct custody row =
        custody_follow(run, &diagnosis->chain, inquiry->reader_class, released);
    const enum custody_place place = row.now.place;
    inquiry->hold = row.now;
    diagnosis->chain.has[released] = true;
    diagnosis->stray_count = 0;
    if (trace_entry(run, released)->code == FEED_EXHAUSTED) {
        inquiry_decide(inquiry, STEP_ATTEMPTS_EXHAUSTED, released);
        return true;
    }
    if (trace_entry(run, released)->code == FEED_RESET_TO_LATEST) {
        inquiry_decide(inquiry, STEP_OFFSET_RESET, released);
        return true;
    }
    if (trace_entry(run, released)->code == FEED_RESUMED) {
        decide_by_position(inquiry, released);
        return true;
    }
    if ((place == CUSTODY_FAILED || place == CUSTODY_STAGED || place == CUSTODY_GONE) &&
        row.last_write <= released) {
        decide_by_write(inquiry, end);
        return true;
    }
    const uint32_t failed = row.last_write == 0 ? find_failed_write(inquiry, row.now.handed) : 0;
    diagnosis->chain.has[end] |= end != 0;
    diagnosis->triggers = end != 0              ? TRIGGER_RESTART
                          : row.last_write != 0 ? TRIGGER_FAILED_REQUEST
                                                : TRIGGER_NONE;
    if (trace_entry(run, released)->code == FEED_COMMITTED && !terms_of(run->world)->keeps_state &&
        diagnosis->class == FINDING_LOSS && inquiry_holds(inquiry, NEEDS(UNREAD))) {
        decide_unread(inquiry, released);
    } else if (failed != 0 && (end == 0 || writes_first(inquiry, failed, released))) {
        inquiry_decide(inquiry, STEP_SKIPPED_AT_REDELIVERY, released);
        inquiry_add_request(inquiry, inquiry_request_of(inquiry, failed));
        inquiry_say_released(
            inquiry,
            text_format(run->texts,
                        "its last write, request %" PRIu32
                        ", had failed, and it was not sent again after its redelivery",
                        trace_entry(run, failed)->request));
    } else if (end == 0 && row.last_write == 0) {
        inquiry_decide(inquiry, STEP_ACKNOWLEDGED_UNSENT, released);
        inquiry_say_released(
            inquiry,
            phrase(run, "the {worker} did not send it after that delivery, not even at SIGTERM"));
    } else {
        inquiry_decide(inquiry, STEP_ACKNOWLEDGED_EARLY, released);
        inquiry_say_released(inquiry,
                             end != 0 ? "the process ended before it was stored"
                                      : "it had not been stored, and no later write stored it");
    }
    return true;
}
