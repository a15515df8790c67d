/* A row that is missing: the transition of its custody at which the last copy went. */
#include "reports/story/cause/inquiry.h"
#include "reports/story/cause/title.h"
#include "reports/story/journal/message_text.h"
#include "sim/core/engine/group.h"
#include "sim/core/link/failure.h"
#include "sim/core/outputs.h"
#include "sim/os/words.h"

#include <inttypes.h>

/* A call that waits for a request returns this soon after the response. */
#define REACTION MS(10)
/* Client libraries retry for the first time within this. */
#define FIRST_BACKOFF SECONDS(1)

static void say(struct inquiry *inquiry, const char *was, const char *but)
{
    inquiry_say(inquiry,
                phrase(inquiry->run,
                       "data loss: {record} %" PRIu32 " was %s%s, but %s",
                       inquiry->diagnosis.record,
                       was,
                       inquiry->covered,
                       but));
}

static void decide(struct inquiry *inquiry, enum step_kind step, uint32_t position, const char *but)
{
    inquiry_decide(inquiry, step, position);
    /* The end of a transaction has no name or offset that could be taken. */
    if (step == STEP_CONFLICT_IGNORED && inquiry->diagnosis.request != NO_POSITION &&
        trace_is_call(inquiry->run, inquiry->diagnosis.request, "EndTxn")) {
        inquiry->diagnosis.step = STEP_TRANSACTION_REFUSED;
    }
    inquiry_add_request(inquiry, inquiry->diagnosis.request);
    inquiry->diagnosis.chain.has[position] = true;
    say(inquiry, inquiry->hold.write == 0 ? "read" : "sent", but);
    inquiry_quote_step(inquiry, position);
}

static void add_error(struct inquiry *inquiry, uint32_t error)
{
    const struct traced_run *run = inquiry->run;
    inquiry->diagnosis.triggers = triggers_of_response(run, error);
    if (error != inquiry->diagnosis.position) {
        inquiry_add_request(inquiry, inquiry_request_of(inquiry, error));
        inquiry->diagnosis.why_or_null =
            text_format(run->texts, "that followed the failure of %s", trace_sentence(run, error));
    }
}

static bool is_at_end(const struct inquiry *inquiry, const struct hold *hold)
{
    return trace_entry(inquiry->run, hold->barrier)->kind == HOST_INPUT_ENDED;
}

/* The service may word it in the terms of its protocol. */
static void say_staged(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct hold *hold = &inquiry->hold;
    const struct printed_message *write = trace_message(run, hold->write);
    if (write->method == NULL || message_print_of(write->method->service)->loss == NULL ||
        hold->error != 0) {
        return;
    }
    const uint32_t last = inquiry->diagnosis.request;
    const struct print_loss loss = {
        .write = write,
        .index = chain_index_in(run, write, inquiry->diagnosis.record),
        .target = message_short_name(run->texts, chain_target_of(write), 1),
        .covered = inquiry->covered,
        .commit_or_null = last == hold->write ? NULL : trace_message(run, last),
    };
    uint8_t text[SENTENCE_SIZE];
    struct byte_writer writer;
    byte_writer_init(&writer, text, sizeof text);
    message_print_of(write->method->service)->loss(&loss, &writer);
    if (writer.size > 0) {
        inquiry_say(inquiry,
                    phrase(run,
                           "data loss: {record} %" PRIu32 " %s",
                           inquiry->diagnosis.record,
                           text_copy(run->texts, byte_writer_view(&writer))));
    }
}

/* Records cannot be recognised in every format, such as a compressed file. */
static const char *unsent_words(const struct inquiry *inquiry)
{
    const struct transcript *transcript = inquiry->run->transcript_or_null;
    bool is_legible = inquiry->run->world->kind_counts[WIRE_ISSUED] == 0;
    for (uint32_t i = 0; transcript != NULL && !transcript->is_full && i < transcript->count; i++) {
        is_legible |= transcript->details[i].message.record_count > 0;
    }
    return inquiry->custody.last_write != 0              ? "it had not been sent yet"
           : is_legible && !inquiry->custody.has_commits ? "it was never sent"
                                                         : "no request is known to carry it";
}

