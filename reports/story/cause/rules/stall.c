/* A job, task or worker that makes no progress after the faults have ended. */
#include "reports/story/cause/rules/rules.h"
#include "reports/story/journal/stack_trace.h"
#include "sim/core/engine/feed_plan.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <string.h>

/* A Connect task that is called this late is not blocked. Its calls are at most four minutes apart. */
#define RECENT MINUTES(10)

#define REPEATS_MIN  3u
#define ROUNDS_SHOWN 2u
#define LOOKUPS_MIN  100u
/* librdkafka's default retry.backoff.ms, less its jitter. */
#define KAFKA_BACKOFF_MIN MS(80)

/* --- a sink or a Connect task ------------------------------------------------------------------ */

bool stall_is_hang(struct analysis *analysis)
{
    if (analysis->topic != TOPIC_STALL) {
        return analysis->general_step == STEP_HANG;
    }
    return analysis->diagnosis.class == FINDING_STUCK && !failure_is_restart_loop(analysis);
}

/* A Connect task may still be called, and only fail to commit. Its last exception or expulsion then counts, and
 * without one its last preCommit. */
bool stall_gather(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct stall_facts *stall = &analysis->stall;
    if (!stall_is_hang(analysis)) {
        return false;
    }
    const nanos now = analysis->end == 0 ? 0 : trace_entry(run, analysis->end - 1)->time;
    const nanos since = nanos_sub(now, RECENT);
    const uint32_t blocked = chain_open_call(run, analysis->end);
    /* The last call of a zombie, or of a task that has no partitions left, has no end in the journal. */
    const struct bytes stacks =
        transcript_at(run->transcript_or_null, run->world->journal->count)->data;
    const bool may_hang = blocked != NO_POSITION && trace_entry(run, blocked)->time < since &&
                          stack_trace_read(run->texts, stacks).method[0] != '\0';
    uint32_t pre_commit = NO_POSITION;
    stall->activity = NO_POSITION;
    for (uint32_t at = 0; at < analysis->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const uint8_t call = entry->kind == HOST_CALL && entry->time >= since ? entry->code : 0;
        /* No fault can have expelled the task this late. */
        const bool is_expelled =
            entry->kind == HOST_EXPELLED && entry->time >= nanos_sub(since, 2 * RECENT);
        if (IS_ONE_OF(call, HOST_CALL_PUT_THREW, HOST_CALL_PRE_COMMIT_THREW) ||
            (is_expelled && !may_hang)) {
            stall->activity = at;
        }
        pre_commit = call == HOST_CALL_PRE_COMMIT && !may_hang ? at : pre_commit;
    }
    stall->only_pre_commits = stall->activity == NO_POSITION && pre_commit != NO_POSITION;
    stall->activity = stall->only_pre_commits ? pre_commit : stall->activity;
    return true;
}

bool stall_ends_with(const struct analysis *analysis, enum journal_kind kind)
{
    return analysis->stall.activity != NO_POSITION &&
           trace_entry(analysis->run, analysis->stall.activity)->kind == kind;
}

static const char *triggers_of_stall(const struct traced_run *run)
{
    return run->world->kind_counts[HOST_INJECTED] > 0 ? TRIGGER_FAULT : TRIGGER_NONE;
}

void explain_busy_task(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const uint32_t activity = analysis->stall.activity;
    analysis_point_at(analysis, activity);
    analysis->diagnosis.triggers = triggers_of_stall(run);
    analysis->diagnosis.chain.has[activity] = true;
    analysis_say_more(analysis,
                      text_format(run->texts,
                                  "; an hour after the last fault, still: %s %s",
                                  trace_lane(run, activity),
                                  trace_sentence(run, activity)));
}

/* The last response or barrier that reached an operator: what it should have acted on. */
static uint32_t last_stimulus(const struct analysis *analysis)
{
    for (uint32_t at = analysis->end; at > 0; at--) {
        const uint8_t kind = trace_entry(analysis->run, at - 1)->kind;
        if (IS_ONE_OF(kind, WIRE_ANSWERED, HOST_BARRIER, HOST_COMMIT, HOST_RECORD)) {
            return at - 1;
        }
    }
    return analysis->diagnosis.position;
}

/* A thread may handle a response after another has closed the stream at the same instant. */
static bool meets_half_close(const struct analysis *analysis, uint32_t response)
{
    const struct traced_run *run = analysis->run;
    const uint32_t request = analysis_request_of(analysis, response);
    const uint64_t stream = transcript_at(run->transcript_or_null, request)->call;
    for (uint32_t at = request; at < analysis->end; at++) {
        const struct transcript_detail *later = transcript_at(run->transcript_or_null, at);
        if (later->half_closed_at != 0 && later->call == stream) {
            return later->half_closed_at <= trace_entry(run, response)->time;
        }
    }
    return false;
}

