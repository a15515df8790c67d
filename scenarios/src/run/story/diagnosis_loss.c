/* A record that is missing: the step after which it could no longer arrive. */
#include "scenarios/src/base/words.h"
#include "scenarios/src/run/story/inquiry.h"
#include "scenarios/src/run/story/message_text.h"
#include "scenarios/src/run/story/misplaced.h"
#include "sim/history/store.h"

#include <inttypes.h>

#define KEY_SIZE_MIN 6u /* a shorter one may be in a state by chance */

static void say_lost(struct inquiry *inquiry, uint32_t position, const char *how)
{
    inquiry->diagnosis.position = position;
    inquiry->diagnosis.message = text_format(inquiry->run->texts,
                                             "data loss: record %" PRIu32 " %s",
                                             inquiry->diagnosis.chain.record,
                                             how);
}

/* "was sent and covered by checkpoint 2, but WHAT: EVENT" */
static void say_but(struct inquiry *inquiry, uint32_t position, const char *was, const char *but)
{
    say_lost(inquiry,
             position,
             text_format(inquiry->run->texts,
                         "was %s%s, but %s: %s",
                         was,
                         inquiry->covered,
                         but,
                         trace_sentence(inquiry->run, position)));
}

/* Records cannot be recognised in every format, such as a compressed file. */
static bool are_requests_legible(const struct inquiry *inquiry)
{
    const struct transcript *transcript = inquiry->run->transcript_or_null;
    if (transcript == NULL || transcript->is_full ||
        transcript->log->records[inquiry->diagnosis.chain.record - 1].record.value.size == 0) {
        return false;
    }
    for (uint32_t i = 0; i < transcript->count; i++) {
        if (transcript->details[i].message.record_count > 0) {
            return true;
        }
    }
    return inquiry->run->world->kind_counts[WIRE_ISSUED] == 0;
}

static bool is_sent_later(const struct inquiry *inquiry)
{
    return inquiry_last_write(inquiry, inquiry->run->world->journal->count) != NO_POSITION;
}

/* Whether the writer sent anything between the record's hand-over and its barrier. */
static bool does_writer_upload(const struct inquiry *inquiry)
{
    const struct journal_entry *handed = trace_entry(inquiry->run, inquiry->from);
    for (uint32_t at = inquiry->from; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (trace_is_same_operator(entry, handed) &&
            (entry->kind == WIRE_ISSUED || entry->kind == HOST_BARRIER_DONE)) {
            return entry->kind == WIRE_ISSUED && trace_message(inquiry->run, at)->record_count == 0;
        }
    }
    return false;
}

/* Whether the attempt that was handed the record sends it at or after a position; or with `is_later`,
 * a record that it was handed afterwards, and then acknowledges a barrier. */
static bool does_writer_send(const struct inquiry *inquiry, uint32_t from, bool is_later)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *handed = trace_entry(run, inquiry->from);
    const uint32_t count = run->transcript_or_null == NULL ? 0 : run->world->journal->count;
    bool *is_wanted = text_memory(
        run->texts, count == 0 ? 1 : (size_t)run->transcript_or_null->log->record_count + 1, 1);
    bool has = false;
    for (uint32_t at = from; at < count; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->lane != handed->lane || entry->attempt != handed->attempt) {
            continue;
        }
        if (entry->kind == HOST_RECORD) {
            is_wanted[entry->record] = is_later;
        } else if (entry->kind == WIRE_ISSUED) {
            const struct printed_message *request = trace_message(run, at);
            has = has || (!is_later && inquiry->diagnosis.chain.carries[entry->request]);
            for (uint32_t i = 0; i < request->record_count && !has; i++) {
                has = is_wanted[request->records[i]];
            }
        }
        if (has && (!is_later || entry->kind == HOST_BARRIER_DONE)) {
            return true;
        }
    }
    return false;
}

static bool is_restored_since(const struct inquiry *inquiry, uint32_t position)
{
    for (uint32_t at = position; at < inquiry->end; at++) {
        const uint8_t kind = trace_entry(inquiry->run, at)->kind;
        if (kind == HOST_JOB_STARTED || kind == HOST_REGION_STARTED) {
            return true;
        }
    }
    return false;
}

