/* A lost row that the service had accepted: in a file, for a job, or with a statement. */
#include "reports/story/cause/inquiry.h"
#include "reports/story/journal/message_text.h"
#include "sinks/port/bigquery.h"

#include <inttypes.h>
#include <string.h>

/* --- a staged file that is replaced ------------------------------------------------------------ */

static bool finishes_file(const struct inquiry *inquiry, uint32_t issued)
{
    return trace_message(inquiry->run, inquiry_response(inquiry, issued))->meaning ==
           PRINT_FINISHES_FILE;
}

/* Uploads that are in flight together take effect in any order, which only their generations show. */
static int64_t generation_of(const struct inquiry *inquiry, uint32_t issued)
{
    return trace_message(inquiry->run, inquiry_response(inquiry, issued))->generation;
}

/* A failed request about a file cannot lose a row that the file no longer has. */
static bool blames_failed_request(enum step_kind step)
{
    return step == STEP_ERROR_IGNORED || step == STEP_TRANSIENT_ERROR_IGNORED ||
           step == STEP_CONFLICT_IGNORED || step == STEP_COMMIT_ERROR_IGNORED ||
           step == STEP_DISCARDED_AT_ERROR || step == STEP_DISCARDED_AT_CONFLICT;
}

/* The journal has no effects of a staging bucket, so only the requests show that two uploads had one name. */
static bool diagnose_replaced_file(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t write = inquiry->hold.write;
    const uint32_t end = write != 0 && finishes_file(inquiry, write) ? diagnosis->position : 0;
    for (uint32_t at = 0; at < end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const struct printed_message *upload = trace_message(run, at);
        if (entry->kind == WIRE_ISSUED && upload->record_count > 0 &&
            !diagnosis->chain.carries[entry->request] &&
            strcmp(upload->names, trace_message(run, write)->names) == 0 &&
            finishes_file(inquiry, at) &&
            generation_of(inquiry, at) > generation_of(inquiry, write) &&
            trace_find(run, WORLD_CREATED, trace_entry(run, write)->request, inquiry->end) ==
                NO_POSITION) {
            inquiry_decide(inquiry, STEP_OVERWRITTEN, inquiry_response(inquiry, at));
            inquiry_add_request(inquiry, at);
            diagnosis->triggers = TRIGGER_NONE;
            diagnosis->why_or_null = NULL;
            inquiry_say(inquiry,
                        phrase(run,
                               "data loss: {record} %" PRIu32 " was staged%s, but request %" PRIu32
                               " replaced its file with other {records}",
                               diagnosis->record,
                               inquiry->covered,
                               entry->request));
            return true;
        }
    }
    return false;
}

/* --- a job that failed ------------------------------------------------------------------------- */

/* Where the row's last job was started, up to the deciding step; or NO_POSITION. */
static uint32_t find_job_start(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = inquiry->diagnosis.position + 1; at-- > inquiry->hold.write;) {
        if (inquiry->diagnosis.chain.has[at] && trace_message(run, at)->job != 0 &&
            !trace_is_read(run, at)) {
            return inquiry_request_of(inquiry, at);
        }
    }
    return NO_POSITION;
}

/* A job also fails because an earlier one has not made its source. Returns the report of the row's last job
 * before `end` whose failure was injected, or else `end`. */
static uint32_t find_injected_failure(const struct inquiry *inquiry, uint32_t end)
{
    const struct traced_run *run = inquiry->run;
    for (uint32_t at = end; at-- > inquiry->hold.write;) {
        if (inquiry->diagnosis.chain.has[at] && trace_message(run, at)->job != 0 &&
            trace_message(run, at)->meaning == PRINT_FAILS &&
            triggers_failure_or_null(run, at) != NULL) {
            return at;
        }
    }
    return end;
}

/* Whether the sink never asked about a job that had not written anything when the row was missed. Only
 * jobs.query can say that its job is done, so for it the job must be seen to write later. */
static bool is_not_awaited(const struct inquiry *inquiry, uint32_t start)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t request = trace_entry(run, start)->request;
    const uint64_t job = trace_job_of(run, request);
    for (uint32_t at = inquiry->hold.write; at < run->world->journal->count; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->request == request && entry->kind >= WORLD_CREATED &&
            entry->kind <= WORLD_REMOVED) {
            return at >= inquiry->end;
        }
        if (at < inquiry->end && entry->request != request && trace_message(run, at)->job == job) {
            return false;
        }
    }
    return trace_message(run, start)->method != &bigquery_query_method;
}

