/* Corrections for a record that was lost after a failure which need not have been its own. */
#include "scenarios/src/base/words.h"
#include "scenarios/src/story/cause/review.h"
#include "scenarios/src/story/journal/asides.h"
#include "sim/engine/terms.h"
#include "sim/link/failure.h"

#include <inttypes.h>

#define FAILURES_SHOWN 3u

/* What failed in the process that had the record, between its delivery and its release. */
struct failures {
    uint32_t count;
    uint32_t first;
    uint32_t last[FAILURES_SHOWN]; /* the latest comes first */
};

static bool is_failure(const struct inquiry *inquiry, uint32_t at)
{
    const struct traced_run *run = inquiry->run;
    const struct failure *failure = failure_met(run->world, trace_entry(run, at));
    if (failure != NULL && failure_precedes_request(failure)) {
        return true;
    }
    const struct port_method *method =
        inquiry_is_faulted(run, at) ? trace_message(run, inquiry_request_of(inquiry, at))->method
                                    : NULL;
    return method != NULL &&
           !words_contain(FEED_READING_CALLS " " FEED_RELEASING_CALLS " Metadata FindCoordinator",
                          bytes_of_text(method->name));
}

static struct failures failures_in(const struct inquiry *inquiry, struct premise_delivery delivery)
{
    const struct traced_run *run = inquiry->run;
    struct failures found = {0};
    for (uint32_t at = delivery.release; at-- > delivery.first;) {
        if (trace_is_same_operator(trace_entry(run, at), trace_entry(run, delivery.first)) &&
            is_failure(inquiry, at)) {
            if (found.count < FAILURES_SHOWN) {
                found.last[found.count] = at;
            }
            found.first = at;
            found.count++;
        }
    }
    return found;
}

static void show_failures(struct inquiry *inquiry, struct failures failures)
{
    for (uint32_t i = 0; i < failures.count && i < FAILURES_SHOWN; i++) {
        inquiry_show(inquiry, failures.last[i]);
    }
}

static void say(struct inquiry *inquiry, const char *but)
{
    inquiry_say(inquiry,
                phrase(inquiry->run,
                       "data loss: {record} %" PRIu32 " was {released}, but %s",
                       inquiry->diagnosis.record,
                       but));
}

static bool is_redelivery(const struct traced_run *run, uint32_t position)
{
    const struct journal_entry *delivery = trace_entry(run, position);
    for (uint32_t at = 0; delivery->kind == HOST_RECORD && at < position; at++) {
        if (trace_entry(run, at)->kind == HOST_RECORD &&
            trace_entry(run, at)->record == delivery->record) {
            return true;
        }
    }
    return false;
}

/* A consumer also gets records again if it joins its group again, or has sent them to its own topic. It has then
 * not rewound. */
static bool
correct_rewind(struct inquiry *inquiry, struct premise_delivery delivery, struct failures failures)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *receiver = trace_entry(run, delivery.first);
    uint32_t again = failures.last[0];
    for (; again < delivery.release; again++) {
        const struct journal_entry *entry = trace_entry(run, again);
        if (trace_is_same_operator(entry, receiver) &&
            (is_redelivery(run, again) || trace_is_call(run, again, "JoinGroup") ||
             trace_is_call(run, again, "Produce"))) {
            break;
        }
    }
    if (trace_entry(run, delivery.release)->code != FEED_COMMITTED ||
        trace_entry(run, again)->kind != HOST_RECORD ||
        !review_holds_at(inquiry, NEEDS(UNSENT) | NEEDS(OTHERS_REDELIVERED), failures.last[0])) {
        return false;
    }
    inquiry_show(inquiry, failures.last[0]);
    inquiry_show(inquiry, again);
    inquiry_show(inquiry, delivery.release);
    review_decide(inquiry, STEP_LEFT_BY_REWIND, failures.last[0]);
    inquiry->diagnosis.request = NO_POSITION; /* it may have been for another record */
    inquiry->diagnosis.triggers = TRIGGER_FAILED_REQUEST;
    say(inquiry, "it was skipped: no request carried it after its last delivery");
    return true;
}

/* After its last failure, the worker gave the record to a client that sends in the background, as a dead letter
 * or for another try. */
static bool
correct_queued(struct inquiry *inquiry, struct premise_delivery delivery, struct failures failures)
{
    const struct traced_run *run = inquiry->run;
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
    show_failures(inquiry, failures);
    inquiry_show(inquiry, end);
    review_decide(inquiry, STEP_ACKNOWLEDGED_EARLY, delivery.release);
    inquiry->diagnosis.triggers = TRIGGER_RESTART;
    inquiry->diagnosis.logged_trace = (struct bytes){0}; /* the worker has handled that exception */
    say(inquiry, "it was still in a client's queue when the process ended");
    inquiry->diagnosis.why_or_null = text_format(
        run->texts,
        "after %" PRIu32
        " failure%s, the worker handed it to a client at %s, and did not wait for that write",
        failures.count,
        failures.count == 1 ? "" : "s",
        transcript_line(run->texts, call->text));
    return true;
}

/* In a run whose requests are opaque, as compressed ones are, the record may well have been sent. */
static void correct_opaque(struct inquiry *inquiry)
{
    const struct transcript *transcript = inquiry->run->transcript_or_null;
    bool has_effects = false;
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        has_effects |= entry->kind == WORLD_CREATED && entry->request != 0;
        if (entry->kind == WIRE_ISSUED && transcript_at(transcript, at)->message.record_count > 0) {
            return;
        }
    }
    if (has_effects) {
        inquiry->diagnosis.step = STEP_ACKNOWLEDGED_EARLY;
        say(inquiry, "it was not stored; sinkproof cannot tell which requests carried it");
    }
}

