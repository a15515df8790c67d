/* Passes over the recipe alternate with shrinking the tape. A simpler recipe is kept if the current
 * tape still fails under it or, since a change can move the draws that a tape names, if one of a few
 * seeds does. The search runs in a worker, whose best result so far survives a crash of the sink. */
#include "sim/check/findings/minimize.h"

#include "scenarios/read/contracts/descriptor.h"
#include "sim/check/findings/awkward.h"
#include "sim/check/generator/rule_terms.h"
#include "sim/check/stages/probe.h"
#include "sim/os/interrupt.h"
#include "sim/os/progress.h"
#include "sim/os/workers.h"
#include "sim/sweep/exploration/focus.h"
#include "sim/sweep/exploration/shrinking.h"
#include "sim/sweep/time_budget.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define PASSES_MAX     4u
#define GROUP_SIZE_MAX 16u
#define GROUP_DIVISOR  4u
#define TAPE_ATTEMPTS  400u
#define ENTRIES_MAX    65536u
/* The effort is counted in events, not time, so that the result is the same on every machine. */
#define EVENTS_MAX            3000000u
#define EVENTS_PER_FORK       5000u
#define EVENTS_PER_HOSTED_RUN 15000u
#define LARGE_RUN_EVENTS      500u
#define SMALL_LOOP_CHOICES    2u
#define SMALL_LOOP_FAILURES   10u
/* Events say little about the cost of a hosted run, so that search also has a limit of real time. */
#define HOSTED_MS_DEFAULT 45000u /* for all findings */
#define HOSTED_MS_MIN     15000u /* for each */

/* In memory shared with the worker. */
struct best {
    bool is_reproduced;
    bool is_cut_short;
    uint32_t deviations_found;
    uint64_t dropped;
    char value[AWKWARD_NAME_SIZE];
    struct summary_finding finding;
    struct tape tape;
    struct tape_entry entries[ENTRIES_MAX];
    struct pick recipe[];
};

struct search {
    struct generator *generator;
    struct best *best;
    struct probe *probe_or_null; /* that found it */
    struct culprit culprit;
    struct reproducer *reproducer;
    struct scenario *scenario; /* of the best recipe */
    struct progress progress;
    uint64_t runs;
    uint64_t events;
    uint32_t sharers;     /* findings that share the time */
    uint64_t best_events; /* of one run of the best */
    uint64_t deadline_ms; /* on wall_milliseconds; 0: none */
    bool is_impatient;    /* see run_config */
};

static bool ends_process(const struct search *search)
{
    return search->culprit.oracle == SUMMARY_ORACLE_CRASH ||
           search->culprit.oracle == SUMMARY_ORACLE_HANG;
}

static const struct engine_descriptor *engine_of(const struct search *search)
{
    return engine_descriptor_of(search->generator->settings.sink);
}

/* UINT64_MAX: no limit. */
static uint64_t own_limit_ms(const struct search *search)
{
    const struct options *options = search->generator->session->options;
    if (options->given[OPTION_SHRINK_FOR]) {
        return (uint64_t)options->shrink_for / NANOS_PER_MS;
    }
    const uint64_t of_duration = options->duration / NANOS_PER_MS / TIME_BUDGET_RESERVE;
    if (engine_of(search)->is_hosted && options->duration > 0 && of_duration < HOSTED_MS_DEFAULT) {
        return of_duration / search->sharers;
    }
    const uint64_t share = HOSTED_MS_DEFAULT / search->sharers;
    return !engine_of(search)->is_hosted ? UINT64_MAX
           : share > HOSTED_MS_MIN       ? share
                                         : HOSTED_MS_MIN;
}

static uint64_t limit_ms(const struct search *search)
{
    const uint64_t left = time_budget_ms_until(search->generator->session->options->deadline_ms);
    const uint64_t own = own_limit_ms(search);
    return left != UINT64_MAX && left / search->sharers < own ? left / search->sharers : own;
}

