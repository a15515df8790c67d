#include "reports/story/facts/step.h"

#include "reports/story/facts/chain.h"
#include "reports/story/journal/entries.h"

#define X(constant, word, names, blame, title, action, premises)                                   \
    static_assert(((premises) != 0) !=                                                             \
                      ((constant) == STEP_UNDETERMINED || (constant) == STEP_UNEXPLAINED),         \
                  #constant " must declare what the journal has to show");
#include "reports/story/facts/steps.def"
#undef X

const struct step_type step_types[STEP_KIND_COUNT] = {
    {"", NAMES_NOTHING, BLAME_REQUEST, "", "had the wrong content, target or time", 0},
#define X(constant, ...) {__VA_ARGS__},
#include "reports/story/facts/steps.def"
#undef X
};

/* A client may send long after the call, so in a hosted sink the call's place counts. */
enum duty duty_at(const struct traced_run *run, uint32_t position)
{
    const bool is_hosted = run->world->kind_counts[HOST_CALL] > 0;
    const uint32_t call = is_hosted && trace_entry(run, position)->kind != HOST_CALL
                              ? chain_call_before(run, position)
                              : NO_POSITION;
    const uint32_t start = call == NO_POSITION ? position : call;
    const struct journal_entry *subject = trace_entry(run, start);
    const bool is_committer = lane_kind_of(subject->lane) == LANE_COMMITTER;
    const lane task = lane_make(LANE_TASK, lane_index_of(subject->lane));
    for (uint32_t at = start + 1; at > 0; at--) {
        const struct journal_entry *entry = trace_entry(run, at - 1);
        const bool notifies_task = entry->kind == HOST_NOTICE && entry->lane == task;
        if (is_hosted && notifies_task && at == start) {
            return DUTY_COMMIT;
        }
        if (entry->lane != subject->lane || entry->attempt != subject->attempt) {
            continue;
        }
        if (entry->kind == HOST_CLOSE) {
            return DUTY_CLOSE;
        }
        if (entry->kind == HOST_BARRIER || entry->kind == HOST_INPUT_ENDED) {
            return is_committer ? DUTY_COMMIT : DUTY_FLUSH;
        }
        if (entry->kind == HOST_RECORD) {
            return DUTY_WRITE;
        }
    }
    return is_committer ? DUTY_COMMIT : DUTY_OPEN;
}
