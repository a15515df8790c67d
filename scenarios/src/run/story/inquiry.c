#include "scenarios/src/run/story/inquiry.h"

uint32_t inquiry_last(const struct inquiry *inquiry, enum journal_kind kind)
{
    for (uint32_t at = inquiry->end; at > inquiry->from; at--) {
        if (inquiry->diagnosis.chain.has[at - 1] &&
            (kind == JOURNAL_NONE || trace_entry(inquiry->run, at - 1)->kind == kind)) {
            return at - 1;
        }
    }
    return NO_POSITION;
}

uint32_t inquiry_last_write(const struct inquiry *inquiry, uint32_t before)
{
    for (uint32_t at = before; at > inquiry->from; at--) {
        const struct journal_entry *entry = trace_entry(inquiry->run, at - 1);
        if (entry->kind == WIRE_ISSUED && inquiry->diagnosis.chain.carries[entry->request]) {
            return at - 1;
        }
    }
    return NO_POSITION;
}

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

void inquiry_decide(struct inquiry *inquiry, enum step_kind step, uint32_t position)
{
    inquiry->diagnosis.step = step;
    inquiry->diagnosis.position = position;
    inquiry->diagnosis.request = inquiry_request_of(inquiry, position);
}
