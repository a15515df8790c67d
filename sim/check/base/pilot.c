#include "sim/check/base/pilot.h"

#include "reports/story/journal/trace_text.h"
#include "scenarios/read/contracts/descriptor.h"
#include "sim/check/trial_run/optional_field.h"
#include "sim/check/trial_run/trial_run.h"
#include "sim/os/escape.h"
#include "sim/os/interrupt.h"

#include <inttypes.h>
#include <stdlib.h>

#define SEEDS_HOSTED 32u
#define SEEDS_IN_C   256u
#define SEEDS_PLAIN  100u
#define SEEDS_SHARE  4u /* of the default budget, at most */

uint32_t pilot_size(const struct generator *generator)
{
    const struct engine_descriptor *engine = engine_descriptor_of(generator->settings.sink);
    const uint32_t share = engine->has_virtual_time ? engine->seeds_default / SEEDS_SHARE : 0;
    const uint32_t most = engine->is_hosted ? SEEDS_HOSTED : SEEDS_IN_C;
    return share < most ? share : most;
}

uint32_t pilot_plain_seeds(const struct generator *generator)
{
    const uint32_t budget = engine_descriptor_of(generator->settings.sink)->seeds_default;
    return budget < SEEDS_PLAIN ? budget : SEEDS_PLAIN;
}

static bool is_accepted(const struct accepted *accepted, const struct causes *causes)
{
    bool is = causes->count > 0 && causes->count < CAUSES_MAX;
    for (const struct cause *at = causes->list; at < causes->list + causes->count; at++) {
        const struct cause_key key = {at->id, at->triggers.text};
        is &= accepted_match(accepted, key, causes->delay) < accepted->count;
    }
    return is;
}

void pilot_continue(struct generator *generator,
                    const struct accepted *accepted_or_null,
                    uint32_t last,
                    json_t *digests)
{
    struct hosted *hosted = generator->session->hosted_or_null;
    struct reproducer *reproducer = reproducer_create(generator->simplest);
    CHECK(reproducer != NULL);
    bool has_hung = false;
    for (uint64_t seed = json_array_size(digests) + 1;
         seed <= last && !has_hung && !interrupt_is_pending();
         seed++) {
        struct board *shared = hosted == NULL ? NULL : trial_run_begin(hosted);
        reproducer_use(reproducer, optional_field_scenario_of(generator, seed));
        const struct run_request request =
            reproducer_seed_request(reproducer_scenario(reproducer), seed);
        int detail = 0;
        const enum reproducer_end end = reproducer_run_guarded(
            reproducer, &request, generator->session->options->hang_after, &detail);
        /* A host that has failed may have taken long to do so. */
        has_hung = end == REPRODUCER_HUNG || (hosted != NULL && !trial_run_end(hosted, shared));
        const struct result *result = reproducer_result(reproducer);
        const uint64_t digest = end == REPRODUCER_DONE ? result->digest : 0;
        int mark = PILOT_FAILED;
        if (end == REPRODUCER_DONE && !has_hung && result->verdict != RUN_LIMIT) {
            if (result->finding_count == 0) {
                mark = PILOT_PASSED;
            } else if (accepted_or_null != NULL && accepted_or_null->count > 0 &&
                       is_accepted(accepted_or_null, reproducer_causes(reproducer, &request))) {
                mark = PILOT_ACCEPTED;
            }
        }
        (void)json_array_append_new(digests, json_sprintf("%c%016" PRIx64, mark, digest));
    }
    generator_forget(generator);
    reproducer_destroy(reproducer);
}

json_t *pilot_trace(struct reproducer *reproducer, nanos hang_after)
{
    struct run_request request = reproducer_tape_request(&reproducer_scenario(reproducer)->tape);
    request.keep_trace = true;
    reproducer_keep_details(reproducer);
    int detail = 0;
    (void)reproducer_run_guarded(reproducer, &request, hang_after, &detail);
    const struct world *world = reproducer_world(reproducer);
    json_t *lines = json_array();
    for (uint32_t i = 0;
         world != NULL && journal_first(world->journal) == 0 && i < world->journal->count;
         i++) {
        struct text_pool texts = {0};
        const struct traced_run run = reproducer_traced(reproducer, &texts);
        char *line = escape_utf8_copy(trace_line(&run, i));
        (void)json_array_append_new(lines, json_string(line));
        free(line);
        text_pool_fini(&texts);
    }
    return lines;
}
