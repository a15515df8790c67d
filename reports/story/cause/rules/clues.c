/* Clues that the tracking of a record does not have: the sink's log, an odd record, equal or nearly equal
 * records, and faults that belong to none of its requests. */
#include "reports/story/cause/rules/rules.h"
#include "reports/story/facts/worker_steps.h"
#include "reports/story/journal/log_lines.h"
#include "scenarios/read/contracts/odd_records.h"
#include "sim/core/engine/descriptor.h"
#include "sim/core/engine/feed_plan.h"

#include <inttypes.h>
#include <string.h>

/* Where the call that was given the row ends, or hears a response that a warning may then be about. */
static uint32_t end_of_write(const struct analysis *analysis)
{
    const struct journal_entry *handed = trace_entry(analysis->run, analysis->location.handed);
    for (uint32_t at = analysis->location.handed; at < analysis->end; at++) {
        const struct journal_entry *entry = trace_entry(analysis->run, at);
        if (trace_is_error(analysis->run, at) ||
            (entry->kind == HOST_ACCEPTED && entry->record == handed->record)) {
            return at;
        }
    }
    return analysis->location.handed;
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
        if (warning->position > first && warning->position <= last) {
            found = warning->text;
            if (log_is_about_row(found)) {
                break;
            }
        }
    }
    return found;
}

static uint32_t end_of_instant(const struct analysis *analysis, uint32_t position)
{
    uint32_t at = position;
    while (at < analysis->end &&
           trace_entry(analysis->run, at)->time == trace_entry(analysis->run, position)->time) {
        at++;
    }
    return at;
}

static bool has_log(const struct analysis *analysis)
{
    return analysis->run->transcript_or_null != NULL && analysis->location.handed != 0;
}

static bool was_never_sent(const struct analysis *analysis)
{
    return analysis->location.place == PLACE_MEMORY && analysis->tracking.writes[0] == 0 &&
           analysis->tracking.last_write == 0;
}

/* What the sink logged while it was given the record, unless it always does; or NULL. */
static const char *warning_of_write(const struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const char *warning =
        warning_between(run->transcript_or_null, analysis->location.handed, end_of_write(analysis));
    return warning == NULL || is_routine(run, warning) ? NULL : warning;
}

/* Memory is opaque: a record that write drops looks like one that flush leaves behind. A warning decides between
 * them only if it speaks of a row, so that one which a library logs at its first use changes no id. */
bool clues_warn_of_record(const struct analysis *analysis)
{
    const bool blames_memory = IS_ONE_OF(analysis->general_step,
                                         STEP_NOT_FLUSHED,
                                         STEP_NEVER_SENT,
                                         STEP_NO_COMMITTABLE,
                                         STEP_NOT_RESTORED,
                                         STEP_UNDETERMINED);
    if (!blames_memory || !has_log(analysis) || !was_never_sent(analysis)) {
        return false;
    }
    const char *warning = warning_of_write(analysis);
    return warning != NULL && log_is_about_row(warning);
}

void explain_logged_drop(struct analysis *analysis)
{
    analysis_point_at(analysis, analysis->location.handed);
    analysis->diagnosis.triggers = TRIGGER_NONE;
    analysis->diagnosis.circumstances = 0;
    analysis->diagnosis.why_or_null = NULL;
}

/* Add what the sink logged about a missing record. */
void clues_add_warning(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    if (!has_log(analysis)) {
        return;
    }
    if (!was_never_sent(analysis)) {
        const uint32_t error = analysis->location.error != 0 ? analysis->location.error
                               : diagnosis->step == STEP_FAILED_JOB_IGNORED ? diagnosis->position
                                                                            : 0;
        diagnosis->logged_or_null =
            error == 0
                ? NULL
                : warning_between(run->transcript_or_null, error, end_of_instant(analysis, error));
        return;
    }
    diagnosis->logged_or_null = warning_of_write(analysis);
    if (diagnosis->step == STEP_NOT_FLUSHED && diagnosis->why_or_null == NULL &&
        run->world->kind_counts[HOST_CALL] > 0) {
        diagnosis->why_or_null = phrase(
            run,
            "this run cannot tell whether the {record} was left in a buffer, or %s had dropped it",
            analysis->tracking.pre_commit != 0 ? "put" : "write");
    }
}

/* How many records with the value of the missing one are stored. */
uint32_t clues_count_equal(const struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const uint8_t readers = analysis->finding->reader_class;
    if (analysis->topic != TOPIC_LOSS || !run->transcript_or_null->log->equal_payloads) {
        return 0;
    }
    uint32_t stored = 0;
    for (uint32_t at = 0; at < analysis->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const bool is_effect =
            readers == 0 ? entry_stores(entry) : entry_is(entry, WORLD_VISIBLE, readers);
        stored +=
            is_effect && chain_are_equal(run, entry->record, analysis->diagnosis.record) ? 1 : 0;
    }
    return stored;
}

