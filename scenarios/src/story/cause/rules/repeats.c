/* Corrections for a record that was stored twice, or in the wrong order. */
#include "scenarios/src/story/cause/review.h"
#include "sim/engine/flink_job.h"

#include <inttypes.h>
#include <string.h>

/* The last restore of a whole job between the record's delivery and the blamed request, or 0. Its attempt stays
 * the same if only its tasks restart. */
static uint32_t find_restore(const struct inquiry *inquiry)
{
    const struct diagnosis *diagnosis = &inquiry->diagnosis;
    for (uint32_t at = diagnosis->request;
         diagnosis->request != NO_POSITION && at-- > diagnosis->handed;) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if (entry->kind == HOST_FLINK_JOB &&
            (entry->code == FLINK_JOB_TASKS_RESTART || entry->code == FLINK_JOB_SUBMITTED)) {
            return at;
        }
    }
    return 0;
}

/* A retry follows a failure. */
static bool follows_failed_write(const struct inquiry *inquiry, uint32_t from, uint32_t *failure)
{
    for (uint32_t at = inquiry->diagnosis.request; at != NO_POSITION && at-- > from;) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if ((entry->kind == WIRE_CANCELLED || trace_is_error(inquiry->run, at)) &&
            inquiry->diagnosis.chain.carries[entry->request]) {
            *failure = at;
            return true;
        }
    }
    return false;
}

/* After a failure or a restart, a consumer that skips aborted transactions may store a record twice too. */
static bool correct_aborted_input(struct inquiry *inquiry)
{
    if (!review_holds(inquiry, step_types[STEP_ABORTED_INPUT].premises) ||
        review_holds(inquiry, NEEDS(RESTARTED)) || review_holds(inquiry, NEEDS(AFTER_FAILURE))) {
        return false;
    }
    inquiry_say_seen(inquiry);
    review_decide(inquiry, STEP_ABORTED_INPUT, inquiry->diagnosis.position);
    return true;
}

static void correct_duplicate(struct inquiry *inquiry)
{
    if (correct_aborted_input(inquiry)) {
        return;
    }
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const uint32_t restore = diagnosis->step == STEP_RETRIED ? find_restore(inquiry) : 0;
    uint32_t failure = 0;
    if (restore != 0 && !follows_failed_write(inquiry, restore, &failure) &&
        review_holds(inquiry, NEEDS(READ_ONCE))) {
        inquiry_show(inquiry, restore);
        inquiry_say_seen(inquiry);
        diagnosis->step = STEP_REPEATED_FROM_STATE;
        diagnosis->triggers = TRIGGER_RESTART;
        diagnosis->why_or_null =
            "the source did not deliver it again, so it came from the restored state; check what "
            "is saved there, and when that is cleared";
    } else if (diagnosis->step == STEP_REPLAYED &&
               review_holds(inquiry, step_types[STEP_REPEATED_FROM_STATE].premises)) {
        diagnosis->step = STEP_REPEATED_FROM_STATE;
    } else if (diagnosis->step == STEP_REPLAYED &&
               terms_of(inquiry->run->world)->engine == TERMS_WORKER &&
               strcmp(diagnosis->triggers, TRIGGER_RESTART) == 0 &&
               !review_holds(inquiry, NEEDS(RESTARTED))) {
        /* A worker's source also delivers again without a restart. */
        diagnosis->triggers =
            review_holds(inquiry, NEEDS(AFTER_FAILURE)) ? TRIGGER_FAILED_REQUEST : TRIGGER_NONE;
    } else if (diagnosis->step == STEP_RETRIED && inquiry->custody.writes[1] == 0 &&
               diagnosis->request == inquiry_request_of(inquiry, inquiry->custody.copy)) {
        diagnosis->step = STEP_TWICE_IN_REQUEST;
    }
}

/* Two results of one message may well disagree, so the value itself is no clue to a mistake. */
static void correct_value_of_duplicate(struct inquiry *inquiry)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const struct judge_log *all = &inquiry->run->transcript_or_null->violations;
    bool is_duplicated = false;
    for (uint32_t i = 0; i < all->count; i++) {
        is_duplicated |= all->items[i].finding.class == FINDING_DUPLICATE &&
                         all->items[i].finding.record == diagnosis->record;
    }
    if (is_duplicated && review_holds(inquiry, NEEDS(REDELIVERED))) {
        diagnosis->premises |= NEEDS(REDELIVERED);
        diagnosis->remedy = REMEDY_NONE;
        diagnosis->why_or_null = phrase(
            inquiry->run,
            "this {record} was also delivered and stored twice, so fix that duplicate first");
    }
}

void review_repeats(struct inquiry *inquiry)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const struct premise_subject subject = diagnosis_subject(inquiry->run, diagnosis);
    uint32_t failure = 0;
    if (diagnosis->record == 0) {
        return;
    }
    if (diagnosis->class == FINDING_DUPLICATE) {
        correct_duplicate(inquiry);
    } else if (diagnosis->step == STEP_WRONG_VALUE && feed_of(inquiry->run->world) != NULL) {
        correct_value_of_duplicate(inquiry);
    } else if (diagnosis->step == STEP_REMOVED && diagnosis->class == FINDING_FINAL_VALUE &&
               premises_check(&subject, NEEDS(OTHER_REQUEST)).refuted != 0) {
        review_decide(inquiry, STEP_REORDERED, diagnosis->position);
        diagnosis->why_or_null = phrase(inquiry->run,
                                        "request %" PRIu32 " had both {record} %" PRIu32
                                        " and a delete of its key, and the delete was applied last",
                                        trace_entry(inquiry->run, diagnosis->position)->request,
                                        diagnosis->record);
    } else if (diagnosis->class == FINDING_ORDER &&
               (diagnosis->step == STEP_REORDERED || diagnosis->step == STEP_RETRY_REORDERED) &&
               strcmp(diagnosis->triggers, TRIGGER_NONE) == 0 && diagnosis->handed != NO_POSITION &&
               follows_failed_write(inquiry, diagnosis->handed, &failure)) {
        inquiry_show(inquiry, failure);
        diagnosis->triggers = TRIGGER_FAILED_REQUEST;
    }
}