/* The names are not shortened, because they may differ only in the project. */
static const char *misplaced_words(const struct traced_run *run, uint32_t effect)
{
    const struct outputs *outputs = run->world->outputs_or_null;
    const uint32_t place = outputs_other_of(run->world, trace_entry(run, effect));
    return text_format(run->texts,
                       "request %" PRIu32 " put it in \"%s\", outside the contract's %s \"%s\"",
                       trace_entry(run, effect)->request,
                       words_printable(run->texts, world_resource_name(run->world, place)),
                       outputs->destination_count == 1 ? "destination" : "destinations, such as",
                       words_printable(run->texts, outputs->destinations[0]));
}

/* The engine addresses notifications to a committer even if the job has only other operators. */
static bool has_committer(const struct inquiry *inquiry)
{
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (lane_kind_of(entry->lane) == LANE_COMMITTER && entry->kind != HOST_NOTICE &&
            entry->kind != HOST_NOTICE_LOST) {
            return true;
        }
    }
    return false;
}

/* The step for a row that waits for a commit which was never called. Only if something was prepared for that
 * commit can the committer's state have lost it. */
static enum step_kind uncommitted_step(const struct inquiry *inquiry)
{
    if (inquiry->custody.committable != 0) {
        return STEP_COMMIT_NOT_CALLED;
    }
    return has_committer(inquiry) && inquiry->custody.passed.handed != 0 ? STEP_NO_COMMITTABLE
                                                                         : STEP_UNCOMMITTED;
}

/* The step for a row whose write succeeded. If the service holds it back, a commit is missing; a later call
 * about it may or may not have been that commit. */
static enum step_kind staged_step(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct hold *hold = &inquiry->hold;
    if (hold->error != 0) {
        return custody_error_step(run, hold->error);
    }
    if (hold->is_in_session) {
        return STEP_NO_COMMIT;
    }
    if (!hold->is_hidden && !trace_message(run, hold->write)->has_offset) {
        return STEP_NOT_STORED;
    }
    return inquiry_request_of(inquiry, hold->since) == hold->write && !inquiry->custody.has_commits
               ? uncommitted_step(inquiry)
               : STEP_UNDETERMINED;
}

/* An append without an error can leave its rows invisible only in a stream that waits for a commit. */
static bool is_in_pending_stream(const struct inquiry *inquiry)
{
    const struct bytes stream = chain_target_of(trace_message(inquiry->run, inquiry->hold.write));
    return inquiry->diagnosis.step == STEP_NOT_STORED && inquiry->hold.error == 0 &&
           !inquiry->custody.has_commits &&
           trace_is_call(inquiry->run, inquiry->hold.write, "AppendRows") &&
           words_find(stream, BYTES_LITERAL("_default"), 0) >= stream.size;
}

/* A failed attempt sent the row after its checkpoint, so it was pending then. Its heirs have sent later rows
 * instead. Further restarts may have made custody lose track of that. */
static bool was_pending_at_restore(const struct inquiry *inquiry)
{
    const struct custody *row = &inquiry->custody;
    return inquiry->diagnosis.class == FINDING_LOSS && !row->was_visible && row->covered != 0 &&
           row->last_write > row->covered && row->now.restored > row->last_write &&
           row->heirs == 0 && !row->has_commits;
}