static bool is_late(const struct search *search)
{
    return search->deadline_ms != 0 && wall_milliseconds() >= search->deadline_ms;
}

static bool has_budget(const struct search *search)
{
    return search->events < EVENTS_MAX && !is_late(search) && !interrupt_is_pending();
}

static void keep_finding(struct search *search, const struct run_request *request)
{
    if (search->culprit.cause_or_null != NULL) {
        const struct causes *causes = reproducer_causes(search->reproducer, request);
        search->best->finding = summary_finding_of(
            search->best->finding.seed,
            causes_get_triggered(
                causes, search->culprit.cause_or_null, search->culprit.trigger_digest));
        return;
    }
    const struct result *result = reproducer_result(search->reproducer);
    struct summary *summary = memory_take(sizeof *summary);
    (void)summary_add(summary, search->best->finding.seed, result);
    for (uint32_t i = 0; i < summary->finding_count; i++) {
        if (summary->findings[i].oracle == search->culprit.oracle) {
            search->best->finding = summary->findings[i];
        }
    }
    free(summary);
}

/* Make a run, and keep its tape if it fails in the same way. */
static bool fails(struct search *search, struct run_request request)
{
    const nanos hang_after = search->generator->session->options->hang_after;
    const bool shows = reproducer_shows(search->reproducer, &request, &search->culprit, hang_after);
    const uint64_t events = ends_process(search)
                                ? EVENTS_PER_FORK
                                : reproducer_result(search->reproducer)->events +
                                      (engine_of(search)->is_hosted ? EVENTS_PER_HOSTED_RUN : 0);
    const struct tape recorded = reproducer_recorded(search->reproducer);
    struct best *best = search->best;
    search->events += events;
    progress_show(&search->progress, ++search->runs);
    if (!shows || recorded.count > ENTRIES_MAX) {
        return false;
    }
    search->best_events = events;
    best->tape = (struct tape){best->entries, recorded.count, ENTRIES_MAX, recorded.identity};
    for (uint32_t i = 0; i < recorded.count; i++) {
        best->entries[i] = recorded.entries[i];
    }
    if (!ends_process(search)) {
        keep_finding(search, &request);
    }
    return true;
}

static void shrink_tape(struct search *search)
{
    const uint64_t affordable = EVENTS_MAX / PASSES_MAX / (search->best_events + 1) + 1;
    const struct shrinking_limits limits = {
        .attempts = affordable < TAPE_ATTEMPTS ? (uint32_t)affordable : TAPE_ATTEMPTS,
        .deadline_ms = search->deadline_ms,
        .hang_after = search->generator->session->options->hang_after,
    };
    if (is_late(search)) {
        return;
    }
    struct shrinking *shrinking = memory_take(sizeof *shrinking);
    reproducer_use(search->reproducer, search->scenario);
    shrinking_run(shrinking, search->reproducer, &search->best->tape, &search->culprit, &limits);
    search->events +=
        engine_of(search)->is_hosted ? shrinking->result.attempts * search->best_events : 0;
    search->runs += shrinking->result.attempts;
    (void)fails(search, reproducer_tape_request(&shrinking->result.tape));
    shrinking_free(shrinking);
    free(shrinking);
}

static void shrink_from_cause(struct search *search)
{
    struct text_pool texts = {0};
    struct tape tape = search->best->tape;
    reproducer_use(search->reproducer, search->scenario);
    if (search->culprit.cause_or_null != NULL && tape.count > 1 &&
        focus_tape(&texts, search->reproducer, &search->culprit, &tape)) {
        (void)fails(search, reproducer_tape_request(&tape));
    }
    text_pool_fini(&texts);
}

static bool fails_under(struct search *search, const struct scenario *scenario, uint32_t seeds)
{
    reproducer_use(search->reproducer, scenario);
    bool found = fails(search, reproducer_tape_request(&search->best->tape));
    if (search->best->tape.count == 0) {
        return found; /* it needs no fault, so a failure under fresh faults may be another bug */
    }
    for (uint32_t i = 0; i < seeds && !found && has_budget(search); i++) {
        found = fails(search, reproducer_seed_request(scenario, search->best->finding.seed + i));
    }
    return found;
}

