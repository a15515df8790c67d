#include "sim/check/seeds/ranking.h"

#include "sim/os/words.h"
#include "sinks/base/digest.h"

#include <stdlib.h>
#include <string.h>

constexpr uint32_t combination_slots = 1u << 18;
constexpr uint64_t weight_of_unseen = 1u << 16;

struct candidate {
    /* Digests of a setting with its value. The choices of the rules come first. */
    uint32_t *traits;
    uint32_t trait_count;
    uint32_t choice_count;
    uint64_t gain; /* at least the present one, since gains only fall */
    bool is_large;
    bool is_placed;
};

/* These say how a run is judged or capped, or repeat another setting. */
static bool is_telling(const struct setting *setting)
{
    return setting->place != SETTING_NEXT_OPTION && strcmp(setting->path, "oracles") != 0 &&
           strcmp(setting->path, "absorbs") != 0 && !words_start_with(setting->path, "budgets") &&
           !words_start_with(setting->path, "faults.cap");
}

static bool is_choice(const struct setting *setting, const struct setting_value *value)
{
    return setting->place == SETTING_VARIABLE ? strcmp(value->text, "no") != 0
                                              : strcmp(setting->path, "faults.error_code") == 0;
}

/* Numbers within a factor of four count as one value. */
static uint32_t trait_of(const struct setting *setting, const struct setting_value *value)
{
    const uint64_t rough = value->text != NULL ? digest_bytes(bytes_of_text(value->text))
                                               : highest_bit(value->number << 1 | 1) / 2;
    return (uint32_t)digest_fold(digest_bytes(bytes_of_text(setting->path)), rough);
}

static struct candidate
candidate_of(struct generator *generator, uint64_t seed, struct text_pool *texts)
{
    const struct settings *settings = &generator->settings;
    struct text_pool scratch = {0};
    struct pick *recipe = text_memory(&scratch, 1, generator_recipe_size(generator));
    generator_draw(generator, seed, recipe);
    const struct setting_value *values = ruleset_apply(&generator->rules, recipe, &scratch);
    struct candidate candidate = {
        .traits = text_memory(texts, settings->count, sizeof *candidate.traits),
        .gain = UINT64_MAX,
    };
    for (uint32_t i = 0; i < settings->count; i++) {
        const struct setting *setting = &settings->items[i];
        if (!values[i].given || !is_telling(setting)) {
            continue;
        }
        uint32_t place = candidate.trait_count++;
        if (is_choice(setting, &values[i])) {
            candidate.is_large |= strcmp(setting->path, "$scale") == 0;
            candidate.traits[place] = candidate.traits[candidate.choice_count];
            place = candidate.choice_count++;
        }
        candidate.traits[place] = trait_of(setting, &values[i]);
    }
    text_pool_fini(&scratch);
    return candidate;
}

/* Returns the gain of a candidate, and then adds `step` to the count of each of its combinations. A trait
 * alone is a combination too. */
static uint64_t weigh(const struct candidate *candidate, uint16_t *counts, uint16_t step)
{
    uint64_t gain = 0;
    for (uint32_t i = 0; i <= candidate->choice_count; i++) {
        const uint32_t choice = i < candidate->choice_count ? candidate->traits[i] : 0;
        for (uint32_t k = 0; k < candidate->trait_count; k++) {
            uint16_t *count = &counts[(choice / 2 + candidate->traits[k]) % combination_slots];
            gain += weight_of_unseen / (*count + 1u);
            *count += step;
        }
    }
    return gain;
}

/* The index of the ordinary candidate with the highest gain. One must be left. */
static uint32_t find_best(struct candidate *candidates, uint32_t count, uint16_t *counts)
{
    uint32_t best = count;
    for (uint32_t i = ranking_plain_seeds; i < count; i++) {
        struct candidate *candidate = &candidates[i];
        if (candidate->is_placed || candidate->is_large ||
            (best < count && candidate->gain <= candidates[best].gain)) {
            continue;
        }
        candidate->gain = weigh(candidate, counts, 0);
        best = best == count || candidate->gain > candidates[best].gain ? i : best;
    }
    CHECK(best < count);
    return best;
}

struct seed_list ranking_of_seeds(struct generator *generator, uint32_t count)
{
    struct text_pool scratch = {0};
    struct candidate *candidates = text_memory(&scratch, count, sizeof *candidates);
    uint16_t *counts = text_memory(&scratch, combination_slots, sizeof *counts);
    uint64_t *seeds = text_memory(&generator->session->texts, count, sizeof *seeds);
    for (uint32_t i = 0; i < count; i++) {
        candidates[i] = candidate_of(generator, i + UINT64_C(1), &scratch);
    }
    for (uint32_t place = 0; place < count; place++) {
        const bool is_fixed = place < ranking_plain_seeds || candidates[place].is_large;
        const uint32_t index = is_fixed ? place : find_best(candidates, count, counts);
        CHECK(!candidates[index].is_placed);
        candidates[index].is_placed = true;
        (void)weigh(&candidates[index], counts, 1);
        seeds[place] = index + UINT64_C(1);
    }
    text_pool_fini(&scratch);
    return (struct seed_list){seeds, count};
}
