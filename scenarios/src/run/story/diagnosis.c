#include "scenarios/src/run/story/diagnosis.h"

#include "scenarios/src/run/story/harm.h"
#include "scenarios/src/run/story/inquiry.h"
#include "scenarios/src/run/story/message_text.h"
#include "scenarios/src/run/story/offsets.h"
#include "sim/judge/oracle_ledger.h"

#include <inttypes.h>

#define SIDE_REQUESTS_MAX 3u

/* --- duplicates -------------------------------------------------------------------------------- */

static const char *why_again(const struct inquiry *inquiry, uint32_t first, uint32_t second)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t handed = inquiry_last(inquiry, HOST_RECORD);
    const uint32_t response = inquiry_response(inquiry, first);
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

static enum step_kind kind_of_repeat(const struct inquiry *inquiry, uint32_t first, uint32_t second)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t handed = inquiry->diagnosis.handed;
    if (handed != NO_POSITION && handed > first && handed < second) {
        return STEP_REPLAYED;
    }
    if (trace_entry(run, first)->attempt == trace_entry(run, second)->attempt) {
        return STEP_RETRIED;
    }
    /* A replaced writer has its own copy of the record, and a replaced committer shares one. */
    if (lane_kind_of(trace_entry(run, second)->lane) == LANE_WRITER &&
        inquiry->diagnosis.chain.carries[trace_entry(run, second)->request]) {
        return STEP_REPLAYED;
    }
    return trace_is_zombie(run, first) || trace_is_zombie(run, second) ? STEP_ZOMBIE
                                                                       : STEP_RESTORED;
}

/* The last request with the record before a position that the service may have applied. */
static uint32_t last_applied_write(const struct inquiry *inquiry, uint32_t before)
{
    for (uint32_t write = inquiry_last_write(inquiry, before); write != NO_POSITION;
         write = inquiry_last_write(inquiry, write)) {
        const uint32_t request = trace_entry(inquiry->run, write)->request;
        if (trace_find(inquiry->run, WORLD_REFUSED, request, inquiry->end) == NO_POSITION) {
            return write;
        }
    }
    return NO_POSITION;
}

/* Whether two requests both commit what one write has buffered. A commit of a table's files names no
 * file, but those of two attempts that both follow the last write can hardly be of different ones. */
static bool are_commits_of(const struct traced_run *run, uint32_t write, uint32_t a, uint32_t b)
{
    const struct bytes target = chain_target_of(trace_message(run, write));
    if (a == b || a == NO_POSITION || b == NO_POSITION || write >= a || write >= b) {
        return false;
    }
    return trace_entry(run, a)->attempt != trace_entry(run, b)->attempt ||
           (message_has_name(bytes_of_text(trace_message(run, a)->names), target) &&
            message_has_name(bytes_of_text(trace_message(run, b)->names), target));
}

/* Whether a commit stored the record, and the job was then restored to a point before it. The oracle of
 * early visibility misses that for a record which an unaligned barrier had overtaken. A plain transaction
 * of a database is left out, since it is not meant to wait for a checkpoint. */
static bool is_commit_before_replay(const struct inquiry *inquiry, uint32_t effect)
{
    if (effect >= inquiry->diagnosis.handed ||
        inquiry->diagnosis.chain.carries[trace_entry(inquiry->run, effect)->request]) {
        return false;
    }
    const struct port_method *method =
        trace_message(inquiry->run, inquiry_request_of(inquiry, effect))->method;
    return diagnose_has_commits(inquiry) ||
           (method != NULL && !message_print_of(method->service)->has_sessions);
}

static void diagnose_duplicate(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *again = trace_entry(run, inquiry->diagnosis.position);
    uint32_t second = trace_find(run, WIRE_ISSUED, again->request, inquiry->end);
    uint32_t first = NO_POSITION;
    uint32_t effect = NO_POSITION; /* of the first */
    for (uint32_t at = 0; at < inquiry->diagnosis.position; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == again->kind && entry->record == again->record &&
            entry->service == again->service) {
            first = trace_find(run, WIRE_ISSUED, entry->request, at);
            effect = at;
        }
    }
    const bool was_stored = first != NO_POSITION;
    inquiry_decide(
        inquiry, was_stored ? STEP_RETRIED : STEP_REPEATED_COMMIT, inquiry->diagnosis.position);
    /* A commit only shows what was buffered: two writes before it are the cause, if there are two. */
    const uint32_t write = last_applied_write(inquiry, inquiry->end);
    if (!inquiry->diagnosis.chain.carries[again->request] && write != NO_POSITION &&
        last_applied_write(inquiry, write) != NO_POSITION &&
        !are_commits_of(run, write, first, second)) {
        first = last_applied_write(inquiry, write);
        second = write;
    }
    if (first == NO_POSITION || second == NO_POSITION || first == second) {
        return;
    }
    const uint32_t early = first < second ? first : second;
    const uint32_t late = first < second ? second : first;
    if (was_stored) {
        inquiry->diagnosis.step = kind_of_repeat(inquiry, early, late);
        inquiry->diagnosis.request = late;
    }
    if (inquiry->diagnosis.step == STEP_REPLAYED && is_commit_before_replay(inquiry, effect)) {
        inquiry_decide(inquiry, STEP_EARLY, effect);
    }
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