static bool try_recipe(struct search *search, const struct pick *recipe, uint32_t seeds)
{
    struct scenario_fault fault;
    struct scenario *scenario = generator_build(search->generator, recipe, &fault);
    if (scenario == NULL) {
        return false;
    }
    scenario->config.is_impatient = search->is_impatient;
    if (!bytes_equal(scenario->json, search->scenario->json) &&
        !fails_under(search, scenario, seeds)) {
        scenario_destroy(scenario);
        return false;
    }
    scenario_destroy(search->scenario);
    search->scenario = scenario;
    memcpy(search->best->recipe, recipe, generator_recipe_size(search->generator));
    return true;
}

static struct pick *copy_recipe(const struct search *search)
{
    const size_t size = generator_recipe_size(search->generator);
    return memcpy(memory_take(size), search->best->recipe, size);
}

static bool try_pick(struct search *search, uint32_t index, struct pick pick, uint32_t seeds)
{
    struct pick *recipe = copy_recipe(search);
    recipe[index] = pick;
    const bool is_kept = try_recipe(search, recipe, seeds);
    free(recipe);
    return is_kept;
}

/* Most picks do not matter to a failure, so one run can reset several. */
static void reset_in_groups(struct search *search, uint32_t group_size)
{
    const uint32_t count = search->generator->rules.pick_count;
    for (uint32_t at = 0; at < count && has_budget(search);) {
        struct pick *recipe = copy_recipe(search);
        for (uint32_t reset = 0; at < count && reset < group_size; at++) {
            reset += recipe[at].alternative > 0 || recipe[at].steps > 0 ? 1 : 0;
            recipe[at] = (struct pick){0};
        }
        (void)try_recipe(search, recipe, 0);
        free(recipe);
    }
}

/* Try the earlier alternatives, then bisect within a range. True if the pick became simpler. */
static bool simplify_pick(struct search *search, uint32_t index, uint32_t seeds)
{
    const struct pick *pick = &search->best->recipe[index];
    const struct pick before = *pick;
    for (uint32_t earlier = 0; earlier < pick->alternative && !is_late(search); earlier++) {
        const uint64_t steps = ruleset_step_count(&search->generator->rules, index, earlier);
        (void)try_pick(search, index, (struct pick){earlier, steps}, seeds);
    }
    for (uint64_t low = 0; low < pick->steps && has_budget(search);) {
        const uint64_t steps = low == 0 ? 0 : low + (pick->steps - low) / 2;
        if (!try_pick(search, index, (struct pick){pick->alternative, steps}, seeds)) {
            low = steps + 1 + steps / 8; /* large numbers need not be exact */
        }
    }
    return pick->alternative != before.alternative || pick->steps != before.steps;
}

/* The tape shows the faults, and budgets and lists of names only say how a run is judged. */
bool minimize_is_telling(const struct setting *setting)
{
    return setting->place != SETTING_VARIABLE && setting->type != FIELD_TYPE_NAMES &&
           strncmp(setting->path, "engine.zombie", strlen("engine.zombie")) != 0 &&
           strcmp(setting->path, "faults.error_is_own") != 0 &&
           strncmp(setting->path, "budgets.", strlen("budgets.")) != 0 &&
           strncmp(setting->path, "faults.cap", strlen("faults.cap")) != 0;
}

/* Drop the preferred settings of a probe that the tape fails without. */
static void drop_preferences(struct search *search)
{
    struct tuning *tuning = &search->generator->rules.tuning;
    struct pick *recipe = copy_recipe(search);
    for (uint32_t i = 0; i < tuning->count && has_budget(search); i++) {
        tuning->dropped |= UINT64_C(1) << i;
        const struct setting *setting =
            &search->generator->settings.items[tuning->changes[i].setting];
        const bool matters = setting->place == SETTING_VARIABLE || minimize_is_telling(setting);
        if (!tuning->changes[i].is_forced && matters && try_recipe(search, recipe, 0)) {
            search->best->dropped = tuning->dropped;
        }
        tuning->dropped = search->best->dropped;
    }
    free(recipe);
}

