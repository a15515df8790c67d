/* The input of a worker, with a toy that is both the source and the worker.
 * link: sim/core/engine/toy_testkit sim/core/engine/group_testkit
 */
#include "sim/core/engine/feed.h"

#include "sim/core/engine/feed_plan.h"
#include "sim/core/engine/group_testkit.h"
#include "sim/core/ledger/oracle_set.h"
#include "sinks/base/test.h"
#include "sinks/effects.h"

#include <string.h>

#define RECORDS 6u

enum habit {
    STORES_FIRST = 0,
    ACKNOWLEDGES_FIRST,
    NEVER_ACKNOWLEDGES,
    ONLY_READS,
    READS_NOTHING,
    HANGS_ONCE, /* in its first attempt */
    WAITS_FOR_FIVE,
};

struct toy_source {
    struct world *world;
    enum habit habit;
    uint32_t count;
    bool holds[RECORDS + 1];
};

/* NOLINTBEGIN(cppcoreguidelines-avoid-non-const-global-variables): too large for the stack */
static struct toy toy;
static struct toy_group group;
static struct toy_source source;
/* NOLINTEND(cppcoreguidelines-avoid-non-const-global-variables) */

struct toy_worker {
    const struct sink_env *env;
    uint8_t steps[RECORDS + 1]; /* taken with each record; one every second */
};

static void produce(void *context, record_id id, const struct sink_record *record)
{
    (void)context;
    (void)record;
    source.holds[id] = true;
    source.count++;
}

static void take_step(struct toy_worker *worker, record_id id)
{
    static const char *const plans[] = {"rsa", "ras", "rs", "r", "", "rsa", "rsa"};
    const char step = plans[source.habit][worker->steps[id]];
    const struct feed_reader reader = feed_reader_of(worker->env);
    if ((source.habit == HANGS_ONCE && reader.attempt == 1) ||
        (source.habit == WAITS_FOR_FIVE && source.count < 5)) {
        return;
    }
    if (step == 'r' && source.holds[id]) {
        feed_deliver(feed_of(source.world), reader, id);
    } else if (step == 's') {
        (void)feed_draw_write_delay(worker->env, false);
        (void)feed_draw_freeze(worker->env);
        group_note_dead_letter(worker->env, id);
    } else if (step == 'a') {
        (void)feed_draw_lost_response(worker->env);
        source.holds[id] = false;
        feed_release(feed_of(source.world), reader, id, FEED_ACKNOWLEDGED);
    } else {
        return;
    }
    worker->steps[id]++;
    source.world->dirty = true;
}

static void take_event(void *state,
                       const struct sink_now *now,
                       const struct sink_event *event,
                       struct sink_effects *effects)
{
    (void)now;
    if (event->kind == SINK_EVENT_CLOSE) {
        effects_simple(effects, SINK_EFFECT_CLOSED);
        return;
    }
    if (event->kind == SINK_EVENT_OPEN) {
        (void)feed_attach(feed_of(source.world),
                          &(struct feed_source){.kind = FEED_PUSH, .produce = produce});
        effects_simple(effects, SINK_EFFECT_OPENED);
    }
    for (record_id id = 1; id <= RECORDS; id++) {
        take_step(state, id);
    }
    effects_timer(effects, SECONDS(1), SECONDS(1));
}

static enum err start(void *state, const struct sink_env *env)
{
    *(struct toy_worker *)state = (struct toy_worker){.env = env};
    return ERR_OK;
}

static uint64_t digest_of(const void *state)
{
    return ((const struct toy_worker *)state)->steps[1];
}

static void stop(void *state)
{
    (void)state;
}

static void see_world(void *context, struct world *world)
{
    (void)context;
    source.world = world;
}

/* With a site, its outcome 1 is taken at the nth draw. Returns the number of findings. */
static uint32_t run(enum habit habit, uint32_t site_or_zero, uint32_t nth)
{
    static const struct sink_half writer = {
        sizeof(struct toy_worker), start, take_event, digest_of, stop};
    static const struct sink_type sink = {.name = "toy-worker",
                                          .guarantee = SINK_AT_LEAST_ONCE,
                                          .service = &toy_service,
                                          .writer = &writer};
    toy_init(&toy, TOY_EAGER, RECORDS, 2);
    toy_use_group(&toy, &group);
    group.host.begin = see_world;
    source = (struct toy_source){.habit = habit};
    toy.config.job.sink = &sink;
    toy.config.job.subtasks = 1;
    toy.config.job.restart_delay = SECONDS(15); /* longer than its patience */
    toy.config.job.is_worker = true;
    toy.config.facts.is_worker = true;
    toy.config.facts.stall_bound = SECONDS(10);
    toy.config.oracles[0] = &oracle_at_least_once;
    toy.config.oracle_count = 1;
    toy.config.oracles_off = false;
    if (site_or_zero != 0) {
        (void)toy_pin(&toy,
                      (struct toy_pin){.site = toy_site(site_or_zero), .value = 1, .nth = nth});
    }
    toy_run(&toy);
    return toy.result.finding_count;
}

static enum feed_ending ending(void)
{
    return feed_outcome(feed_of(source.world)).ending;
}

