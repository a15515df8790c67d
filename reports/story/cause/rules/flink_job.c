/* A whole Flink job. Its causes are told in the terms of operators, checkpoints and restores, where a worker
 * would have deliveries and acknowledgements. */
#include "sim/core/engine/flink_job.h"

#include "reports/story/cause/rules/rules.h"
#include "sim/core/engine/descriptor.h"
#include "sim/core/engine/feed_plan.h"
#include "sim/core/link/call_site.h"
#include "sim/core/link/later_steps.h"

#include <inttypes.h>
#include <string.h>

#define FAILURES_OF_LOOP 3u

static bool is_event(const struct traced_run *run, uint32_t at, enum flink_job_event event)
{
    return entry_is(trace_entry(run, at), HOST_FLINK_JOB, event);
}

static bool is_restore(const struct traced_run *run, uint32_t at)
{
    return is_event(run, at, FLINK_JOB_TASKS_RESTART) ||
           (is_event(run, at, FLINK_JOB_SUBMITTED) && trace_entry(run, at)->attempt > 1);
}

/* The first such event from a position on, or 0. */
static uint32_t
event_after(const struct analysis *analysis, enum flink_job_event event, uint32_t from)
{
    for (uint32_t at = from; at < analysis->end; at++) {
        if (is_event(analysis->run, at, event)) {
            return at;
        }
    }
    return 0;
}

/* The first restore after a position. */
static struct recovery recovery_after(const struct analysis *analysis, uint32_t from)
{
    const struct traced_run *run = analysis->run;
    struct recovery found = {0};
    for (uint32_t at = 0; at < analysis->end && found.restore == 0; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        found.completion =
            is_event(run, at, FLINK_JOB_CHECKPOINT_COMPLETES) ? at : found.completion;
        if (at > from) {
            const bool is_crash =
                entry_is(entry, HOST_INJECTED, FAULT_CRASH) || entry->kind == HOST_CRASHED;
            found.fault = found.fault == 0 && is_crash ? at : found.fault;
            found.failure =
                found.failure == 0 && is_event(run, at, FLINK_JOB_TASK_FAILS) ? at : found.failure;
            found.restore = is_restore(run, at) ? at : 0;
        }
    }
    return found.restore == 0 ? (struct recovery){0} : found;
}

static void show_recovery(struct analysis *analysis, struct recovery recovery)
{
    const uint32_t steps[] = {
        recovery.completion, recovery.fault, recovery.failure, recovery.restore};
    for (size_t i = 0; i < ARRAY_COUNT(steps); i++) {
        if (steps[i] != 0) {
            analysis_show(analysis, steps[i]);
        }
    }
}

static uint32_t delivery_of(const struct analysis *analysis, bool is_last)
{
    uint32_t found = 0;
    for (uint32_t at = 0; at < analysis->end && (is_last || found == 0); at++) {
        const struct journal_entry *entry = trace_entry(analysis->run, at);
        const record_id record = analysis->diagnosis.record;
        found = entry->kind == HOST_RECORD && (record == 0 || entry->record == record) ? at : found;
    }
    return found;
}

static void point_at(struct analysis *analysis, uint32_t position, const char *triggers)
{
    analysis_point_at(analysis, position);
    analysis->diagnosis.triggers = triggers;
    analysis->diagnosis.chain.has[position] = true;
    analysis->diagnosis.why_or_null = NULL;
    analysis->diagnosis.hazard = HAZARD_NONE;
}

static bool is_whole_job(const struct analysis *analysis)
{
    return engine_descriptor_of_run(analysis->run->world)->keeps_state &&
           analysis->run->transcript_or_null != NULL;
}

/* --- time and state ---------------------------------------------------------------------------- */

/* Many jobs let state expire as they run, so that is a cause only after a downtime of similar length. */
static uint32_t find_expiry_in_downtime(const struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const struct recovery recovery = recovery_after(analysis, 0);
    const uint32_t expiry =
        recovery.fault == 0 ? 0 : event_after(analysis, FLINK_JOB_STATE_EXPIRES, recovery.restore);
    const nanos downtime =
        trace_entry(run, recovery.restore)->time - trace_entry(run, recovery.fault)->time;
    return downtime >= trace_entry(run, expiry)->a / 2 ? expiry : 0;
}

bool job_gather(struct analysis *analysis)
{
    if (is_whole_job(analysis) && analysis->diagnosis.class == FINDING_LOSS) {
        analysis->job.late =
            event_after(analysis, FLINK_JOB_DROPS_LATE_ROWS, delivery_of(analysis, false));
        analysis->job.expiry = find_expiry_in_downtime(analysis);
    }
    return is_whole_job(analysis);
}

