#include "scenarios/src/story/cause/review.h"

#include <inttypes.h>
#include <string.h>

bool review_holds(const struct inquiry *inquiry, premise_set premises)
{
    const struct premise_subject subject = diagnosis_subject(inquiry->run, &inquiry->diagnosis);
    return premises_check(&subject, premises).holding == premises;
}

bool review_holds_at(const struct inquiry *inquiry, premise_set premises, uint32_t position)
{
    struct premise_subject subject = diagnosis_subject(inquiry->run, &inquiry->diagnosis);
    subject.position = position;
    subject.request = inquiry_request_of(inquiry, position);
    return premises_check(&subject, premises).holding == premises;
}

void review_decide(struct inquiry *inquiry, enum step_kind step, uint32_t position)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    inquiry_decide(inquiry, step, position);
    inquiry_show(inquiry, position);
    memset(diagnosis->candidates, 0, sizeof diagnosis->candidates);
    diagnosis->why_or_null = NULL;
    diagnosis->remedy = REMEDY_OF_STEP;
    diagnosis->circumstances = 0;
}

/* The id of a loss keeps the proposed step, so that a run which does show it stands for this one too. */
static void withdraw(struct inquiry *inquiry, premise_set refuted)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    const enum step_kind proposed = diagnosis->step;
    const uint32_t release = trace_release_of(inquiry->run, diagnosis->record);
    inquiry_show(inquiry, diagnosis->position);
    review_decide(inquiry,
                  proposed <= STEP_SOURCE_GONE ? STEP_UNDETERMINED : STEP_UNEXPLAINED,
                  release < diagnosis->end ? release : diagnosis->position);
    diagnosis->request = NO_POSITION;
    diagnosis->candidates[0] = diagnosis->step == STEP_UNDETERMINED ? proposed : STEP_UNKNOWN;
    diagnosis->hazard = HAZARD_NONE;
    inquiry_say_seen(inquiry);
    diagnosis->why_or_null = text_format(inquiry->run->texts,
                                         "the steps below suggest no certain cause, because %s",
                                         premises_denial(inquiry->run, refuted));
}

/* A suspended process writes long after it has read, which no step of its records shows. */
static void show_suspension(struct inquiry *inquiry)
{
    const struct traced_run *run = inquiry->run;
    const uint32_t request = feed_of(run->world) == NULL ? NO_POSITION : inquiry->diagnosis.request;
    for (uint32_t at = 0; request != NO_POSITION && at < inquiry->diagnosis.position; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (entry->kind == HOST_INJECTED && entry->code == FAULT_LATENCY && entry->request == 0 &&
            entry->b == FEED_SIGSTOP && entry->lane == trace_entry(run, request)->lane) {
            inquiry_show(inquiry, at);
            inquiry_show(inquiry, request);
            if (inquiry->diagnosis.why_or_null == NULL && at < request &&
                entry->attempt == trace_entry(run, request)->attempt) {
                inquiry->diagnosis.why_or_null =
                    text_format(run->texts,
                                "%s had been suspended, and sent request %" PRIu32 " afterwards",
                                trace_lane(run, request),
                                trace_entry(run, request)->request);
            }
        }
    }
}

void review_diagnosis(struct inquiry *inquiry)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    if (inquiry->run->transcript_or_null == NULL ||
        diagnosis->position >= inquiry->run->world->journal->count) {
        return;
    }
    review_unsent(inquiry);
    review_unstored(inquiry);
    review_repeats(inquiry);
    show_suspension(inquiry);
    const struct premise_subject subject = diagnosis_subject(inquiry->run, diagnosis);
    const struct premise_results found =
        premises_check(&subject, step_types[diagnosis->step].premises);
    if (step_types[diagnosis->step].premises != 0 && !premises_support(found)) {
        withdraw(inquiry, found.refuted);
    } else {
        diagnosis->premises |= found.holding;
    }
}