/* Go back to the run in which the finding was seen, and make it. */
static bool fails_as_found(struct search *search)
{
    struct best *best = search->best;
    struct tape tape = {0};
    if (search->scenario != NULL) {
        scenario_destroy(search->scenario);
    }
    if (search->probe_or_null == NULL) {
        search->scenario = generator_derive(search->generator, best->finding.seed, best->recipe);
    } else {
        struct scenario_fault fault;
        probe_enter(search->generator, search->probe_or_null, best->recipe);
        best->dropped = 0;
        tape = probe_tape(search->probe_or_null);
        search->scenario = generator_build(search->generator, best->recipe, &fault);
        CHECK(search->scenario != NULL);
    }
    search->scenario->config.is_impatient = search->is_impatient;
    reproducer_use(search->reproducer, search->scenario);
    /* A seeded probe that took its process with it has left no tape. */
    const bool has_tape = search->probe_or_null != NULL && !search->probe_or_null->is_seeded;
    const uint64_t seed = search->probe_or_null == NULL ? best->finding.seed : tape.identity;
    bool does = false;
    for (uint32_t left = reproducer_tries(search->scenario); left > 0 && !does; left--) {
        does = fails(search,
                     !has_tape ? reproducer_seed_request(search->scenario, seed)
                               : reproducer_tape_request(&tape));
    }
    return does;
}

static void shrink_setting(struct search *search, const char *path)
{
    const struct ruleset *rules = &search->generator->rules;
    for (uint32_t i = 0; i < rules->pick_count && has_budget(search) &&
                         search->best_events > EVENTS_PER_HOSTED_RUN + LARGE_RUN_EVENTS;
         i++) {
        if (rules->draws[i]->setting == settings_find(rules->settings, path)) {
            (void)simplify_pick(search, i, 0);
        }
    }
}

/* Each later try is cheaper with fewer subtasks and rows. A subtask often has a client of its own. */
static void shrink_size(struct search *search)
{
    shrink_setting(search, "engine.subtasks");
    shrink_setting(search, "workload.records");
}

static void simplify(struct search *search)
{
    const uint32_t seeds = engine_of(search)->shrinking_seeds;
    const uint32_t count = search->generator->rules.pick_count;
    /* A sink in C runs so fast that the plain search needs no help. */
    if (engine_of(search)->is_hosted) {
        shrink_size(search);
        const uint32_t choices = search->best->tape.count;
        shrink_from_cause(search);
        /* Faults that have moved to the first requests need fewer rows. */
        if (search->best->tape.count < choices) {
            shrink_size(search);
        }
    }
    shrink_tape(search);
    drop_preferences(search);
    for (uint32_t size = engine_of(search)->is_hosted ? GROUP_SIZE_MAX : 0; size > 1;
         size /= GROUP_DIVISOR) {
        reset_in_groups(search, size);
    }
    /* A pass ends at the last pick that the one before it simplified, unless it simplifies one itself. */
    for (uint32_t pass = 0, end = count; pass < PASSES_MAX && end > 0; pass++) {
        uint32_t next_end = 0;
        for (uint32_t i = 0; i < (next_end > 0 ? count : end) && has_budget(search); i++) {
            next_end = simplify_pick(search, i, pass == 0 ? 0 : seeds) ? i + 1 : next_end;
        }
        const uint32_t choices = search->best->tape.count;
        if (pass == 0 || next_end > 0) {
            shrink_tape(search);
        }
        end = pass == 0 || search->best->tape.count < choices ? count : next_end;
    }
}

/* A livelock takes a run's whole budget to prove, so the search goes by its first signs. What it finds
 * is then proved, or else the failure is reported as it was found. */
