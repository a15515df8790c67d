/* A missing message that a worker's source has let go. What counts is where the message was at that
 * moment. What ended it later only proves the loss. */
#include "reports/story/cause/rules/rules.h"
#include "reports/story/facts/worker_steps.h"
#include "sim/core/engine/descriptor.h"

#include <inttypes.h>

/* A client that retries does so for the first time within this. */
#define FIRST_BACKOFF SECONDS(2)

/* Where the process of an entry ended before the run did, or 0. */
uint32_t release_find_process_end(const struct analysis *analysis, uint32_t position)
{
    const struct traced_run *run = analysis->run;
    for (uint32_t at = 0; at < analysis->end && trace_entry(run, at)->kind != HOST_JOB_FINISHED;
         at++) {
        if (IS_ONE_OF(trace_entry(run, at)->kind, HOST_CRASHED, HOST_CLOSED, HOST_HALF_FAILED) &&
            entry_has_operator_of(run, at, position)) {
            return at;
        }
    }
    return 0;
}

bool release_gather(struct analysis *analysis)
{
    const struct traced_run *run = analysis->run;
    struct diagnosis *diagnosis = &analysis->diagnosis;
    if (!IS_ONE_OF(analysis->topic, TOPIC_LOSS, TOPIC_FINAL_VALUE, TOPIC_LOCATION) ||
        diagnosis->record == 0) {
        return false;
    }
    analysis->loss.is_followed = true;
    if (analysis->topic == TOPIC_FINAL_VALUE) {
        key_end_at_offset_commit(analysis);
    }
    const uint32_t released = trace_release_of(run, diagnosis->record);
    if (released < analysis->end && !analysis->tracking.was_visible) {
        const struct tracking then =
            tracking_follow(run, &diagnosis->chain, analysis->finding->reader_class, released);
        analysis->location = then.now;
        analysis->release = (struct release_facts){
            .position = released,
            .process_end = release_find_process_end(analysis, released),
            .last_write = then.last_write,
            .follows_write = then.last_write <= released &&
                             IS_ONE_OF(then.now.place, PLACE_FAILED, PLACE_STAGED, PLACE_GONE),
        };
        diagnosis->chain.has[released] = true;
        diagnosis->unknown_value_count = 0;
    }
    return true;
}

bool release_is(const struct analysis *analysis, enum feed_release kind)
{
    return analysis->release.position != 0 &&
           trace_entry(analysis->run, analysis->release.position)->code == kind;
}

void explain_by_release(struct analysis *analysis)
{
    analysis_point_at(analysis, analysis->release.position);
}

/* The process that resumes is not the one that had the message. */
void explain_saved_position(struct analysis *analysis)
{
    const uint32_t handed = analysis->location.handed;
    const uint32_t end = handed == 0 ? 0 : release_find_process_end(analysis, handed);
    explain_by_release(analysis);
    analysis->diagnosis.chain.has[end] |= end != 0;
    analysis->diagnosis.triggers = TRIGGER_RESTART;
    analysis_say(analysis,
                 phrase(analysis->run,
                        "data loss: {record} %" PRIu32
                        " was not stored, and the next process started to read beyond it",
                        analysis->diagnosis.record));
}

/* --- released after its write ------------------------------------------------------------------ */

bool release_follows_write(struct analysis *analysis)
{
    return analysis->loss.is_located && analysis->release.follows_write;
}

/* A process that exits with an error has given up. */
bool release_ends_in_backoff(const struct analysis *analysis)
{
    const struct journal_entry *end = trace_entry(analysis->run, analysis->release.process_end);
    return analysis->release.process_end != 0 && end->kind != HOST_HALF_FAILED &&
           end->time < trace_entry(analysis->run, analysis->location.since)->time + FIRST_BACKOFF;
}

void explain_end_in_backoff(struct analysis *analysis)
{
    struct diagnosis *diagnosis = &analysis->diagnosis;
    diagnosis->chain.has[analysis->release.process_end] = true;
    diagnosis->candidates[0] = analysis->general_step;
    diagnosis->candidates[1] = STEP_ACKNOWLEDGED_EARLY;
    diagnosis->why_or_null = "the process ended right afterwards, so this run does not show "
                             "whether it would still have stored the message";
}

