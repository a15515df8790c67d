/* The diagnosis knows the deciding step; this finds the call in which the sink took it. */
#include "scenarios/src/run/story/harm.h"

#include "scenarios/src/run/story/offsets.h"

#include <inttypes.h>
#include <string.h>

static struct harmful_call blame(const struct inquiry *inquiry, uint32_t call, const char *what)
{
    const struct traced_run *run = inquiry->run;
    if (call == NO_POSITION) {
        return (struct harmful_call){.position = NO_POSITION};
    }
    const char *name = transcript_at(run->transcript_or_null, call)->text;
    return (struct harmful_call){
        call, name, text_format(run->texts, "%s of %s %s", name, trace_lane(run, call), what)};
}

static struct harmful_call blame_request(const struct inquiry *inquiry, const char *did)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t issued = inquiry->diagnosis.request;
    if (issued == NO_POSITION) {
        return blame(inquiry, NO_POSITION, "");
    }
    const uint32_t call = chain_subtask_call_before(run, issued);
    const char *sender = trace_sender(run, issued);
    const char *request = text_format(
        run->texts, "request %" PRIu32 ", which %s", trace_entry(run, issued)->request, did);
    /* Only the calls of writers and committers are known, and they say nothing of another operator. */
    if (sender[0] != '\0' &&
        (call == NO_POSITION || strcmp(sender, trace_sender(run, call)) != 0)) {
        return (struct harmful_call){
            issued,
            sender,
            text_format(run->texts, "the operator \"%s\" sent %s", sender, request)};
    }
    return blame(inquiry, call, text_format(run->texts, "was the last call before %s", request));
}

/* The first call of a writer after the first entry of one of two kinds, from a position on. With
 * `by_any`, the entry and the call may be of any subtask. */
static uint32_t call_after(const struct inquiry *inquiry,
                           uint32_t from,
                           const enum journal_kind kinds[2],
                           bool by_any)
{
    bool is_asked = false;
    for (uint32_t at = from; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (!by_any && entry->lane != trace_entry(inquiry->run, from)->lane) {
            continue;
        }
        if (is_asked && entry->kind == HOST_CALL && lane_kind_of(entry->lane) == LANE_WRITER &&
            duty_at(inquiry->run, at) != DUTY_CLOSE) {
            return at;
        }
        is_asked = is_asked || entry->kind == kinds[0] || entry->kind == kinds[1];
    }
    return NO_POSITION;
}

static uint32_t restore_after(const struct inquiry *inquiry, uint32_t from)
{
    static const enum journal_kind starts[] = {HOST_JOB_STARTED, HOST_REGION_STARTED};
    return call_after(inquiry, from, starts, true);
}

/* What had become of the record when the call returned. */
static const char *state_of_record(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t write = diagnosis->request;
    if (write == NO_POSITION && diagnosis->is_unsent) {
        return text_format(run->texts, "without having sent record %" PRIu32, diagnosis->record);
    }
    const uint32_t response = write == NO_POSITION || diagnosis->is_unawaited
                                  ? NO_POSITION
                                  : inquiry_response(inquiry, write);
    const uint8_t code = response == NO_POSITION ? PORT_OK : trace_entry(run, response)->code;
    if (write == NO_POSITION || (response != NO_POSITION && code == PORT_OK)) {
        return text_format(
            run->texts, "although the service had not stored record %" PRIu32, diagnosis->record);
    }
    return text_format(run->texts,
                       "although request %" PRIu32 ", %s record %" PRIu32 ", had %s%s",
                       trace_entry(run, write)->request,
                       diagnosis->chain.carries[trace_entry(run, write)->request] ? "with" : "for",
                       diagnosis->record,
                       code == PORT_OK ? "no response" : "ended with ",
                       code == PORT_OK ? "" : port_code_name(code));
}

/* The writer let a checkpoint pass a record that was not safe. */
static struct harmful_call blame_flush(const struct inquiry *inquiry)
{
    static const enum journal_kind barriers[] = {HOST_BARRIER, HOST_INPUT_ENDED};
    static const enum journal_kind end[] = {HOST_INPUT_ENDED, HOST_INPUT_ENDED};
    const struct traced_run *run = inquiry->run;
    const uint32_t handed = inquiry->diagnosis.handed;
    const bool may_be_in_state =
        inquiry->diagnosis.is_unsent && run->world->kind_counts[HOST_STATE_PIECE] > 0;
    const uint32_t last = may_be_in_state ? call_after(inquiry, handed, end, false) : NO_POSITION;
    const char *state = state_of_record(inquiry);
    const uint32_t pre_commit = offsets_pre_commit(inquiry);
    if (pre_commit != NO_POSITION) {
        return blame(inquiry, pre_commit, text_format(run->texts, "returned its offset %s", state));
    }
    if (last != NO_POSITION) {
        return blame(
            inquiry, last, text_format(run->texts, "returned at the end of input %s", state));
    }
    const uint32_t completed = inquiry_last(inquiry, HOST_CHECKPOINT_COMPLETED);
    const char *crash = completed == NO_POSITION
                            ? ""
                            : text_format(run->texts,
                                          "; a crash after checkpoint %" PRIu32
                                          " would lose that record, since it is not read again",
                                          trace_entry(run, completed)->checkpoint);
    return blame(inquiry,
                 call_after(inquiry, handed, barriers, false),
                 text_format(run->texts, "returned %s%s", state, crash));
}