static void simplify_livelock(struct search *search)
{
    struct best *best = search->best;
    search->is_impatient = true;
    search->events = 0;
    if (fails_as_found(search)) {
        simplify(search);
    }
    search->is_impatient = false;
    search->scenario->config.is_impatient = false;
    reproducer_use(search->reproducer, search->scenario);
    if (!fails(search, reproducer_tape_request(&best->tape))) {
        best->is_reproduced = fails_as_found(search);
    }
}

/* The job of a cell is small already, and each try at a restart loop costs as much as twenty runs. */
static bool is_small_loop(const struct search *search)
{
    const struct world *world = reproducer_world(search->reproducer);
    return engine_of(search)->is_hosted && search->probe_or_null != NULL &&
           search->probe_or_null->seed == 0 && world != NULL && search->best->tape.count > 0 &&
           search->best->tape.count <= SMALL_LOOP_CHOICES &&
           world->kind_counts[HOST_HALF_FAILED] >= SMALL_LOOP_FAILURES;
}

static void *start(void *context)
{
    const struct search *search = context;
    return reproducer_create(search->generator->simplest);
}

static bool work(void *context, void *state, void *slot, uint64_t item)
{
    (void)slot;
    (void)item;
    struct search *search = context;
    struct best *best = search->best;
    search->reproducer = state;
    progress_start(&search->progress, "shrinking a failure", 0);
    best->is_reproduced = fails_as_found(search);
    best->deviations_found = best->tape.count;
    const uint64_t limit = limit_ms(search);
    /* A question needs no diagnosis, so the small job of a probe is simple enough. */
    const bool is_small_question =
        search->culprit.oracle == SUMMARY_ORACLE_QUESTION && search->probe_or_null != NULL;
    const bool shrinks =
        best->is_reproduced && limit > 0 && !is_small_loop(search) && !is_small_question;
    search->deadline_ms = limit == UINT64_MAX ? 0 : wall_milliseconds() + limit;
    if (shrinks && !ends_process(search) && reproducer_result(search->reproducer)->is_livelocked) {
        simplify_livelock(search);
    } else if (shrinks && search->culprit.oracle != SUMMARY_ORACLE_HANG) {
        simplify(search);
    }
    if (shrinks && !ends_process(search)) {
        const struct awkward_failure failure = {
            search->generator, best->recipe, &best->tape, &search->culprit, search->reproducer};
        (void)snprintf(best->value, sizeof best->value, "%s", awkward_value_of(&failure));
    }
    progress_end(&search->progress);
    best->is_cut_short = shrinks && is_late(search);
    scenario_destroy(search->scenario);
    probe_leave(search->generator);
    return true;
}

static bool lost(void *context, void *slot, uint64_t item, enum workers_loss loss, int detail)
{
    (void)context;
    (void)slot;
    (void)item;
    (void)loss;
    (void)detail;
    return true;
}

static void take(void *context, const void *slot)
{
    (void)context;
    (void)slot;
}

/* A pool with this callback ends at an interrupt. */
static bool go_on(void *context)
{
    (void)context;
    return true;
}

static void *copy(struct text_pool *texts, const void *source, size_t size)
{
    return memcpy(text_memory(texts, size + 1, 1), source, size);
}

static bool search_in_worker(struct search *search)
{
    const struct session *session = search->generator->session;
    const struct workers_options pool = {
        .jobs = 1,
        .slot_size = 1,
        .hang_after = nanos_add(session->options->hang_after, MINUTES(2)),
        .count = 1,
        .chunk = 1,
        .context = search,
        .start = start,
        .work = work,
        .lost = lost,
        .take = take,
        .go_on = session->hosted_or_null != NULL ? go_on : NULL,
    };
    uint64_t done = 0;
    return workers_run(&pool, &done) == ERR_OK;
}

