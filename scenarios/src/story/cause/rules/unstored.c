/* Corrections for a record whose write succeeded, and for a request that keeps failing after such a write. */
#include "scenarios/src/story/cause/review.h"
#include "scenarios/src/story/journal/message_text.h"

#include <inttypes.h>
#include <string.h>

/* The engine addresses notifications to a committer even if the job has only other operators. */
static bool has_committer(const struct inquiry *inquiry)
{
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (lane_kind_of(entry->lane) == LANE_COMMITTER && entry->kind != HOST_NOTICE &&
            entry->kind != HOST_NOTICE_LOST) {
            return true;
        }
    }
    return false;
}

/* Nothing was prepared for a commit, so the committer's state cannot have lost it. */
static void correct_unprepared(struct inquiry *inquiry)
{
    const bool is_of_writer = has_committer(inquiry) && inquiry->custody.passed.handed != 0;
    inquiry->diagnosis.step = is_of_writer ? STEP_NO_COMMITTABLE : STEP_UNCOMMITTED;
}

/* Whether the commit sent a request for each of its committables. */
static bool has_served_all(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t call = inquiry->custody.commit.call;
    uint32_t committables = 0;
    uint32_t requests = 0;
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (!trace_is_same_operator(entry, trace_entry(run, call))) {
            continue;
        }
        if (entry->kind == HOST_COMMIT_RETURNED && at > call) {
            break;
        }
        if (entry->kind == HOST_COMMIT_RETURNED) {
            committables = 0;
        }
        committables += entry->kind == HOST_COMMIT_REQUEST;
        requests += at > call && entry->kind == WIRE_ISSUED && !trace_is_read(run, at);
    }
    return committables > 0 && requests >= committables;
}

/* A writer with several streams or files may have made committables only for the others. */
static void correct_skipped(struct inquiry *inquiry)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    if (inquiry->hold.place == CUSTODY_STAGED && !inquiry->custody.commit.follows_restore &&
        has_served_all(inquiry)) {
        diagnosis->candidates[0] = STEP_NO_COMMITTABLE;
        diagnosis->candidates[1] = STEP_COMMIT_SKIPPED;
        diagnose_among(inquiry, 2);
    }
}

/* The file that the row's last write finished, or nothing. A resumable upload has its name only in the response. */
static struct bytes file_of_row(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t write = inquiry->hold.write;
    const struct printed_message *response =
        trace_message(run, write == 0 ? NO_POSITION : inquiry_response(inquiry, write));
    if (response->meaning != PRINT_FINISHES_FILE) {
        return (struct bytes){0};
    }
    return chain_target_of(response->names[0] != '\0' ? response : trace_message(run, write));
}

static bool starts_job_with(const struct traced_run *run, uint32_t at, struct bytes file)
{
    return trace_entry(run, at)->kind == WIRE_ISSUED && trace_message(run, at)->job != 0 &&
           !trace_is_read(run, at) &&
           message_has_name(bytes_of_text(trace_message(run, at)->names), file);
}

/* The first report that the job of a request has failed, or NO_POSITION. */
static uint32_t find_failure_of_job(const struct inquiry *inquiry, uint32_t start)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = start; at < inquiry->end; at++) {
        if (trace_message(run, at)->job == trace_message(run, start)->job &&
            trace_message(run, at)->meaning == PRINT_FAILS) {
            return at;
        }
    }
    return NO_POSITION;
}

/* False unless the last job with the row's file was reported to have failed. */
static bool correct_failed_load(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct bytes file = file_of_row(inquiry);
    uint32_t start = NO_POSITION;
    for (uint32_t at = inquiry->hold.write; file.size > 0 && at < inquiry->end; at++) {
        start = starts_job_with(run, at, file) ? at : start;
    }
    const uint32_t report = find_failure_of_job(inquiry, start);
    if (report == NO_POSITION) {
        return false;
    }
    inquiry_show(inquiry, start);
    review_decide(inquiry, STEP_FAILED_JOB_IGNORED, report);
    inquiry->diagnosis.request = start;
    inquiry->diagnosis.triggers = triggers_of_response(run, report);
    inquiry_say(inquiry,
                phrase(run,
                       "data loss: {record} %" PRIu32
                       " was uploaded%s, but its job ended with an error, and was not run again",
                       inquiry->diagnosis.record,
                       inquiry->covered));
    return true;
}

/* Whether the row's last write finished a file outside the destinations, and nothing named that file again,
 * also by a wildcard. */
