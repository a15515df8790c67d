/* A record that waits for a commit, and never gets it: what became of its committable. */
#include "scenarios/src/run/story/inquiry.h"

/* The barrier or end of input that followed the record's hand-over, or NO_POSITION. */
static uint32_t find_barrier(const struct inquiry *inquiry)
{
    const lane writer = trace_entry(inquiry->run, inquiry->from)->lane;
    for (uint32_t at = inquiry->from; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->lane == writer &&
            (entry->kind == HOST_BARRIER || entry->kind == HOST_INPUT_ENDED)) {
            return at;
        }
    }
    return NO_POSITION;
}

/* Whether another subtask makes the committables of the record's writer, as an aggregator does. Only
 * Flink's own tasks can, and they report a committable without its bytes. */
static bool is_staged_elsewhere(const struct inquiry *inquiry)
{
    const lane writer = trace_entry(inquiry->run, inquiry->from)->lane;
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->kind == HOST_STAGED &&
            (entry->lane == writer || entry->record != 0 ||
             transcript_at(inquiry->run->transcript_or_null, at)->data.size > 0)) {
            return false;
        }
    }
    return true;
}

/* The committables that an operator makes out of the writers', as Iceberg's does, are not in the journal.
 * Their commit shows only as a call of the committer, after the first, which creates it. */
static bool is_bare_commit(const struct traced_run *run, uint32_t position)
{
    const struct journal_entry *entry = trace_entry(run, position);
    return run->world->kind_counts[HOST_STAGED] == 0 && entry->kind == HOST_CALL &&
           lane_kind_of(entry->lane) == LANE_COMMITTER && duty_at(run, position) == DUTY_COMMIT &&
           chain_subtask_call_before(run, position) != NO_POSITION;
}

bool diagnose_has_commits(const struct inquiry *inquiry)
{
    bool has = inquiry->run->world->kind_counts[HOST_STAGED] > 0;
    for (uint32_t at = 0; at < inquiry->end && !has; at++) {
        has = is_bare_commit(inquiry->run, at);
    }
    return has;
}

/* Such a call has returned by the committer's next, or by a stop that finds no request of it open. */
static uint32_t find_bare_return(const struct inquiry *inquiry, uint32_t position)
{
    const struct journal_entry *call = trace_entry(inquiry->run, position);
    int64_t open = 0;
    for (uint32_t at = position + 1; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->kind == HOST_JOB_STOPPED || entry->kind == HOST_REGION_STOPPED) {
            return open > 0 || entry->code == STOP_CAUSE_SINK ? NO_POSITION : at;
        }
        if (trace_is_same_operator(entry, call) && entry->kind == HOST_CALL) {
            return at;
        }
        if (trace_is_same_operator(entry, call)) {
            open += (entry->kind == WIRE_ISSUED) - (entry->kind == WIRE_ANSWERED);
        }
    }
    return inquiry->end - 1;
}

/* The return of the commit call that is in progress at a position, or NO_POSITION. */
static uint32_t find_return(const struct inquiry *inquiry, uint32_t position)
{
    const struct journal_entry *call = trace_entry(inquiry->run, position);
    if (call->kind == HOST_CALL) {
        return find_bare_return(inquiry, position);
    }
    for (uint32_t at = position; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->kind == HOST_COMMIT_RETURNED && trace_is_same_operator(entry, call)) {
            return at;
        }
        if ((entry->kind == HOST_CLOSED || entry->kind == HOST_CRASHED) &&
            trace_is_same_operator(entry, call)) {
            break;
        }
    }
    return NO_POSITION;
}

bool diagnose_is_commit_cut(const struct inquiry *inquiry, uint32_t position)
{
    return lane_kind_of(trace_entry(inquiry->run, position)->lane) == LANE_COMMITTER &&
           inquiry_last(inquiry, HOST_COMMIT_REQUEST) != NO_POSITION &&
           find_return(inquiry, position) == NO_POSITION;
}

/* Whether the call that was given a committable returned, and did not ask to get it again. */
static bool is_final(const struct inquiry *inquiry, uint32_t commit)
{
    const uint32_t returned = find_return(inquiry, commit);
    for (uint32_t at = commit; returned != NO_POSITION && at < returned; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->kind == HOST_SIGNAL && entry->code == SINK_SIGNAL_RETRY_LATER &&
            entry->identity == trace_entry(inquiry->run, commit)->identity) {
            return false;
        }
    }
    return returned != NO_POSITION;
}