static enum status
take_best(struct generator *generator, const struct best *best, struct minimal *minimal)
{
    struct session *session = generator->session;
    if (!best->is_reproduced &&
        (interrupt_is_overdue() || best->finding.oracle == SUMMARY_ORACLE_QUESTION)) {
        return STATUS_NONDETERMINISM; /* its run was cut short, or it is asked without one */
    }
    if (!best->is_reproduced) {
        complain("seed %" PRIu64 " violated %s once but not when it was run again: %s",
                 best->finding.seed,
                 summary_oracle_name(best->finding.oracle),
                 best->finding.message);
        return STATUS_NONDETERMINISM;
    }
    *minimal = (struct minimal){
        .recipe = copy(&session->texts, best->recipe, generator_recipe_size(generator)),
        .dropped = best->dropped,
        .value = text_format(&session->texts, "%s", best->value),
        .tape = best->tape,
        .finding = best->finding,
        .is_cut_short = best->is_cut_short,
        .deviations_found = best->deviations_found,
    };
    minimal->tape.entries =
        copy(&session->texts, best->entries, best->tape.count * sizeof *best->entries);
    minimal->tape.capacity = best->tape.count;
    return STATUS_OK;
}

static size_t best_size(const struct generator *generator)
{
    return sizeof(struct best) + generator_recipe_size(generator);
}

static struct search search_for(struct check *check,
                                const struct summary_finding *finding,
                                uint32_t count,
                                struct best *best)
{
    best->finding = *finding;
    return (struct search){
        .generator = check->generator,
        .best = best,
        .probe_or_null = stages_witness(&check->stages, finding),
        .sharers = count,
        .culprit = {.oracle = finding->oracle,
                    .subject_kind = finding->subject_kind,
                    .subject = CULPRIT_ANY_RECORD,
                    .cause_or_null = finding->cause[0] != '\0' ? finding->cause : NULL,
                    .trigger_digest = finding->trigger_digest},
    };
}

void minimize_reserve(struct check *check)
{
    if (engine_descriptor_of(check->generator->settings.sink)->is_hosted) {
        check->shrunk_or_null = workers_memory(SUMMARY_FINDING_MAX * best_size(check->generator));
    }
}

void minimize_release(struct check *check)
{
    if (check->shrunk_or_null != NULL) {
        workers_memory_free(check->shrunk_or_null,
                            SUMMARY_FINDING_MAX * best_size(check->generator));
        check->shrunk_or_null = NULL;
    }
}

static struct best *early_best(const struct check *check, uint32_t index)
{
    CHECK(index < SUMMARY_FINDING_MAX);
    return (void *)((uint8_t *)check->shrunk_or_null + index * best_size(check->generator));
}

void minimize_early(struct check *check,
                    const struct summary_finding *finding,
                    uint32_t index,
                    uint32_t count)
{
    struct search search = search_for(check, finding, count, early_best(check, index));
    struct reproducer *reproducer = start(&search);
    if (reproducer != NULL) {
        (void)work(&search, reproducer, NULL, 0);
        reproducer_destroy(reproducer);
    }
}

enum status minimize(struct check *check,
                     const struct summary_finding *finding,
                     uint32_t count,
                     struct minimal *minimal)
{
    struct generator *generator = check->generator;
    for (uint32_t i = 0; check->shrunk_or_null != NULL && i < SUMMARY_FINDING_MAX; i++) {
        const struct best *early = early_best(check, i);
        if (early->is_reproduced && early->finding.seed == finding->seed &&
            early->finding.oracle == finding->oracle &&
            strcmp(early->finding.cause, finding->cause) == 0) {
            return take_best(generator, early, minimal);
        }
    }
    struct best *best = workers_memory(best_size(generator));
    if (best == NULL) {
        complain("no memory to shrink with");
        return STATUS_INTERNAL;
    }
    struct search search = search_for(check, finding, count, best);
    enum status status = STATUS_INTERNAL;
    if (search_in_worker(&search)) {
        status = take_best(generator, best, minimal);
    } else {
        complain("no processes or memory to shrink with");
    }
    workers_memory_free(best, best_size(generator));
    return status;
}