/* Whether the attempt that was handed the record has acknowledged the end of input. */
static bool has_writer_ended(const struct inquiry *inquiry)
{
    const struct journal_entry *handed = trace_entry(inquiry->run, inquiry->from);
    for (uint32_t at = inquiry->from; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->kind == HOST_BARRIER_DONE && entry->checkpoint == UINT32_MAX &&
            trace_is_same_operator(entry, handed)) {
            return true;
        }
    }
    return false;
}

/* Whether the writer let a barrier or the end of input pass the record before a position, with no state
 * or committable to keep it in. */
static bool has_passed_before(const struct inquiry *inquiry, uint32_t position)
{
    const struct traced_run *run = inquiry->run;
    const bool has_state = run->world->kind_counts[HOST_STATE_PIECE] > 0;
    for (uint32_t at = inquiry->from; at < position; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == HOST_BARRIER_DONE && (!has_state || entry->checkpoint == UINT32_MAX) &&
            trace_is_same_operator(entry, trace_entry(run, inquiry->from))) {
            return !diagnose_has_commits(inquiry);
        }
    }
    return false;
}

/* Whether the operator of an entry sends no record from there on. */
static bool stays_silent(const struct inquiry *inquiry, uint32_t from)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = from; at < inquiry->end; at++) {
        if (trace_entry(run, at)->kind == WIRE_ISSUED && trace_message(run, at)->record_count > 0 &&
            trace_is_same_operator(trace_entry(run, at), trace_entry(run, from))) {
            return false;
        }
    }
    return true;
}

/* Whether a writer of the last attempt ends with rows that it never sends: one that it was handed, or
 * the very state that had the record. Then the record may well have come back. */
static bool ends_with_unsent_rows(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *handed = trace_entry(run, inquiry->from);
    const uint32_t started = trace_find(run, HOST_JOB_STARTED, 0, inquiry->end);
    uint64_t state = 0;
    uint32_t looked_at = 0; /* bit per subtask, which bounds the work */
    for (uint32_t at = inquiry->from; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const uint32_t bit = UINT32_C(1) << lane_index_of(entry->lane) % 32;
        const bool is_piece = entry->kind == HOST_STATE_PIECE && entry->value != 0;
        if (at < started) {
            state = is_piece && entry->lane == handed->lane ? entry->value : state;
        } else if ((entry->kind == HOST_RECORD || (is_piece && entry->value == state)) &&
                   (looked_at & bit) == 0) {
            looked_at |= bit;
            if (stays_silent(inquiry, at)) {
                return true;
            }
        }
    }
    return false;
}

/* Whether the record's key can be read in the writers' state of the checkpoint that an entry names. */
static bool is_in_state(const struct inquiry *inquiry, uint32_t position)
{
    const struct traced_run *run = inquiry->run;
    const struct store *store = run->world->store_or_null;
    if (store == NULL || run->transcript_or_null == NULL) {
        return false;
    }
    const struct stored_checkpoint *stored =
        store_get(store, trace_entry(run, position)->checkpoint);
    const struct bytes key =
        run->transcript_or_null->log->records[inquiry->diagnosis.chain.record - 1].record.key;
    for (uint32_t i = 0; key.size >= KEY_SIZE_MIN && i < stored->piece_count; i++) {
        if (words_find(stored->pieces[i].data, key, 0) < stored->pieces[i].data.size) {
            return true;
        }
    }
    return false;
}

/* The completion of the last checkpoint whose state shows the record, or NO_POSITION. */
static uint32_t last_held(const struct inquiry *inquiry)
{
    for (uint32_t at = inquiry->end; at > inquiry->from; at--) {
        if (trace_entry(inquiry->run, at - 1)->kind == HOST_CHECKPOINT_COMPLETED &&
            is_in_state(inquiry, at - 1)) {
            return at - 1;
        }
    }
    return NO_POSITION;
}

