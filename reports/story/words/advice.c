#include "reports/story/words/advice.h"

#include "reports/story/cause/title.h"
#include "reports/story/journal/phrase.h"
#include "sim/core/engine/descriptor.h"
#include "sim/os/words.h"

#define X(constant, text, premises)                                                                \
    _Static_assert((premises) != 0, #constant " must declare what the journal has to show");
#include "reports/story/words/remedies.def"
#undef X

static const struct {
    const char *text;
    premise_set premises;
} remedies[REMEDY_COUNT] = {
    [REMEDY_NONE] = {"", 0},
#define X(constant, text, premises) [constant] = {(text), (premises)},
#include "reports/story/words/remedies.def"
#undef X
};

/* How to make a second write harmless, where the destination has no unique keys. */
static enum remedy against_repeats(const struct traced_run *run, const struct diagnosis *diagnosis)
{
    static const struct {
        const char *methods;
        enum remedy remedy;
    } ways[] = {
        {"InsertAll AppendRows", REMEDY_BIGQUERY_REPEATS},
        {"Publish", REMEDY_PUBSUB_REPEATS},
        {"CreateTask", REMEDY_NAMED_TASKS},
    };
    const struct port_method *method = trace_message(run, diagnosis->request)->method;
    const bool is_repeat = diagnosis->step == STEP_REPLAYED || diagnosis->step == STEP_RETRIED;
    for (size_t i = 0; is_repeat && method != NULL && i < ARRAY_COUNT(ways); i++) {
        if (words_contain(ways[i].methods, bytes_of_text(method->name))) {
            return ways[i].remedy;
        }
    }
    return diagnosis->remedy;
}

/* These are those of a sink, where that fits. */
static enum remedy remedy_of_job(enum step_kind step)
{
    if (step == STEP_COUNTED_TWICE || step == STEP_REPLAYED || step == STEP_EARLY) {
        return REMEDY_JOB_COMMITS;
    }
    return step == STEP_OFFSET_RESET                       ? REMEDY_JOB_START
           : step == STEP_WRONG_VALUE || step == STEP_HANG ? REMEDY_NONE
                                                           : step_types[step].of_sink;
}

static enum remedy remedy_of(const struct traced_run *run, const struct diagnosis *diagnosis)
{
    if (engine_descriptor_of_run(run->world)->keeps_state) {
        return remedy_of_job(diagnosis->step);
    }
    const bool is_worker = engine_descriptor_of_run(run->world)->fetches_input;

    const enum remedy own = is_worker ? against_repeats(run, diagnosis) : diagnosis->remedy;
    const enum step_kind step =
        title_is_released_after_write(diagnosis) ? diagnosis->candidates[0] : diagnosis->step;
    return own != REMEDY_OF_STEP                             ? own
           : title_is_of_function_without_retries(run, step) ? REMEDY_RETRY_FUNCTION
           : is_worker                                       ? step_types[step].of_worker
                                                             : step_types[step].of_sink;
}

struct advice advice_of(const struct traced_run *run, const struct diagnosis *diagnosis)
{
    const struct hazard_type *hazard = &hazard_types[diagnosis->hazard];
    const bool is_hazard = diagnosis->hazard != HAZARD_NONE;
    const enum remedy remedy = remedy_of(run, diagnosis);
    const struct premise_subject subject = diagnosis_subject(run, diagnosis);
    const struct premise_results found =
        premises_check(&subject, is_hazard ? hazard->premises : remedies[remedy].premises);
    if (!premises_support(found)) {
        return (struct advice){"", 0};
    }
    return (struct advice){is_hazard ? hazard->remedy : phrase_of_table(run, remedies[remedy].text),
                           found.confirmed};
}