void explain_job_time(struct analysis *analysis)
{
    const struct recovery recovery = recovery_after(analysis, 0);
    show_recovery(analysis, recovery);
    analysis_say(analysis, analysis->seen);
    point_at(analysis,
             analysis->job.late != 0 ? analysis->job.late : analysis->job.expiry,
             recovery.restore != 0 ? TRIGGER_RESTART : analysis->diagnosis.triggers);
}

/* A wrong value may rest on state from before the record was read. */
static struct recovery first_recovery(const struct analysis *analysis)
{
    return recovery_after(
        analysis, analysis->general_step == STEP_WRONG_VALUE ? 0 : delivery_of(analysis, false));
}

bool job_has_lost_state(const struct analysis *analysis)
{
    return IS_ONE_OF(analysis->general_step, STEP_SHORT_TOTAL, STEP_WRONG_VALUE) &&
           first_recovery(analysis).fault != 0 &&
           strcmp(analysis->diagnosis.triggers, TRIGGER_FAILED_REQUEST) != 0;
}

void explain_job_state_lost(struct analysis *analysis)
{
    analysis_say(analysis, analysis->seen);
    point_at(analysis, first_recovery(analysis).restore, TRIGGER_RESTART);
}

/* --- a missing record -------------------------------------------------------------------------- */

static bool fails_look_up(const struct traced_run *run, uint32_t position)
{
    const struct journal_entry *entry = trace_entry(run, position);
    if (entry->kind != HOST_INJECTED || entry->request == 0) {
        return failure_is_of_look_up(entry);
    }
    const struct call_site *site = call_site_of(run->world, entry->request);
    return site != NULL && strncmp(site->statement, "GET ", strlen("GET ")) == 0;
}

/* A look-up that failed after a position, if the job went on to its next checkpoint; or 0. */
static uint32_t ignored_lookup(const struct analysis *analysis, uint32_t from)
{
    const struct traced_run *run = analysis->run;
    uint32_t found = 0;
    for (uint32_t at = from; at < analysis->end && !is_restore(run, at); at++) {
        if (is_event(run, at, FLINK_JOB_CHECKPOINT_COMPLETES)) {
            return found;
        }
        found = found == 0 && fails_look_up(run, at) ? at : found;
    }
    return 0;
}

static bool lacks_record(const struct analysis *analysis)
{
    return analysis->diagnosis.class == FINDING_LOSS && analysis->diagnosis.record != 0;
}

/* The restore that followed the last read of the record, unless the job had already got past a failed look-up. */
static struct recovery recovery_of_record(const struct analysis *analysis)
{
    const uint32_t read = delivery_of(analysis, true);
    return ignored_lookup(analysis, read) != 0 ? (struct recovery){0}
                                               : recovery_after(analysis, read);
}

/* A job acknowledges nothing by itself, so each cause that blames a worker's acknowledgement has another here. */
bool job_gather_loss(struct analysis *analysis)
{
    const bool blames_release = IS_ONE_OF(analysis->general_step,
                                          STEP_ACKNOWLEDGED_EARLY,
                                          STEP_ACKNOWLEDGED_UNSENT,
                                          STEP_SKIPPED_AT_REDELIVERY,
                                          STEP_UNSENT_AT_REBALANCE,
                                          STEP_UNSENT_AFTER_ERROR,
                                          STEP_TAKEN_FOR_DONE,
                                          STEP_PARTLY_STORED,
                                          STEP_UNDETERMINED);
    if (!is_whole_job(analysis) || !lacks_record(analysis) || !blames_release) {
        return false;
    }
    analysis->job.read = delivery_of(analysis, true);
    analysis->job.lookup = ignored_lookup(analysis, analysis->job.read);
    analysis->job.recovery = recovery_of_record(analysis);
    return true;
}

static void blame_loss(struct analysis *analysis, uint32_t position, const char *triggers)
{
    point_at(analysis, position, triggers);
    if (!analysis->diagnosis.was_visible) {
        analysis_say(analysis,
                     text_format(analysis->run->texts,
                                 "data loss: record %" PRIu32 " was never stored%s",
                                 analysis->diagnosis.record,
                                 analysis->job.recovery.restore == 0
                                     ? ""
                                     : ", and was not read again after the restart"));
    }
}