static enum step_kind kind_of_unsent(struct inquiry *inquiry)
{
    /* What a sink stages may be compressed, so that only some of its records are recognised. */
    if (diagnose_has_commits(inquiry)) {
        return diagnose_uncommitted(inquiry);
    }
    const uint32_t held = last_held(inquiry);
    if (held != NO_POSITION && !is_restored_since(inquiry, held)) {
        return STEP_NOT_FLUSHED;
    }
    if (held != NO_POSITION &&
        held != trace_find(inquiry->run, HOST_CHECKPOINT_COMPLETED, 0, inquiry->end)) {
        return STEP_NOT_RESTORED;
    }
    if (!does_writer_send(inquiry, inquiry->from, false) &&
        does_writer_send(inquiry, inquiry->from + 1, true)) {
        return STEP_NEVER_SENT;
    }
    return inquiry->run->world->kind_counts[HOST_STATE_PIECE] > 0 && !has_writer_ended(inquiry) &&
                   is_restored_since(inquiry, inquiry_last(inquiry, HOST_CHECKPOINT_COMPLETED)) &&
                   !ends_with_unsent_rows(inquiry)
               ? STEP_NOT_RESTORED
               : STEP_NOT_FLUSHED;
}

/* Whether the service refused a request for what it already held. */
static bool is_conflict(const struct traced_run *run, uint32_t response)
{
    const uint8_t code = trace_entry(run, response)->code;
    return code == PORT_ALREADY_EXISTS ||
           (code == PORT_FAILED_PRECONDITION && !trace_is_injected(run, response));
}

/* A sink that handles errors often treats these classes apart. */
static enum step_kind kind_of_error(const struct traced_run *run, uint32_t response)
{
    const struct journal_entry *entry = trace_entry(run, response);
    const uint8_t code = entry->code;
    if (is_conflict(run, response)) {
        return STEP_CONFLICT_IGNORED;
    }
    return entry->a == PORT_OUTCOME_UNKNOWN || code == PORT_UNAVAILABLE ||
                   code == PORT_DEADLINE_EXCEEDED || code == PORT_RESOURCE_EXHAUSTED ||
                   code == PORT_ABORTED || code == PORT_INTERNAL || code == PORT_CANCELLED ||
                   code == PORT_UNKNOWN
               ? STEP_TRANSIENT_ERROR_IGNORED
               : STEP_ERROR_IGNORED;
}

static void diagnose_unsent(struct inquiry *inquiry)
{
    const uint32_t staged = inquiry_last(inquiry, HOST_STAGED);
    const uint32_t finalised = inquiry_last(inquiry, HOST_FINALISED);
    const bool is_staged = staged != NO_POSITION && trace_entry(inquiry->run, staged)->record != 0;
    inquiry->diagnosis.is_unsent = are_requests_legible(inquiry) &&
                                   !(diagnose_has_commits(inquiry) && does_writer_upload(inquiry));
    inquiry->diagnosis.step = kind_of_unsent(inquiry);
    const char *unsent = is_sent_later(inquiry)         ? "it had not been sent yet"
                         : inquiry->diagnosis.is_unsent ? "it was never sent"
                                                        : "no request is known to carry it";
    if (!is_staged) {
        say_lost(inquiry,
                 inquiry->from,
                 text_format(inquiry->run->texts,
                             "was handed to %s%s, but %s",
                             trace_lane(inquiry->run, inquiry->from),
                             inquiry->covered,
                             unsent));
    } else if (finalised != NO_POSITION) {
        say_but(inquiry, finalised, "staged", unsent);
    } else {
        say_lost(inquiry,
                 staged,
                 text_format(inquiry->run->texts,
                             "was staged%s, but its committable was never committed",
                             inquiry->covered));
    }
}

/* The last successful request without records that names a target, or NO_POSITION. */
static uint32_t last_commit(const struct inquiry *inquiry, struct bytes target)
{
    const struct traced_run *run = inquiry->run;
    /* By request, so that a long series of failed commits is read only once. 0: none so far. */
    uint32_t *responses = text_memory(run->texts, (size_t)inquiry->end + 1, sizeof *responses);
    for (uint32_t at = inquiry->end; at-- > 0;) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->request > inquiry->end) {
            continue;
        }
        const uint32_t response = responses[entry->request];
        if (entry->kind == WIRE_ANSWERED && response == 0) {
            responses[entry->request] = at;
        } else if (entry->kind == WIRE_ISSUED && response != 0 &&
                   trace_entry(run, response)->code == PORT_OK) {
            const struct printed_message *request = trace_message(run, at);
            if (request->record_count == 0 &&
                message_has_name(bytes_of_text(request->names), target)) {
                return at;
            }
        }
    }
    return NO_POSITION;
}

static bool stores_records(const struct inquiry *inquiry, uint32_t request)
{
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->request == request && entry->record != 0 &&
            (entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED ||
             entry->kind == WORLD_VISIBLE)) {
            return true;
        }
    }
    return false;
}

