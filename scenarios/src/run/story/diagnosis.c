/* Each sentence here states only what the journal shows, never what the sink meant to do. */
#include "scenarios/src/run/story/diagnosis.h"

#include "scenarios/src/run/story/harm.h"
#include "scenarios/src/run/story/message_text.h"
#include "scenarios/src/run/story/misplaced.h"
#include "sim/judge/oracle_ledger.h"

#include <inttypes.h>
#include <string.h>

#define SENTENCE_SIZE     400
#define SIDE_REQUESTS_MAX 3u

struct inquiry {
    const struct traced_run *run;
    struct diagnosis diagnosis;
    uint32_t from; /* the entries that count: from the record's last hand-over */
    uint32_t end;  /* up to the one at which the oracle decided */
    uint8_t reader_class;
    const char *covered; /* " and covered by checkpoint 2", or "" */
};

static const char *lane_of(const struct traced_run *run, uint32_t position)
{
    char name[LANE_NAME_SIZE];
    lane_name(trace_entry(run, position)->lane, name);
    return text_format(run->texts, "%s", name);
}

static const struct printed_message *message_at(const struct traced_run *run, uint32_t position)
{
    return &transcript_at(run->transcript_or_null, position)->message;
}

/* The last entry of a kind in the chain, or of any kind for JOURNAL_NONE; else NO_POSITION. */
static uint32_t last_of(const struct inquiry *inquiry, enum journal_kind kind)
{
    for (uint32_t at = inquiry->end; at > inquiry->from; at--) {
        if (inquiry->diagnosis.chain.has[at - 1] &&
            (kind == JOURNAL_NONE || trace_entry(inquiry->run, at - 1)->kind == kind)) {
            return at - 1;
        }
    }
    return NO_POSITION;
}

/* The last request that carried the record before a position, or NO_POSITION. */
static uint32_t last_write(const struct inquiry *inquiry, uint32_t before)
{
    for (uint32_t at = before; at > inquiry->from; at--) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at - 1);
        if (entry->kind == WIRE_ISSUED && inquiry->diagnosis.chain.carries[entry->request]) {
            return at - 1;
        }
    }
    return NO_POSITION;
}

static uint32_t response_to(const struct inquiry *inquiry, uint32_t issued)
{
    return trace_find(
        inquiry->run, WIRE_ANSWERED, trace_entry(inquiry->run, issued)->request, inquiry->end);
}

/* --- a job that failed or is stuck ------------------------------------------------------------- */

/* The call whose error the failing operator had received last, unless it has had a success since. */
static uint32_t failed_call(const struct traced_run *run, uint32_t failure)
{
    const struct journal_entry *failed = trace_entry(run, failure);
    const bool has_status = failed->a != PORT_CODE_NONE && failed->a != PORT_OK;
    for (uint32_t at = failure; at > 0; at--) {
        const struct journal_entry *entry = trace_entry(run, at - 1);
        if (entry->kind == WIRE_ANSWERED && entry->lane == failed->lane &&
            entry->attempt == failed->attempt && (!has_status || entry->code == failed->a)) {
            return entry->code != PORT_OK || entry->time == failed->time ? at - 1 : NO_POSITION;
        }
    }
    return NO_POSITION;
}

/* The operator's failure that stopped the job last, or NO_POSITION if something else did. */
static uint32_t last_failure(const struct traced_run *run, uint32_t end)
{
    for (uint32_t at = end; at > 0; at--) {
        const struct journal_entry *entry = trace_entry(run, at - 1);
        if (entry->kind == HOST_JOB_STOPPED || entry->kind == HOST_REGION_STOPPED) {
            return entry->code == STOP_CAUSE_SINK ? trace_find(run, HOST_HALF_FAILED, 0, at)
                                                  : NO_POSITION;
        }
    }
    return NO_POSITION;
}

/* Words with digits, such as ports and ids, change at each restart. An HTTP status does not. */
static bool is_same_message(const char *a, const char *b)
{
    static const char digits[] = "0123456789";
    while (*a != '\0' && *b != '\0') {
        const size_t size_a = strcspn(a, " ");
        const size_t size_b = strcspn(b, " ");
        const bool varies =
            strcspn(a, digits) < size_a && strcspn(b, digits) < size_b && strspn(a, digits) != 3;
        if (!varies && (size_a != size_b || strncmp(a, b, size_a) != 0)) {
            return false;
        }
        a += size_a + strspn(a + size_a, " ");
        b += size_b + strspn(b + size_b, " ");
    }
    return *a == *b;
}