/* These are the codes for which the client's ConnectionWorker retries an error inside a response. */
static bool is_retried_in_stream(const struct journal_entry *entry)
{
    constexpr uint32_t codes = PORT_CODE_BIT(PORT_ABORTED) | PORT_CODE_BIT(PORT_CANCELLED) |
                               PORT_CODE_BIT(PORT_DEADLINE_EXCEEDED) |
                               PORT_CODE_BIT(PORT_INTERNAL) |
                               PORT_CODE_BIT(PORT_RESOURCE_EXHAUSTED) |
                               PORT_CODE_BIT(PORT_UNAVAILABLE) | PORT_CODE_BIT(PORT_UNKNOWN);
    return entry->kind == WIRE_ANSWERED && entry->b != PORT_STREAM_END &&
           (codes & PORT_CODE_BIT(entry->code)) != 0;
}

/* Google's Java client for BigQuery retries an append by putting it into a queue. Once its StreamWriter is
 * closed, no thread reads that queue. */
static void match_retry_after_close(struct analysis *analysis, uint32_t call)
{
    const struct traced_run *run = analysis->run;
    const struct bytes stacks =
        transcript_at(run->transcript_or_null, run->world->journal->count)->data;
    if (words_find(stacks, BYTES_LITERAL("AbstractApiFuture.get"), 0) >= stacks.size) {
        return;
    }
    for (uint32_t at = 0; at < analysis->end; at++) {
        if (is_retried_in_stream(trace_entry(run, at)) && entry_has_operator_of(run, at, call) &&
            meets_half_close(analysis, at)) {
            analysis_add_request(analysis, analysis_request_of(analysis, at));
            analysis->diagnosis.hazard = HAZARD_RETRY_AFTER_CLOSE;
            return;
        }
    }
}

/* A client may poll for hours while a call hangs, so the chain ends at the call's last error. */
void explain_hang(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const uint32_t call = chain_open_call(run, analysis->end);
    diagnosis->triggers = triggers_of_stall(run);
    network_add_silence(analysis);
    if (call == NO_POSITION) {
        diagnosis->position = last_stimulus(analysis);
        return;
    }
    diagnosis->position = call;
    diagnosis->chain.has[call] = true;
    for (uint32_t at = call; at < analysis->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == WIRE_ANSWERED && entry->code != PORT_OK &&
            entry->lane == trace_entry(run, call)->lane) {
            diagnosis->position = at;
        }
    }
    analysis_say_more(analysis,
                      text_format(run->texts,
                                  "; %s %s, which does not return",
                                  trace_lane(run, call),
                                  trace_sentence(run, call)));
    match_retry_after_close(analysis, call);
}

/* --- a worker ---------------------------------------------------------------------------------- */

static bool is_polling(const struct traced_run *run, uint32_t issued)
{
    const struct port_method *method = trace_message(run, issued)->method;
    return method == NULL || words_contain(FEED_READING_CALLS, bytes_of_text(method->name));
}

/* Count the equal errors with which the worker's last requests ended. */
static void find_repeated_error(struct analysis *analysis, nanos since)
{
    const struct traced_run *run = analysis->run;
    struct stall_facts *stall = &analysis->stall;
    for (uint32_t at = analysis->end; at-- > 0 && trace_entry(run, at)->time >= since;) {
        if (!entry_is_own_error(run, at) || is_polling(run, analysis_request_of(analysis, at))) {
            continue;
        }
        if (stall->error_count == 0 ||
            trace_entry(run, at)->code == trace_entry(run, stall->error)->code) {
            stall->error = at;
            stall->error_count++;
        }
    }
    stall->error = stall->error_count >= REPEATS_MIN ? stall->error : NO_POSITION;
}

/* Show the last fault, and the error that the worker got next. Returns the later one, or NO_POSITION. */
static uint32_t add_last_fault(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    uint32_t fault = NO_POSITION;
    for (uint32_t at = 0; at < analysis->end; at++) {
        fault = trace_entry(run, at)->kind == HOST_INJECTED ? at : fault;
    }
    if (fault == NO_POSITION) {
        return fault;
    }
    analysis->diagnosis.chain.has[fault] = true;
    for (uint32_t at = fault; at < analysis->end; at++) {
        if (trace_is_error(run, at)) {
            analysis_add_request(analysis, analysis_request_of(analysis, at));
            analysis->diagnosis.chain.has[at] = true;
            return at;
        }
    }
    return fault;
}

