#include "scenarios/src/story/cause/inquiry.h"

#include "scenarios/src/story/journal/finding_text.h"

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