/* The job at `start` is only the latest try if the sink has already heard that another one failed. */
static void blame_unfinished_job(struct inquiry *inquiry, uint32_t start)
{
    const struct traced_run *run = inquiry->run;
    inquiry->diagnosis.step = STEP_JOB_NOT_AWAITED;
    for (uint32_t at = start; at-- > inquiry->hold.handed;) {
        if (inquiry->diagnosis.chain.has[at] && trace_message(run, at)->job != 0 &&
            trace_message(run, at)->meaning == PRINT_FAILS) {
            inquiry->diagnosis.step = STEP_JOB_KEEPS_FAILING;
            inquiry->diagnosis.why_or_null =
                phrase(run,
                       "the {sink} ran the job again after each failure, such as %s",
                       trace_sentence(run, at));
            return;
        }
    }
}

/* The job is one in the row's chain. A sink that never hears of its failure has not waited for it, which is
 * another mistake. */
static void diagnose_job_of_row(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const bool is_discarded = diagnosis->step == STEP_DISCARDED;
    /* A job that has failed has not created the table that later requests look for. */
    const bool is_sequel = diagnosis->step == STEP_ERROR_IGNORED &&
                           trace_entry(run, diagnosis->position)->code == PORT_NOT_FOUND &&
                           !trace_is_injected(run, diagnosis->position);
    const bool is_candidate = is_discarded || is_sequel || diagnosis->step == STEP_NOT_STORED ||
                              diagnosis->step == STEP_COMMIT_INCOMPLETE;
    if (inquiry->custody.was_visible || ((is_candidate || blames_failed_request(diagnosis->step)) &&
                                         diagnose_replaced_file(inquiry))) {
        return;
    }
    const uint32_t start = is_candidate ? find_job_start(inquiry) : NO_POSITION;
    if (start == NO_POSITION) {
        return;
    }
    const uint64_t job = trace_job_of(run, trace_entry(run, start)->request);
    const uint32_t end = is_discarded ? diagnosis->position : inquiry->end;
    uint32_t report = start;
    while (report < end &&
           (trace_message(run, report)->job != job || !trace_is_error(run, report))) {
        report++;
    }
    if (report >= end) {
        if (diagnosis->step == STEP_NOT_STORED && is_not_awaited(inquiry, start)) {
            blame_unfinished_job(inquiry, start);
        }
        return;
    }
    if (is_sequel && triggers_failure_or_null(run, report) == NULL) {
        report = find_injected_failure(inquiry, report);
    }
    diagnosis->explains_or_null =
        text_memory(run->texts, (size_t)run->world->journal->count + 1, sizeof(bool));
    diagnosis->explains_or_null[diagnosis->position] = is_discarded;
    const uint32_t receipt = inquiry_response(inquiry, start);
    diagnosis->explains_or_null[receipt == NO_POSITION ? start : receipt] = true;
    inquiry_say(inquiry,
                phrase(run,
                       "data loss: {record} %" PRIu32
                       " was sent%s, but its job ended with an error, and %s",
                       diagnosis->record,
                       inquiry->covered,
                       is_discarded ? "then its file or table was deleted" : "was not run again"));
    inquiry_quote_step(inquiry, report);
    inquiry_decide(inquiry, STEP_FAILED_JOB_IGNORED, report);
    inquiry_add_request(inquiry, diagnosis->request);
    diagnosis->request = start;
    diagnosis->triggers = triggers_of_response(run, report);
    diagnosis->why_or_null = NULL;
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
static bool diagnose_job_of_file(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct bytes file = file_of_row(inquiry);
    uint32_t start = NO_POSITION;
    for (uint32_t at = inquiry->hold.write; file.size > 0 && at < inquiry->end; at++) {
        start = chain_starts_job_with(run, at, file) ? at : start;
    }
    const uint32_t report = find_failure_of_job(inquiry, start);
    if (report == NO_POSITION) {
        return false;
    }
    inquiry_show(inquiry, start);
    inquiry_settle(inquiry, STEP_FAILED_JOB_IGNORED, report);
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

/* --- a write without an effect ----------------------------------------------------------------- */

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

static void diagnose_success(struct inquiry *inquiry)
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
        inquiry_settle(inquiry, STEP_STAGED_UNUSED, response);
        inquiry_say(inquiry,
                    phrase(run,
                           "data loss: {record} %" PRIu32
                           " was uploaded%s, but its file was never loaded or committed",
                           diagnosis->record,
                           inquiry->covered));
    } else if (message_is_of_session(trace_message(run, write))) {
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

void diagnose_staged(struct inquiry *inquiry)
{
    diagnose_job_of_row(inquiry);
    const enum step_kind step = inquiry->diagnosis.step;
    const bool seems_left_out = step == STEP_COMMIT_SKIPPED || step == STEP_NOT_COMMITTED ||
                                step == STEP_COMMIT_STOPPED || step == STEP_NOT_STORED;
    if (!seems_left_out || inquiry->diagnosis.class != FINDING_LOSS ||
        diagnose_job_of_file(inquiry)) {
        return;
    }
    if (step == STEP_NOT_STORED && inquiry->hold.write != 0 && inquiry->hold.error == 0) {
        diagnose_success(inquiry);
    }
}