/* The step that follows from where the row was last seen. */
void diagnose_by_place(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct hold *hold = &inquiry->hold;
    switch (hold->place) {
    case CUSTODY_SOURCE:
    case CUSTODY_VISIBLE:
        inquiry->diagnosis.step = STEP_UNDETERMINED;
        inquiry->diagnosis.is_held = true;
        if (was_pending_at_restore(inquiry)) {
            inquiry_settle(inquiry, STEP_NOT_RESTORED, inquiry->custody.now.restored);
        }
        return;
    case CUSTODY_MEMORY:
        inquiry_decide(
            inquiry, hold->is_overtaken ? STEP_NEVER_SENT : STEP_NOT_FLUSHED, hold->handed);
        say(inquiry,
            text_format(run->texts, "handed to %s", trace_lane(run, hold->handed)),
            unsent_words(inquiry));
        if (hold->obstacle != 0) {
            inquiry_show(inquiry, hold->obstacle);
        }
        return;
    case CUSTODY_REQUEST:
        decide(inquiry,
               STEP_NOT_FLUSHED,
               hold->write,
               phrase(run, "the {sink} did not wait for the response"));
        return;
    case CUSTODY_FAILED:
        decide(inquiry,
               hold->step,
               hold->since,
               hold->error == hold->since ? "it was not sent again after an error"
                                          : "its transaction was rolled back");
        break;
    case CUSTODY_STAGED:
        decide(inquiry,
               staged_step(inquiry),
               hold->since,
               hold->is_in_session ? "its transaction was still open"
                                   : "it was not visible after the last call about it");
        say_staged(inquiry);
        if (!step_is_uncommitted(inquiry->diagnosis.step)) {
            add_error(inquiry, hold->since);
        }
        if (is_in_pending_stream(inquiry)) {
            inquiry->diagnosis.step = uncommitted_step(inquiry);
        }
        break;
    case CUSTODY_GONE:
        decide(inquiry, hold->step, hold->since, "it was lost at this step");
        break;
    }
    if (hold->error != 0) {
        add_error(inquiry, hold->error);
    }
    if (inquiry->diagnosis.step == STEP_NOT_STORED && hold->is_retry_wrong) {
        inquiry->diagnosis.step = STEP_WRONG_RETRY;
        inquiry_add_request(inquiry, hold->retry);
        inquiry->diagnosis.why_or_null =
            text_format(run->texts,
                        "the service refused it, and the retry has other records: %s",
                        trace_call(run, hold->retry));
    }
}

/* A look-up or a clean-up that finds nothing has not failed. */
static bool is_error(const struct inquiry *inquiry, uint32_t response)
{
    const struct traced_run *run = inquiry->run;
    const uint8_t code = trace_entry(run, response)->code;
    const struct printed_message *request =
        trace_message(run, inquiry_request_of(inquiry, response));
    return code == PORT_NOT_FOUND ? request->record_count > 0 || trace_is_injected(run, response)
                                  : code != PORT_OK;
}

/* The row waited for a commit. */
static void decide_by_commit(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct custody *row = &inquiry->custody;
    const struct custody_commit *commit = &row->commit;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const bool has_error = commit->response != 0 && is_error(inquiry, commit->response);
    diagnosis->triggers = TRIGGER_NONE;
    diagnosis->is_held = commit->call == 0 || row->committable == 0;
    diagnosis->step = commit->call == 0
                          ? (row->committable != 0 ? STEP_COMMIT_NOT_CALLED : STEP_NO_COMMITTABLE)
                      : commit->is_about_row                 ? STEP_COMMIT_INCOMPLETE
                      : has_error && !commit->is_beyond      ? STEP_COMMIT_STOPPED
                      : commit->is_about_others || has_error ? STEP_COMMIT_SKIPPED
                                                             : STEP_NOT_COMMITTED;
    if (row->committable != 0 && row->now.place == CUSTODY_MEMORY) {
        diagnosis->position = row->committable;
        say(inquiry,
            "staged",
            commit->call == 0 ? "its committable was never committed"
                              : "its commit returned without it");
    }
    if (diagnosis->step == STEP_COMMIT_STOPPED) {
        add_error(inquiry, commit->response);
    } else if (diagnosis->step != STEP_COMMIT_INCOMPLETE) {
        const bool ends =
            diagnosis->step != STEP_COMMIT_SKIPPED && is_at_end(inquiry, &row->passed);
        const bool has_barriers = run->world->kind_counts[HOST_BARRIER] > 0;
        const bool is_restored =
            row->is_first_after_restore ||
            (commit->call != 0 ? commit->follows_restore
                               : row->committable != 0 && row->now.restored != 0);
        diagnosis->circumstances =
            (ends ? 1u << CIRCUMSTANCE_AT_END : 0) |
            (ends && !has_barriers ? 1u << CIRCUMSTANCE_NO_CHECKPOINTS : 0) |
            (has_barriers && is_restored ? 1u << CIRCUMSTANCE_AFTER_RESTORE : 0);
    }
}

