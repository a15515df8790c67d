#include "sim/serve/stopping.h"

#include "sim/serve/effects.h"

#define STUCK_REFUSALS 3u

static bool is_retried(const struct journal_entry *entry, uint64_t code)
{
    const uint32_t retried = PORT_CODE_BIT(PORT_OK) | PORT_CODE_BIT(PORT_UNAVAILABLE) |
                             served_services[entry->service]->retried_codes;
    return code < PORT_CODE_COUNT && (retried & PORT_CODE_BIT(code)) != 0;
}

const struct fired_fault *stopping_excuse(const struct backend *backend)
{
    const struct journal *journal = backend->world.journal;
    uint32_t last_fatal = 0;
    for (uint32_t i = 0; i < journal->count; i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        if (backend_request(backend, entry->request)->is_faulted &&
            ((entry->kind == WIRE_ANSWERED && !is_retried(entry, entry->code)) ||
             (entry->kind == HOST_INJECTED && !is_retried(entry, entry->value)))) {
            last_fatal = entry->request;
        }
    }
    for (uint32_t i = BUFFER_COUNT(&backend->plan.fired, struct fired_fault); i > 0; i--) {
        const struct fired_fault *fault =
            BUFFER_AT(&backend->plan.fired, struct fired_fault, i - 1);
        if (fault->is_severe ||
            (fault->request == last_fatal && fault_kind_is_fault((enum fault_kind)fault->kind))) {
            return fault;
        }
    }
    return NULL;
}

bool stopping_was_unanswered(const struct backend *backend, uint32_t request)
{
    const struct journal *journal = backend->world.journal;
    bool is_given_up = false;
    for (uint32_t i = 0; i < journal->count; i++) {
        const struct journal_entry *entry = journal_at(journal, i);
        if ((entry->kind == WIRE_ANSWERED && entry->request == request) ||
            (entry->kind == WIRE_ISSUED && is_given_up &&
             backend_request(backend, entry->request)->is_write)) {
            return false;
        }
        is_given_up |= entry->kind == WIRE_CANCELLED && entry->request == request;
    }
    return true;
}

struct stuck_write stopping_find_stuck_write(const struct backend *backend)
{
    const struct journal *journal = backend->world.journal;
    struct stuck_write stuck = {0};
    for (uint32_t i = journal->count; i > 0 && backend->records.arrived_count > 0; i--) {
        const struct journal_entry *entry = journal_at(journal, i - 1);
        const struct served_request *request = backend_request(backend, entry->request);
        const struct served_request *last = backend_request(backend, stuck.request);
        if (effect_is_write(entry) && entry->record != 0) {
            break;
        }
        if (entry->kind != WIRE_ANSWERED || entry->code == PORT_OK || !request->is_write ||
            request->is_faulted || entry->code == PORT_UNIMPLEMENTED ||
            entry->b == PORT_STREAM_END) {
            continue;
        }
        if (stuck.request == 0) {
            stuck = (struct stuck_write){entry->request, 1, entry->code};
        } else if (request->method == last->method && entry->code == stuck.code &&
                   request->payload_digest == last->payload_digest) {
            stuck.count++;
        }
    }
    return stuck.count >= STUCK_REFUSALS ? stuck : ((struct stuck_write){0});
}

bool stopping_is_declared(const struct backend *backend)
{
    const struct served_declarations *declared = &backend->settings->declared;
    return (declared->policy == POLICY_UNDECLARED || declared->policy == POLICY_FAIL) &&
           (backend->records.has_rejected || declared->rows[ROW_BAD].size > 0);
}
