#include "sim/check/stages/probe.h"

#include "sim/check/findings/saved.h"
#include "sim/os/words.h"

#include <stdlib.h>
#include <string.h>

static void add_changes(struct generator *generator, const char *assignments, bool is_forced)
{
    struct tuning *tuning = &generator->rules.tuning;
    for (struct bytes rest = bytes_of_text(assignments); rest.size > 0;) {
        struct bytes value = words_split(&rest, ' ');
        const char *path = text_copy(&tuning->texts, words_split(&value, '='));
        const uint32_t index = settings_find(&generator->settings, path);
        if (index == SETTING_NONE || (!is_forced && generator->settings.items[index].pinned)) {
            continue;
        }
        uint32_t place = 0; /* a later value replaces an earlier one */
        while (place < tuning->count && (tuning->changes[place].setting != index ||
                                         tuning->changes[place].is_forced != is_forced)) {
            place++;
        }
        CHECK(place < TUNING_CHANGES_MAX);
        tuning->count += place == tuning->count ? 1 : 0;
        struct tuning_change *change = &tuning->changes[place];
        const struct setting *setting = &generator->settings.items[index];
        *change = (struct tuning_change){setting->fallback, index, is_forced};
        const bool is_valid =
            words_equal(value, "-") ||
            setting_parse(setting, text_copy(&tuning->texts, value), &change->value);
        CHECK(is_valid);
    }
}

void probe_enter(struct generator *generator, const struct probe *probe, struct pick *recipe)
{
    struct ruleset *rules = &generator->rules;
    probe_leave(generator);
    if (probe->seed == 0) {
        memcpy(recipe, generator->simplest_recipe, generator_recipe_size(generator));
    } else {
        scenario_destroy(generator_derive(generator, probe->seed, recipe));
    }
    for (const struct pick_change *at = probe->changes; at < probe->changes + probe->change_count;
         at++) {
        if (ruleset_can_draw(rules, at->index, at->pick)) {
            recipe[at->index] = at->pick;
        }
    }
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        recipe[rules->conditions[i].pick].alternative = rules->conditions[i].is_lifted ? 1 : 0;
    }
    for (struct bytes rest = bytes_of_text(probe->lifted); rest.size > 0;) {
        const struct condition *condition = ruleset_condition(rules, words_split(&rest, ','));
        if (condition != NULL) {
            recipe[condition->pick].alternative = 1;
        }
    }
    add_changes(generator, probe->preferred, false);
    add_changes(generator, probe->forced, true);
}

void probe_leave(struct generator *generator)
{
    text_pool_fini(&generator->rules.tuning.texts);
    generator->rules.tuning = (struct tuning){0};
}

struct scenario *
probe_build(struct generator *generator, const struct probe *probe, struct scenario_fault *fault)
{
    struct pick *recipe = memory_take(generator_recipe_size(generator));
    probe_enter(generator, probe, recipe);
    struct scenario *scenario = generator_build(generator, recipe, fault);
    probe_leave(generator);
    free(recipe);
    return scenario;
}

json_t *probe_json(struct generator *generator, struct probe *probe)
{
    struct pick *recipe = memory_take(generator_recipe_size(generator));
    const struct tape tape = probe_tape(probe);
    probe_enter(generator, probe, recipe);
    json_t *json = saved_json(generator, recipe, &tape);
    probe_leave(generator);
    free(recipe);
    return json;
}

struct tape probe_tape(struct probe *probe)
{
    const uint64_t identity = probe->identity != 0 ? probe->identity : probe->seed;
    return (struct tape){probe->choices, probe->choice_count, PROBE_CHOICES_MAX, identity};
}