void diagnose_among(struct inquiry *inquiry, uint32_t count)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const enum step_kind *steps = diagnosis->candidates;
    diagnosis->step = count == 1 ? steps[0] : STEP_UNDETERMINED;
    for (uint32_t i = 0; i < count && count > 1; i++) {
        diagnosis->why_or_null = text_format(inquiry->run->texts,
                                             "%s%s %s",
                                             i == 0 ? "" : diagnosis->why_or_null,
                                             i == 0 ? "either" : "; or",
                                             title_of_step(inquiry->run, steps[i]));
    }
}

/* The row may have stayed in the writer's state. Each step after which it was not seen again may then have
 * lost it, unless the writer has shown by sending later rows that it was gone before. */
static void decide_by_state(struct inquiry *inquiry)
{
    const struct hold *hold = &inquiry->hold;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const bool is_restored = hold->restored != 0 && !hold->has_ended;
    const bool has_failed = hold->place == CUSTODY_FAILED;
    if (has_failed ? hold->is_overtaken || (hold->has_ended && hold->write > hold->barrier)
                   : hold->place != CUSTODY_MEMORY) {
        diagnosis->is_held = !has_failed && hold->place != CUSTODY_GONE;
        return;
    }
    enum step_kind *steps = diagnosis->candidates;
    uint32_t count = 0;
    if (has_failed || hold->is_overtaken) {
        steps[count++] = diagnosis->step;
    } else if (hold->obstacle != 0 && is_restored) {
        steps[count++] = STEP_NEVER_SENT;
    }
    if (is_restored) {
        steps[count++] = STEP_NOT_RESTORED;
    }
    if (is_restored ? inquiry->custody.heirs != 0 : !hold->is_overtaken) {
        steps[count++] = STEP_NOT_FLUSHED;
    }
    diagnosis->is_held = !hold->has_ended && (!is_restored || inquiry->custody.heirs != 0);
    diagnose_among(inquiry, count);
    diagnosis->chain.has[hold->restored] |= is_restored;
}

/* Whether the row was sent in the background, and its writer ended before the next retry was due, with a
 * backoff that doubles. */
static bool ends_in_backoff(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct hold *hold = &inquiry->hold;
    const nanos lived = nanos_sub(trace_entry(run, inquiry->custody.last_sign)->time,
                                  trace_entry(run, hold->since)->time);
    return hold->step == STEP_TRANSIENT_ERROR_IGNORED && hold->is_background &&
           hold->idle > REACTION &&
           lived < (hold->backoff == 0 ? FIRST_BACKOFF : 2 * hold->backoff);
}

/* A retry that cannot connect leaves no request, so a row that was being retried may not have been given up. */
static bool may_be_connecting(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct hold *hold = &inquiry->hold;
    const bool was_retried = hold->step == STEP_TRANSIENT_ERROR_IGNORED && hold->is_background &&
                             hold->idle > REACTION && hold->backoff > 0;
    for (uint32_t at = hold->since; was_retried && at < inquiry->end; at++) {
        const struct failure *failure = failure_met(run->world, trace_entry(run, at));
        if (failure != NULL && failure_precedes_request(failure) &&
            trace_is_same_operator(trace_entry(run, at), trace_entry(run, hold->write))) {
            return true;
        }
    }
    return false;
}

/* A host of Flink's tasks may have said whose state last had the record. */
static void add_holder(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const struct transcript_detail *holder =
        transcript_at(run->transcript_or_null, run->world->journal->count);
    if (holder->text[0] == '\0' || run->world->kind_counts[HOST_CALL] == 0) {
        return;
    }
    /* A compactor's copy has failed and the job has restarted, so the staged row was still to be copied. */
    const bool is_copy_cut_off = inquiry->hold.place == CUSTODY_FAILED &&
                                 inquiry->custody.passed.place == CUSTODY_STAGED &&
                                 inquiry->hold.restored > inquiry->hold.since;
    /* Whose state had the row says nothing once its request has failed. */
    if (inquiry->hold.place != CUSTODY_FAILED || is_copy_cut_off) {
        inquiry_say_more(inquiry, text_format(run->texts, "; %s", holder->text));
    }
    if (holder->data.size > 0 && (step_is_uncommitted(diagnosis->step) || is_copy_cut_off)) {
        diagnosis->step = STEP_LEFT_IN_STATE;
        diagnosis->circumstances = 0;
    }
}

