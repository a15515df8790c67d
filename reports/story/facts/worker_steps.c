#include "reports/story/facts/worker_steps.h"

bool worker_steps_is_held_write(const struct journal_entry *entry)
{
    return entry->kind == HOST_INJECTED && entry->code == FAULT_LATENCY && entry->request == 0;
}

void worker_steps_add(const struct traced_run *run, record_id record, struct chain *chain)
{
    const uint32_t released = trace_release_of(run, record);
    bool has_request = false;
    for (uint32_t at = released != NO_POSITION ? released : 0; at-- > 0;) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (!trace_is_same_operator(entry, trace_entry(run, released))) {
            continue;
        }
        if (entry->kind == HOST_RECORD && entry->record == record) {
            return;
        }
        chain->has[at] |= worker_steps_is_held_write(entry);
        if (!has_request && entry->kind == WIRE_ISSUED && trace_is_release(run, at) &&
            trace_find(run, WIRE_ANSWERED, entry->request, released) == NO_POSITION) {
            chain->has[at] = true;
            has_request = true;
        }
    }
}