/* Show the first deliveries of a row. Returns the last of those, or NO_POSITION. */
static uint32_t add_deliveries(struct analysis *analysis, record_id record)
{
    uint32_t last = NO_POSITION;
    for (uint32_t at = 0, count = 0; at < analysis->end && count < ROUNDS_SHOWN; at++) {
        if (entry_delivers(trace_entry(analysis->run, at), record)) {
            analysis->diagnosis.chain.has[at] = true;
            last = at;
            count++;
        }
    }
    return last;
}

/* The last request that would have released rows, if the worker sent one while it was behind. */
static uint32_t find_ineffective_release(const struct analysis *analysis, nanos since)
{
    const struct traced_run *run = analysis->run;
    for (uint32_t at = analysis->end; at-- > 0 && trace_entry(run, at)->time > since;) {
        if (trace_entry(run, at)->kind == HOST_ACKNOWLEDGED) {
            break;
        }
        if (trace_entry(run, at)->kind == WIRE_ISSUED && trace_is_release(run, at)) {
            return at;
        }
    }
    return NO_POSITION;
}

/* The last entry up to a position that is the worker's own, so that the finding names it. */
static uint32_t last_own_step(const struct traced_run *run, uint32_t position)
{
    while (position > 0 && lane_kind_of(trace_entry(run, position)->lane) != LANE_WRITER) {
        position--;
    }
    return position;
}

/* The round trip of a consumer that only asks for metadata, again and again. Otherwise 0. */
static nanos lookup_time(const struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    uint32_t count = 0;
    for (uint32_t at = analysis->end; at-- > 0;) {
        /* The client's own threads may go on fetching. */
        if (trace_entry(run, at)->kind != WIRE_ISSUED || trace_is_call(run, at, "Fetch")) {
            continue;
        }
        if (!trace_is_call(run, at, "Metadata")) {
            break;
        }
        const uint32_t response =
            ++count == LOOKUPS_MIN ? analysis_response(analysis, at) : NO_POSITION;
        if (response != NO_POSITION) {
            return trace_entry(run, response)->time - trace_entry(run, at)->time;
        }
    }
    return 0;
}

static void match_endless_commit(struct analysis *analysis)
{
    const nanos round_trip = lookup_time(analysis);
    if (round_trip < KAFKA_BACKOFF_MIN) {
        return;
    }
    analysis->diagnosis.why_or_null =
        text_format(analysis->run->texts,
                    "it keeps asking for metadata, at %" PRIu64 " ms for each round trip",
                    round_trip / MS(1));
    analysis->diagnosis.hazard = HAZARD_ENDLESS_COMMIT;
}

static void match_unsent_offsets(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    for (uint32_t at = analysis->end; at-- > 0;) {
        if (trace_is_call(run, at, "TxnOffsetCommit") || trace_is_call(run, at, "EndTxn")) {
            return;
        }
        if (trace_is_call(run, at, "AddOffsetsToTxn")) {
            const uint32_t response = analysis_response(analysis, at);
            if (response == NO_POSITION || trace_is_error(run, response)) {
                return;
            }
            analysis_add_request(analysis, at);
            analysis->diagnosis.why_or_null =
                "it added the group to its transaction, but never sent the offsets";
            analysis->diagnosis.hazard = HAZARD_STALE_COORDINATOR;
            return;
        }
    }
}

static const char *message_of(const struct traced_run *run, const struct feed_sightings *seen)
{
    const uint32_t count = seen->waiting > 0 ? seen->waiting : seen->unreleased;
    if (feed_source(feed_of(run->world))->kind == FEED_NONE) {
        return "stalled: it never began to read its source";
    }
    if (feed_outcome(feed_of(run->world)).needed_restart && seen->waiting == 0) {
        return "stalled: it wrote its last messages only after a restart";
    }
    return text_format(run->texts,
                       "stalled: %" PRIu32 " %s still not %s after %" PRIu64
                       " s without a fault, in which %" PRIu32 " more arrived%s",
                       count,
                       count == 1 ? "message was" : "messages were",
                       seen->waiting > 0 ? "stored" : "acknowledged",
                       (world_now(run->world) - seen->quiet_since) / NANOS_PER_S,
                       seen->spares,
                       seen->was_restarted ? "; a restart did not help" : "");
}

