/* Failures that leave no response in the journal: a connection, a token, or lasting silence. */
#include "reports/story/cause/rules/rules.h"
#include "sim/core/link/failure.h"

/* The last failed connection of the record's writer that no request had got over when the record arrived, or
 * the first one after that. A record that is sent later, or that a crash has cut off, may only have lacked a flush. */
uint32_t network_find_failure(const struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const uint32_t handed = analysis->location.handed;
    const bool is_given_up =
        analysis->general_step == STEP_NEVER_SENT ||
        (analysis->general_step == STEP_NOT_FLUSHED && run->world->kind_counts[HOST_CRASHED] == 0);
    if (!is_given_up || analysis->tracking.last_write != 0) {
        return NO_POSITION;
    }
    uint32_t found = NO_POSITION;
    for (uint32_t at = 0; at < analysis->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (!entry_has_operator_of(run, at, handed)) {
            continue;
        }
        found = entry->kind == WIRE_ISSUED && at < handed ? NO_POSITION : found;
        found = analysis_is_failed_connection(run, at) ? at : found;
        if (at > handed && (found == at || entry->kind == HOST_BARRIER_DONE)) {
            break;
        }
    }
    return found;
}

void explain_failed_connection(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const uint32_t fault = network_find_failure(analysis);
    const struct failure *failure = failure_met(run->world, trace_entry(run, fault));
    CHECK(failure != NULL);
    analysis->diagnosis.triggers = failure->name;
    analysis->diagnosis.chain.has[fault] = true;
    analysis->diagnosis.why_or_null =
        text_format(run->texts, "the client got this error: %s", failure->seen);
}

static bool is_lasting_silence(const struct analysis *analysis, uint32_t at)
{
    const struct traced_run *run = analysis->run;
    const struct journal_entry *entry = trace_entry(run, at);
    const struct failure *failure = failure_met(run->world, entry);
    if (failure == NULL || failure->shape != SHAPE_DEAD) {
        return false;
    }
    return trace_find(run, WIRE_ANSWERED, entry->request, analysis->end) == NO_POSITION &&
           trace_find(run, WIRE_CANCELLED, entry->request, analysis->end) == NO_POSITION &&
           trace_find(run, HOST_JOB_STARTED, 0, analysis->end) < at;
}

/* With two instances, one may have been restarted alone. */
static bool is_still_running(const struct analysis *analysis, uint32_t issued)
{
    const struct traced_run *run = analysis->run;
    for (uint32_t at = issued; at < analysis->end; at++) {
        if (trace_entry(run, at)->kind == HOST_OPENED &&
            trace_entry(run, at)->lane == trace_entry(run, issued)->lane) {
            return false;
        }
    }
    return true;
}

static uint32_t silenced_request(const struct analysis *analysis, uint32_t fault)
{
    return trace_find(
        analysis->run, WIRE_ISSUED, trace_entry(analysis->run, fault)->request, analysis->end);
}

/* The fault of a request for whose response a worker still waits, or NO_POSITION. */
uint32_t network_find_silence(const struct analysis *analysis)
{
    for (uint32_t at = 0; at < analysis->end; at++) {
        const uint32_t issued =
            is_lasting_silence(analysis, at) ? silenced_request(analysis, at) : NO_POSITION;
        if (issued != NO_POSITION && is_still_running(analysis, issued)) {
            return at;
        }
    }
    return NO_POSITION;
}

void explain_silenced_worker(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    const uint32_t fault = network_find_silence(analysis);
    (void)stall_describe_worker(analysis);
    analysis_point_at(analysis, silenced_request(analysis, fault));
    analysis_add_request(analysis, diagnosis->position);
    diagnosis->chain.has[fault] = true;
    diagnosis->triggers = failure_met(run->world, trace_entry(run, fault))->name;
    diagnosis->why_or_null =
        "this call never gets a response, and the client waits for one without a timeout";
    diagnosis->remedy = REMEDY_CALL_TIMEOUT;
}

void network_add_silence(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    for (uint32_t at = 0; at < analysis->end; at++) {
        if (is_lasting_silence(analysis, at)) {
            const struct failure *failure = failure_met(run->world, trace_entry(run, at));
            analysis->diagnosis.triggers = failure->name;
            analysis->diagnosis.chain.has[at] = true;
            analysis->diagnosis.why_or_null =
                failure->owner == OWNER_STREAM
                    ? "the server answers pings but ignores the stream, and the "
                      "sink waits for its response without a timeout"
                : run->world->kind_counts[HOST_CHECKPOINT_TRIGGERED] > 0
                    ? "the connection is dead, and the client does not give up; the job stands "
                      "still until its checkpoint timeout (10 min by default), and then restarts"
                    : "the connection is dead, the client does not give up, and no checkpoint "
                      "timeout ends the wait";
        }
    }
}