/* The last line of a Java stack trace that names a cause, or "". */
static const char *root_cause(const struct traced_run *run, uint32_t failure)
{
    const char *cause = "";
    const char *rest = trace_attachment(run, failure, UINT32_MAX);
    while ((rest = strstr(rest, "\nCaused by: ")) != NULL) {
        cause = ++rest;
    }
    return text_format(run->texts, "%.*s", (int)strcspn(cause, "\n"), cause);
}

/* A hosted sink may wrap every error in the same type, and fail in another subtask each time. */
static bool is_same_failure(const struct traced_run *run, uint32_t a, uint32_t b)
{
    const struct journal_entry *first = trace_entry(run, a);
    const struct journal_entry *second = trace_entry(run, b);
    if (first->code == SINK_REASON_EXCEPTION) {
        return first->b == second->b &&
               is_same_message(trace_sentence(run, a), trace_sentence(run, b)) &&
               is_same_message(root_cause(run, a), root_cause(run, b));
    }
    return first->lane == second->lane && first->code == second->code && first->a == second->a &&
           first->b == second->b;
}

/* Go back to the first round of a restart loop. */
static void find_failure(struct inquiry *inquiry)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const struct journal_entry *last =
        inquiry->end == 0 ? NULL : trace_entry(inquiry->run, inquiry->end - 1);
    const bool has_just_thrown =
        last != NULL && last->kind == HOST_HALF_FAILED && last->code == SINK_REASON_EXCEPTION;
    diagnosis->failure =
        has_just_thrown ? inquiry->end - 1 : last_failure(inquiry->run, inquiry->end);
    while (diagnosis->failure != NO_POSITION) {
        const uint32_t before = last_failure(inquiry->run, diagnosis->failure);
        if (before == NO_POSITION || !is_same_failure(inquiry->run, before, diagnosis->failure)) {
            return;
        }
        diagnosis->failure = before;
        diagnosis->repeats++;
    }
}

/* Such a run may end as stuck, when the loop has used up its memory or events. */
static bool is_restart_loop(const struct inquiry *inquiry)
{
    const struct diagnosis *diagnosis = &inquiry->diagnosis;
    bool is_loop = diagnosis->repeats >= 2 &&
                   trace_entry(inquiry->run, diagnosis->failure)->code == SINK_REASON_EXCEPTION;
    for (uint32_t at = diagnosis->failure; is_loop && at < inquiry->end; at++) {
        is_loop = trace_entry(inquiry->run, at)->kind != HOST_INJECTED;
    }
    return is_loop;
}

static void add_failure(struct inquiry *inquiry, uint32_t failure)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t call = failed_call(run, failure);
    inquiry->diagnosis.message = text_format(run->texts,
                                             "%s; %s %s%s%s",
                                             inquiry->diagnosis.message,
                                             lane_of(run, failure),
                                             trace_sentence(run, failure),
                                             call == NO_POSITION ? "" : " after ",
                                             call == NO_POSITION ? "" : trace_call(run, call));
    if (inquiry->diagnosis.repeats > 0) {
        inquiry->diagnosis.message =
            text_format(run->texts,
                        "%s, and again after each of %" PRIu32 " restart(s)",
                        inquiry->diagnosis.message,
                        inquiry->diagnosis.repeats);
    }
}

/* The last response or barrier that reached an operator: what it should have acted on. */
static uint32_t last_stimulus(const struct inquiry *inquiry)
{
    for (uint32_t at = inquiry->end; at > 0; at--) {
        const uint8_t kind = trace_entry(inquiry->run, at - 1)->kind;
        if (kind == WIRE_ANSWERED || kind == HOST_BARRIER || kind == HOST_COMMIT ||
            kind == HOST_RECORD) {
            return at - 1;
        }
    }
    return inquiry->diagnosis.position;
}

/* A client may poll for hours while a call hangs, so the chain ends at the call's last error. */
static void diagnose_stuck(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t call = chain_open_call(run, inquiry->end);
    if (call == NO_POSITION) {
        diagnosis->position = last_stimulus(inquiry);
        return;
    }
    diagnosis->position = call;
    diagnosis->chain.has[call] = true;
    for (uint32_t at = call; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == WIRE_ANSWERED && entry->code != PORT_OK &&
            entry->lane == trace_entry(run, call)->lane) {
            diagnosis->position = at;
        }
    }
    diagnosis->message = text_format(run->texts,
                                     "%s; %s %s, which does not return",
                                     diagnosis->message,
                                     lane_of(run, call),
                                     trace_sentence(run, call));
}