/* --- released before its write ----------------------------------------------------------------- */

bool release_precedes_write(struct analysis *analysis)
{
    return analysis->release.position != 0 && !analysis->release.follows_write;
}

static void point_at_release(struct analysis *analysis, const char *but)
{
    const struct release_facts *release = &analysis->release;
    explain_by_release(analysis);
    analysis->diagnosis.chain.has[release->process_end] |= release->process_end != 0;
    analysis->diagnosis.triggers = release->process_end != 0  ? TRIGGER_RESTART
                                   : release->last_write != 0 ? TRIGGER_FAILED_REQUEST
                                                              : TRIGGER_NONE;
    analysis_say_released(analysis, but);
}

/* A worker that is killed at its acknowledgement might still have written the row. That is ruled out if it
 * tried the write first at the earlier delivery, and now had none under way. A timer commits offsets in
 * either order. */
static bool writes_first(const struct analysis *analysis, uint32_t failed, uint32_t released)
{
    const struct traced_run *run = analysis->run;
    for (uint32_t at = 0; at < released; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        const bool has_tried_to_release =
            at < failed && (entry->kind == HOST_ACKNOWLEDGED
                                ? entry->a == 0
                                : trace_is_error(run, at) && trace_is_release(run, at));
        if (has_tried_to_release ||
            (at > analysis->location.handed && worker_steps_is_held_write(entry))) {
            return false;
        }
    }
    return trace_entry(run, released)->code != FEED_COMMITTED &&
           entry_has_operator_of(run, failed, released);
}

/* The failure with which the last write before the last delivery ended, if no write followed; or 0. */
uint32_t release_find_failed_write(const struct analysis *analysis)
{
    const struct release_facts *release = &analysis->release;
    for (uint32_t at = analysis->location.handed; release->last_write == 0 && at-- > 0;) {
        if (entry_ends_request(trace_entry(analysis->run, at)) && analysis_carries(analysis, at)) {
            const bool is_given_up =
                entry_fails_request(analysis->run, at) &&
                (release->process_end == 0 || writes_first(analysis, at, release->position));
            return is_given_up ? at : 0;
        }
    }
    return 0;
}

void explain_skipped_redelivery(struct analysis *analysis)
{
    const uint32_t failed = release_find_failed_write(analysis);
    analysis_add_request(analysis, analysis_request_of(analysis, failed));
    point_at_release(analysis,
                     text_format(analysis->run->texts,
                                 "its last write, request %" PRIu32
                                 ", had failed, and it was not sent again after its redelivery",
                                 trace_entry(analysis->run, failed)->request));
}

/* A whole job commits offsets only for others to read. */
bool release_precedes_delivery(const struct analysis *analysis)
{
    const bool is_commit_of_worker = release_is(analysis, FEED_COMMITTED) &&
                                     !engine_descriptor_of_run(analysis->run->world)->keeps_state;
    return is_commit_of_worker && analysis->diagnosis.class == FINDING_LOSS &&
           analysis_holds(analysis, NEEDS(UNREAD));
}

void explain_unread(struct analysis *analysis)
{
    const uint32_t released = analysis->release.position;
    for (uint32_t at = released; at-- > 0;) {
        if (trace_is_call(analysis->run, at, "OffsetCommit") &&
            entry_has_operator_of(analysis->run, at, released)) {
            analysis_show(analysis, at);
            break;
        }
    }
    point_at_release(analysis, "it had not been delivered yet");
    analysis_show(analysis, released);
}

void explain_early_release(struct analysis *analysis)
{
    point_at_release(
        analysis,
        analysis->release.process_end != 0 ? "the process ended before it was stored"
        : analysis->release.last_write != 0
            ? "it had not been stored, and no later write stored it"
            : phrase(analysis->run,
                     "the {worker} did not send it after that delivery, not even at SIGTERM"));
}