static void a_worker_that_stores_first_survives_a_kill(void **state)
{
    (void)state;
    assert_int_equal(run(STORES_FIRST, ENGINE_SITE_WORKER_SIGNAL, 1), 0);
    assert_int_equal(toy.result.crashes, 1);
    assert_int_equal(ending(), FEED_ALL_RELEASED);
    assert_int_equal(run(STORES_FIRST, ENGINE_SITE_WORKER_EARLY_ACK, 0), 0);
    assert_int_equal(toy.result.crashes, 0);
}

static void an_early_acknowledgement_is_a_loss_only_with_a_kill(void **state)
{
    (void)state;
    assert_int_equal(run(ACKNOWLEDGES_FIRST, 0, 0), 0);
    assert_int_equal(run(ACKNOWLEDGES_FIRST, ENGINE_SITE_WORKER_EARLY_ACK, 0), 1);
    assert_int_equal(toy.result.findings[0].finding.class, FINDING_LOSS);
}

static void a_row_that_the_source_holds_is_not_lost(void **state)
{
    (void)state;
    assert_int_equal(run(NEVER_ACKNOWLEDGES, 0, 0), 0);
    assert_int_equal(ending(), FEED_LEFT_UNACKNOWLEDGED);
    assert_int_equal(run(ONLY_READS, 0, 0), 0);
    assert_int_equal(ending(), FEED_LEFT_WAITING);
    assert_int_equal(toy.result.end, RUN_END_COMPLETE);
}

static void a_worker_that_reads_nothing_after_a_restart_is_stuck(void **state)
{
    (void)state;
    assert_int_equal(run(READS_NOTHING, 0, 0), 0);
    assert_int_equal(toy.result.end, RUN_END_STUCK);
    assert_int_equal(toy_count(&toy, (struct journal_entry){.kind = HOST_JOB_STARTED}), 2);
}

/* Three of the six records are spare. */
static enum feed_ending run_with_spares(enum habit habit, struct feed_habits habits)
{
    (void)run(habit, 0, 0);
    const struct feed_plan plan = {.habits = habits, .grace = SECONDS(12)};
    const struct source_log *usual = toy.config.job.log;
    struct source_log log = *usual;
    log.spare_count = 3;
    log.plan_or_null = &plan;
    toy.config.job.log = &log;
    toy.config.facts.liveness_bound = HOURS(1);
    source = (struct toy_source){.habit = habit};
    toy_run(&toy);
    toy.config.job.log = usual;
    return ending();
}

static void spare_rows_come_only_to_a_worker_that_is_behind(void **state)
{
    (void)state;
    assert_int_equal(run_with_spares(STORES_FIRST, (struct feed_habits){0}), FEED_ALL_RELEASED);
    assert_int_equal(source.count, 3);
    assert_int_equal(run_with_spares(WAITS_FOR_FIVE, (struct feed_habits){0}), FEED_ALL_RELEASED);
    assert_int_equal(source.count, RECORDS);
}

static void only_a_probe_restarts_a_worker_that_hangs(void **state)
{
    (void)state;
    const struct feed_habits probed = {.has_probe = true};
    assert_int_equal(run_with_spares(HANGS_ONCE, (struct feed_habits){0}), FEED_STUCK);
    assert_int_equal(toy_count(&toy, (struct journal_entry){.kind = HOST_JOB_STARTED}), 1);
    assert_int_equal(run_with_spares(HANGS_ONCE, probed), FEED_ALL_RELEASED);
    assert_int_equal(run_with_spares(ONLY_READS, probed), FEED_STUCK);
}

static void every_outcome_for_workers_is_reached(void **state)
{
    (void)state;
    (void)run(ACKNOWLEDGES_FIRST, 0, 0);
    for (const struct choice_site *site = engine_sites; site < engine_sites + engine_site_count;
         site++) {
        const bool is_for_workers = strncmp(site->name, "worker.", strlen("worker.")) == 0;
        uint32_t missing = is_for_workers ? (1u << site->outcome_count) - 2 : 0;
        for (uint32_t seed = 0; seed < 5000 && missing != 0; seed++) {
            source = (struct toy_source){.habit = ACKNOWLEDGES_FIRST};
            toy_run_seed(&toy, seed);
            for (uint32_t i = 0; i < toy.result.tape.count; i++) {
                const struct tape_entry *entry = &toy.result.tape.entries[i];
                missing &= entry->key == site->key ? ~(1u << entry->value) : UINT32_MAX;
            }
        }
        if (missing != 0) {
            fail_msg("%s: the outcomes of the mask %#x were never drawn", site->name, missing);
        }
    }
}

TEST_MAIN(feed,
          TEST(spare_rows_come_only_to_a_worker_that_is_behind),
          TEST(only_a_probe_restarts_a_worker_that_hangs),
          TEST(every_outcome_for_workers_is_reached),
          TEST(a_worker_that_stores_first_survives_a_kill),
          TEST(an_early_acknowledgement_is_a_loss_only_with_a_kill),
          TEST(a_row_that_the_source_holds_is_not_lost),
          TEST(a_worker_that_reads_nothing_after_a_restart_is_stuck))
