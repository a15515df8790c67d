/* A record that was stored twice: how the second request came to repeat the first. */
#include "reports/story/cause/rules/rules.h"
#include "reports/story/facts/history.h"
#include "reports/story/journal/message_text.h"
#include "reports/timeline.h"
#include "sim/core/engine/descriptor.h"
#include "sim/core/engine/flink_job.h"

#include <inttypes.h>
#include <string.h>

/* A commit that is repeated unchanged already keeps its name, so it needs another remedy. */
static const char *compare_commits(struct analysis *analysis, uint32_t first, uint32_t second)
{
    const struct journal_entry *one = trace_entry(analysis->run, first);
    const struct journal_entry *other = trace_entry(analysis->run, second);
    if (one->value == other->value) {
        analysis->diagnosis.remedy = REMEDY_REJECT_SAME_REQUEST;
        return phrase(analysis->run, "after a {restore}");
    }
    return one->identity != 0 && other->identity != 0 && one->identity != other->identity
               ? phrase(analysis->run, "after a {restore}, with another name or marker")
               : phrase(analysis->run, "after a {restore}");
}

/* The deliveries for which a worker sent the two requests, if it got the second before it had sent the first;
 * otherwise zero. */
static struct history_deliveries find_overlap(const struct analysis *analysis)
{
    const struct duplicate_facts *pair = &analysis->duplicate;
    if (terms_of(analysis->run->world)->engine != TERMS_WORKER) {
        return (struct history_deliveries){0};
    }
    const struct history_deliveries both =
        history_deliveries_of(analysis->run, &analysis->diagnosis.chain, pair->first, pair->second);
    return both.second <= pair->first ? both : (struct history_deliveries){0};
}

static void explain_overlap(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const struct history_deliveries both = find_overlap(analysis);
    const nanos gap = trace_entry(run, both.second)->time - trace_entry(run, both.first)->time;
    analysis_show(analysis, both.first);
    analysis_show(analysis, both.second);
    analysis->diagnosis.triggers = TRIGGER_NONE;
    if (gap == 0) {
        analysis->diagnosis.remedy = REMEDY_CLAIM_IN_TRANSACTION;
        return;
    }
    char later[REPORT_DURATION_SIZE];
    report_duration(gap, later);
    analysis->diagnosis.why_or_null =
        text_format(run->texts,
                    "%s had not yet written the message when %s got it again, "
                    "%s later; a source does that when a deadline passes",
                    trace_lane(run, both.first),
                    trace_lane(run, both.second),
                    later);
}

/* Whether a worker's request stored only some of its records, its response said so, and the next has them all. */
static bool
repeats_partial_failure(const struct analysis *analysis, uint32_t first, uint32_t second)
{
    const struct traced_run *run = analysis->run;
    const struct printed_message *batch = trace_message(run, first);
    const uint32_t response = analysis_response(analysis, first);
    const struct printed_message *retry = trace_message(run, second);
    const bool has_error_inside = response < second &&
                                  trace_entry(run, response)->code == PORT_OK &&
                                  trace_is_error(run, response);
    const bool is_whole_batch =
        batch->record_count > 0 && retry->record_count == batch->record_count &&
        memcmp(retry->records, batch->records, batch->record_count * sizeof *batch->records) == 0;
    if (!analysis_is_of_worker(analysis) || !has_error_inside || !is_whole_batch) {
        return false;
    }
    uint32_t stored = 0;
    for (uint32_t at = first; at < second; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        stored += entry->kind == WORLD_CREATED && entry->request == trace_entry(run, first)->request
                      ? 1
                      : 0;
    }
    return stored > 0 && stored < batch->record_count;
}

static enum repetition repetition_of(const struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const uint32_t first = analysis->duplicate.first;
    const uint32_t second = analysis->duplicate.second;
    if (analysis->diagnosis.handed > first && analysis->diagnosis.handed < second) {
        return REPETITION_REDELIVERY;
    }
    if (find_overlap(analysis).second != 0) {
        return REPETITION_OVERLAP;
    }
    if (trace_entry(run, first)->attempt == trace_entry(run, second)->attempt) {
        return repeats_partial_failure(analysis, first, second) ? REPETITION_BATCH
                                                                : REPETITION_RETRY;
    }
    /* A replaced writer has its own copy of the record, and a replaced committer shares one. */
    const uint32_t staged = analysis->tracking.committable;
    const bool is_of_writer = lane_kind_of(trace_entry(run, second)->lane) == LANE_WRITER &&
                              (staged == 0 || staged > first);
    if (is_of_writer && analysis_carries(analysis, second)) {
        return REPETITION_NEW_WRITER;
    }
    return trace_is_zombie(run, first) || trace_is_zombie(run, second) ? REPETITION_ZOMBIE
                                                                       : REPETITION_RESTORE;
}