/* A batch ends at the first statement that fails, which need not be that of the lost record. */
static void correct_dropped_by_job(struct inquiry *inquiry, struct premise_delivery delivery)
{
    const struct traced_run *run = inquiry->run;
    const struct failures failures = failures_in(inquiry, delivery);
    show_failures(inquiry, failures);
    if (failures.count == 0 || trace_entry(run, inquiry->diagnosis.position)->kind != HOST_RECORD ||
        !review_holds_at(
            inquiry, step_types[STEP_JOB_DROPPED_AFTER_ERROR].premises, failures.first)) {
        return;
    }
    review_decide(inquiry, STEP_JOB_DROPPED_AFTER_ERROR, failures.first);
    inquiry->diagnosis.triggers = TRIGGER_FAILED_REQUEST;
}

/* Kafka Connect drops a batch that waits for its redelivery when partitions are revoked. */
static void correct_refused_batch(struct inquiry *inquiry, struct premise_delivery delivery)
{
    const struct traced_run *run = inquiry->run;
    const struct premise_subject subject = diagnosis_subject(run, &inquiry->diagnosis);
    uint32_t thrown = 0;
    uint32_t revoked = 0;
    if (premises_check(&subject, NEEDS(NOT_REFUSED)).refuted == 0) {
        return;
    }
    for (uint32_t at = delivery.first; at < delivery.end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind != HOST_CALL ||
            !trace_is_same_operator(entry, trace_entry(run, delivery.first))) {
            continue;
        }
        thrown = thrown == 0 && entry->code == HOST_CALL_PUT_THREW ? at : thrown;
        revoked = thrown != 0 && revoked == 0 && entry->code == HOST_CALL_REVOKE ? at : revoked;
    }
    if (revoked != 0) {
        inquiry_show(inquiry, thrown);
        inquiry_show(inquiry, revoked);
        review_decide(inquiry,
                      STEP_STALE_OFFSET,
                      inquiry->custody.pre_commit > revoked ? inquiry->custody.pre_commit
                                                            : revoked);
        inquiry->diagnosis.triggers = TRIGGER_NONE;
        inquiry_say(inquiry,
                    text_format(run->texts,
                                "data loss: put refused record %" PRIu32
                                ", and did not get it again after a rebalance",
                                inquiry->diagnosis.record));
    }
}

/* A failed attempt sent the record after its checkpoint, so it was pending then. Its heirs have sent later rows
 * instead. Further restarts may have made custody lose track of that. */
static void correct_untracked(struct inquiry *inquiry)
{
    const struct custody *row = &inquiry->custody;
    if (row->covered != 0 && row->last_write > row->covered &&
        row->now.restored > row->last_write && row->heirs == 0 && !row->has_commits) {
        review_decide(inquiry, STEP_NOT_RESTORED, row->now.restored);
        inquiry->diagnosis.triggers = TRIGGER_RESTART;
    }
}

static void correct_unread(struct inquiry *inquiry, struct premise_delivery delivery)
{
    const struct traced_run *run = inquiry->run;
    if (delivery.release >= delivery.end || terms_of(run->world)->keeps_state ||
        trace_entry(run, delivery.release)->code != FEED_COMMITTED) {
        return;
    }
    for (uint32_t at = delivery.release; at-- > 0;) {
        if (trace_is_call(run, at, "OffsetCommit") &&
            trace_is_same_operator(trace_entry(run, at), trace_entry(run, delivery.release))) {
            inquiry_show(inquiry, at);
            break;
        }
    }
    review_decide(inquiry, STEP_COMMITTED_UNREAD, delivery.release);
    say(inquiry, "it had not been delivered yet");
}

void review_unsent(struct inquiry *inquiry)
{
    const struct diagnosis *diagnosis = &inquiry->diagnosis;
    const enum step_kind step = diagnosis->step;
    if (diagnosis->class != FINDING_LOSS || diagnosis->record == 0 || diagnosis->was_visible) {
        return;
    }
    const struct premise_subject subject = diagnosis_subject(inquiry->run, diagnosis);
    const struct premise_delivery delivery = premise_delivery_of(&subject);
    if (delivery.first == NO_POSITION) {
        correct_unread(inquiry, delivery);
        return;
    }
    if (step == STEP_NEVER_SENT) {
        correct_refused_batch(inquiry, delivery);
    } else if (step == STEP_UNDETERMINED && inquiry->hold.place == CUSTODY_SOURCE) {
        correct_untracked(inquiry);
    } else if (step == STEP_JOB_DROPPED) {
        correct_dropped_by_job(inquiry, delivery);
    } else if (delivery.release < delivery.end && !terms_of(inquiry->run->world)->keeps_state) {
        const struct failures failures = failures_in(inquiry, delivery);
        const bool is_unsent = step == STEP_NOT_CONNECTED || step == STEP_UNSENT_AFTER_ERROR ||
                               step == STEP_ACKNOWLEDGED_UNSENT || step == STEP_ACKNOWLEDGED_EARLY;
        const bool is_given_up = step == STEP_NOT_CONNECTED || step == STEP_UNSENT_AFTER_ERROR ||
                                 step == STEP_ERROR_IGNORED ||
                                 step == STEP_TRANSIENT_ERROR_IGNORED || step == STEP_NOT_STORED ||
                                 step == STEP_UNDETERMINED;
        if (failures.count > 0 && ((is_given_up && correct_queued(inquiry, delivery, failures)) ||
                                   (is_unsent && correct_rewind(inquiry, delivery, failures)))) {
            return;
        }
        if (step == STEP_NOT_CONNECTED || step == STEP_ACKNOWLEDGED_UNSENT) {
            show_failures(inquiry, failures);
        }
        if (step == STEP_ACKNOWLEDGED_UNSENT) {
            correct_opaque(inquiry);
        }
    }
}
