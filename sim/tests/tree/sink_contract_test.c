/* The lifecycle rules of sinks/sink.h, for every sink of the catalogue.
 *
 * Each sink runs its smallest shipped scenario in the real engine, behind a wrapper that disturbs
 * one step. The oracle "contract" then sees a missing CLOSED, a send after it, a second response to
 * a barrier or memory that was not freed.
 *
 * link: product
 */
#include "scenarios/read/load/scenario.h"
#include "scenarios/read/services/catalogue.h"
#include "sim/run/reproducer.h"
#include "sim/sweep/scenario_names.h"
#include "sinks/base/test.h"
#include "sinks/effects.h"

#include <inttypes.h>

#define POSITION_MAX 80u

enum disturbance {
    DISTURB_NONE = 0,
    DISTURB_TASK_FAILS,        /* after the n-th step, so that CLOSE comes next */
    DISTURB_ALLOCATION,        /* the n-th one fails */
    DISTURB_ONE_SEND_PER_STEP, /* under seed n */
    DISTURB_CLOSED_IS_LOST,    /* the negative control */
};

struct wrapper {
    const struct sink_type *real;
    enum disturbance disturbance;
    uint32_t position;
    uint32_t steps;
};

/* A step function has no context of its own. */
static struct wrapper
    wrapper; /* NOLINT(cppcoreguidelines-avoid-non-const-global-variables): see above */

static bool has_ended(const struct sink_effects *effects)
{
    for (uint32_t i = 0; i < effects->count; i++) {
        if (effects->items[i].kind == SINK_EFFECT_CLOSED ||
            effects->items[i].kind == SINK_EFFECT_FAIL) {
            return true;
        }
    }
    return false;
}

static void step(const struct sink_half *real,
                 void *state,
                 const struct sink_now *now,
                 const struct sink_event *event,
                 struct sink_effects *effects)
{
    if (wrapper.disturbance == DISTURB_ONE_SEND_PER_STEP && effects->send_room > 1) {
        effects->send_room = 1;
    }
    real->step(state, now, event, effects);
    const uint64_t digest = real->digest(state);
    assert_int_equal(real->digest(state), digest);
    wrapper.steps++;
    if (wrapper.disturbance == DISTURB_TASK_FAILS && wrapper.steps == wrapper.position &&
        !has_ended(effects)) {
        effects_fail(effects, SINK_REASON_SERVICE, NULL, BYTES_LITERAL("the task failed"));
    }
    if (wrapper.disturbance == DISTURB_CLOSED_IS_LOST && has_ended(effects)) {
        effects->count = 0;
    }
}

static void step_writer(void *state,
                        const struct sink_now *now,
                        const struct sink_event *event,
                        struct sink_effects *effects)
{
    step(wrapper.real->writer, state, now, event, effects);
}

static void step_committer(void *state,
                           const struct sink_now *now,
                           const struct sink_event *event,
                           struct sink_effects *effects)
{
    step(wrapper.real->committer_or_null, state, now, event, effects);
}

static const struct result *
run(struct reproducer *reproducer, enum disturbance disturbance, uint32_t position)
{
    const struct tape fault_free = {0};
    struct run_request request = reproducer_tape_request(&fault_free);
    if (disturbance == DISTURB_ONE_SEND_PER_STEP) {
        request.choice = (struct choice_options){.mode = CHOICE_SEEDED, .seed = position};
    }
    request.allocation_fails_at = disturbance == DISTURB_ALLOCATION ? position : 0;
    wrapper =
        (struct wrapper){.real = wrapper.real, .disturbance = disturbance, .position = position};
    (void)reproducer_run(reproducer, &request);
    return reproducer_result(reproducer);
}

static uint32_t count_violations(struct scenario *scenario)
{
    struct run_config *config = &scenario->config;
    wrapper.real = config->job.sink;
    struct sink_type type = *wrapper.real;
    struct sink_half writer = *type.writer;
    struct sink_half committer = {0};
    writer.step = step_writer;
    type.writer = &writer;
    if (type.committer_or_null != NULL) {
        committer = *type.committer_or_null;
        committer.step = step_committer;
        type.committer_or_null = &committer;
    }
    config->job.sink = &type;
    config->oracles[0] = oracle_by_name(BYTES_LITERAL("contract"));
    config->oracle_count = 1;
    struct reproducer *reproducer = reproducer_create_alone(scenario);
    uint32_t violations = 0;
    for (enum disturbance kind = DISTURB_TASK_FAILS; kind < DISTURB_CLOSED_IS_LOST; kind++) {
        for (uint32_t position = 1; position <= POSITION_MAX; position++) {
            const struct result *result = run(reproducer, kind, position);
            if (result->finding_count > 0) {
                print_error("%s, disturbance %d at %" PRIu32 ": %s\n",
                            scenario->name,
                            (int)kind,
                            position,
                            result->findings[0].finding.message);
                violations++;
                break;
            }
        }
    }
    assert_int_equal(run(reproducer, DISTURB_CLOSED_IS_LOST, 0)->finding_count, 1);
    reproducer_destroy(reproducer);
    config->job.sink = wrapper.real;
    return violations;
}

/* Keep the smaller of two scenarios and destroy the other. */
static void keep_smaller(struct scenario **kept, struct scenario *candidate)
{
    if (*kept != NULL &&
        (*kept)->config.job.log->record_count <= candidate->config.job.log->record_count) {
        scenario_destroy(candidate);
        return;
    }
    if (*kept != NULL) {
        scenario_destroy(*kept);
    }
    *kept = candidate;
}

static void every_sink_keeps_the_contract_when_disturbed(void **state)
{
    (void)state;
    struct text_pool texts = {0};
    const char *const *names = NULL;
    size_t count = 0;
    struct scenario **smallest =
        text_memory(&texts, catalogue_sink_count, sizeof(struct scenario *));
    assert_int_equal(scenario_names(&texts, &names, &count), STATUS_OK);
    for (size_t i = 0; i < count; i++) {
        struct scenario *scenario = NULL;
        struct scenario_fault fault;
        assert_int_equal(
            scenario_load(
                names[i], &(struct scenario_options){.name = names[i]}, &scenario, &fault),
            ERR_OK);
        size_t sink = 0;
        while (catalogue_sinks[sink] != scenario->config.job.sink) {
            sink++;
        }
        if (scenario->expectation == EXPECT_REFUSED || scenario->config.job.log->record_count < 3) {
            scenario_destroy(scenario);
        } else {
            keep_smaller(&smallest[sink], scenario);
        }
    }
    uint32_t violations = 0;
    for (size_t sink = 0; sink < catalogue_sink_count; sink++) {
        if (smallest[sink] == NULL) {
            print_error("%s has no shipped scenario\n", catalogue_sinks[sink]->name);
            violations++;
        } else {
            violations += count_violations(smallest[sink]);
            scenario_destroy(smallest[sink]);
        }
    }
    text_pool_fini(&texts);
    assert_int_equal(violations, 0);
}

TEST_MAIN(sink_contract, TEST(every_sink_keeps_the_contract_when_disturbed))