/* The first of the equal records are taken to be stored, and the report follows the next. */
void explain_equal_records(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const uint32_t stored = clues_count_equal(analysis);
    bool *is_read = text_memory(
        run->texts, (size_t)run->transcript_or_null->log->record_count + 1, sizeof(bool));
    uint32_t read = 0;
    uint32_t unmatched = NO_POSITION;
    for (uint32_t at = 0; at < analysis->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == HOST_RECORD && chain_are_equal(run, entry->record, diagnosis->record)) {
            diagnosis->chain.has[at] = true;
            read += is_read[entry->record] ? 0 : 1;
            unmatched = read == stored + 1 && !is_read[entry->record] ? at : unmatched;
            is_read[entry->record] = true;
        }
    }
    if (unmatched != NO_POSITION) {
        diagnosis->position = unmatched;
        diagnosis->record = trace_entry(run, unmatched)->record;
        diagnosis->chain_of = phrase(run, "the equal {records}");
        analysis_say(analysis,
                     phrase(run,
                            "data loss: %" PRIu32
                            " {records} with the same value were read, but only %" PRIu32
                            " reached the destination; in the order of reading, {record} %" PRIu32
                            " is the first without a write",
                            read,
                            stored,
                            diagnosis->record));
    }
}

/* --- details of any cause ---------------------------------------------------------------------- */

/* A condition or a nearly equal key may have kept the record out. */
static void advise_on_identity(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const struct feed *feed = feed_of(run->world);
    const bool may_be_mistaken = IS_ONE_OF(diagnosis->step,
                                           STEP_OVERWRITTEN,
                                           STEP_CONFLICT_IGNORED,
                                           STEP_NOT_STORED,
                                           STEP_ACKNOWLEDGED_UNSENT,
                                           STEP_TAKEN_FOR_DONE,
                                           STEP_PARTLY_STORED);
    if (diagnosis->class != FINDING_LOSS || !may_be_mistaken) {
        return;
    }
    if (feed != NULL && feed_plan(feed)->has_near_keys) {
        diagnosis->remedy = REMEDY_EACH_ID_IN_KEY;
    } else if (diagnosis->step == STEP_NOT_STORED && diagnosis->request != NO_POSITION &&
               trace_is_call(run, diagnosis->request, "CheckAndMutateRow")) {
        diagnosis->remedy = REMEDY_OWN_MARKER;
    }
}

/* The same run with ordinary records has passed, or the odd ones would not have been tried. */
static void name_odd_record(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const bool is_unsent = IS_ONE_OF(diagnosis->step, STEP_NOT_FLUSHED, STEP_NEVER_SENT) &&
                           analysis->tracking.last_write == 0;
    if (!is_unsent || run->world->kind_counts[HOST_INJECTED] > 0 ||
        run->transcript_or_null == NULL) {
        return;
    }
    const struct source_log *log = run->transcript_or_null->log;
    if (diagnosis->record == 0 || diagnosis->record > log->record_count) {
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

/* A local step that failed belongs to no request, so the chain of a record does not have it. */
static void add_local_failure(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    for (uint32_t at = analysis->end; at-- > analysis->location.handed;) {
        if (!entry_is(trace_entry(run, at), HOST_INJECTED, FAULT_MEMORY)) {
            continue;
        }
        const bool was_dropped = diagnosis->class == FINDING_LOSS &&
                                 analysis->location.place == PLACE_MEMORY &&
                                 entry_has_operator_of(run, at, analysis->location.handed);
        diagnosis->chain.has[at] = true;
        if (was_dropped || diagnosis->class == FINDING_LEAK) {
            diagnosis->triggers = TRIGGER_LOCAL_FAILURE;
        }
        return;
    }
}

/* A sink may give up a record because a connection failed, or a request without records such as a look-up
 * of the table. The chain of the record has neither. */
static void add_failure_before_giving_up(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const uint32_t handed = analysis->location.handed;
    if (diagnosis->step != STEP_DEAD_LETTERED || handed == 0 ||
        strcmp(diagnosis->triggers, TRIGGER_NONE) != 0) {
        return;
    }
    for (uint32_t at = diagnosis->position; at-- > handed;) {
        const bool has_failed = entry_ends_request(trace_entry(run, at))
                                    ? strcmp(triggers_of_response(run, at), TRIGGER_NONE) != 0
                                    : analysis_is_failed_connection(run, at);
        if (has_failed && entry_has_operator_of(run, at, handed)) {
            diagnosis->chain.has[at] = true;
            diagnosis->triggers = TRIGGER_FAILED_REQUEST;
            return;
        }
    }
}

/* A suspended process writes long after it has read, which no step of its records shows. */
static void show_suspension(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const uint32_t request = diagnosis->request;
    for (uint32_t at = 0; request != NO_POSITION && at < diagnosis->position; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const bool suspends = worker_steps_is_held_write(entry) && entry->b == FEED_SIGSTOP;
        if (!suspends || entry->lane != trace_entry(run, request)->lane) {
            continue;
        }
        analysis_show(analysis, at);
        analysis_show(analysis, request);
        if (diagnosis->why_or_null == NULL && at < request &&
            entry_has_operator_of(run, at, request)) {
            diagnosis->why_or_null =
                text_format(run->texts,
                            "%s had been suspended, and sent request %" PRIu32 " afterwards",
                            trace_lane(run, request),
                            trace_entry(run, request)->request);
        }
    }
}

void clues_add_details(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    job_add_details(analysis);
    advise_on_identity(analysis);
    name_odd_record(analysis);
    add_local_failure(analysis);
    add_failure_before_giving_up(analysis);
    if (engine_descriptor_of_run(run->world)->fetches_input && run->transcript_or_null != NULL &&
        analysis->diagnosis.position < run->world->journal->count) {
        show_suspension(analysis);
    }
}
