#include "reports/story/cause/inquiry.h"

#include "reports/story/journal/finding_text.h"
#include "sim/core/link/failure.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <string.h>

uint32_t inquiry_response(const struct inquiry *inquiry, uint32_t issued)
{
    return trace_find(
        inquiry->run, WIRE_ANSWERED, trace_entry(inquiry->run, issued)->request, inquiry->end);
}

uint32_t inquiry_request_of(const struct inquiry *inquiry, uint32_t position)
{
    const bool is_entry = position < inquiry->run->world->journal->count;
    const uint32_t request = is_entry ? trace_entry(inquiry->run, position)->request : 0;
    return request == 0 ? NO_POSITION
                        : trace_find(inquiry->run, WIRE_ISSUED, request, position + 1);
}

void inquiry_add_request(struct inquiry *inquiry, uint32_t issued)
{
    if (issued == NO_POSITION) {
        return;
    }
    const struct traced_run *run = inquiry->run;
    const uint32_t response = trace_find(
        run, WIRE_ANSWERED, trace_entry(run, issued)->request, run->world->journal->count);
    inquiry->diagnosis.chain.has[issued] = true;
    inquiry->diagnosis.chain.has[response == NO_POSITION ? issued : response] = true;
}

void inquiry_say(struct inquiry *inquiry, const char *text)
{
    inquiry->diagnosis.message = "";
    inquiry->diagnosis.parts.count = 0;
    inquiry_say_more(inquiry, text);
}

void inquiry_say_seen(struct inquiry *inquiry)
{
    const char *heading = finding_text_heading(inquiry->run, inquiry->diagnosis.class);
    inquiry_say(
        inquiry,
        text_format(
            inquiry->run->texts, "%s%s%s", heading, heading[0] == '\0' ? "" : ": ", inquiry->seen));
}

void inquiry_say_more(struct inquiry *inquiry, const char *text)
{
    inquiry_quote(inquiry, MESSAGE_WORDS, NO_POSITION, text);
}

void inquiry_quote(struct inquiry *inquiry,
                   enum message_role role,
                   uint32_t position,
                   const char *text)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    CHECK(diagnosis->parts.count < MESSAGE_PARTS_MAX);
    diagnosis->parts.items[diagnosis->parts.count++] = (struct message_part){text, role, position};
    diagnosis->message = text_format(inquiry->run->texts, "%s%s", diagnosis->message, text);
}

void inquiry_quote_step(struct inquiry *inquiry, uint32_t position)
{
    inquiry_quote(inquiry,
                  MESSAGE_STEP,
                  position,
                  text_format(inquiry->run->texts, ": %s", trace_sentence(inquiry->run, position)));
}

void inquiry_decide(struct inquiry *inquiry, enum step_kind step, uint32_t position)
{
    inquiry->diagnosis.step = step;
    inquiry->diagnosis.position = position;
    inquiry->diagnosis.request = inquiry_request_of(inquiry, position);
}

void inquiry_settle(struct inquiry *inquiry, enum step_kind step, uint32_t position)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    inquiry_decide(inquiry, step, position);
    inquiry_show(inquiry, position);
    memset(diagnosis->candidates, 0, sizeof diagnosis->candidates);
    diagnosis->why_or_null = NULL;
    diagnosis->remedy = REMEDY_OF_STEP;
    diagnosis->circumstances = 0;
}

bool inquiry_holds(const struct inquiry *inquiry, premise_set premises)
{
    const struct premise_subject subject = diagnosis_subject(inquiry->run, &inquiry->diagnosis);
    return premises_check(&subject, premises).holding == premises;
}

bool inquiry_holds_at(const struct inquiry *inquiry, premise_set premises, uint32_t position)
{
    struct premise_subject subject = diagnosis_subject(inquiry->run, &inquiry->diagnosis);
    subject.position = position;
    subject.request = inquiry_request_of(inquiry, position);
    return premises_check(&subject, premises).holding == premises;
}