/* The step at which what held the record ended without a commit, or NO_POSITION. */
static uint32_t find_abort(const struct inquiry *inquiry, uint32_t write)
{
    const uint32_t removal = inquiry_last(inquiry, WORLD_REMOVED);
    if (removal == NO_POSITION || removal < write) {
        return NO_POSITION;
    }
    const uint32_t request = trace_entry(inquiry->run, removal)->request;
    return request != 0 && stores_records(inquiry, request) ? NO_POSITION : removal;
}

/* A request that deleted where the record waits, or NO_POSITION. If its response was lost, the next
 * deletion shows that it took effect. */
static uint32_t find_discard(const struct inquiry *inquiry, uint32_t write)
{
    const struct traced_run *run = inquiry->run;
    uint32_t last_sent = NO_POSITION;
    uint32_t sent_before = NO_POSITION;
    for (uint32_t at = write; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if ((entry->kind != WIRE_ISSUED && entry->kind != WIRE_ANSWERED) ||
            !inquiry->diagnosis.chain.has[at] ||
            trace_message(run, inquiry_request_of(inquiry, at))->meaning != PRINT_DELETES) {
            continue;
        }
        if (entry->kind == WIRE_ISSUED) {
            sent_before = last_sent;
            last_sent = at;
        } else if (entry->code == PORT_OK) {
            return at;
        } else if (entry->code == PORT_NOT_FOUND && sent_before != NO_POSITION) {
            return sent_before;
        }
    }
    return NO_POSITION;
}

/* The last error between a write and its discarding, or NO_POSITION: it may be the sink's reason. */
static uint32_t error_before(const struct inquiry *inquiry, uint32_t write, uint32_t discard)
{
    const struct journal_entry *sender = trace_entry(inquiry->run, discard);
    const bool is_rollback = trace_message(inquiry->run, discard)->meaning == PRINT_ROLLS_BACK;
    for (uint32_t at = discard - 1; at > write; at--) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->kind == WIRE_ANSWERED && trace_is_same_operator(entry, sender) &&
            (is_rollback || inquiry->diagnosis.chain.has[at]) &&
            trace_message(inquiry->run, inquiry_request_of(inquiry, at))->meaning !=
                PRINT_DELETES &&
            (entry->code != PORT_OK || trace_message(inquiry->run, at)->meaning == PRINT_FAILS)) {
            return at;
        }
    }
    return NO_POSITION;
}

static void diagnose_discarded(struct inquiry *inquiry, uint32_t write, uint32_t discard)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t error = error_before(inquiry, write, discard);
    const bool is_rollback = trace_message(run, discard)->meaning == PRINT_ROLLS_BACK;
    say_but(inquiry,
            discard,
            "sent",
            is_rollback ? "its transaction was rolled back" : "it was deleted before its commit");
    inquiry_decide(inquiry, STEP_DISCARDED, discard);
    inquiry_add_request(inquiry, inquiry->diagnosis.request);
    if (error == NO_POSITION) {
        return;
    }
    /* Committers take both refusals for a sign that an earlier attempt has committed. */
    const bool is_source_gone = !is_rollback && trace_entry(run, error)->code == PORT_NOT_FOUND &&
                                !trace_is_injected(run, error);
    inquiry->diagnosis.step = is_conflict(run, error) || is_source_gone ? STEP_DISCARDED_AT_CONFLICT
                                                                        : STEP_DISCARDED_AT_ERROR;
    const uint32_t failed = inquiry_request_of(inquiry, error);
    inquiry_add_request(inquiry, failed);
    inquiry->diagnosis.why_or_null =
        text_format(run->texts, "that followed the failure of %s", trace_sentence(run, error));
}

/* The first step of the writer that ends the transaction of a write, or that passes a barrier with it
 * open; else NO_POSITION. An error ends a transaction: it aborts it, or the connection is gone. */
static uint32_t find_end_of_transaction(const struct inquiry *inquiry, uint32_t write)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = inquiry_response(inquiry, write); at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (!trace_is_same_operator(entry, trace_entry(run, write))) {
            continue;
        }
        const enum print_meaning meaning = trace_message(run, at)->meaning;
        if (entry->kind == HOST_BARRIER_DONE ||
            (entry->kind == WIRE_ANSWERED &&
             (entry->code != PORT_OK || meaning == PRINT_COMMITS || meaning == PRINT_ROLLS_BACK))) {
            return at;
        }
    }
    return NO_POSITION;
}