static bool is_in_unused_file(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t write = inquiry->hold.write;
    const struct bytes file = file_of_row(inquiry);
    if (file.size == 0) {
        return false;
    }
    for (uint32_t at = write + 1; at < inquiry->end; at++) {
        const struct printed_message *request = trace_message(run, at);
        if (trace_entry(run, at)->kind == WIRE_ISSUED &&
            request->method != trace_message(run, write)->method &&
            request->meaning != PRINT_DELETES && !trace_is_read(run, at) &&
            (message_has_name(bytes_of_text(request->names), file) ||
             strchr(request->names, '*') != NULL)) {
            return false;
        }
    }
    return true;
}

static void correct_success(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t write = inquiry->hold.write;
    const uint32_t response = inquiry_response(inquiry, write);
    const struct port_method *method = trace_message(run, write)->method;
    if (response == NO_POSITION || method == NULL || trace_is_error(run, response)) {
        return;
    }
    if (is_in_unused_file(inquiry)) {
        review_decide(inquiry, STEP_STAGED_UNUSED, response);
        inquiry_say(inquiry,
                    phrase(run,
                           "data loss: {record} %" PRIu32
                           " was uploaded%s, but its file was never loaded or committed",
                           diagnosis->record,
                           inquiry->covered));
    } else if (message_print_of(method->service)->has_sessions) {
        /* The id names the method, which all statements share. */
        inquiry_decide(inquiry, STEP_NOT_STORED, response);
        inquiry_show(inquiry, response);
        inquiry_say(inquiry,
                    phrase(run,
                           "data loss: {record} %" PRIu32
                           " was sent%s, but its statement did not store it",
                           diagnosis->record,
                           inquiry->covered));
        inquiry_quote_step(inquiry, response);
        diagnosis->why_or_null = "the statement succeeded, so its own condition or conflict clause "
                                 "may have left the row as it was";
    } else if (diagnosis->why_or_null == NULL && diagnosis->request == write) {
        diagnosis->why_or_null =
            "the response reports no error; a service may drop a write without one because of its "
            "id, version, sequence number or condition";
    }
}

static bool shares_record(const struct traced_run *run, uint32_t a, uint32_t b)
{
    const struct printed_message *first = trace_message(run, a);
    const struct printed_message *second = trace_message(run, b);
    for (uint32_t i = 0; i < first->record_count; i++) {
        if (chain_index_in(run, second, first->records[i]) < second->record_count) {
            return true;
        }
    }
    return false;
}

/* A worker that deletes a message's object before the message is let go may not find it the next time. */
static void add_own_delete(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t error = diagnosis->position;
    if (diagnosis->request == NO_POSITION ||
        (trace_entry(run, error)->code != PORT_NOT_FOUND && trace_message(run, error)->job == 0)) {
        return;
    }
    for (uint32_t at = diagnosis->request; at-- > 0;) {
        if (trace_entry(run, at)->kind != WIRE_ISSUED ||
            trace_message(run, at)->meaning != PRINT_DELETES ||
            !(shares_record(run, at, error) || shares_record(run, at, diagnosis->request))) {
            continue;
        }
        const uint32_t response = inquiry_response(inquiry, at);
        if (response != NO_POSITION && !trace_is_error(run, response)) {
            inquiry_show(inquiry, response);
            diagnosis->why_or_null =
                text_format(run->texts,
                            "the worker itself had deleted the object of message %" PRIu32
                            ", with request %" PRIu32,
                            trace_message(run, at)->records[0],
                            trace_entry(run, at)->request);
            diagnosis->remedy = REMEDY_SKIP_WHAT_IS_GONE;
            return;
        }
    }
}

/* A commit may be refused because an earlier write to its stream was, and the sink took that for success. */
static void add_refused_write(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t refusal = diagnosis_failed_call(run, inquiry->diagnosis.failure);
    const uint32_t commit =
        refusal == NO_POSITION || !trace_is_error(run, refusal) || trace_is_injected(run, refusal)
            ? NO_POSITION
            : inquiry_request_of(inquiry, refusal);
    if (commit == NO_POSITION || trace_message(run, commit)->record_count > 0) {
        return;
    }
    for (uint32_t at = commit; at-- > 0;) {
        const struct printed_message *write = trace_message(run, at);
        if (trace_entry(run, at)->kind != WIRE_ISSUED || write->record_count == 0 ||
            !message_has_name(bytes_of_text(trace_message(run, commit)->names),
                              chain_target_of(write))) {
            continue;
        }
        const uint32_t response = inquiry_response(inquiry, at);
        if (response < commit && trace_is_error(run, response)) {
            inquiry_show(inquiry, response);
            inquiry->diagnosis.why_or_null = text_format(
                run->texts,
                "the last write before this commit had failed, and was not repeated there: %s",
                trace_sentence(run, response));
        }
        return;
    }
}