/* Leaked threads have names. A leaked connection has none but that of the call that used it. */
static void diagnose_leak(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *leak = trace_entry(run, inquiry->diagnosis.position);
    const char *names = transcript_at(run->transcript_or_null, inquiry->diagnosis.position)->text;
    if (leak->kind == HOST_CONTRACT && leak->code == CONTRACT_THREAD_GROWTH && names[0] != '\0') {
        inquiry->diagnosis.why_or_null = text_format(
            run->texts, "each count found more threads whose names begin with %s", names);
    }
    if (leak->kind != HOST_CONTRACT || leak->code != CONTRACT_CONNECTION_LEAK) {
        return;
    }
    for (uint32_t at = inquiry->diagnosis.position; at > 0; at--) {
        const struct journal_entry *entry = trace_entry(run, at - 1);
        const struct port_method *method = trace_message(run, at - 1)->method;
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
    const uint32_t handed = inquiry_last(inquiry, HOST_RECORD);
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
    diagnose_add_failure(inquiry);
    inquiry_decide(inquiry, STEP_FAILURE, diagnosis->failure);
    diagnosis->chain = chain_of_record(inquiry->run, 0);
}

/* A host of Flink's tasks may have said whose state last had the record. */
static void add_holder(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct transcript_detail *detail =
        transcript_at(run->transcript_or_null, run->world->journal->count);
    const char *holder = detail->text;
    if (holder[0] != '\0' && run->world->kind_counts[HOST_CALL] > 0) {
        inquiry->diagnosis.message =
            text_format(run->texts, "%s; %s", inquiry->diagnosis.message, holder);
    }
    /* Whatever the writer and the committer did, the record stopped at an operator between them. */
    if (holder[0] != '\0' && detail->data.size > 0 && step_is_pending(inquiry->diagnosis.step) &&
        diagnose_has_commits(inquiry)) {
        inquiry->diagnosis.step = STEP_LEFT_IN_STATE;
        inquiry->diagnosis.circumstances = 0;
    }
}

static void diagnose_missing(struct inquiry *inquiry)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    if (is_held_up(inquiry)) {
        diagnose_held_up(inquiry);
        return;
    }
    if (diagnosis->record == 0 || diagnose_equal_loss(inquiry) || diagnose_older_kept(inquiry) ||
        diagnose_blocked_write(inquiry)) {
        return;
    }
    diagnose_loss(inquiry);
    add_holder(inquiry);
    if (diagnosis->failure != NO_POSITION &&
        trace_find(inquiry->run, HOST_JOB_FAILED, 0, inquiry->end) != NO_POSITION) {
        diagnose_add_failure(inquiry);
    }
}

static void diagnose_job(struct inquiry *inquiry)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    if (diagnosis->class == FINDING_STUCK && !diagnose_is_restart_loop(inquiry)) {
        diagnose_stuck(inquiry);
        diagnose_lock_wait(inquiry);
    } else if (diagnosis->failure != NO_POSITION) {
        diagnose_add_failure(inquiry);
        inquiry_decide(inquiry, STEP_FAILURE, diagnosis->failure);
    }
}

/* Where the oracle saw the deciding step itself, only its kind is left to say. */
static enum step_kind kind_of_seen(const struct traced_run *run, const struct finding *finding)
{
    const struct journal_entry *entry = trace_entry(run, finding->position);
    switch (finding->class) {
    case FINDING_CORRUPT:
        return STEP_WRONG_VALUE;
    case FINDING_DISCARDED:
        return finding->other != 0 ? STEP_OVERWRITTEN : STEP_UNKNOWN;
    case FINDING_DESTINATION:
        return STEP_MISPLACED;
    case FINDING_EARLY_VISIBILITY:
        return STEP_EARLY;
    case FINDING_EARLY_DELETE:
        return STEP_DISCARDED;
    case FINDING_INCOMPLETE_FLUSH:
    case FINDING_NOT_APPLIED:
        return STEP_NOT_FLUSHED;
    case FINDING_ORDER:
        return STEP_OTHER_PARTITION;
    case FINDING_CONTRACT:
        return entry->kind == HOST_CONTRACT && entry->code == CONTRACT_CLOSE_UNANSWERED
                   ? STEP_HANG
                   : STEP_UNKNOWN;
    default:
        return STEP_UNKNOWN;
    }
}