static const char *describe_retry(struct analysis *analysis, uint32_t first, uint32_t second)
{
    const struct traced_run *run = analysis->run;
    /* Two commits may have stored what the requests wrote. The one between them then counts. */
    uint32_t response = analysis_response(analysis, first);
    const uint32_t effects[] = {analysis->tracking.copy, analysis->diagnosis.position};
    for (size_t i = 0; i < ARRAY_COUNT(effects); i++) {
        const uint32_t commit = analysis_request_of(analysis, effects[i]);
        response =
            first < commit && commit < second ? analysis_response(analysis, commit) : response;
    }
    const bool has_succeeded =
        response < second && strcmp(triggers_of_response(run, response), TRIGGER_NONE) == 0;
    analysis->diagnosis.triggers = has_succeeded ? TRIGGER_NONE : TRIGGER_FAILED_REQUEST;
    return response < second ? text_format(run->texts,
                                           "after the first returned %s",
                                           port_code_name(trace_entry(run, response)->code))
                             : "before the first had a response";
}

/* Blame the second request, and name the triggers. Returns when it was sent, in words. */
static const char *describe_repetition(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const uint32_t first = analysis->duplicate.first;
    const uint32_t second = analysis->duplicate.second;
    if (analysis->duplicate.repetition != REPETITION_NONE) {
        diagnosis->request = second;
        diagnosis->triggers = TRIGGER_RESTART;
    }
    switch (analysis->duplicate.repetition) {
    case REPETITION_NONE:
        analysis_point_at(analysis, diagnosis->position);
        return "";
    case REPETITION_REDELIVERY:
        return entry_has_operator_of(run, first, second) &&
                       engine_descriptor_of_run(run->world)->fetches_input
                   ? phrase(run, "after the {worker} had got it again")
                   : text_format(run->texts,
                                 "after attempt %u read it again",
                                 (unsigned)trace_entry(run, diagnosis->handed)->attempt);
    case REPETITION_OVERLAP:
        explain_overlap(analysis);
        return "while two deliveries of it were handled at once";
    case REPETITION_NEW_WRITER:
        return phrase(run, "after a {restore}");
    case REPETITION_ZOMBIE:
        diagnosis->triggers = TRIGGER_ZOMBIE;
        return phrase(run, "after a {restore}");
    case REPETITION_RESTORE:
        return compare_commits(analysis, first, second);
    case REPETITION_BATCH:
        analysis_show(analysis, analysis_response(analysis, first));
        diagnosis->triggers = TRIGGER_FAILED_REQUEST;
        diagnosis->why_or_null =
            "the response says which rows failed, so only those need to be sent again";
        return "after the first had stored a part of its rows";
    case REPETITION_RETRY:
        return describe_retry(analysis, first, second);
    }
    UNREACHABLE();
}

/* Whether two requests both commit what one write has buffered. A commit of a table's files names no
 * file, but those of two attempts that both follow the last write can hardly be of different ones. */
static bool are_commits_of(const struct traced_run *run, uint32_t write, uint32_t a, uint32_t b)
{
    const struct bytes target = chain_target_of(trace_message(run, write));
    const uint32_t early = a < b ? a : b;
    const uint32_t late = a < b ? b : a;
    if (early == late || late == NO_POSITION || write >= early) {
        return false;
    }
    const char *names = trace_message(run, a)->names;
    const char *other_names = trace_message(run, b)->names;
    const bool names_target = message_has_name(bytes_of_text(names), target);
    if (names_target != message_has_name(bytes_of_text(other_names), target)) {
        return false;
    }
    if (!names_target) {
        return trace_entry(run, a)->attempt != trace_entry(run, b)->attempt;
    }
    /* Two flushes of one stream, up to different offsets, commit different writes. */
    return strlen(names) > target.size + 1 || strcmp(names, other_names) != 0 ||
           trace_entry(run, a)->value == trace_entry(run, b)->value;
}

