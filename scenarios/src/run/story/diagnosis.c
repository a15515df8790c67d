/* Each sentence here states only what the journal shows, never what the sink meant to do. */
#include "scenarios/src/run/story/diagnosis.h"

#include "scenarios/src/run/story/message_text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define SENTENCE_SIZE 400

struct inquiry {
    const struct traced_run *run;
    struct diagnosis diagnosis;
    uint32_t from;       /* the entries that count: from the record's last hand-over */
    uint32_t end;        /* up to the one at which the oracle decided */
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
static uint32_t last_failure(const struct inquiry *inquiry)
{
    for (uint32_t at = inquiry->end; at > 0; at--) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at - 1);
        if (entry->kind == HOST_JOB_STOPPED || entry->kind == HOST_REGION_STOPPED) {
            return entry->code == STOP_CAUSE_SINK
                       ? trace_find(inquiry->run, HOST_HALF_FAILED, 0, at)
                       : NO_POSITION;
        }
    }
    return NO_POSITION;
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

static void diagnose_unsent(struct inquiry *inquiry)
{
    const uint32_t staged = last_of(inquiry, HOST_STAGED);
    const uint32_t finalised = last_of(inquiry, HOST_FINALISED);
    const bool is_staged = staged != NO_POSITION && trace_entry(inquiry->run, staged)->record != 0;
    const char *unsent =
        are_requests_legible(inquiry) ? "it was never sent" : "no request is known to carry it";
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
    if (writer.size > 0) {
        say_lost(inquiry, last, text_copy(run->texts, byte_writer_view(&writer)));
    } else {
        say_but(inquiry, last, "sent", "it was not visible after the last call about it");
    }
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
        const uint32_t ending = last_of(inquiry, (enum journal_kind)endings[i]);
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
        diagnose_buffered(inquiry, write);
    }
}

/* Whether the chain has an effect of an equal record: it may be this one's, and the other lost. */
static bool has_equal_effect(const struct inquiry *inquiry)
{
    const struct transcript *transcript = inquiry->run->transcript_or_null;
    const uint32_t effect = last_of(inquiry, WORLD_CREATED);
    return transcript != NULL && transcript->log->equal_payloads && effect != NO_POSITION &&
           trace_entry(inquiry->run, effect)->record != 0;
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

/* Oracles know a resource by its number. */
static const char *with_resource_name(const struct traced_run *run, const char *message)
{
    const char *word = strstr(message, "resource ");
    char *rest = NULL;
    const unsigned long number = word == NULL ? 0 : strtoul(word + strlen("resource "), &rest, 10);
    if (number == 0 || number > world_resource_count(run->world)) {
        return text_format(run->texts, "%s", message);
    }
    return text_format(run->texts,
                       "%.*s%s%s",
                       (int)(word - message),
                       message,
                       trace_resource(run, (uint32_t)number),
                       rest);
}

static bool is_class(const struct finding *finding, const char *start)
{
    return strncmp(finding->message, start, strlen(start)) == 0;
}

struct diagnosis diagnose(const struct traced_run *run, const struct finding *finding)
{
    const record_id record = chain_subject(run, finding->subject_kind, finding->subject);
    const uint32_t count = run->world->journal->count;
    struct inquiry inquiry = {
        .run = run,
        .diagnosis = {with_resource_name(run, finding->message),
                      finding->position,
                      chain_of_record(run, record)},
        .end = finding->position < count ? finding->position + 1 : count,
        .covered = "",
    };
    const uint32_t failure = last_failure(&inquiry);
    const uint32_t last = last_of(&inquiry, JOURNAL_NONE);
    if (inquiry.end == count && last != NO_POSITION) {
        inquiry.diagnosis.position = last;
    }
    if (record != 0 && is_class(finding, "data loss:") && !has_equal_effect(&inquiry)) {
        diagnose_loss(&inquiry);
        if (failure != NO_POSITION &&
            trace_find(run, HOST_JOB_FAILED, 0, inquiry.end) != NO_POSITION) {
            add_failure(&inquiry, failure);
        }
    } else if (record != 0 && is_class(finding, "duplicate:")) {
        diagnose_duplicate(&inquiry);
    } else if (is_class(finding, "stuck:")) {
        inquiry.diagnosis.position = last_stimulus(&inquiry);
    } else if (failure != NO_POSITION &&
               (is_class(finding, "job failed:") || is_class(finding, "needless restart:"))) {
        add_failure(&inquiry, failure);
        inquiry.diagnosis.position = failure;
    }
    return inquiry.diagnosis;
}