/* The first checkpoint after the record's read that was aborted or not notified; or 0. */
static uint32_t find_missed_notification(const struct analysis *analysis)
{
    for (uint32_t at = analysis->job.read; at < analysis->end; at++) {
        const struct journal_entry *entry = trace_entry(analysis->run, at);
        if (entry->kind == HOST_FLINK_JOB && IS_ONE_OF(entry->code,
                                                       FLINK_JOB_CHECKPOINT_IS_ABORTED,
                                                       FLINK_JOB_CHECKPOINT_FAILS,
                                                       FLINK_JOB_NOTIFICATION_IS_SKIPPED)) {
            return at;
        }
    }
    return 0;
}

bool job_missed_notification(const struct analysis *analysis)
{
    const struct job_facts *job = &analysis->job;
    /* A restart of its own region from an earlier checkpoint would have read the record again. */
    const bool is_of_other_region =
        is_event(analysis->run, job->recovery.restore, FLINK_JOB_TASKS_RESTART) &&
        job->read > job->recovery.completion && !job_skipped_record(analysis);
    const bool has_lived_on = job->recovery.restore == 0 || is_of_other_region;
    const bool has_failed_request =
        job->lookup != 0 || analysis->general_step == STEP_UNSENT_AFTER_ERROR;
    return has_lived_on && !has_failed_request && find_missed_notification(analysis) != 0;
}

void explain_job_not_notified(struct analysis *analysis)
{
    analysis_show(analysis, analysis->job.read);
    blame_loss(analysis, find_missed_notification(analysis), TRIGGER_CHECKPOINT);
}

/* A checkpoint can complete before the source has found its partitions. */
bool job_skipped_record(const struct analysis *analysis)
{
    const struct job_facts *job = &analysis->job;
    const bool is_uncovered = job->read == 0 || job->read > job->recovery.completion;
    return job->recovery.restore != 0 && is_uncovered &&
           flink_job_began_beyond(analysis->run->world, analysis->diagnosis.record);
}

bool job_takes_checkpoints(const struct analysis *analysis)
{
    return event_after(analysis, FLINK_JOB_CHECKPOINT_BEGINS, 0) != 0;
}

void explain_job_restore(struct analysis *analysis)
{
    blame_loss(analysis, analysis->job.recovery.restore, TRIGGER_RESTART);
}

/* A fault after the record's read may be the cause too. */
bool job_needs_earlier_rows(const struct analysis *analysis)
{
    const struct feed *feed = feed_of(analysis->run->world);
    const struct recovery earlier = recovery_after(analysis, 0);
    const bool has_other_source =
        feed_first_rows(feed).count > 0 || feed_plan(feed)->round_size > 0;
    bool does = has_other_source && earlier.completion != 0 && earlier.restore < analysis->job.read;
    for (uint32_t at = analysis->job.read; does && at < analysis->end; at++) {
        does = trace_entry(analysis->run, at)->kind != HOST_INJECTED;
    }
    return does;
}

void explain_job_forgot_rows(struct analysis *analysis)
{
    const struct recovery earlier = recovery_after(analysis, 0);
    show_recovery(analysis, earlier);
    blame_loss(analysis, earlier.restore, TRIGGER_RESTART);
}

/* A batch ends at the first statement that fails, which need not be that of the lost record. */
bool job_failed_before_write(const struct analysis *analysis)
{
    const struct failures failures = analysis_failures(analysis);
    return analysis->job.lookup == 0 && failures.count > 0 &&
           analysis_holds_at(
               analysis, step_types[STEP_JOB_DROPPED_AFTER_ERROR].premises, failures.first);
}

void explain_job_error(struct analysis *analysis)
{
    const struct failures failures = analysis_failures(analysis);
    analysis_show_failures(analysis, failures);
    analysis_show(analysis, failures.first);
    blame_loss(analysis, failures.first, TRIGGER_FAILED_REQUEST);
}

void explain_job_dropped(struct analysis *analysis)
{
    const struct job_facts *job = &analysis->job;
    if (!analysis->diagnosis.was_visible) {
        analysis_show_failures(analysis, analysis_failures(analysis));
    }
    blame_loss(analysis,
               job->lookup != 0 ? job->lookup : job->read,
               job->lookup != 0 ? TRIGGER_FAILED_REQUEST : analysis->diagnosis.triggers);
}

/* --- a stall ----------------------------------------------------------------------------------- */

static bool is_stalled(const struct analysis *analysis)
{
    return analysis->diagnosis.class == FINDING_STUCK && analysis->general_step != STEP_FAILURE;
}