bool duplicate_gather(struct analysis *analysis)
{
    const struct tracking *row = &analysis->tracking;
    struct duplicate_facts *pair = &analysis->duplicate;
    if (analysis->topic != TOPIC_DUPLICATE) {
        return false;
    }
    uint32_t one = analysis_request_of(analysis, row->copy);
    uint32_t other = analysis_request_of(analysis, analysis->diagnosis.position);
    pair->was_stored = one != NO_POSITION;
    /* A commit only shows what was buffered: two writes before it are the cause, if there are two. */
    if (!analysis_carries(analysis, analysis->diagnosis.position) && row->writes[1] != 0 &&
        !are_commits_of(analysis->run, row->writes[0], one, other)) {
        one = row->writes[1];
        other = row->writes[0];
    }
    pair->first = one < other ? one : other;
    pair->second = one < other ? other : one;
    pair->repetition =
        one == other || pair->second == NO_POSITION ? REPETITION_NONE : repetition_of(analysis);
    pair->is_replay = IS_ONE_OF(
        pair->repetition, REPETITION_REDELIVERY, REPETITION_OVERLAP, REPETITION_NEW_WRITER);
    return true;
}

/* A consumer that had not learned its offset at `read` has met a bug of its library. */
static void match_ignored_offset(struct analysis *analysis, uint32_t read)
{
    const struct traced_run *run = analysis->run;
    if (!engine_descriptor_of_run(run->world)->fetches_input ||
        read >= run->world->journal->count) {
        return;
    }
    uint32_t reset = 0;
    uint32_t asked = 0;
    for (uint32_t at = read; asked == 0 && at-- > 0;) {
        if (entry_has_operator_of(run, at, read)) {
            reset = trace_is_call(run, at, "ListOffsets") ? at : reset;
            asked = trace_is_call(run, at, "OffsetFetch") ? at : 0;
        }
    }
    const uint32_t response = asked == 0 ? NO_POSITION : analysis_response(analysis, asked);
    if (reset == 0 || response == NO_POSITION || !trace_is_error(run, response)) {
        return;
    }
    analysis_add_request(analysis, asked);
    analysis_add_request(analysis, reset);
    analysis->diagnosis.why_or_null =
        "its last OffsetFetch had failed, and it went on without the group's offset";
    analysis->diagnosis.hazard = HAZARD_IGNORED_OFFSET;
}

void explain_duplicate(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const struct duplicate_facts *pair = &analysis->duplicate;
    const char *when = describe_repetition(analysis);
    if (pair->repetition == REPETITION_NONE) {
        if (pair->was_stored && pair->first == pair->second) {
            analysis->diagnosis.why_or_null = phrase(
                run, "one request stored both copies; check whether it has the {record} twice");
        }
        return;
    }
    if (trace_release_of(run, analysis->diagnosis.record) < analysis->diagnosis.handed) {
        match_ignored_offset(analysis, analysis->diagnosis.handed);
    }
    analysis_say_more(
        analysis,
        text_format(run->texts, "; request %" PRIu32, trace_entry(run, pair->second)->request));
    analysis_quote(analysis,
                   MESSAGE_CALL,
                   pair->second,
                   text_format(run->texts, " (%s)", trace_call(run, pair->second)));
    analysis_say_more(analysis,
                      text_format(run->texts,
                                  " followed request %" PRIu32 " %s",
                                  trace_entry(run, pair->first)->request,
                                  when));
}

/* After a failure or a restart, a consumer that skips aborted transactions may store a record twice too. */
bool duplicate_is_of_aborted_input(const struct analysis *analysis, uint32_t effect)
{
    return analysis_holds_at(analysis, step_types[STEP_ABORTED_INPUT].premises, effect) &&
           !analysis_holds(analysis, NEEDS(RESTARTED)) &&
           !analysis_holds(analysis, NEEDS(AFTER_FAILURE));
}

void explain_aborted_input(struct analysis *analysis)
{
    (void)describe_repetition(analysis);
    analysis_settle(analysis, analysis->diagnosis.position);
}

void explain_repeated_commit(struct analysis *analysis)
{
    explain_duplicate(analysis);
    analysis_point_at(analysis, analysis->diagnosis.position);
}

