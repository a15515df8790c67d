/* The waves of a commit: jobs that are submitted one after another, and then waited for one after another
 * (section 6.3 of the sink's specification). */
#include "sinks/base/check.h"
#include "sinks/bigquery/file_loads/commit.h"

void commit_begin_wave(struct committer *committer)
{
    const struct plan *plan = &committer->plan;
    const struct plan_job *first = plan->jobs[committer->next];
    const uint32_t max = first->kind == PLAN_QUERY ? committer->config.queries_at_once
                                                   : committer->config.jobs_at_once;
    uint32_t end = committer->next;
    while (end < plan->job_count && plan->jobs[end]->stage == first->stage &&
           end - committer->next < max) {
        end++;
    }
    committer->wave = committer->next;
    committer->wave_end = end;
    committer->state = STATE_SUBMITTING;
}

/* A copy or query that failed because its sources have expired, or differ in their columns, would
 * fail under every id. */
static bool needs_refill(const struct committer *committer)
{
    const struct load_job *job = commit_current_job(committer);
    return commit_current_plan(committer)->kind != PLAN_LOAD && job->step == LOAD_JOB_STARTS &&
           !job->refilled &&
           (job->error == BIGQUERY_REASON_NOT_FOUND || job->error == BIGQUERY_REASON_INVALID);
}

/* Go back to the first wave, and fill this table's temporary tables again from the staged files.
 * That includes the copies beside the failed one: their old columns would fail the next level.
 * All other jobs keep their state. */
static void refill(struct committer *committer)
{
    const struct plan_job *failed = commit_current_plan(committer);
    for (uint32_t i = 0; i < committer->job_count; i++) {
        const struct plan_job *plan = committer->plan.jobs[i];
        if (plan->stage > failed->stage || !bytes_equal(plan->table, failed->table)) {
            continue;
        }
        committer->jobs[i].refilled = true;
        if (!plan->into_table) {
            load_job_repeat(&committer->jobs[i]);
        }
    }
    committer->next = 0;
    commit_begin_wave(committer);
}

bool commit_submit_next(const struct step *step)
{
    struct committer *committer = step->committer;
    if (needs_refill(committer)) {
        effects_phase(step->effects, FILE_LOADS_PHASE_REFILLED);
        refill(committer);
        return true;
    }
    if (!commit_is_submitted(committer)) {
        if (effects_has_room(step->effects)) {
            commit_submit(step);
        }
        return false;
    }
    committer->next++;
    if (committer->next < committer->wave_end) {
        return true;
    }
    committer->next = committer->wave;
    committer->state = STATE_AWAITING;
    committer->polls = 0;
    committer->is_due = false;
    return true;
}

bool commit_await_next(const struct step *step)
{
    struct committer *committer = step->committer;
    if (commit_current_job(committer)->step == LOAD_JOB_RUNS) {
        if (committer->is_due) {
            if (effects_has_room(step->effects)) {
                committer->is_due = false;
                commit_ask_job(step);
            }
        } else {
            committer->polls += committer->polls == UINT32_MAX ? 0 : 1;
            commit_wait(step, &committer->config.poll, committer->polls);
        }
        return false;
    }
    committer->next++;
    committer->polls = 0;
    committer->is_due = false;
    if (committer->next < committer->wave_end) {
        return true;
    }
    effects_phase(step->effects, FILE_LOADS_PHASE_JOBS_AWAITED);
    if (committer->next < committer->plan.job_count) {
        commit_begin_wave(committer);
    } else {
        committer->state = STATE_DROPPING;
        commit_release_request(committer);
    }
    return true;
}
