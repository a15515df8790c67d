#include "sim/check/fuzz/mutation.h"

#include "scenarios/read/services/catalogue.h"
#include "sim/check/fuzz/input.h"
#include "sim/check/generator/rule_terms.h"
#include "sim/core/search/tape_moves.h"

#include <string.h>

/* A parent with more events has fewer children, so that all parents cost about the same. */
constexpr uint64_t ordinary_events = 400;
/* The draws that follow a fault, at which a program is most likely still handling it. */
constexpr uint32_t aftermath_offers = 48;
constexpr uint32_t weight_of_telling_setting = 4;

struct mutator {
    struct generator *generator;
    const struct fuzz_parent *parent;
    struct probe *probe;
    struct tape tape; /* of the probe */
    struct tape_moves moves;
};

static uint32_t below(struct mutator *mutator, uint32_t bound)
{
    return tape_moves_pick(&mutator->moves, bound);
}

/* --- settings ---------------------------------------------------------------------------------- */

/* How often a term is changed. A variable decides the plan of a run, which no tape survives. Large runs come
 * only from new seeds, which have a fixed share of them. */
static uint32_t weight_of(const struct ruleset *rules, const struct term *term, bool keeps_tape)
{
    if (term->setting == SETTING_NONE ||
        (term->alternative_count == 1 && term->alternatives[0].step_count == 0)) {
        return 0;
    }
    const struct setting *setting = &rules->settings->items[term->setting];
    if (setting->pinned || strcmp(setting->path, "$scale") == 0) {
        return 0;
    }
    if (setting->place == SETTING_VARIABLE) {
        return keeps_tape ? 0 : weight_of_telling_setting;
    }
    const bool is_telling =
        setting->place == SETTING_OPTION || setting->type == FIELD_TYPE_DURATION;
    return is_telling ? weight_of_telling_setting : 1;
}

/* One of the terms that have applied to the probe's scenario, or NULL. */
static const struct term *draw_term(struct mutator *mutator, bool keeps_tape)
{
    struct generator *generator = mutator->generator;
    struct text_pool scratch = {0};
    struct pick *recipe = text_memory(&scratch, 1, generator_recipe_size(generator));
    probe_enter(generator, mutator->probe, recipe);
    (void)ruleset_apply(&generator->rules, recipe, &scratch);
    probe_leave(generator);
    text_pool_fini(&scratch);
    const struct term *drawn = NULL;
    uint32_t total = 0;
    for (const struct rule *rule = generator->rules.first; rule != NULL; rule = rule->next) {
        const struct term *terms = rule->lifted ? rule->without : rule->set;
        for (const struct term *term = rule->applied ? terms : NULL; term != NULL;
             term = term->next) {
            const uint32_t weight = weight_of(&generator->rules, term, keeps_tape);
            total += weight;
            drawn = below(mutator, total) < weight ? term : drawn;
        }
    }
    return drawn;
}

/* Unlike a seed, this takes each alternative equally often, so rare values become common. */
static void change_setting(struct mutator *mutator, bool keeps_tape)
{
    const struct term *term = draw_term(mutator, keeps_tape);
    struct probe *probe = mutator->probe;
    if (term == NULL) {
        return;
    }
    const uint32_t alternative = below(mutator, term->alternative_count);
    const uint32_t random = below(mutator, UINT32_MAX);
    if (probe->change_count == PROBE_CHANGES_MAX) {
        probe->change_count--;
        memmove(probe->changes, probe->changes + 1, probe->change_count * sizeof *probe->changes);
    }
    probe->changes[probe->change_count++] = (struct pick_change){
        term->pick, ruleset_draw_in(&mutator->generator->rules, term->pick, alternative, random)};
}

/* --- the tape ---------------------------------------------------------------------------------- */

static void take_tape(struct mutator *mutator)
{
    const struct tape *recorded = &mutator->parent->recorded;
    CHECK(recorded->count <= mutator->tape.capacity);
    memcpy(mutator->tape.entries, recorded->entries, recorded->count * sizeof *recorded->entries);
    mutator->tape.count = recorded->count;
    mutator->probe->is_seeded = false;
    mutator->moves.recorded = recorded;
    mutator->moves.offers = mutator->parent->offers;
    mutator->moves.offer_count = mutator->parent->offer_count;
}

/* Leave only the offers that closely follow one of the run's faults. */
static void narrow_to_aftermath(struct mutator *mutator)
{
    const struct fuzz_parent *parent = mutator->parent;
    uint32_t faults = 0;
    for (uint32_t i = 0; i < parent->offer_count; i++) {
        const struct choice_offer *offer = &parent->offers[i];
        const struct choice_site *site =
            offer->value == 0 ? NULL : choice_site_by_key(catalogue_registry(), offer->key);
        if (site != NULL &&
            fault_kind_is_fault((enum fault_kind)site->outcomes[offer->value].kind) &&
            below(mutator, ++faults) == 0) {
            const uint32_t left = parent->offer_count - i;
            mutator->moves.offers = offer;
            mutator->moves.offer_count = left < aftermath_offers ? left : aftermath_offers;
        }
    }
}

/* --- mutations --------------------------------------------------------------------------------- */

static void draw_faults_anew(struct mutator *mutator)
{
    mutator->probe->identity = UINT64_C(1) + below(mutator, UINT32_MAX);
    mutator->probe->is_seeded = true;
    mutator->tape.count = 0;
}

static void vary_plan(struct mutator *mutator)
{
    for (uint32_t left = 1 + below(mutator, 3); left > 0; left--) {
        change_setting(mutator, false);
    }
    draw_faults_anew(mutator);
}

static void begin_anew(struct mutator *mutator)
{
    draw_faults_anew(mutator);
    mutator->probe->seed = mutator->probe->identity;
    mutator->probe->change_count = 0;
    if (below(mutator, 2) == 0) {
        vary_plan(mutator);
    }
}

/* The same faults under another timeout, interval or size. */
static void vary_setting(struct mutator *mutator)
{
    take_tape(mutator);
    change_setting(mutator, true);
}

static void vary_tape(struct mutator *mutator)
{
    take_tape(mutator);
    tape_moves_any(&mutator->moves);
}

/* Further choices while the program handles a fault. */
static void press_on_fault(struct mutator *mutator)
{
    take_tape(mutator);
    narrow_to_aftermath(mutator);
    for (uint32_t left = 1 + below(mutator, 3); left > 0; left--) {
        (void)tape_moves_insert(&mutator->moves);
    }
}

typedef void mutation(struct mutator *mutator);

/* Each is as likely as its number of entries. */
static mutation *const mutations[] = {
    begin_anew,
    begin_anew,
    vary_plan,
    vary_plan,
    draw_faults_anew,
    vary_setting,
    vary_tape,
    press_on_fault,
    press_on_fault,
    press_on_fault,
};

void fuzz_mutate(struct generator *generator,
                 const struct fuzz_parent *parent_or_null,
                 uint64_t random,
                 struct probe *probe)
{
    struct mutator mutator = {
        .generator = generator,
        .parent = parent_or_null,
        .probe = probe,
        .tape = {.entries = probe->choices, .capacity = fuzz_input_choices_max},
        .moves = {.tape = &mutator.tape, .registry = catalogue_registry(), .random = random},
    };
    const bool has_child =
        parent_or_null != NULL &&
        below(&mutator, UINT32_MAX) % (parent_or_null->events + 1) < ordinary_events;
    (has_child ? mutations[below(&mutator, ARRAY_COUNT(mutations))] : begin_anew)(&mutator);
    probe->choice_count = mutator.tape.count;
}