static bool has_stored_rows(const struct inquiry *inquiry, uint32_t issued)
{
    const uint32_t request = trace_entry(inquiry->run, issued)->request;
    for (uint32_t at = issued; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->kind == WORLD_CREATED && entry->request == request && entry->record != 0) {
            return true;
        }
    }
    return false;
}

/* A job may fail because one with another id has loaded its file before a restore, and the file is gone. */
static void add_repeated_job(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t report = diagnosis_failed_call(run, diagnosis->failure);
    const uint64_t job = trace_message(run, report)->job;
    if (job == 0 || !trace_is_error(run, report) || trace_is_injected(run, report)) {
        return;
    }
    uint32_t failed = report;
    while (failed > 0 && (trace_entry(run, failed)->kind != WIRE_ISSUED ||
                          trace_message(run, failed)->job != job || trace_is_read(run, failed))) {
        failed--;
    }
    const struct bytes file = chain_target_of(trace_message(run, failed));
    uint32_t first = NO_POSITION;
    for (uint32_t at = 0; failed > 0 && at <= failed; at++) {
        if (!starts_job_with(run, at, file)) {
            continue;
        }
        if (first == NO_POSITION) {
            first = has_stored_rows(inquiry, at) ? at : NO_POSITION;
        } else if (trace_entry(run, at)->attempt > trace_entry(run, first)->attempt &&
                   trace_message(run, at)->job != trace_message(run, first)->job) {
            diagnosis->request = at;
            diagnosis->remedy = REMEDY_RESTORED;
            inquiry_show(inquiry,
                         inquiry_response(inquiry, first) == NO_POSITION
                             ? first
                             : inquiry_response(inquiry, first));
            inquiry_add_request(inquiry, at);
            diagnosis->why_or_null = text_format(
                run->texts,
                "request %" PRIu32 " had loaded this file before a restore, and request %" PRIu32
                " repeated that commit under another job id",
                trace_entry(run, first)->request,
                trace_entry(run, at)->request);
            return;
        }
    }
}

/* The end of a transaction has no name or offset that could be taken. */
static void correct_refused_transaction(struct inquiry *inquiry)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    if (diagnosis->request != NO_POSITION &&
        trace_is_call(inquiry->run, diagnosis->request, "EndTxn")) {
        diagnosis->step = STEP_TRANSACTION_REFUSED;
    }
}

void review_unstored(struct inquiry *inquiry)
{
    const struct diagnosis *diagnosis = &inquiry->diagnosis;
    const bool is_worker = terms_of(inquiry->run->world)->engine == TERMS_WORKER;
    const bool seems_left_out =
        diagnosis->step == STEP_COMMIT_SKIPPED || diagnosis->step == STEP_NOT_COMMITTED ||
        diagnosis->step == STEP_COMMIT_STOPPED || diagnosis->step == STEP_NOT_STORED;
    if (seems_left_out && diagnosis->class == FINDING_LOSS && correct_failed_load(inquiry)) {
        return;
    }
    if (diagnosis->step == STEP_COMMIT_NOT_CALLED && inquiry->custody.committable == 0) {
        correct_unprepared(inquiry);
    } else if (diagnosis->step == STEP_NOT_STORED && inquiry->hold.write != 0 &&
               inquiry->hold.error == 0 && diagnosis->class == FINDING_LOSS) {
        correct_success(inquiry);
    } else if (diagnosis->step == STEP_COMMIT_SKIPPED && diagnosis->class == FINDING_LOSS) {
        correct_skipped(inquiry);
    } else if (diagnosis->step == STEP_CONFLICT_IGNORED) {
        correct_refused_transaction(inquiry);
    } else if (diagnosis->step == STEP_KEEPS_THROWING && is_worker &&
               diagnosis->hazard == HAZARD_NONE) {
        add_own_delete(inquiry);
    } else if (diagnosis->step == STEP_FAILURE && diagnosis->why_or_null == NULL && !is_worker) {
        add_refused_write(inquiry);
        add_repeated_job(inquiry);
    }
}