bool job_gather_stall(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct job_facts *job = &analysis->job;
    if (!is_whole_job(analysis) || !is_stalled(analysis)) {
        return false;
    }
    job->end = NO_POSITION;
    for (uint32_t at = 0; at < analysis->end && job->end == NO_POSITION; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (is_event(run, at, FLINK_JOB_FAILS_TERMINALLY) && entry->b != 0) {
            job->end = at;
        } else if (entry->kind == HOST_INJECTED) {
            job->fault = at;
            job->failure_count = 0;
        } else if (is_event(run, at, FLINK_JOB_TASK_FAILS) && entry->b == 0) {
            job->last_failure = at;
            job->failure_count++;
        }
    }
    return true;
}

static void blame_stall(struct analysis *analysis, uint32_t position, const char *message)
{
    const uint32_t fault = analysis->job.fault;
    if (analysis->job.end == NO_POSITION) {
        show_recovery(analysis, recovery_after(analysis, fault == 0 ? 0 : fault - 1));
    }
    analysis->diagnosis.chain.has[fault] |= fault != 0;
    point_at(analysis, position, fault != 0 ? TRIGGER_FAULT : TRIGGER_NONE);
    analysis_say(analysis, message);
}

void explain_job_end(struct analysis *analysis)
{
    uint32_t count = 0;
    for (uint32_t at = 0; at < analysis->job.end; at++) {
        if (is_event(analysis->run, at, FLINK_JOB_TASK_FAILS)) {
            analysis_show(analysis, at);
            count++;
        }
    }
    blame_stall(analysis,
                analysis->job.end,
                text_format(analysis->run->texts,
                            "stalled: the job failed terminally after %" PRIu32
                            " failure%s of a task, and stays down",
                            count,
                            count == 1 ? "" : "s"));
}

bool job_keeps_failing(const struct analysis *analysis)
{
    return analysis->job.failure_count >= FAILURES_OF_LOOP;
}

void explain_job_restart_loop(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    const uint32_t last = analysis->job.last_failure;
    blame_stall(analysis,
                last,
                text_format(run->texts,
                            "stalled: it failed %" PRIu32 " times without a new fault",
                            analysis->job.failure_count));
    analysis_quote(analysis,
                   MESSAGE_STEP,
                   last,
                   text_format(run->texts,
                               ", last in %s",
                               transcript_at(run->transcript_or_null, last)->text));
}

static bool ignores_added_partition(const struct analysis *analysis)
{
    const struct feed *feed = feed_of(analysis->run->world);
    const uint32_t count = feed_log(feed)->split_count;
    bool does = feed_plan(feed)->late_partition == FEED_PARTITION_ADDED && count > 1;
    bool has_read = false;
    for (uint32_t at = 0; does && at < analysis->end; at++) {
        const struct journal_entry *entry = trace_entry(analysis->run, at);
        has_read |= entry->kind == HOST_RECORD;
        does = entry->kind != HOST_RECORD || feed_partition_of(feed, entry->record) != count - 1;
    }
    return does && has_read;
}

void explain_job_hang(struct analysis *analysis)
{
    struct diagnosis *diagnosis = &analysis->diagnosis;
    blame_stall(analysis,
                diagnosis->position < analysis->end ? diagnosis->position : analysis->end - 1,
                "stalled: long after the last fault, the job had not read and stored "
                "all records and then completed a checkpoint");
    if (ignores_added_partition(analysis)) {
        diagnosis->why_or_null = "a partition was added, and the job read only the others";
    }
}

/* Show the restore that concerns the violation, and drop the reasons that only fit a worker. */
void job_add_details(struct analysis *analysis)
{
    struct diagnosis *diagnosis = &analysis->diagnosis;
    if (!is_whole_job(analysis) ||
        IS_ONE_OF(diagnosis->step, STEP_JOB_DROPPED_AS_LATE, STEP_JOB_STATE_EXPIRED)) {
        return;
    }
    if (lacks_record(analysis)) {
        show_recovery(analysis, recovery_of_record(analysis));
        diagnosis->triggers =
            diagnosis->step == STEP_OFFSET_RESET ? TRIGGER_RESTART : diagnosis->triggers;
    } else if (!is_stalled(analysis)) {
        show_recovery(analysis, first_recovery(analysis));
    }
    if (IS_ONE_OF(diagnosis->step, STEP_SHORT_TOTAL, STEP_WRONG_TOTAL, STEP_PART_IGNORED)) {
        diagnosis->why_or_null = NULL;
    }
}