bool stall_gather_worker(struct analysis *analysis)
{
    const struct feed *feed = feed_of(analysis->run->world);
    struct stall_facts *stall = &analysis->stall;
    const bool has_stalled =
        feed != NULL && feed_outcome(feed).ending == FEED_STUCK && feed_plan(feed)->grace != 0;
    if (!has_stalled || !stall_is_hang(analysis)) {
        return false;
    }
    const struct feed_sightings seen = feed_sightings(feed);
    find_repeated_error(analysis, seen.quiet_since);
    stall->release = find_ineffective_release(analysis, seen.quiet_since);
    stall->has_rejoined = seen.has_rejoined;
    /* A worker that works through the same messages again and again may be told that each exists. */
    const bool fails_at_error =
        stall->error != NO_POSITION && stall->release == NO_POSITION && !seen.has_rejoined;
    stall->is_looping = seen.looping != 0 && !fails_at_error;
    return true;
}

/* Say how far the worker is behind, and show its last fault and the first deliveries of a message that waits. */
struct stall_steps stall_describe_worker(struct analysis *analysis)
{
    const struct feed_sightings seen = feed_sightings(feed_of(analysis->run->world));
    const uint32_t fault = add_last_fault(analysis);
    analysis_say(analysis, message_of(analysis->run, &seen));
    analysis->diagnosis.triggers = fault != NO_POSITION ? TRIGGER_FAULT : TRIGGER_NONE;
    return (struct stall_steps){
        fault, add_deliveries(analysis, seen.looping != 0 ? seen.looping : seen.first_left)};
}

void explain_worker_loop(struct analysis *analysis)
{
    const struct feed_sightings seen = feed_sightings(feed_of(analysis->run->world));
    analysis_point_at(analysis, stall_describe_worker(analysis).delivery);
    analysis_add_request(analysis, analysis->stall.release);
    if (analysis->stall.release == NO_POSITION && !seen.has_rejoined &&
        analysis_is_of_worker(analysis)) {
        history_add_own_write(
            analysis, seen.looping, seen.first_left != 0 ? seen.first_left : seen.looping);
    }
}

void explain_repeated_error(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const uint32_t error = analysis->stall.error;
    (void)stall_describe_worker(analysis);
    analysis_point_at(analysis, error);
    analysis_add_request(analysis, diagnosis->request);
    diagnosis->triggers = triggers_of_response(run, error);
    diagnosis->remedy = trace_entry(run, error)->code == PORT_ALREADY_EXISTS
                            ? REMEDY_EXISTS_IS_SUCCESS
                            : REMEDY_OF_STEP;
    analysis_say_more(analysis,
                      text_format(run->texts,
                                  "; it got the same error %" PRIu32 " times",
                                  analysis->stall.error_count));
}

void explain_worker_hang(struct analysis *analysis)
{
    const struct stall_steps steps = stall_describe_worker(analysis);
    const uint32_t last = steps.fault != NO_POSITION ? steps.fault : steps.delivery;
    analysis_point_at(analysis,
                      last_own_step(analysis->run, last != NO_POSITION ? last : analysis->end - 1));
    match_endless_commit(analysis);
    match_unsent_offsets(analysis);
}