/* Whether the commit sent a request for each of its committables. */
static bool has_served_all(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t call = inquiry->custody.commit.call;
    uint32_t committables = 0;
    uint32_t requests = 0;
    for (uint32_t at = 0; at < inquiry->end; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (!trace_is_same_operator(entry, trace_entry(run, call))) {
            continue;
        }
        if (entry->kind == HOST_COMMIT_RETURNED && at > call) {
            break;
        }
        if (entry->kind == HOST_COMMIT_RETURNED) {
            committables = 0;
        }
        committables += entry->kind == HOST_COMMIT_REQUEST;
        requests += at > call && entry->kind == WIRE_ISSUED && !trace_is_read(run, at);
    }
    return committables > 0 && requests >= committables;
}

/* Whether a job that has not finished could still deliver the row. A staged copy is not the last one until a
 * checkpoint covers it. */
static bool can_still_arrive(const struct inquiry *inquiry)
{
    const struct custody *row = &inquiry->custody;
    const enum step_kind step = inquiry->hold.step;
    if (inquiry->hold.place != CUSTODY_GONE) {
        /* A batch job gives its committables to the operators behind the committer at every restart. */
        const bool is_replayed =
            row->commit.call != 0 && inquiry->run->world->kind_counts[HOST_BARRIER] == 0;
        return row->is_committing || is_replayed ||
               (row->passed.handed == 0 && row->pre_commit == 0);
    }
    return (step == STEP_EXPIRED || step == STEP_DISCARDED || step == STEP_DISCARDED_AT_ERROR) &&
           row->pre_commit == 0 && (row->passed.handed == 0 || row->covered == 0);
}

/* Where writers send the rows, a committable only refers to them. Its commit cannot be blamed for a row that
 * was never sent. A write shows this only before the first committable, from which another operator may
 * take rows. */
static bool is_left_by_writer(const struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const struct custody *row = &inquiry->custody;
    if (inquiry->hold.place != CUSTODY_MEMORY || row->commit.call == 0 || row->committable == 0 ||
        trace_entry(run, row->committable)->record != 0) {
        return false;
    }
    bool writers_send = false;
    bool has_staged = false;
    for (uint32_t at = 0; at < run->world->journal->count; at++) {
        has_staged |= trace_entry(run, at)->kind == HOST_STAGED;
        if (trace_entry(run, at)->kind == WIRE_ISSUED && trace_message(run, at)->record_count > 0) {
            if (duty_at(run, at) == DUTY_COMMIT) {
                return false;
            }
            writers_send |= !has_staged;
        }
    }
    return writers_send;
}

/* Where auto.offset.reset skipped a record, before the position `end`; 0 if it did not. */
static uint32_t find_reset_past(const struct traced_run *run, record_id record, uint32_t end)
{
    if (record == 0 || run->transcript_or_null == NULL) {
        return 0;
    }
    const struct sink_record *row = &run->transcript_or_null->log->records[record - 1].record;
    for (uint32_t at = 0; at < end && at < run->world->journal->count; at++) {
        const struct journal_entry *entry = journal_at(run->world->journal, at);
        if (entry->kind == HOST_SEEK && entry->code == GROUP_SEEK_TO_LATEST &&
            entry->a == row->split && entry->b > row->position) {
            return at;
        }
    }
    return 0;
}

