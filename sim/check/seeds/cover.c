#include "sim/check/seeds/cover.h"

#include "sim/check/generator/rule_terms.h"

#define CANDIDATES_MAX  200u
#define ORDINARY_SHARE  8u  /* one candidate in so many */
#define CHEAP_KINDS_END 50u /* the kinds of large run come cheapest first */
#define SET_SIZE        64u

struct cover {
    const struct ruleset *rules;
    uint32_t count;
    const struct pick *recipes[CANDIDATES_MAX];
    bool is_chosen[CANDIDATES_MAX];
    uint64_t *drawn; /* by pick: a bit for each alternative that a chosen seed has */
};

static uint64_t bit_of(struct pick pick)
{
    return UINT64_C(1) << pick.alternative % SET_SIZE;
}

static uint32_t gain_of(const struct cover *cover, uint32_t candidate)
{
    uint32_t gain = 0;
    for (uint32_t i = 0; i < cover->rules->pick_count; i++) {
        gain += (cover->drawn[i] & bit_of(cover->recipes[candidate][i])) == 0;
    }
    return gain;
}

/* The alternative 0 is an ordinary run. */
static struct pick scale_of(const struct cover *cover, uint32_t candidate)
{
    const uint32_t variable = settings_find(cover->rules->settings, "$scale");
    for (uint32_t i = 0; variable != SETTING_NONE && i < cover->rules->pick_count; i++) {
        if (cover->rules->draws[i]->setting == variable) {
            return cover->recipes[candidate][i];
        }
    }
    return (struct pick){0};
}

/* A large run overrides most of what it has drawn, so it covers only its kind. */
static void choose_large(struct cover *cover, uint32_t end)
{
    uint64_t kinds = 1;
    for (uint32_t i = 0; i < cover->count && i < end; i++) {
        const uint64_t kind = bit_of(scale_of(cover, i));
        cover->is_chosen[i] = (kinds & kind) == 0;
        kinds |= kind;
    }
}

static void choose_ordinary(struct cover *cover)
{
    uint32_t best = cover->count;
    for (uint32_t i = 0; i < cover->count; i++) {
        if (!cover->is_chosen[i] && scale_of(cover, i).alternative == 0 &&
            (best == cover->count || gain_of(cover, i) > gain_of(cover, best))) {
            best = i;
        }
    }
    if (best == cover->count) {
        return;
    }
    cover->is_chosen[best] = true;
    for (uint32_t i = 0; i < cover->rules->pick_count; i++) {
        cover->drawn[i] |= bit_of(cover->recipes[best][i]);
    }
}

struct seed_list cover_seeds(struct generator *generator, struct seed_range range)
{
    struct text_pool scratch = {0};
    const uint64_t all = seed_range_count(range);
    struct cover cover = {.rules = &generator->rules,
                          .count = all < CANDIDATES_MAX ? (uint32_t)all : CANDIDATES_MAX,
                          .drawn =
                              text_memory(&scratch, generator->rules.pick_count, sizeof(uint64_t))};
    for (uint32_t i = 0; i < cover.count; i++) {
        struct pick *recipe = text_memory(&scratch, 1, generator_recipe_size(generator));
        scenario_destroy(generator_derive(generator, range.first + i, recipe));
        cover.recipes[i] = recipe;
    }
    choose_large(&cover,
                 generator->session->options->given[OPTION_SEEDS] ? UINT32_MAX : CHEAP_KINDS_END);
    for (uint32_t i = 0; i < cover.count; i += ORDINARY_SHARE) {
        choose_ordinary(&cover);
    }
    uint64_t *seeds = text_memory(&generator->session->texts, cover.count, sizeof *seeds);
    struct seed_list list = {.items = seeds};
    for (uint32_t i = 0; i < cover.count; i++) {
        if (cover.is_chosen[i]) {
            seeds[list.count++] = range.first + i;
        }
    }
    text_pool_fini(&scratch);
    return list;
}