static void explain(struct inquiry *inquiry, const struct finding *finding)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const enum finding_class class = diagnosis->class;
    const bool has_rows = diagnosis->record != 0 && inquiry->run->transcript_or_null != NULL;
    if (class == FINDING_LOSS) {
        diagnose_missing(inquiry);
    } else if (class == FINDING_DUPLICATE && diagnosis->record != 0) {
        diagnose_duplicate(inquiry);
    } else if (class == FINDING_STUCK || class == FINDING_JOB_FAILED ||
               class == FINDING_NEEDLESS_RESTART) {
        diagnose_job(inquiry);
    } else if (class == FINDING_FINAL_VALUE && has_rows) {
        diagnose_final_value(inquiry, finding->other);
    } else if (class == FINDING_ORDER && finding->resource == 0) {
        diagnose_order(inquiry, finding->other);
    } else if (class == FINDING_STALLED_READERS && has_rows) {
        diagnose_stalled_readers(inquiry);
    } else if (finding->position < inquiry->end) {
        inquiry_decide(inquiry, kind_of_seen(inquiry->run, finding), diagnosis->position);
        diagnose_leak(inquiry);
        if (diagnosis->step == STEP_HANG) {
            diagnose_lock_wait(inquiry);
        }
    }
}

/* The few faults of a shrunk run all matter, even where they hit other records: add those requests,
 * and the ones that sent their first record again. */
static void add_faulted_requests(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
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
        inquiry->diagnosis.chain.has[at] = true;
        inquiry_add_request(inquiry, issued);
        const struct printed_message *first = trace_message(run, issued);
        for (uint32_t later = issued + 1; later < count && first->record_count > 0; later++) {
            const struct printed_message *next = trace_message(run, later);
            if (trace_entry(run, later)->kind == WIRE_ISSUED &&
                chain_index_in(run, next, first->records[0]) < next->record_count) {
                inquiry_add_request(inquiry, later);
                break;
            }
        }
    }
}

/* What an attempt sends while it closes can take away what the next one needs. */
static void add_requests_of_close(struct inquiry *inquiry, uint32_t end)
{
    const struct traced_run *run = inquiry->run;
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
                entry->attempt == close->attempt && trace_message(run, later)->names[0] != '\0') {
                inquiry_add_request(inquiry, later);
                added++;
            }
        }
    }
}

/* Add what else the finding is about to the chain of its record. */
static void widen_chain(struct inquiry *inquiry, const struct finding *finding)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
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
        diagnosis->chain_of = trace_lane(run, diagnosis->position);
    }
    if (finding->class == FINDING_LOSS) {
        chain_add_zombies(run, chain);
    }
    if (run->world->kind_counts[HOST_CALL] > 0) {
        add_faulted_requests(inquiry);
        add_requests_of_close(inquiry, diagnosis->step == STEP_FAILURE ? diagnosis->position : 0);
    }
    chain_add_calls(run, chain);
}

static struct inquiry inquire(const struct traced_run *run, const struct finding *finding)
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
                      .request = NO_POSITION,
                      .commit = NO_POSITION,
                      .record = record,
                      .chain = chain_to_reader(run, record, finding->reader_class),
                      .chain_of = ""},
        .end = finding->position < count ? finding->position + 1 : count,
        .reader_class = finding->reader_class,
        .covered = "",
    };
    inquiry.diagnosis.handed = inquiry_last(&inquiry, HOST_RECORD);
    diagnose_find_failure(&inquiry);
    const uint32_t last = inquiry_last(&inquiry, JOURNAL_NONE);
    if (inquiry.end == count && last != NO_POSITION) {
        inquiry.diagnosis.position = last;
    }
    explain(&inquiry, finding);
    offsets_refine(&inquiry);
    return inquiry;
}

struct diagnosis diagnose_step(const struct traced_run *run, const struct finding *finding)
{
    return inquire(run, finding).diagnosis;
}

/* An operator that does harm while it closes does so because of the failure that closed it. */
static bool follows_failure(const struct traced_run *run, const struct diagnosis *diagnosis)
{
    return diagnosis->failure != NO_POSITION && diagnosis->request != NO_POSITION &&
           duty_at(run, diagnosis->request) == DUTY_CLOSE &&
           trace_entry(run, diagnosis->request)->attempt ==
               trace_entry(run, diagnosis->failure)->attempt;
}

struct diagnosis diagnose(const struct traced_run *run, const struct finding *finding)
{
    struct inquiry inquiry = inquire(run, finding);
    struct diagnosis *diagnosis = &inquiry.diagnosis;
    const struct harmful_call harm = harm_find(&inquiry);
    widen_chain(&inquiry, finding);
    diagnosis->has_failure = diagnosis->has_failure || follows_failure(run, diagnosis);
    if (diagnosis->has_failure) {
        diagnosis->chain.has[diagnosis->failure] = true;
    }
    if (harm.position != NO_POSITION) {
        diagnosis->chain.has[harm.position] = true;
        diagnosis->call_or_null = harm.call;
        diagnosis->harm_or_null = harm.sentence;
        /* The step was one that the sink did not take. */
        if (trace_entry(run, diagnosis->position)->kind == HOST_RECORD ||
            step_is_uncommitted(diagnosis->step)) {
            diagnosis->position = harm.position;
        }
    }
    return *diagnosis;
}