/* Where a commit call that returned was first given the record's committable, or NO_POSITION. */
static uint32_t find_commit(const struct inquiry *inquiry, uint32_t barrier)
{
    const bool is_any = barrier != NO_POSITION && is_staged_elsewhere(inquiry);
    const uint32_t completed = inquiry_last(inquiry, HOST_CHECKPOINT_COMPLETED);
    const uint32_t from = !is_any ? inquiry->from : completed != NO_POSITION ? completed : barrier;
    for (uint32_t at = from; at < inquiry->end; at++) {
        if ((trace_entry(inquiry->run, at)->kind == HOST_COMMIT_REQUEST ||
             is_bare_commit(inquiry->run, at)) &&
            (is_any || inquiry->diagnosis.chain.has[at]) && is_final(inquiry, at)) {
            return at;
        }
    }
    return NO_POSITION;
}

/* What a commit call did before it returned. */
struct commit_work {
    uint32_t response; /* its last, or NO_POSITION */
    bool is_about_record;
    bool stores_others;
};

static struct commit_work work_of(const struct inquiry *inquiry, uint32_t commit)
{
    const struct traced_run *run = inquiry->run;
    const struct journal_entry *call = trace_entry(run, commit);
    const uint32_t returned = find_return(inquiry, commit);
    struct commit_work work = {.response = NO_POSITION};
    for (uint32_t at = commit; at < returned; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == WIRE_ANSWERED && trace_is_same_operator(entry, call)) {
            work.response = at;
            work.is_about_record = work.is_about_record || inquiry->diagnosis.chain.has[at];
        } else if (!work.stores_others && entry->record != 0 &&
                   lane_kind_of(entry->lane) == LANE_SERVICE) {
            const uint32_t issued = inquiry_request_of(inquiry, at);
            work.stores_others =
                issued != NO_POSITION && trace_is_same_operator(trace_entry(run, issued), call);
        }
    }
    return work;
}

static enum step_kind kind_of_commit(struct inquiry *inquiry, uint32_t commit)
{
    const struct traced_run *run = inquiry->run;
    const struct commit_work work = work_of(inquiry, commit);
    if (work.is_about_record) {
        return STEP_COMMIT_INCOMPLETE;
    }
    if (work.response != NO_POSITION && trace_entry(run, work.response)->code != PORT_OK) {
        inquiry_add_request(inquiry, inquiry_request_of(inquiry, work.response));
        inquiry->diagnosis.why_or_null =
            text_format(run->texts,
                        "the commit returned after an error about other rows: %s",
                        trace_sentence(run, work.response));
        return STEP_COMMIT_STOPPED;
    }
    return work.stores_others ? STEP_COMMIT_SKIPPED : STEP_NOT_COMMITTED;
}

/* Whether state was restored between the barrier before the record's hand-over and a position. */
static bool follows_restore(const struct inquiry *inquiry, uint32_t until)
{
    const lane writer = trace_entry(inquiry->run, inquiry->from)->lane;
    for (uint32_t at = until; at-- > 0;) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if ((entry->kind == HOST_JOB_STARTED || entry->kind == HOST_REGION_STARTED) &&
            entry->checkpoint != 0) {
            return true;
        }
        if (at < inquiry->from && entry->kind == HOST_BARRIER && entry->lane == writer) {
            break;
        }
    }
    return false;
}

enum step_kind diagnose_uncommitted(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t barrier = find_barrier(inquiry);
    const bool is_staged = inquiry_last(inquiry, HOST_STAGED) != NO_POSITION;
    diagnosis->commit = find_commit(inquiry, barrier);
    const enum step_kind step = diagnosis->commit != NO_POSITION
                                    ? kind_of_commit(inquiry, diagnosis->commit)
                                : is_staged ? STEP_COMMIT_NOT_CALLED
                                            : STEP_NO_COMMITTABLE;
    /* Where the step shows how the commit went wrong, circumstances would only split one bug. */
    if (step == STEP_COMMIT_STOPPED || step == STEP_COMMIT_INCOMPLETE) {
        return step;
    }
    const uint32_t until = diagnosis->commit != NO_POSITION ? diagnosis->commit
                           : is_staged                      ? inquiry->end
                                                            : inquiry->from;
    const bool is_at_end = step != STEP_COMMIT_SKIPPED && barrier != NO_POSITION &&
                           trace_entry(run, barrier)->kind == HOST_INPUT_ENDED;
    const bool has_barriers = run->world->kind_counts[HOST_BARRIER] > 0;
    diagnosis->circumstances =
        (is_at_end ? 1u << CIRCUMSTANCE_AT_END : 0) |
        (is_at_end && !has_barriers ? 1u << CIRCUMSTANCE_NO_CHECKPOINTS : 0) |
        (has_barriers && follows_restore(inquiry, until) ? 1u << CIRCUMSTANCE_AFTER_RESTORE : 0);
    return step;
}