void diagnose_loss(struct inquiry *inquiry)
{
    if (diagnose_released_row(inquiry)) {
        return;
    }
    const struct traced_run *run = inquiry->run;
    const struct custody *row = &inquiry->custody;
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    struct hold *hold = &inquiry->hold;
    const uint32_t reset = find_reset_past(run, diagnosis->record, inquiry->end);
    if (reset != 0 && !row->was_visible) {
        inquiry_decide(inquiry, STEP_OFFSET_RESET, reset);
        diagnosis->triggers = TRIGGER_NONE;
        return;
    }
    /* An oracle that decides at the row's checkpoint has found it in no state. */
    const bool may_be_in_state =
        run->world->kind_counts[HOST_STATE_PIECE] > 0 && row->covered + 1 != inquiry->end;
    const bool is_eager = !may_be_in_state && !row->has_commits && !row->was_visible;
    if (is_eager && row->passed.handed != 0 && row->now.step != STEP_SOURCE_GONE &&
        row->now.step != STEP_DROPPED &&
        (row->passed.place != CUSTODY_STAGED || row->passed.is_in_session)) {
        *hold = row->passed;
        hold->is_overtaken = row->is_overtaken && row->last_write == 0;
    }
    if (row->covered != 0) {
        inquiry->covered = text_format(run->texts,
                                       " and covered by checkpoint %" PRIu32,
                                       trace_entry(run, row->covered)->checkpoint);
    }
    diagnose_by_place(inquiry);
    /* An operator between writer and committer, such as a compactor, may be copying the row. */
    const bool is_copied = hold->place == CUSTODY_REQUEST && row->passed.place == CUSTODY_STAGED;
    const bool is_staged = is_copied || (hold->place == CUSTODY_STAGED && hold->error == 0);
    const bool is_waiting =
        hold->place == CUSTODY_MEMORY || (is_staged && duty_at(run, hold->write) != DUTY_COMMIT);
    const bool needs_commit = row->has_commits && !is_left_by_writer(inquiry);
    if (hold->misplaced != 0 && !hold->is_passed_on) {
        inquiry_decide(inquiry, STEP_MISPLACED, hold->misplaced);
        say(inquiry, "sent", misplaced_words(run, hold->misplaced));
        diagnosis->triggers = TRIGGER_NONE;
    } else if (needs_commit && is_waiting) {
        decide_by_commit(inquiry);
    } else if (may_be_in_state && !needs_commit) {
        decide_by_state(inquiry);
    } else if (is_eager && hold->write != 0 && !hold->is_in_session &&
               (row->last_write > hold->write || ends_in_backoff(inquiry) ||
                may_be_connecting(inquiry))) {
        if (row->last_write > hold->write || (hold->backoff > 0 && ends_in_backoff(inquiry))) {
            decide(inquiry,
                   STEP_NOT_FLUSHED,
                   hold->since,
                   phrase(run, "the {sink} did not wait for its retry"));
        } else {
            diagnosis->candidates[0] = diagnosis->step;
            diagnosis->candidates[1] = STEP_NOT_FLUSHED;
            diagnose_among(inquiry, 2);
        }
    }
    if (hold->misplaced != 0 && hold->is_passed_on) {
        inquiry_say_more(inquiry,
                         text_format(run->texts, "; %s", misplaced_words(run, hold->misplaced)));
    }
    diagnose_failed_connection(inquiry);
    if (diagnosis->step == STEP_NOT_FLUSHED || diagnosis->step == STEP_NO_COMMIT) {
        diagnosis->triggers = is_at_end(inquiry, hold) ? TRIGGER_END_OF_INPUT : TRIGGER_CHECKPOINT;
    } else if (diagnosis->step == STEP_NOT_RESTORED ||
               (step_is_uncommitted(diagnosis->step) && !row->has_commits && hold->restored != 0)) {
        diagnosis->triggers = row->is_upgraded   ? TRIGGER_UPGRADE
                              : row->is_rescaled ? TRIGGER_RESCALE
                                                 : TRIGGER_RESTART;
    }
    diagnose_staged(inquiry);
    diagnose_warning(inquiry);
    diagnosis->is_held |= can_still_arrive(inquiry);
    add_holder(inquiry);
    diagnose_rebalance(inquiry);
    if (diagnosis->class == FINDING_LOSS && diagnosis->step == STEP_COMMIT_SKIPPED &&
        hold->place == CUSTODY_STAGED && !row->commit.follows_restore && has_served_all(inquiry)) {
        /* A writer with several streams or files may have made committables only for the others. */
        diagnosis->candidates[0] = STEP_NO_COMMITTABLE;
        diagnosis->candidates[1] = STEP_COMMIT_SKIPPED;
        diagnose_among(inquiry, 2);
    }
}
