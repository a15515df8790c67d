#include "sim/judge/judge.h"

#include "scenarios/read/workers/markers.h"
#include "sim/judge/contents/names.h"
#include "sim/judge/learned/areas.h"
#include "sim/judge/learned/counters.h"
#include "sim/judge/learned/entities.h"
#include "sim/judge/learned/fields.h"
#include "sim/judge/learned/inference.h"
#include "sim/judge/learned/key_rules.h"
#include "sim/judge/learned/letters.h"
#include "sim/judge/learned/links.h"
#include "sim/judge/learned/selection.h"
#include "sim/judge/learned/ties.h"
#include "sim/judge/learned/twin.h"
#include "sim/judge/learned/unmarked.h"
#include "sim/os/words.h"

/* Whether a message that is usually stored has left no trace. */
static bool needs_single_values(const struct reference *reference, struct holdings *run)
{
    struct copy **copies = survey_copies(reference, run);
    record_id id = run->message_count;
    while (id > 0 &&
           (copies[id] != NULL || !reference->samples[run->messages[id].sample].is_stored)) {
        id--;
    }
    return id > 0;
}

static void vary_setup(struct reference *reference, struct study *study)
{
    uint32_t count = VARIANT_OF_FIRST_VALUE;
    for (uint32_t i = 0; i < count && fields_may_follow_more(reference); i++) {
        struct holdings *run = study_run(study, (struct variation){EXPERIMENT_SETUP, i});
        if (run != NULL) {
            fields_see_variants(reference, run, EXPERIMENT_SETUP);
            count = i == 0 && needs_single_values(reference, run) ? VARIANT_COUNT : count;
        }
    }
}

static void vary_input(struct reference *reference, struct study *study)
{
    struct holdings *run =
        fields_may_follow_more(reference) ? study_once(study, EXPERIMENT_VARIANTS) : NULL;
    if (run != NULL) {
        fields_see_variants(reference, run, EXPERIMENT_VARIANTS);
    }
    vary_setup(reference, study);
    fields_see_samples(reference);
    entities_compare_fields(reference);
}

static bool is_compared(const struct reference *reference, const char *name)
{
    bool is = strcmp(name, UNSTORED_NAME) == 0 || unmarked_compares(reference, NULL, name);
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (const struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            is |= effect->has_shard_by_message && strcmp(name, SHARD_NAME) == 0;
            for (uint32_t k = 0; effect->role == EFFECT_OWED && k < effect->field_count; k++) {
                is |= field_is_compared(effect->rules[k]) && effect->fields[k].word == 0 &&
                      names_list_field(name, effect->fields[k].name);
            }
        }
    }
    for (const struct measure *measure = reference->totals->measures; measure != NULL;
         measure = measure->next) {
        is |= measure->is_total && names_list_field(name, measure->field);
    }
    return is;
}

/* Under exactly-once, these may hide a message that took effect twice. */
static void ask_about_unjudged(struct reference *reference,
                               const char *output,
                               const char *field,
                               const char *text,
                               const char *remedy)
{
    const char *id =
        text_format(reference->pool, "unjudged/%s.%s", reference_short_name(output), field);
    questions_add(reference->pool,
                  &reference->questions,
                  (struct report_question){
                      .id = id,
                      .text = text_format(
                          reference->pool,
                          "%s, so counting a message twice would not show. May it be inexact?",
                          words_printable(reference->pool, bytes_of_text(text))),
                      .remedy = remedy});
}

static void ask_about_state(struct reference *reference, const struct effect *effect)
{
    const struct reference_output *family = effect->kind->family;
    for (uint32_t i = 0; effect->role == EFFECT_OWED && i < effect->field_count; i++) {
        const char *name = effect->fields[i].name;
        if (effect->rules[i] == FIELD_CUMULATIVE &&
            reference_forbids_duplicates(reference, family->name) &&
            !totals_have(reference->totals, family, name)) {
            ask_about_unjudged(
                reference,
                family->name,
                name,
                text_format(reference->pool,
                            "%s in %s follows earlier messages, whose order a fault may change",
                            name,
                            reference_short_name(family->name)),
                "if not, give the samples the \"@key\" by which the source keeps them in order, "
                "and for Pub/Sub an ordered --subscription");
        }
    }
}