/* A client may send its commit before it has read the response to the request before that. */
static bool asks_to_commit(const struct traced_run *run, uint32_t write, uint32_t end)
{
    for (uint32_t at = write; at < end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == WIRE_ISSUED && trace_is_same_operator(entry, trace_entry(run, write)) &&
            trace_message(run, at)->meaning == PRINT_COMMITS) {
            return true;
        }
    }
    return false;
}

/* False if the transaction of the write was committed or prepared, or is left to a committer. */
static bool diagnose_transaction(struct inquiry *inquiry, uint32_t write)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t end = find_end_of_transaction(inquiry, write);
    if (end == NO_POSITION || trace_message(run, end)->meaning == PRINT_COMMITS) {
        return false;
    }
    const struct journal_entry *entry = trace_entry(run, end);
    if (entry->kind == HOST_BARRIER_DONE) {
        if (diagnose_has_commits(inquiry)) {
            return false;
        }
        say_but(inquiry, end, "sent", "its transaction was still open");
        inquiry_decide(inquiry, STEP_NO_COMMIT, inquiry_response(inquiry, write));
    } else if (entry->code == PORT_OK) {
        diagnose_discarded(inquiry, write, end);
    } else {
        say_but(inquiry, end, "sent", "it was not sent again after its transaction had failed");
        inquiry_decide(inquiry,
                       asks_to_commit(run, write, end) ? STEP_COMMIT_ERROR_IGNORED
                                                       : STEP_DISCARDED_AT_ERROR,
                       end);
        inquiry_add_request(inquiry, inquiry->diagnosis.request);
    }
    return true;
}

/* The service refused the record inside a response. A client may take the success of its next request,
 * which has a later sequence number or offset, for that of both. */
static void add_next_write(struct inquiry *inquiry, uint32_t write)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *first = trace_entry(run, write);
    for (uint32_t at = write + 1; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const struct printed_message *next = trace_message(run, at);
        if (entry->kind != WIRE_ISSUED || entry->lane != first->lane ||
            entry->attempt != first->attempt || next->record_count == 0 ||
            !bytes_equal(chain_target_of(next), chain_target_of(trace_message(run, write)))) {
            continue;
        }
        const uint32_t response = inquiry_response(inquiry, at);
        if (response != NO_POSITION && trace_entry(run, response)->code == PORT_OK &&
            trace_message(run, response)->meaning != PRINT_FAILS) {
            inquiry_add_request(inquiry, at);
            inquiry->diagnosis.why_or_null =
                text_format(run->texts,
                            "the service refused it, and then accepted later rows: %s",
                            trace_sentence(run, response));
            return;
        }
    }
}

/* The writer's next request with records, if it has one that a write had stored; else NO_POSITION. */
static uint32_t find_wrong_retry(const struct inquiry *inquiry, uint32_t write, uint32_t response)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *first = trace_entry(run, write);
    uint32_t next = response;
    for (; next < inquiry->end; next++) {
        const struct journal_entry *entry = trace_entry(run, next);
        if (entry->kind == WIRE_ISSUED && entry->lane == first->lane &&
            entry->attempt == first->attempt && trace_message(run, next)->record_count > 0) {
            break;
        }
    }
    for (uint32_t at = write; next < inquiry->end && at < response; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const struct printed_message *retry = trace_message(run, next);
        if (entry->request == first->request && entry->record != 0 &&
            chain_index_in(run, retry, entry->record) < retry->record_count) {
            return next;
        }
    }
    return NO_POSITION;
}

static void diagnose_refused(struct inquiry *inquiry, uint32_t write, uint32_t response)
{
    const uint32_t retry = find_wrong_retry(inquiry, write, response);
    inquiry_decide(inquiry, retry == NO_POSITION ? STEP_NOT_STORED : STEP_WRONG_RETRY, response);
    if (retry == NO_POSITION) {
        add_next_write(inquiry, write);
        return;
    }
    inquiry_add_request(inquiry, retry);
    inquiry->diagnosis.why_or_null =
        text_format(inquiry->run->texts,
                    "the service refused it, and the retry has other rows: %s",
                    trace_call(inquiry->run, retry));
}