/* --- data loss --------------------------------------------------------------------------------- */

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
    return last_write(inquiry, inquiry->run->world->journal->count) != NO_POSITION;
}

static void diagnose_unsent(struct inquiry *inquiry)
{
    const uint32_t staged = last_of(inquiry, HOST_STAGED);
    const uint32_t finalised = last_of(inquiry, HOST_FINALISED);
    const bool is_staged = staged != NO_POSITION && trace_entry(inquiry->run, staged)->record != 0;
    inquiry->diagnosis.is_unsent = are_requests_legible(inquiry);
    const char *unsent = is_sent_later(inquiry)         ? "it had not been sent yet"
                         : inquiry->diagnosis.is_unsent ? "it was never sent"
                                                        : "no request is known to carry it";
    if (!is_staged) {
        say_lost(inquiry,
                 inquiry->from,
                 text_format(inquiry->run->texts,
                             "was handed to %s%s, but %s",
                             lane_of(inquiry->run, inquiry->from),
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
    for (uint32_t at = inquiry->end; at > 0; at--) {
        const struct printed_message *request = message_at(inquiry->run, at - 1);
        if (trace_entry(inquiry->run, at - 1)->kind != WIRE_ISSUED || request->record_count > 0 ||
            !message_has_name(bytes_of_text(request->names), target)) {
            continue;
        }
        const uint32_t response = response_to(inquiry, at - 1);
        if (response != NO_POSITION && trace_entry(inquiry->run, response)->code == PORT_OK) {
            return at - 1;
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
    const uint32_t removal = last_of(inquiry, WORLD_REMOVED);
    if (removal == NO_POSITION || removal < write) {
        return NO_POSITION;
    }
    const uint32_t request = trace_entry(inquiry->run, removal)->request;
    return request != 0 && stores_records(inquiry, request) ? NO_POSITION : removal;
}

/* The service acknowledged the write, and the record did not become visible. */
static void diagnose_buffered(struct inquiry *inquiry, uint32_t write)
{
    const struct traced_run *run = inquiry->run;
    const struct printed_message *request = message_at(run, write);
    const struct wiring_print *print = message_print_of(request->method->service);
    const uint32_t commit = last_commit(inquiry, chain_target_of(request));
    const uint32_t last = last_of(inquiry, WIRE_ANSWERED);
    const struct print_loss loss = {
        .write = request,
        .index = chain_index_in(run, request, inquiry->diagnosis.chain.record),
        .target = message_short_name(run->texts, chain_target_of(request), 1),
        .covered = inquiry->covered,
        .commit_or_null = commit == NO_POSITION ? NULL : message_at(run, commit),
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
    } else if (writer.size > 0) {
        say_lost(inquiry, last, text_copy(run->texts, byte_writer_view(&writer)));
    } else {
        say_but(inquiry, last, "sent", "it was not visible after the last call about it");
    }
}

static void diagnose_acknowledged(struct inquiry *inquiry, uint32_t write)
{
    struct text_pool *texts = inquiry->run->texts;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const struct misplaced misplaced =
        misplaced_find(inquiry->run, &diagnosis->chain, write, inquiry->end);
    diagnosis->is_misplaced = misplaced.is_final;
    if (misplaced.is_final) {
        say_lost(inquiry,
                 misplaced.position,
                 text_format(texts, "was sent%s, but %s", inquiry->covered, misplaced.sentence));
        return;
    }
    diagnose_buffered(inquiry, write);
    if (misplaced.position != NO_POSITION) {
        diagnosis->message = text_format(texts, "%s; %s", diagnosis->message, misplaced.sentence);
    }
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

static void diagnose_loss(struct inquiry *inquiry)
{
    static const uint8_t endings[] = {HOST_RECORD_GONE,
                                      HOST_NOT_RESTORED,
                                      HOST_DROPPED,
                                      WORLD_HIDDEN,
                                      WORLD_OVERWRITTEN,
                                      WORLD_EXPIRED};
    const struct traced_run *run = inquiry->run;
    const uint32_t handed = last_of(inquiry, HOST_RECORD);
    if (handed == NO_POSITION) {
        return;
    }
    inquiry->from = handed;
    const uint32_t completed = last_of(inquiry, HOST_CHECKPOINT_COMPLETED);
    if (completed != NO_POSITION) {
        inquiry->covered = text_format(run->texts,
                                       " and covered by checkpoint %" PRIu32,
                                       trace_entry(run, completed)->checkpoint);
    }
    for (size_t i = 0; i < ARRAY_COUNT(endings); i++) {
        const uint32_t ending = find_ending(inquiry, (enum journal_kind)endings[i]);
        if (ending != NO_POSITION) {
            say_but(inquiry, ending, "read", "it was lost at this step");
            return;
        }
    }
    const uint32_t write = last_write(inquiry, inquiry->end);
    const uint32_t response = write == NO_POSITION ? NO_POSITION : response_to(inquiry, write);
    if (write == NO_POSITION) {
        diagnose_unsent(inquiry);
    } else if (response == NO_POSITION) {
        say_lost(inquiry,
                 write,
                 text_format(run->texts,
                             "was sent%s without a response to request %" PRIu32 ": %s",
                             inquiry->covered,
                             trace_entry(run, write)->request,
                             trace_call(run, write)));
    } else if (trace_entry(run, response)->code != PORT_OK) {
        say_but(inquiry, response, "sent", "it was not sent again after an error");
    } else {
        diagnose_acknowledged(inquiry, write);
    }
}

/* Effects cannot tell equal records apart, so they are counted. If fewer are stored than were read,
 * the first ones are taken to be stored, and the chain follows the next. False if none is stored. */
static bool diagnose_equal_loss(struct inquiry *inquiry)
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

/* --- duplicates -------------------------------------------------------------------------------- */

static const char *why_again(const struct inquiry *inquiry, uint32_t first, uint32_t second)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t handed = last_of(inquiry, HOST_RECORD);
    const uint32_t response = response_to(inquiry, first);
    if (handed != NO_POSITION && handed > first && handed < second) {
        return text_format(run->texts,
                           "after attempt %u read it again",
                           (unsigned)trace_entry(run, handed)->attempt);
    }
    if (trace_entry(run, first)->attempt != trace_entry(run, second)->attempt) {
        return "after a restore";
    }
    return response < second ? text_format(run->texts,
                                           "after the first returned %s",
                                           port_code_name(trace_entry(run, response)->code))
                             : "before the first had a response";
}

static void diagnose_duplicate(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *again = trace_entry(run, inquiry->diagnosis.position);
    uint32_t second = trace_find(run, WIRE_ISSUED, again->request, inquiry->end);
    uint32_t first = NO_POSITION;
    for (uint32_t at = 0; at < inquiry->diagnosis.position; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == again->kind && entry->record == again->record &&
            entry->service == again->service) {
            first = trace_find(run, WIRE_ISSUED, entry->request, at);
        }
    }
    /* A commit only shows what was buffered: two writes before it are the cause, if there are two. */
    const uint32_t write = last_write(inquiry, inquiry->end);
    if (!inquiry->diagnosis.chain.carries[again->request] && write != NO_POSITION &&
        last_write(inquiry, write) != NO_POSITION) {
        first = last_write(inquiry, write);
        second = write;
    }
    if (first == NO_POSITION || second == NO_POSITION || first == second) {
        return;
    }
    const uint32_t early = first < second ? first : second;
    const uint32_t late = first < second ? second : first;
    inquiry->diagnosis.message =
        text_format(run->texts,
                    "%s; request %" PRIu32 " (%s) followed request %" PRIu32 " %s",
                    inquiry->diagnosis.message,
                    trace_entry(run, late)->request,
                    trace_call(run, late),
                    trace_entry(run, early)->request,
                    why_again(inquiry, early, late));
}

/* --- any finding ------------------------------------------------------------------------------- */

static void
name_resource(const void *context, enum finding_role role, uint32_t id, struct byte_writer *writer)
{
    if (role == FINDING_ROLE_RESOURCE) {
        byte_writer_text(writer, trace_resource(context, id));
    }
}

static const char *message_of(const struct traced_run *run, const struct finding *finding)
{
    uint8_t text[ORACLE_MESSAGE_SIZE + SENTENCE_SIZE];
    struct byte_writer writer;
    byte_writer_init(&writer, text, sizeof text);
    finding_render(finding, &writer, run, name_resource);
    return text_copy(run->texts, byte_writer_view(&writer));
}

/* A leaked connection has no name but that of the call that used it. */
static void diagnose_leak(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *leak = trace_entry(run, inquiry->diagnosis.position);
    if (leak->kind != HOST_CONTRACT || leak->code != CONTRACT_CONNECTION_LEAK) {
        return;
    }
    for (uint32_t at = inquiry->diagnosis.position; at > 0; at--) {
        const struct journal_entry *entry = trace_entry(run, at - 1);
        const struct port_method *method = message_at(run, at - 1)->method;
        if (entry->kind == WIRE_ISSUED && entry->lane == leak->lane &&
            entry->attempt == leak->attempt && method != NULL && method->kind == PORT_BIDI) {
            inquiry->diagnosis.message = text_format(run->texts,
                                                     "%s; the last call on a connection was %s",
                                                     inquiry->diagnosis.message,
                                                     trace_call(run, at - 1));
            return;
        }
    }
}

/* Whether a missing record is only held up by a restart loop: each round reads it again, and no
 * checkpoint completes after that. */
static bool is_held_up(const struct inquiry *inquiry)
{
    const uint32_t handed = last_of(inquiry, HOST_RECORD);
    const uint32_t completed = trace_find(inquiry->run, HOST_CHECKPOINT_COMPLETED, 0, inquiry->end);
    return inquiry->diagnosis.repeats > 0 && handed != NO_POSITION &&
           handed > inquiry->diagnosis.failure &&
           (completed == NO_POSITION || completed < inquiry->diagnosis.failure);
}

static void diagnose_held_up(struct inquiry *inquiry)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    diagnosis->class = FINDING_JOB_FAILED;
    diagnosis->message = text_format(inquiry->run->texts,
                                     "%s: it never recovers, so record %" PRIu32 " is not written",
                                     finding_class_heading(FINDING_JOB_FAILED),
                                     diagnosis->record);
    add_failure(inquiry, diagnosis->failure);
    diagnosis->position = diagnosis->failure;
    diagnosis->chain = chain_of_record(inquiry->run, 0);
}

/* A host of Flink's tasks may have said whose state last had the record. */
static void add_holder(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const char *holder = transcript_at(run->transcript_or_null, run->world->journal->count)->text;
    if (holder[0] != '\0' && run->world->kind_counts[HOST_CALL] > 0) {
        inquiry->diagnosis.message =
            text_format(run->texts, "%s; %s", inquiry->diagnosis.message, holder);
    }
}

static void explain(struct inquiry *inquiry, enum finding_class class)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const bool has_failed = diagnosis->failure != NO_POSITION;
    if (class == FINDING_LOSS && is_held_up(inquiry)) {
        diagnose_held_up(inquiry);
    } else if (class == FINDING_LOSS && diagnosis->record != 0 && !diagnose_equal_loss(inquiry)) {
        diagnose_loss(inquiry);
        add_holder(inquiry);
        if (has_failed &&
            trace_find(inquiry->run, HOST_JOB_FAILED, 0, inquiry->end) != NO_POSITION) {
            add_failure(inquiry, diagnosis->failure);
            if (is_restart_loop(inquiry)) {
                diagnosis->position = diagnosis->failure;
                diagnosis->chain.has[diagnosis->failure] = true;
            }
        }
    } else if (class == FINDING_DUPLICATE && diagnosis->record != 0) {
        diagnose_duplicate(inquiry);
    } else if (class == FINDING_STUCK && !is_restart_loop(inquiry)) {
        diagnose_stuck(inquiry);
    } else if (has_failed && (class == FINDING_JOB_FAILED || class == FINDING_NEEDLESS_RESTART ||
                              class == FINDING_STUCK)) {
        add_failure(inquiry, diagnosis->failure);
        diagnosis->position = diagnosis->failure;
    } else if (class == FINDING_LEAK || class == FINDING_CONTRACT) {
        diagnose_leak(inquiry);
    }
}

static void add_request(const struct traced_run *run, struct chain *chain, uint32_t issued)
{
    const uint32_t response = trace_find(
        run, WIRE_ANSWERED, trace_entry(run, issued)->request, run->world->journal->count);
    chain->has[issued] = true;
    chain->has[response == NO_POSITION ? issued : response] = true;
}

/* The few faults of a shrunk run all matter, even where they hit other records: add those requests,
 * and the ones that sent their first record again. */
static void add_faulted_requests(const struct traced_run *run, struct chain *chain)
{
    const uint32_t count =
        run->world->kind_counts[HOST_INJECTED] > SIDE_REQUESTS_MAX ? 0 : run->world->journal->count;
    for (uint32_t at = 0; at < count; at++) {
        const struct journal_entry *fault = trace_entry(run, at);
        const uint32_t issued = fault->kind != HOST_INJECTED || fault->request == 0
                                    ? NO_POSITION
                                    : trace_find(run, WIRE_ISSUED, fault->request, count);
        if (issued == NO_POSITION) {
            continue;
        }
        chain->has[at] = true;
        add_request(run, chain, issued);
        const struct printed_message *first = message_at(run, issued);
        for (uint32_t later = issued + 1; later < count && first->record_count > 0; later++) {
            const struct printed_message *next = message_at(run, later);
            if (trace_entry(run, later)->kind == WIRE_ISSUED &&
                chain_index_in(run, next, first->records[0]) < next->record_count) {
                add_request(run, chain, later);
                break;
            }
        }
    }
}

/* What an attempt sends while it closes can take away what the next one needs. */
static void add_requests_of_close(const struct traced_run *run, struct chain *chain, uint32_t end)
{
    uint32_t added = 0;
    for (uint32_t at = 0; at < end && added < SIDE_REQUESTS_MAX; at++) {
        const struct journal_entry *close = trace_entry(run, at);
        for (uint32_t later = at;
             close->kind == HOST_CLOSE && later < end && added < SIDE_REQUESTS_MAX;
             later++) {
            const struct journal_entry *entry = trace_entry(run, later);
            if (entry->lane == close->lane && entry->kind == HOST_CLOSED) {
                break;
            }
            if (entry->kind == WIRE_ISSUED && entry->lane == close->lane &&
                entry->attempt == close->attempt && message_at(run, later)->names[0] != '\0') {
                add_request(run, chain, later);
                added++;
            }
        }
    }
}

/* Add what else the finding is about to the chain of its record. */
static void widen_chain(const struct traced_run *run,
                        const struct finding *finding,
                        struct diagnosis *diagnosis)
{
    struct chain *chain = &diagnosis->chain;
    const lane who = trace_entry(run, diagnosis->position)->lane;
    if (chain->record != 0 && finding->other != 0) {
        const struct chain other = chain_to_reader(run, finding->other, finding->reader_class);
        for (uint32_t at = 0; at < run->world->journal->count; at++) {
            chain->has[at] = chain->has[at] || other.has[at];
        }
        diagnosis->chain_of = text_format(
            run->texts, "records %" PRIu32 " and %" PRIu32, chain->record, finding->other);
    } else if (chain->record == 0 && finding->resource != 0) {
        chain_add_resource(run, chain, finding->resource);
        diagnosis->chain_of = trace_resource(run, finding->resource);
    } else if (chain->record == 0 && ledger_is_sink_lane(who)) {
        chain_add_operator(run, chain, diagnosis->position);
        diagnosis->chain_of = lane_of(run, diagnosis->position);
    }
    if (finding->class == FINDING_LOSS) {
        chain_add_zombies(run, chain);
    }
    if (run->world->kind_counts[HOST_CALL] > 0) {
        add_faulted_requests(run, chain);
        add_requests_of_close(
            run, chain, diagnosis->position == diagnosis->failure ? diagnosis->position : 0);
    }
    chain_add_calls(run, chain);
}

struct diagnosis diagnose(const struct traced_run *run, const struct finding *finding)
{
    const record_id record = finding->record != 0
                                 ? finding->record
                                 : chain_subject(run, finding->subject_kind, finding->subject);
    const uint32_t count = run->world->journal->count;
    struct inquiry inquiry = {
        .run = run,
        .diagnosis = {.message = message_of(run, finding),
                      .class = (enum finding_class)finding->class,
                      .position = finding->position,
                      .record = record,
                      .chain = chain_to_reader(run, record, finding->reader_class),
                      .chain_of = ""},
        .end = finding->position < count ? finding->position + 1 : count,
        .reader_class = finding->reader_class,
        .covered = "",
    };
    find_failure(&inquiry);
    const uint32_t last = last_of(&inquiry, JOURNAL_NONE);
    if (inquiry.end == count && last != NO_POSITION) {
        inquiry.diagnosis.position = last;
    }
    explain(&inquiry, (enum finding_class)finding->class);
    widen_chain(run, finding, &inquiry.diagnosis);
    const struct harmful_call harm = harm_find(run, finding, &inquiry.diagnosis);
    if (harm.position != NO_POSITION) {
        inquiry.diagnosis.chain.has[harm.position] = true;
        inquiry.diagnosis.call_or_null = harm.call;
        inquiry.diagnosis.harm_or_null = harm.sentence;
        if (trace_entry(run, inquiry.diagnosis.position)->kind == HOST_RECORD) {
            inquiry.diagnosis.position = harm.position;
        }
    }
    return inquiry.diagnosis;
}