/* --- what the worker printed and did meanwhile ------------------------------------------------- */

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
static void add_own_delete(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const uint32_t error = diagnosis->position;
    if (diagnosis->request == NO_POSITION ||
        (trace_entry(run, error)->code != PORT_NOT_FOUND && trace_message(run, error)->job == 0)) {
        return;
    }
    for (uint32_t at = diagnosis->request; at-- > 0;) {
        const bool deletes = trace_entry(run, at)->kind == WIRE_ISSUED &&
                             trace_message(run, at)->meaning == PRINT_DELETES;
        if (!deletes ||
            !(shares_record(run, at, error) || shares_record(run, at, diagnosis->request))) {
            continue;
        }
        const uint32_t response = analysis_response(analysis, at);
        if (response != NO_POSITION && !trace_is_error(run, response)) {
            analysis_show(analysis, response);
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

/* BigQuery looks for a job in the US and the EU, unless the request has its location. */
static void add_job_elsewhere(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const uint32_t lookup = diagnosis->request;
    const bool lacks_location = lookup != NO_POSITION && trace_is_call(run, lookup, "GetJob") &&
                                strstr(trace_message(run, lookup)->text, "location=") == NULL;
    if (!lacks_location || trace_entry(run, diagnosis->position)->code != PORT_NOT_FOUND) {
        return;
    }
    for (uint32_t at = lookup; at-- > 0;) {
        const bool is_same_job =
            trace_is_call(run, at, "InsertJob") &&
            (trace_message(run, lookup)->record_count == 0 || shares_record(run, lookup, at));
        const uint32_t response = is_same_job ? analysis_response(analysis, at) : NO_POSITION;
        if (response != NO_POSITION && trace_entry(run, response)->code == PORT_ALREADY_EXISTS) {
            analysis_show(analysis, response);
            diagnosis->why_or_null = text_format(
                run->texts,
                "request %" PRIu32 " was told that the job exists, but GetJob has no location; "
                "a job on a regional dataset is found only with that",
                trace_entry(run, at)->request);
            diagnosis->remedy = REMEDY_NONE;
            return;
        }
    }
}

static uint32_t find_last_fault(const struct analysis *analysis)
{
    uint32_t at = analysis->end - 1;
    while (at > 0 && trace_entry(analysis->run, at)->kind != HOST_INJECTED) {
        at--;
    }
    return at;
}

static uint32_t find_failed_session(const struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    for (uint32_t at = 0; at < analysis->end; at++) {
        if (analysis_is_faulted(run, at) &&
            trace_is_call(run, analysis_request_of(analysis, at), "CreateSession")) {
            return at;
        }
    }
    return 0;
}

/* Whether a request is the first that a process sent after it had called a function. */
static bool is_first_of(const struct traced_run *run, uint32_t issued, const char *function)
{
    uint32_t after = issued;
    while (after > 0 &&
           !(entry_is_request_by(run, after - 1, issued) &&
             trace_entry(run, after - 1)->service == trace_entry(run, issued)->service)) {
        after--;
    }
    const struct aside *call =
        asides_next(run, ASIDE_LIBRARY_CALL, (struct aside_range){after, issued, issued}, NULL);
    return call != NULL && words_equal(call->text, function);
}

static void find_hazard(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const bool is_nested =
        diagnosis->logged_or_null != NULL &&
        strstr(diagnosis->logged_or_null, "Spanner does not support nested transactions") != NULL;
    const uint32_t session = is_nested ? find_failed_session(analysis) : 0;
    if (session != 0) {
        diagnosis->hazard = HAZARD_STUCK_TRANSACTION_FLAG;
        analysis_show(analysis, session);
    } else if (diagnosis->step == STEP_HANG &&
               trace_is_call(run, diagnosis->position, "GetTable") &&
               is_first_of(run, diagnosis->position, "load_table_from_json")) {
        diagnosis->hazard = HAZARD_UNTIMED_LOOKUP;
    }
}

/* Add what a stalled worker printed and responded, and any known bug of its library. */
void stall_add_output(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const struct aside_range range = {
        find_last_fault(analysis), run->world->journal->count, NO_POSITION};
    if (diagnosis->hazard == HAZARD_NONE && diagnosis->remedy == REMEDY_OF_STEP) {
        /* A worker that goes on receiving has got over an exception that only followed the last fault. */
        const uint32_t later = range.after + (range.before - range.after) / 2;
        const uint32_t from = diagnosis->step == STEP_NEVER_COMMITS ? later : range.after;
        analysis_add_logged(
            analysis,
            asides_last_error(run, (struct aside_range){from, range.before, NO_POSITION}));
    }
    uint32_t status = 0;
    uint32_t count = 0;
    for (const struct aside *aside = asides_next(run, ASIDE_STATUS, range, NULL); aside != NULL;
         aside = asides_next(run, ASIDE_STATUS, range, aside)) {
        count = aside->status == status ? count + 1 : 1;
        status = aside->status;
    }
    const bool has_thrown = diagnosis->logged_trace.size > 0;
    if (count > 1) {
        diagnosis->why_or_null = text_format(run->texts,
                                             "its handler responded with status %" PRIu32
                                             " to its last %" PRIu32 " deliveries",
                                             status,
                                             count);
    }
    if (diagnosis->remedy != REMEDY_OF_STEP) {
        /* It has evidence of its own. */
    } else if (has_thrown && diagnosis->step == STEP_HANG && count <= 1) {
        diagnosis->remedy = REMEDY_EXIT_AT_EXCEPTION;
    } else if (has_thrown && (count > 1 || diagnosis->step == STEP_NEVER_COMMITS)) {
        diagnosis->remedy = REMEDY_RECURRING_EXCEPTION;
    } else if (count > 1) {
        diagnosis->remedy = REMEDY_NONE; /* responding with success instead would lose the row */
    }
    find_hazard(analysis);
    if (diagnosis->step == STEP_KEEPS_THROWING && diagnosis->hazard == HAZARD_NONE &&
        analysis_is_of_worker(analysis)) {
        add_own_delete(analysis);
        add_job_elsewhere(analysis);
    }
}