/* A response may refuse only other records of its request. */
static bool is_refused(const struct inquiry *inquiry, uint32_t response)
{
    const uint32_t shown = inquiry_last(inquiry, WORLD_VISIBLE);
    return trace_message(inquiry->run, response)->meaning == PRINT_FAILS &&
           (shown == NO_POSITION || trace_entry(inquiry->run, shown)->request !=
                                        trace_entry(inquiry->run, response)->request);
}

/* Nothing destroyed the record, so the last response about it decides. */
static void decide_unstored(struct inquiry *inquiry, uint32_t write, uint32_t last)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t response = inquiry_response(inquiry, write);
    if (trace_entry(run, last)->code != PORT_OK && !diagnose_is_commit_cut(inquiry, last)) {
        inquiry_decide(inquiry, kind_of_error(run, last), last);
    } else if (is_refused(inquiry, response) ||
               find_wrong_retry(inquiry, write, response) != NO_POSITION) {
        diagnose_refused(inquiry, write, response);
    } else if (diagnose_has_commits(inquiry) && duty_at(run, write) != DUTY_COMMIT) {
        inquiry_decide(inquiry, diagnose_uncommitted(inquiry), last);
    } else {
        const bool is_retried = does_writer_send(inquiry, response, false);
        const struct printed_message *request =
            trace_message(run, inquiry_request_of(inquiry, last));
        inquiry_decide(inquiry,
                       is_retried ? STEP_NOT_FLUSHED : STEP_NOT_STORED,
                       request->meaning == PRINT_COMMITS ? last : response);
    }
}

/* The error of the last request that names where the record waits, or NO_POSITION if that succeeded. It
 * had no effect, so the record's chain lacks it. */
static uint32_t find_refused_commit(const struct inquiry *inquiry, uint32_t write, uint32_t after)
{
    const struct traced_run *run = inquiry->run;
    const struct bytes target = chain_target_of(trace_message(run, write));
    for (uint32_t at = inquiry->end; at > after && target.size > 0; at--) {
        const struct printed_message *request = trace_message(run, at - 1);
        if (trace_entry(run, at - 1)->kind == WIRE_ISSUED &&
            message_has_name(bytes_of_text(request->names), target)) {
            const uint32_t response = inquiry_response(inquiry, at - 1);
            const bool is_refusal =
                request->record_count == 0 && response != NO_POSITION && is_conflict(run, response);
            return is_refusal ? response : NO_POSITION;
        }
    }
    return NO_POSITION;
}

/* The service acknowledged the write, and the record did not become visible. */
static void diagnose_buffered(struct inquiry *inquiry, uint32_t write)
{
    const struct traced_run *run = inquiry->run;
    const struct printed_message *request = trace_message(run, write);
    const struct wiring_print *print = message_print_of(request->method->service);
    const uint32_t commit = last_commit(inquiry, chain_target_of(request));
    const uint32_t last = inquiry_last(inquiry, WIRE_ANSWERED);
    const struct print_loss loss = {
        .write = request,
        .index = chain_index_in(run, request, inquiry->diagnosis.chain.record),
        .target = message_short_name(run->texts, chain_target_of(request), 1),
        .covered = inquiry->covered,
        .commit_or_null = commit == NO_POSITION ? NULL : trace_message(run, commit),
    };
    uint8_t text[SENTENCE_SIZE];
    struct byte_writer writer;
    byte_writer_init(&writer, text, sizeof text);
    if (print->loss != NULL) {
        print->loss(&loss, &writer);
    }
    const uint32_t abort = find_abort(inquiry, write);
    if (abort != NO_POSITION && (writer.size == 0 || trace_entry(run, last)->code != PORT_OK)) {
        say_but(inquiry, abort, "sent", "it was lost at this step");
        inquiry_decide(inquiry, STEP_DISCARDED, abort);
        return;
    }
    if (print->has_sessions && !is_refused(inquiry, inquiry_response(inquiry, write)) &&
        diagnose_transaction(inquiry, write)) {
        return;
    }
    const uint32_t discard = writer.size > 0 ? NO_POSITION : find_discard(inquiry, write);
    if (discard != NO_POSITION) {
        diagnose_discarded(inquiry, write, discard);
        return;
    }
    const uint32_t refusal =
        writer.size > 0 ? NO_POSITION : find_refused_commit(inquiry, write, last);
    if (refusal != NO_POSITION) {
        say_but(inquiry, refusal, "sent", "the sink went on after its commit had been refused");
        inquiry_decide(inquiry, STEP_CONFLICT_IGNORED, refusal);
        inquiry_add_request(inquiry, inquiry->diagnosis.request);
        return;
    }
    if (writer.size > 0) {
        say_lost(inquiry, last, text_copy(run->texts, byte_writer_view(&writer)));
    } else {
        say_but(inquiry, last, "sent", "it was not visible after the last call about it");
    }
    decide_unstored(inquiry, write, last);
}

