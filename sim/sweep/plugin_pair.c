#include "sim/sweep/plugin_pair.h"

#include "sim/core/engine/engine.h"
#include "sim/core/engine/upgrade.h"
#include "sim/os/complain.h"
#include "sim/os/workers.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

/* Shared with the workers. */
struct counts {
    atomic_uint upgraded;
    atomic_uint at_savepoint;
    atomic_uint state;
    atomic_uint committables;
    atomic_uint pending;
};

struct plugin_pair {
    struct sink_type type;    /* first, so that a job's sink leads here */
    struct plugin_pair *self; /* that sink is constant */
    struct sink_half writer;
    struct sink_half committer;
    const struct sink_type *new;
    struct plugin old;
    enum sides_course course;
    bool has_changed; /* in the present run */
    struct counts *counts;
};

/* The state of a half. The old side's options follow the side's own state. */
struct side_half {
    const struct sink_half *half;
    struct sink_env env;
    max_align_t state[];
};

static size_t aligned(size_t size)
{
    return (size + sizeof(max_align_t) - 1) / sizeof(max_align_t) * sizeof(max_align_t);
}

/* The old side gets a drawn value if it has the option and allows that value, and else its default. */
static struct sink_option_value old_value(const struct sink_type *new,
                                          const struct sink_option_value *drawn,
                                          const struct sink_option *old)
{
    for (uint32_t i = 0; i < new->option_count; i++) {
        const struct sink_option *option = &new->options[i];
        if (strcmp(option->key, old->key) == 0 && option->type == old->type && drawn[i].given &&
            (old->max == 0 || (drawn[i].number >= old->min && drawn[i].number <= old->max))) {
            return drawn[i];
        }
    }
    return (struct sink_option_value){
        old->fallback, bytes_of_text(old->fallback_text == NULL ? "" : old->fallback_text), false};
}

static void count_change(struct plugin_pair *pair, const struct sink_env *env)
{
    const bool has_changed = upgrade_count(env) > 0;
    if (has_changed && !pair->has_changed) {
        const struct upgrade_state state = upgrade_restored(env);
        pair->counts->upgraded++;
        pair->counts->at_savepoint += state.is_savepoint;
        pair->counts->state += state.has_pieces || state.has_committables;
        pair->counts->committables += state.has_committables;
        pair->counts->pending += state.has_pending;
    }
    pair->has_changed = has_changed;
}

static enum err init(struct side_half *side, const struct sink_env *env, bool is_writer)
{
    const struct job *job = half_of(env)->job;
    struct plugin_pair *pair = ((const struct plugin_pair *)job->config->sink)->self;
    upgrade_plan(job->world, 1);
    count_change(pair, env);
    /* A job that the engine does not upgrade, as in batch mode, is of no interest on the old side. */
    const bool is_old = pair->course == SIDES_OLD_TO_NEW ? upgrade_count(env) < job->upgrade.planned
                                                         : pair->course == SIDES_OLD_TO_OLD;
    const struct sink_type *type = is_old ? &pair->old.type : pair->new;
    side->half = is_writer ? type->writer : type->committer_or_null;
    side->env = *env;
    if (is_old) {
        struct sink_option_value *values =
            (void *)((char *)side->state + aligned(side->half->state_size));
        for (uint32_t i = 0; i < type->option_count; i++) {
            values[i] = old_value(pair->new, env->options, &type->options[i]);
        }
        side->env.options = values;
    }
    return side->half->init(side->state, &side->env);
}

static enum err init_writer(void *state, const struct sink_env *env)
{
    return init(state, env, true);
}

static enum err init_committer(void *state, const struct sink_env *env)
{
    return init(state, env, false);
}

static void step(void *state,
                 const struct sink_now *now,
                 const struct sink_event *event,
                 struct sink_effects *effects)
{
    struct side_half *side = state;
    side->half->step(side->state, now, event, effects);
}

static uint64_t digest(const void *state)
{
    const struct side_half *side = state;
    return side->half->digest(side->state);
}

static void fini(void *state)
{
    struct side_half *side = state;
    side->half->fini(side->state);
}

static struct sink_half half_of_both(const struct plugin_pair *pair,
                                     const struct sink_half *old,
                                     const struct sink_half *new)
{
    const size_t of_old =
        aligned(old->state_size) + pair->old.type.option_count * sizeof(struct sink_option_value);
    return (struct sink_half){sizeof(struct side_half) +
                                  aligned(of_old > new->state_size ? of_old : new->state_size),
                              new == pair->new->writer ? init_writer : init_committer,
                              step,
                              digest,
                              fini};
}

/* The engine checks a sink's effects against the tables of one type. */
static const char *misfit(const struct sink_type *old, const struct sink_type *new)
{
    return old->service != new->service || old->further_service_count > new->further_service_count
               ? "services"
           : old->kind != new->kind || old->committer_kind != new->committer_kind
               ? "kind or committer"
           : old->phase_count > new->phase_count || old->metric_count > new->metric_count
               ? "phases or metrics"
               : NULL;
}

struct plugin_pair *plugin_pair_create(const struct options *options, const struct sink_type *new)
{
    struct plugin_pair *pair = memory_take(sizeof *pair);
    *pair = (struct plugin_pair){
        *new, .self = pair, .new = new, .counts = workers_memory(sizeof *pair->counts)};
    CHECK(pair->counts != NULL);
    char message[PLUGIN_MESSAGE_SIZE] = "--rollback: not allowed for a sink in C";
    const struct sink_type *old = &pair->old.type;
    const bool is_loaded = !options->given[OPTION_ROLLBACK] &&
                           plugin_load(&pair->old, options->upgrade_from, message) == ERR_OK;
    if (!is_loaded) {
        complain("%s", message);
    } else if (misfit(old, new) != NULL) {
        complain("--upgrade-from %s: the two sides differ in their %s",
                 options->upgrade_from,
                 misfit(old, new));
    } else {
        pair->type.guarantee = old->guarantee < new->guarantee ? old->guarantee : new->guarantee;
        pair->writer = half_of_both(pair, old->writer, new->writer);
        pair->type.writer = &pair->writer;
        if (new->committer_or_null != NULL) {
            pair->committer = half_of_both(pair, old->committer_or_null, new->committer_or_null);
            pair->type.committer_or_null = &pair->committer;
        }
        return pair;
    }
    plugin_pair_destroy(pair);
    return NULL;
}

void plugin_pair_destroy(struct plugin_pair *pair_or_null)
{
    if (pair_or_null != NULL) {
        plugin_unload(&pair_or_null->old);
        workers_memory_free(pair_or_null->counts, sizeof *pair_or_null->counts);
        free(pair_or_null);
    }
}

const struct sink_type *plugin_pair_type(const struct plugin_pair *pair)
{
    return &pair->type;
}

void plugin_pair_set_course(struct plugin_pair *pair, enum sides_course course)
{
    pair->course = course;
}

struct report_upgrade plugin_pair_counts(const struct plugin_pair *pair)
{
    return (struct report_upgrade){.upgraded = pair->counts->upgraded,
                                   .at_savepoint = pair->counts->at_savepoint,
                                   .state = pair->counts->state,
                                   .committables = pair->counts->committables,
                                   .pending = pair->counts->pending};
}