static void ask_about_counters(struct reference *reference)
{
    for (const struct measure *measure = reference->totals->measures; measure != NULL;
         measure = measure->next) {
        if (totals_is_unjudged_counter(measure) &&
            reference_forbids_duplicates(reference, measure->family->name)) {
            ask_about_unjudged(
                reference,
                measure->family->name,
                measure->field,
                text_format(reference->pool,
                            "%s kept changing, but not by a fixed amount for each message",
                            totals_describe(reference->pool, measure)),
                NULL);
        }
    }
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (const struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            ask_about_state(reference, effect);
        }
    }
}

static struct judge_refusal refusal_of_flags(const struct reference *reference)
{
    const char *list = reference->flags.compare;
    for (struct bytes rest = bytes_of_text(list == NULL ? "" : list); rest.size > 0;) {
        const struct bytes name = words_trim(words_split(&rest, ','));
        if (!is_compared(reference, text_copy(reference->pool, name))) {
            return (struct judge_refusal){
                text_format(reference->pool,
                            "it stored no field \"%s\" that is the same in each run",
                            words_printable(reference->pool, name)),
                "give --compare the names that the trial run prints as constant"};
        }
    }
    return (struct judge_refusal){0};
}

static struct judge_refusal refusal_of(const struct reference *reference)
{
    bool is_judged = reference->totals->has_total;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        is_judged |= reference->samples[i].is_stored || reference->samples[i].has_selection;
    }
    if (!is_judged) {
        const struct reference_output *output = reference->outputs;
        while (output != NULL && output->is_ignored && output->next != NULL) {
            output = output->next;
        }
        return (struct judge_refusal){
            text_format(reference->pool,
                        "what it wrote to %s has the unique value of no row, and is no sum or "
                        "count of them",
                        output == NULL
                            ? "its destination"
                            : words_printable(reference->pool, bytes_of_text(output->name))),
            "put " MARKER_PLACE
            " into a field that it stores, or let --key name such a field; leave a "
            "destination that is not in --ignore"};
    }
    return refusal_of_flags(reference);
}

static void
learn_final_state(struct reference *reference, struct holdings *trial, struct study *study)
{
    const struct final_state *state = final_state_read(reference, trial);
    twin_keep(reference, state, study);
    key_rules_learn(reference, state, study);
    if (reference->twin->unmarked != NULL) {
        struct holdings *variants = study_once(study, EXPERIMENT_VARIANTS);
        links_learn(
            reference, state, variants == NULL ? NULL : final_state_read(reference, variants));
        unmarked_learn(reference, state, study);
    }
    study_give_away(study, reference->twin->run);
}

struct judge_refusal judge_learn(struct reference *reference,
                                 struct holdings *trial,
                                 const struct laboratory *laboratory)
{
    CHECK(reference->sample_count >= 1);
    CHECK(reference->outputs == NULL);
    struct study study = {.laboratory = laboratory};
    reference->has_real_clock = laboratory->has_real_clock;
    /* A real clock must not pass into a new minute only in a run that varies something else. */
    if (laboratory->has_real_clock) {
        (void)study_once(&study, EXPERIMENT_VARIANTS);
        for (uint32_t i = 0; i < VARIANT_OF_FIRST_VALUE; i++) {
            (void)study_run(&study, (struct variation){EXPERIMENT_SETUP, i});
        }
    }
    struct survey survey = {.runs = {trial, study_once(&study, EXPERIMENT_UNLIKE)}};
    CHECK(survey.runs[SURVEY_UNLIKE] != NULL);
    survey_make(&survey, reference, &study);
    inference_find_effects(reference, &survey);
    vary_input(reference, &study);
    twin_learn(reference, trial, &study);
    ties_learn(reference, &survey);
    totals_learn(reference, &survey, &study);
    counters_learn(reference, &survey, &study);
    selection_learn(reference, &survey, &study);
    inference_finish(reference);
    fields_finish(reference);
    areas_list(reference);
    learn_final_state(reference, trial, &study);
    ask_about_counters(reference);
    reference_check(reference);
    study_fini(&study);
    return refusal_of(reference);
}

void judge_learn_letters(struct reference *reference, const struct laboratory *laboratory)
{
    static const enum experiment_kind kinds[] = {EXPERIMENT_REJECTED, EXPERIMENT_MALFORMED};
    struct study study = {.laboratory = laboratory};
    const bool is_of_use = areas_may_hide_letters(reference);
    for (size_t i = 0; is_of_use && i < ARRAY_COUNT(kinds); i++) {
        struct holdings *run = study_once(&study, kinds[i]);
        if (run != NULL) {
            areas_see_bad_messages(reference, run);
        }
    }
    letters_learn_inputs(reference, &study);
    study_fini(&study);
}