bool inquiry_is_faulted(const struct traced_run *run, uint32_t at)
{
    const struct journal_entry *entry = trace_entry(run, at);
    return entry->kind == WIRE_CANCELLED ||
           (trace_is_error(run, at) &&
            (entry->code == PORT_DEADLINE_EXCEEDED || trace_is_injected(run, at) ||
             triggers_failure_or_null(run, at) != NULL));
}

void inquiry_show(struct inquiry *inquiry, uint32_t position)
{
    struct diagnosis *diagnosis = &inquiry->diagnosis;
    if (diagnosis->explains_or_null == NULL) {
        diagnosis->explains_or_null = text_memory(
            inquiry->run->texts, (size_t)inquiry->run->world->journal->count + 1, sizeof(bool));
    }
    inquiry_add_request(inquiry, inquiry_request_of(inquiry, position));
    diagnosis->chain.has[position] = true;
    diagnosis->explains_or_null[position] = true;
}

static bool is_failure(const struct inquiry *inquiry, uint32_t at)
{
    const struct traced_run *run = inquiry->run;
    const struct failure *failure = failure_met(run->world, trace_entry(run, at));
    if (failure != NULL && failure_precedes_request(failure)) {
        return true;
    }
    const struct port_method *method =
        inquiry_is_faulted(run, at) ? trace_message(run, inquiry_request_of(inquiry, at))->method
                                    : NULL;
    return method != NULL &&
           !words_contain(FEED_READING_CALLS " " FEED_RELEASING_CALLS " Metadata FindCoordinator",
                          bytes_of_text(method->name));
}

struct failures inquiry_failures(const struct inquiry *inquiry)
{
    const struct premise_delivery delivery = inquiry_delivery(inquiry);
    const struct traced_run *run = inquiry->run;
    struct failures found = {0};
    for (uint32_t at = delivery.release; at-- > delivery.first;) {
        if (trace_is_same_operator(trace_entry(run, at), trace_entry(run, delivery.first)) &&
            is_failure(inquiry, at)) {
            if (found.count < FAILURES_SHOWN) {
                found.last[found.count] = at;
            }
            found.first = at;
            found.count++;
        }
    }
    return found;
}

void inquiry_show_failures(struct inquiry *inquiry, struct failures failures)
{
    for (uint32_t i = 0; i < failures.count && i < FAILURES_SHOWN; i++) {
        inquiry_show(inquiry, failures.last[i]);
    }
}

uint32_t inquiry_failed_write(const struct inquiry *inquiry, uint32_t from)
{
    for (uint32_t at = inquiry->diagnosis.request; at != NO_POSITION && at-- > from;) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at);
        if ((entry->kind == WIRE_CANCELLED || trace_is_error(inquiry->run, at)) &&
            inquiry->diagnosis.chain.carries[entry->request]) {
            return at;
        }
    }
    return 0;
}

struct premise_delivery inquiry_delivery(const struct inquiry *inquiry)
{
    const struct premise_subject subject = diagnosis_subject(inquiry->run, &inquiry->diagnosis);
    return premise_delivery_of(&subject);
}

bool inquiry_refutes(const struct inquiry *inquiry, premise_set premises)
{
    const struct premise_subject subject = diagnosis_subject(inquiry->run, &inquiry->diagnosis);
    return premises_check(&subject, premises).refuted != 0;
}

void inquiry_say_released(struct inquiry *inquiry, const char *but)
{
    inquiry_say(inquiry,
                phrase(inquiry->run,
                       "data loss: {record} %" PRIu32 " was {released}, but %s",
                       inquiry->diagnosis.record,
                       but));
}

void inquiry_add_logged(struct inquiry *inquiry, struct log_error error)
{
    if (error.line_or_null != NULL) {
        inquiry->diagnosis.logged_or_null = error.line_or_null;
        inquiry->diagnosis.logged_trace = error.trace;
    }
}