static void diagnose_acknowledged(struct inquiry *inquiry, uint32_t write)
{
    struct text_pool *texts = inquiry->run->texts;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const struct misplaced misplaced =
        misplaced_find(inquiry->run, &diagnosis->chain, write, inquiry->end);
    if (misplaced.is_final) {
        say_lost(inquiry,
                 misplaced.position,
                 text_format(texts, "was sent%s, but %s", inquiry->covered, misplaced.sentence));
        inquiry_decide(inquiry, STEP_MISPLACED, misplaced.position);
        return;
    }
    diagnose_buffered(inquiry, write);
    if (misplaced.position != NO_POSITION) {
        diagnosis->message = text_format(texts, "%s; %s", diagnosis->message, misplaced.sentence);
    }
}

static void diagnose_unanswered(struct inquiry *inquiry, uint32_t write)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t timeout = diagnose_find_timeout(inquiry, write);
    if (timeout != NO_POSITION && !does_writer_send(inquiry, timeout, false)) {
        say_but(inquiry,
                write,
                "sent",
                "it was not sent again after the sink had cancelled its request");
        inquiry_decide(inquiry, STEP_TRANSIENT_ERROR_IGNORED, timeout);
        inquiry->diagnosis.chain.has[timeout] = true;
        return;
    }
    say_lost(inquiry,
             write,
             text_format(run->texts,
                         "was sent%s without a response to request %" PRIu32 ": %s",
                         inquiry->covered,
                         trace_entry(run, write)->request,
                         trace_call(run, write)));
    inquiry_decide(inquiry, STEP_NOT_FLUSHED, write);
}

/* Other readers' views do not count, nor does a step after which the record is stored again. */
static uint32_t find_ending(const struct inquiry *inquiry, enum journal_kind kind)
{
    for (uint32_t at = inquiry->end; at > inquiry->from; at--) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at - 1);
        if (!inquiry->diagnosis.chain.has[at - 1]) {
            continue;
        }
        if (entry->kind == kind &&
            (kind != WORLD_HIDDEN || entry->code == 0 || entry->code == inquiry->reader_class)) {
            return at - 1;
        }
        if (kind == WORLD_HIDDEN && entry->kind == WORLD_CREATED && entry->record != 0) {
            break;
        }
    }
    return NO_POSITION;
}

/* A model notes a delete as data that is destroyed, and then the removal of its row. */
static bool is_delete(const struct inquiry *inquiry, uint32_t position)
{
    const struct journal_entry *first = trace_entry(inquiry->run, position);
    for (uint32_t at = position; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->kind != WORLD_OVERWRITTEN) {
            return at > position && entry->kind == WORLD_REMOVED &&
                   entry->resource == first->resource;
        }
    }
    return false;
}