/* The call that saw a request fail, if it returned after that; otherwise the next flush. */
static struct harmful_call blame_error(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t write = inquiry->diagnosis.request;
    const enum duty duty = write == NO_POSITION ? DUTY_FLUSH : duty_at(run, write);
    const uint32_t accepted = inquiry_last(inquiry, HOST_ACCEPTED);
    const bool has_waited =
        duty == DUTY_WRITE && accepted != NO_POSITION && accepted > inquiry->diagnosis.position;
    if (duty != DUTY_COMMIT && !has_waited) {
        return blame_flush(inquiry);
    }
    return blame(inquiry,
                 chain_call_before(run, write),
                 text_format(run->texts,
                             "returned %s%s",
                             state_of_record(inquiry),
                             has_waited ? ", and no flush made up for it" : ""));
}

/* The call that was given the record's committable, and returned. */
static struct harmful_call blame_commit(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const lane committer = trace_entry(run, inquiry->diagnosis.commit)->lane;
    uint32_t call = NO_POSITION;
    for (uint32_t at = inquiry->diagnosis.commit; call == NO_POSITION && at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        call = entry->kind == HOST_CALL && entry->lane == committer ? at : call;
    }
    return blame(inquiry,
                 call,
                 text_format(run->texts,
                             "returned although the service had not stored record %" PRIu32
                             "; it skipped the record, or the committable does not match what was "
                             "written",
                             inquiry->diagnosis.record));
}

static struct harmful_call blame_restore(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t completed = inquiry_last(inquiry, HOST_CHECKPOINT_COMPLETED);
    if (completed == NO_POSITION) {
        return blame(inquiry, NO_POSITION, "");
    }
    return blame(inquiry,
                 restore_after(inquiry, completed),
                 text_format(run->texts,
                             "did not bring back record %" PRIu32
                             ", which was still unsent at checkpoint %" PRIu32
                             "; either the snapshot or the restore left it out",
                             inquiry->diagnosis.record,
                             trace_entry(run, completed)->checkpoint));
}

static struct harmful_call blame_step(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct diagnosis *diagnosis = &inquiry->diagnosis;
    switch (diagnosis->step) {
    case STEP_FAILURE:
        return blame(inquiry,
                     chain_call_before(run, diagnosis->failure),
                     "was the last call before the exception");
    case STEP_HANG:
        return blame(inquiry, chain_open_call(run, inquiry->end), "does not return");
    case STEP_LOCK_WAIT:
        return blame_request(inquiry, "waits for the lock");
    case STEP_OPEN_TRANSACTION:
        return blame(inquiry,
                     restore_after(inquiry, diagnosis->position),
                     "started after the restart, and did not end that transaction");
    case STEP_ZOMBIE_TRANSACTION:
        return blame_request(inquiry,
                             "opened the transaction, although its task had been replaced");
    case STEP_OLDER_KEPT:
        return blame_request(inquiry, "wrote the older change");
    case STEP_NOT_FLUSHED:
    case STEP_NEVER_SENT:
    case STEP_DELETE_NOT_APPLIED:
        return diagnosis->handed == NO_POSITION ? blame(inquiry, NO_POSITION, "")
                                                : blame_error(inquiry);
    case STEP_ERROR_IGNORED:
    case STEP_TRANSIENT_ERROR_IGNORED:
    case STEP_CONFLICT_IGNORED:
    case STEP_COMMIT_ERROR_IGNORED:
    case STEP_NOT_STORED:
    case STEP_WRONG_RETRY:
        return blame_error(inquiry);
    case STEP_NOT_COMMITTED:
    case STEP_COMMIT_SKIPPED:
    case STEP_COMMIT_STOPPED:
    case STEP_COMMIT_INCOMPLETE:
        return blame_commit(inquiry);
    case STEP_NO_COMMIT:
    case STEP_NO_COMMITTABLE:
        return blame_flush(inquiry);
    case STEP_NOT_RESTORED:
        return blame_restore(inquiry);
    case STEP_LEFT_IN_STATE:
        return blame(inquiry, NO_POSITION, "");
    case STEP_MISPLACED:
        return blame_request(inquiry, "wrote there; compare the sink's settings with the contract");
    case STEP_DISCARDED:
    case STEP_DISCARDED_AT_ERROR:
    case STEP_DISCARDED_AT_CONFLICT:
    case STEP_REMOVED:
    case STEP_OVERWRITTEN:
        return blame_request(inquiry, "destroyed the record");
    case STEP_REPLAYED:
    case STEP_RETRIED:
    case STEP_RESTORED:
    case STEP_REPEATED_COMMIT:
    case STEP_ZOMBIE:
        return blame_request(inquiry, "wrote the record again");
    case STEP_EARLY:
        return blame_request(inquiry, "made the record visible");
    case STEP_REORDERED:
    case STEP_RETRY_REORDERED:
    case STEP_LATE_WRITE:
        return blame_request(inquiry, "wrote the older change");
    case STEP_WRONG_VALUE:
    case STEP_KEY_IN_TWO_PLACES:
    case STEP_OTHER_PARTITION:
    case STEP_UNKNOWN:
        return blame_request(inquiry, "had the wrong content, target or time");
    case STEP_STALE_OFFSET:
        return blame(inquiry,
                     offsets_pre_commit(inquiry),
                     "was given that offset by the worker, and returned it; a task can leave the "
                     "partition out until put has accepted its records again");
    case STEP_COMMIT_NOT_CALLED:
    case STEP_KEEPS_THROWING:
    case STEP_NEVER_COMMITS:
    case STEP_EXPIRED:
    case STEP_DROPPED:
    case STEP_SOURCE_GONE:
    case STEP_KIND_COUNT:
        return blame(inquiry, NO_POSITION, "");
    }
    UNREACHABLE();
}

struct harmful_call harm_find(const struct inquiry *inquiry)
{
    const struct world *world = inquiry->run->world;
    return world->kind_counts[HOST_CALL] == 0 ||
                   inquiry->diagnosis.position >= world->journal->count
               ? blame(inquiry, NO_POSITION, "")
               : blame_step(inquiry);
}
