/* Oracles are grouped by the harm that they see (enum harm). */
#include "sim/sweep/consequences.h"

#include "sim/sweep/session.h"
#include "sim/sweep/summary.h"

uint64_t consequences_unrelated(const char *expected)
{
    const struct oracle_type *cause = oracle_by_name(bytes_of_text(expected));
    const uint32_t excused =
        cause == NULL ? HARM_LOSS | HARM_DUPLICATE : cause->harm & ~(uint32_t)HARM_OTHER;
    uint64_t unrelated = UINT64_C(1) << SUMMARY_ORACLE_CRASH | UINT64_C(1) << SUMMARY_ORACLE_HANG;
    for (size_t i = 0; i < oracle_type_count; i++) {
        const struct oracle_type *type = oracle_types[i];
        unrelated |= (uint64_t)(type != cause && (type->harm & excused) == 0) << i;
    }
    return unrelated;
}

void consequences_switch_on(struct scenario *scenario, uint64_t unrelated)
{
    const struct job_config *job = &scenario->config.job;
    const struct sink_type *next = job->next_sink_or_null;
    const struct sink_type *weakest =
        next != NULL && next->guarantee < job->sink->guarantee ? next : job->sink;
    for (size_t i = 0; i < oracle_type_count && weakest->guarantee != SINK_GUARANTEE_NONE; i++) {
        const struct oracle_type *type = oracle_types[i];
        if ((unrelated >> i & 1) != 0 && type->is_basic &&
            oracle_is_for(
                type, (enum sink_guarantee)weakest->guarantee, (enum sink_kind)weakest->kind)) {
            session_switch_on(scenario, type->name);
        }
    }
}