void diagnose_loss(struct inquiry *inquiry)
{
    static const struct {
        enum journal_kind kind;
        enum step_kind step;
    } endings[] = {
        {HOST_RECORD_GONE, STEP_SOURCE_GONE},
        {HOST_NOT_RESTORED, STEP_NOT_RESTORED},
        {HOST_DROPPED, STEP_DROPPED},
        {WORLD_HIDDEN, STEP_REMOVED},
        {WORLD_OVERWRITTEN, STEP_OVERWRITTEN},
        {WORLD_EXPIRED, STEP_EXPIRED},
    };
    const struct traced_run *run = inquiry->run;
    const uint32_t handed = inquiry_last(inquiry, HOST_RECORD);
    if (handed == NO_POSITION) {
        return;
    }
    inquiry->from = handed;
    const uint32_t completed = inquiry_last(inquiry, HOST_CHECKPOINT_COMPLETED);
    if (completed != NO_POSITION) {
        inquiry->covered = text_format(run->texts,
                                       " and covered by checkpoint %" PRIu32,
                                       trace_entry(run, completed)->checkpoint);
    }
    for (size_t i = 0; i < ARRAY_COUNT(endings); i++) {
        const uint32_t ending = find_ending(inquiry, endings[i].kind);
        if (ending != NO_POSITION) {
            say_but(inquiry, ending, "read", "it was lost at this step");
            inquiry_decide(
                inquiry, is_delete(inquiry, ending) ? STEP_REMOVED : endings[i].step, ending);
            return;
        }
    }
    const uint32_t write = inquiry_last_write(inquiry, inquiry->end);
    const uint32_t response = write == NO_POSITION ? NO_POSITION : inquiry_response(inquiry, write);
    /* The record is its successor's duty, whatever a zombie that had restored it fails to do. */
    const bool is_void = response != NO_POSITION && trace_entry(run, response)->code != PORT_OK &&
                         trace_entry(run, write)->attempt != trace_entry(run, handed)->attempt &&
                         !diagnose_has_commits(inquiry) && trace_is_zombie(run, response);
    if (write == NO_POSITION || is_void) {
        diagnose_unsent(inquiry);
    } else if ((response == NO_POSITION || trace_entry(run, response)->code != PORT_OK) &&
               diagnose_is_commit_cut(inquiry, write)) {
        say_but(
            inquiry, write, "sent", "that commit was cut short, and no later one sent it again");
        inquiry_decide(inquiry, diagnose_uncommitted(inquiry), write);
    } else if (response == NO_POSITION) {
        diagnose_unanswered(inquiry, write);
    } else if (trace_entry(run, response)->code != PORT_OK &&
               has_passed_before(inquiry, response)) {
        say_but(inquiry, response, "sent", "the writer did not wait for its request, which failed");
        inquiry_decide(inquiry, STEP_NOT_FLUSHED, response);
        inquiry->diagnosis.is_unawaited = true;
    } else if (trace_entry(run, response)->code != PORT_OK) {
        say_but(inquiry, response, "sent", "it was not sent again after an error");
        const bool is_retried = does_writer_send(inquiry, response, false) ||
                                (kind_of_error(run, response) == STEP_TRANSIENT_ERROR_IGNORED &&
                                 diagnose_ends_in_backoff(inquiry, response));
        inquiry_decide(
            inquiry, is_retried ? STEP_NOT_FLUSHED : kind_of_error(run, response), response);
    } else {
        diagnose_acknowledged(inquiry, write);
    }
}

/* Effects cannot tell equal records apart, so they are counted. If fewer are stored than were read,
 * the first ones are taken to be stored, and the chain follows the next. False if none is stored. */
bool diagnose_equal_loss(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const record_id record = inquiry->diagnosis.chain.record;
    if (run->transcript_or_null == NULL || !run->transcript_or_null->log->equal_payloads) {
        return false;
    }
    bool *is_read = text_memory(
        run->texts, (size_t)run->transcript_or_null->log->record_count + 1, sizeof(bool));
    uint32_t stored = 0;
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const bool is_effect =
            inquiry->reader_class == 0
                ? entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED
                : entry->kind == WORLD_VISIBLE && entry->code == inquiry->reader_class;
        stored += is_effect && chain_are_equal(run, entry->record, record) ? 1 : 0;
    }
    uint32_t read = 0;
    uint32_t unmatched = NO_POSITION;
    for (uint32_t at = 0; at < inquiry->end && stored > 0; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == HOST_RECORD && chain_are_equal(run, entry->record, record)) {
            inquiry->diagnosis.chain.has[at] = true;
            read += is_read[entry->record] ? 0 : 1;
            unmatched = read == stored + 1 && !is_read[entry->record] ? at : unmatched;
            is_read[entry->record] = true;
        }
    }
    if (unmatched != NO_POSITION) {
        const record_id lost = trace_entry(run, unmatched)->record;
        inquiry->diagnosis.position = unmatched;
        inquiry->diagnosis.record = lost;
        inquiry->diagnosis.chain_of = "the equal records";
        inquiry->diagnosis.message = text_format(
            run->texts,
            "data loss: %" PRIu32 " records with the same value were read, but only %" PRIu32
            " reached the destination; in the order of reading, record %" PRIu32
            " is the first without a write",
            read,
            stored,
            lost);
    }
    return stored > 0;
}