/* If so, the commit was due, and only a restore of older state or of none has read the record again. */
static bool was_covered_before(const struct analysis *analysis, uint32_t effect)
{
    for (uint32_t at = 0; at < effect; at++) {
        if (analysis->diagnosis.chain.has[at] &&
            trace_entry(analysis->run, at)->kind == HOST_CHECKPOINT_COMPLETED) {
            return true;
        }
    }
    return false;
}

/* The oracle of early visibility misses this for a record which an unaligned barrier had overtaken. A plain
 * transaction of a database is left out, since it is not meant to wait for a checkpoint. */
bool duplicate_was_committed_early(const struct analysis *analysis)
{
    const uint32_t effect = analysis->tracking.copy;
    const struct port_method *method =
        trace_message(analysis->run, analysis_request_of(analysis, effect))->method;
    const bool follows_commit = analysis->duplicate.is_replay &&
                                effect < analysis->diagnosis.handed &&
                                !analysis_carries(analysis, effect);
    const bool needs_checkpoint =
        analysis->tracking.has_commits ||
        (method != NULL && !message_print_of(method->service)->has_sessions);
    return follows_commit && needs_checkpoint && !was_covered_before(analysis, effect);
}

void explain_early_commit(struct analysis *analysis)
{
    explain_duplicate(analysis);
    analysis_point_at(analysis, analysis->tracking.copy);
    analysis->diagnosis.triggers = TRIGGER_NONE;
}

bool duplicate_was_in_state(const struct analysis *analysis)
{
    return analysis->duplicate.is_replay &&
           analysis_holds(analysis, step_types[STEP_REPEATED_FROM_STATE].premises);
}

/* A worker's source also delivers again without a restart. */
void explain_replay(struct analysis *analysis)
{
    explain_duplicate(analysis);
    if (analysis->duplicate.repetition != REPETITION_OVERLAP && analysis_is_of_worker(analysis) &&
        analysis_refutes(analysis, NEEDS(RESTARTED))) {
        analysis->diagnosis.triggers =
            analysis_holds(analysis, NEEDS(AFTER_FAILURE)) ? TRIGGER_FAILED_REQUEST : TRIGGER_NONE;
    }
}

/* The last restore of a whole job between the record's only delivery and its second write, unless a write
 * failed after that; or 0. The job's attempt stays the same if only its tasks restart. */
uint32_t duplicate_find_restore(const struct analysis *analysis)
{
    const uint32_t request = analysis->duplicate.repetition == REPETITION_NONE
                                 ? analysis_request_of(analysis, analysis->diagnosis.position)
                                 : analysis->duplicate.second;
    for (uint32_t at = request; request != NO_POSITION && at-- > analysis->diagnosis.handed;) {
        const struct journal_entry *entry = trace_entry(analysis->run, at);
        if (entry->kind == HOST_FLINK_JOB &&
            IS_ONE_OF(entry->code, FLINK_JOB_TASKS_RESTART, FLINK_JOB_SUBMITTED)) {
            return analysis_failed_write(analysis, at, request) == 0 &&
                           analysis_holds(analysis, NEEDS(READ_ONCE))
                       ? at
                       : 0;
        }
    }
    return 0;
}

void explain_restored_copy(struct analysis *analysis)
{
    (void)describe_repetition(analysis);
    analysis_show(analysis, duplicate_find_restore(analysis));
    analysis->diagnosis.triggers = TRIGGER_RESTART;
    analysis->diagnosis.why_or_null =
        "the source did not deliver it again, so it came from the restored state; check what "
        "is saved there, and when that is cleared";
}

/* Two results of one message may well disagree, so the value itself is no clue to a mistake. */
void duplicate_add_to_wrong_value(struct analysis *analysis)
{
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const struct judge_log *all = &analysis->run->transcript_or_null->violations;
    bool is_duplicated = false;
    for (uint32_t i = 0; i < all->count; i++) {
        is_duplicated |= all->items[i].finding.class == FINDING_DUPLICATE &&
                         all->items[i].finding.record == diagnosis->record;
    }
    if (is_duplicated && analysis_holds(analysis, NEEDS(REDELIVERED))) {
        diagnosis->premises |= NEEDS(REDELIVERED);
        diagnosis->remedy = REMEDY_NONE;
        diagnosis->why_or_null = phrase(
            analysis->run,
            "this {record} was also delivered and stored twice, so fix that duplicate first");
    }
}
