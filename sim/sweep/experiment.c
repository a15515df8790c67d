#include "sim/sweep/experiment.h"

#include "reports/story/facts/chain.h"
#include "scenarios/read/services/catalogue.h"
#include "sim/core/engine/descriptor.h"
#include "sim/os/interrupt.h"

#define STEPS_MAX    64u
#define REMOVALS_MAX 6u /* a longer tape has not been shrunk */

/* What two runs can share, whatever their times and request numbers. */
struct row_step {
    uint8_t kind;
    bool is_error;
    bool has_stored; /* of a response */
    const struct port_method *method_or_null;
    const char *sentence;
};

static bool is_compared(const struct traced_run *run, const struct chain *chain, uint32_t at)
{
    const struct journal_entry *entry = trace_entry(run, at);
    const bool is_outcome = entry->kind == WIRE_ANSWERED || entry->kind == WIRE_CANCELLED;
    return chain->has[at] &&
           (is_outcome || entry->kind == HOST_RECORD || entry->kind == HOST_ACKNOWLEDGED ||
            entry->kind == HOST_CHECKPOINT_COMPLETED);
}

static bool has_stored(const struct traced_run *run, uint32_t at)
{
    const struct journal_entry *entry = trace_entry(run, at);
    return entry->kind == WIRE_ANSWERED && engine_descriptor_of_run(run->world)->fetches_input &&
           (trace_find(run, WORLD_CREATED, entry->request, at) != NO_POSITION ||
            trace_find(run, WORLD_REPLACED, entry->request, at) != NO_POSITION);
}

struct row_path experiment_path(const struct traced_run *run, record_id record)
{
    const struct chain chain = chain_of_record(run, record);
    struct row_path path = {record, 0, text_memory(run->texts, STEPS_MAX, sizeof *path.steps)};
    for (uint32_t at = 0; at < run->world->journal->count && path.count < STEPS_MAX; at++) {
        if (is_compared(run, &chain, at)) {
            path.steps[path.count++] = (struct row_step){trace_entry(run, at)->kind,
                                                         trace_is_error(run, at),
                                                         has_stored(run, at),
                                                         trace_message(run, at)->method,
                                                         trace_sentence(run, at)};
        }
    }
    return path;
}

static const char *parting_of(struct text_pool *texts, struct row_path own, struct row_path twin)
{
    uint32_t at = 0;
    while (at < own.count && at < twin.count && own.steps[at].kind == twin.steps[at].kind &&
           own.steps[at].is_error == twin.steps[at].is_error &&
           own.steps[at].has_stored == twin.steps[at].has_stored &&
           own.steps[at].method_or_null == twin.steps[at].method_or_null) {
        at++;
    }
    if (at == STEPS_MAX || (at == own.count && at == twin.count)) {
        return NULL;
    }
    const char *here = at < own.count ? own.steps[at].sentence : "no further step follows";
    if (at > 0 && at < own.count && own.steps[at].kind == HOST_RECORD) {
        here = text_format(texts, "%s again", here);
    }
    if (at == twin.count) {
        return text_format(texts, "%s; without faults, it is done by then", here);
    }
    if (at < own.count && !own.steps[at].is_error && twin.steps[at].has_stored &&
        own.steps[at].kind == WIRE_ANSWERED && !own.steps[at].has_stored) {
        here = text_format(texts, "%s, which stores nothing", here);
    }
    const bool is_same_call = at < own.count && own.steps[at].is_error &&
                              !twin.steps[at].is_error &&
                              own.steps[at].method_or_null == twin.steps[at].method_or_null;
    return is_same_call
               ? text_format(texts, "%s; without faults, it succeeds", here)
               : text_format(texts, "%s; without faults, %s", here, twin.steps[at].sentence);
}

enum outcome {
    OUTCOME_OTHER = 0,
    OUTCOME_PASSES,
    OUTCOME_SAME_FINDING,
};

static enum outcome outcome_of(const struct experiment *experiment, const struct tape *tape)
{
    const struct run_request request = reproducer_tape_request(tape);
    if (interrupt_is_pending()) {
        return OUTCOME_OTHER;
    }
    if (reproducer_run_for_causes(experiment->reproducer, &request)->verdict == RUN_OK) {
        return OUTCOME_PASSES;
    }
    return causes_get(reproducer_causes(experiment->reproducer, &request), experiment->cause) !=
                   NULL
               ? OUTCOME_SAME_FINDING
               : OUTCOME_OTHER;
}

static bool is_needed(const struct experiment *experiment, uint32_t index)
{
    const struct tape *tape = experiment->tape;
    struct tape_entry entries[REMOVALS_MAX];
    struct tape rest = {entries, 0, REMOVALS_MAX, tape->identity};
    for (uint32_t i = 0; i < tape->count; i++) {
        if (i != index) {
            entries[rest.count++] = tape->entries[i];
        }
    }
    return outcome_of(experiment, &rest) == OUTCOME_PASSES;
}

const char *experiment_needs(const struct experiment *experiment)
{
    const struct tape *tape = experiment->tape;
    const char *list = "";
    uint32_t count = 0;
    if (tape->count > 1 && (!experiment->removes_each || tape->count > REMOVALS_MAX)) {
        return NULL;
    }
    for (uint32_t i = 0; i < tape->count; i++) {
        const struct tape_entry *entry = &tape->entries[i];
        if (tape->count == 1 || is_needed(experiment, i)) {
            list = text_format(
                experiment->texts,
                "%s%s%s",
                list,
                count++ == 0 ? "" : "; ",
                catalogue_outcome_words(choice_site_by_key(catalogue_registry(), entry->key),
                                        entry->value));
        }
    }
    return count == 0 ? NULL
                      : text_format(experiment->texts,
                                    "%s (the run passes without %s)",
                                    list,
                                    count == 1 ? "that" : "any one of these");
}

bool experiment_run_twin(const struct experiment *experiment, struct report_summary *summary)
{
    const struct tape empty = {experiment->tape->entries, 0, 0, experiment->tape->identity};
    const enum outcome twin =
        experiment->tape->count == 0 ? OUTCOME_SAME_FINDING : outcome_of(experiment, &empty);
    if (twin == OUTCOME_SAME_FINDING) {
        summary->needs = "no fault, only this input and these settings";
    } else if (twin == OUTCOME_PASSES) {
        const struct traced_run run = reproducer_traced(experiment->reproducer, experiment->texts);
        summary->parting = parting_of(
            experiment->texts, experiment->path, experiment_path(&run, experiment->path.record));
    }
    return twin == OUTCOME_PASSES;
}
