/* Clues to a loss that the row's custody does not have: a staged file that is replaced, the later
 * failure of a job, the sink's log, and an odd record. */
#include "scenarios/src/setup/hosted/odd_records.h"
#include "scenarios/src/story/cause/inquiry.h"
#include "scenarios/src/story/journal/log_lines.h"
#include "sim/engine/feed_plan.h"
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

/* A sink that never hears of the failure has not waited for the job, which is another mistake. */
void diagnose_load(struct inquiry *inquiry)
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

/* --- a warning --------------------------------------------------------------------------------- */

/* Where the call that was given the row ends, or hears a response that a warning may then be about. */
static uint32_t end_of_write(const struct inquiry *inquiry)
{
    const struct journal_entry *handed = trace_entry(inquiry->run, inquiry->hold.handed);
    for (uint32_t at = inquiry->hold.handed; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (trace_is_error(inquiry->run, at) ||
            (entry->kind == HOST_ACCEPTED && entry->record == handed->record)) {
            return at;
        }
    }
    return inquiry->hold.handed;
}

/* Whether the sink also logs such a warning while it is only given rows that it does send. */
static bool is_routine(const struct traced_run *run, const char *warning)
{
    const struct transcript *transcript = run->transcript_or_null;
    bool *is_sent =
        text_memory(run->texts, (size_t)transcript->log->record_count + 1, sizeof(bool));
    for (uint32_t at = 0; at < run->world->journal->count; at++) {
        const struct printed_message *message = trace_message(run, at);
        for (uint32_t k = 0; k < message->record_count; k++) {
            is_sent[message->records[k]] = true;
        }
    }
    uint32_t in_write[2] = {0, 0}; /* by whether the row is sent */
    for (uint32_t i = 0, at = 0; i < transcript->warning_count; i++) {
        for (; at < transcript->warnings[i].position; at++) {
            const struct journal_entry *entry = trace_entry(run, at);
            if (entry->kind == HOST_RECORD) {
                in_write[is_sent[entry->record]]++;
            } else if (entry->kind == HOST_ACCEPTED && in_write[is_sent[entry->record]] > 0) {
                in_write[is_sent[entry->record]]--;
            } else if (entry->kind == HOST_JOB_STARTED) {
                in_write[false] = in_write[true] = 0;
            }
        }
        if (in_write[true] > 0 && in_write[false] == 0 &&
            log_are_alike(transcript->warnings[i].text, warning)) {
            return true;
        }
    }
    return false;
}

/* The first warning between two entries that is about a row, or else the last; NULL if there is none. */
static const char *
warning_between(const struct transcript *transcript, uint32_t first, uint32_t last)
{
    const char *found = NULL;
    for (uint32_t i = 0; i < transcript->warning_count; i++) {
        const struct transcript_warning *warning = &transcript->warnings[i];
        if (warning->position > first && warning->position <= last &&
            (found == NULL || !log_is_about_row(found))) {
            found = warning->text;
        }
    }
    return found;
}

static uint32_t end_of_instant(const struct inquiry *inquiry, uint32_t position)
{
    uint32_t at = position;
    while (at < inquiry->end &&
           trace_entry(inquiry->run, at)->time == trace_entry(inquiry->run, position)->time) {
        at++;
    }
    return at;
}

/* Memory is opaque: a row that write drops looks like one that flush leaves behind. A warning decides between
 * them only if it speaks of a row, so that one which a library logs at its first use changes no id. */
void diagnose_warning(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct hold *hold = &inquiry->hold;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    if (run->transcript_or_null == NULL || hold->handed == 0) {
        return;
    }
    if (hold->place != CUSTODY_MEMORY || inquiry->custody.writes[0] != 0 ||
        inquiry->custody.last_write != 0) {
        const uint32_t error = hold->error != 0                             ? hold->error
                               : diagnosis->step == STEP_FAILED_JOB_IGNORED ? diagnosis->position
                                                                            : 0;
        diagnosis->logged_or_null =
            error == 0
                ? NULL
                : warning_between(run->transcript_or_null, error, end_of_instant(inquiry, error));
        return;
    }
    const char *warning =
        warning_between(run->transcript_or_null, hold->handed, end_of_write(inquiry));
    diagnosis->logged_or_null = warning == NULL || is_routine(run, warning) ? NULL : warning;
    const enum step_kind step = diagnosis->step;
    const bool is_unsent = step == STEP_NOT_FLUSHED || step == STEP_NEVER_SENT ||
                           step == STEP_NO_COMMITTABLE || step == STEP_NOT_RESTORED ||
                           step == STEP_UNDETERMINED;
    if (is_unsent && diagnosis->logged_or_null != NULL &&
        log_is_about_row(diagnosis->logged_or_null)) {
        inquiry_decide(inquiry, STEP_LOGGED_AND_DROPPED, hold->handed);
        diagnosis->triggers = TRIGGER_NONE;
        diagnosis->circumstances = 0;
        diagnosis->why_or_null = NULL;
    } else if (step == STEP_NOT_FLUSHED && diagnosis->why_or_null == NULL &&
               run->world->kind_counts[HOST_CALL] > 0) {
        diagnosis->why_or_null = phrase(
            run,
            "this run cannot tell whether the {record} was left in a buffer, or %s had dropped it",
            inquiry->custody.pre_commit != 0 ? "put" : "write");
    }
}

/* The same run with ordinary records has passed, or the odd ones would not have been tried. */
void diagnose_odd_record(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const struct source_log *log =
        run->transcript_or_null == NULL ? NULL : run->transcript_or_null->log;
    if ((diagnosis->step != STEP_NOT_FLUSHED && diagnosis->step != STEP_NEVER_SENT) ||
        log == NULL || diagnosis->record == 0 || diagnosis->record > log->record_count ||
        inquiry->custody.last_write != 0 || run->world->kind_counts[HOST_INJECTED] > 0) {
        return;
    }
    const struct source_record *lost = &log->records[diagnosis->record - 1];
    const bool has_previous = lost > log->records && lost[-1].record.split == lost->record.split;
    const struct source_record *odd = lost->oddity == ODD_NONE && has_previous ? lost - 1 : lost;
    if (odd->oddity != ODD_NONE) {
        diagnosis->why_or_null = text_format(run->texts,
                                             "%s has %s",
                                             odd == lost ? phrase(run, "this {record}")
                                                         : phrase(run, "the {record} before it"),
                                             oddity_words((enum oddity)odd->oddity));
        diagnosis->remedy = REMEDY_NEVER_SENT;
    }
}

void diagnose_mistaken_identity(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const struct feed *feed = feed_of(run->world);
    const struct port_method *method =
        diagnosis->request == NO_POSITION ? NULL : trace_message(run, diagnosis->request)->method;
    if (diagnosis->class != FINDING_LOSS) {
        return;
    }
    const enum step_kind step = diagnosis->step;
    const bool may_be_mistaken = step == STEP_OVERWRITTEN || step == STEP_CONFLICT_IGNORED ||
                                 step == STEP_NOT_STORED || step == STEP_ACKNOWLEDGED_UNSENT ||
                                 step == STEP_TAKEN_FOR_DONE || step == STEP_PARTLY_STORED;
    if (feed != NULL && feed_plan(feed)->has_near_keys && may_be_mistaken) {
        diagnosis->remedy = REMEDY_EACH_ID_IN_KEY;
    } else if (diagnosis->step == STEP_NOT_STORED && method != NULL &&
               strcmp(method->name, "CheckAndMutateRow") == 0) {
        diagnosis->remedy = REMEDY_OWN_MARKER;
    }
}
