#include "sim/judge/learned/selection.h"

#include "sim/judge/contents/names.h"
#include "sim/judge/learned/totals.h"

/* The copies of one run, with their effects. */
struct view {
    const struct holdings *run;
    struct copy **copies;
};

struct subject {
    struct reference *reference;
    struct study *study;
    struct view views[SURVEY_PAIR];
    uint32_t sample;
    const struct effect *effect;
};

/* Counts of the messages of the sample. */
struct census {
    uint32_t stored;
    uint32_t unstored;
    uint32_t unexcused; /* of those: no later message of their key stands for them */
    bool is_removed;    /* some copy was replaced or deleted */
};

static const struct copy *copy_in(struct view view, record_id id, const struct effect *effect)
{
    const struct copy *copy = view.copies[id];
    while (copy != NULL && copy->effect_or_null != effect) {
        copy = copy->next;
    }
    return copy;
}

static bool is_superseded(const struct subject *subject, struct view view, record_id record)
{
    const struct held_message *messages = view.run->messages;
    const bool may_be = messages[record].key != 0 && subject->effect->kind->is_versioned;
    bool is = false;
    for (record_id id = record + 1; may_be && !is && id <= view.run->message_count; id++) {
        if (messages[id].key != messages[record].key) {
            continue;
        }
        is |= subject->reference->samples[messages[id].sample].deletes_or_null != NULL;
        for (const struct copy *copy = view.copies[id]; copy != NULL; copy = copy->next) {
            is |=
                copy->effect_or_null != NULL && copy->effect_or_null->kind == subject->effect->kind;
        }
    }
    return is;
}

static struct census census_of(const struct subject *subject, struct view view)
{
    struct census census = {0};
    for (record_id id = 1; id <= view.run->message_count; id++) {
        const struct held_message *message = &view.run->messages[id];
        if (message->sample != subject->sample || !message->is_released) {
            continue;
        }
        const struct copy *copy = copy_in(view, id, subject->effect);
        census.stored += copy != NULL;
        census.unstored += copy == NULL;
        census.unexcused += copy == NULL && !is_superseded(subject, view, id);
        census.is_removed |= copy != NULL && copy->holding->is_gone;
    }
    return census;
}

/* Whether the messages that both runs have let go have the effect in both or in neither. */
static bool selects_alike(const struct subject *subject, struct view other)
{
    const struct view unlike = subject->views[SURVEY_UNLIKE];
    bool does = other.run != NULL;
    for (record_id id = 1;
         does && id <= other.run->message_count && id <= unlike.run->message_count;
         id++) {
        const struct held_message *message = &other.run->messages[id];
        does = !message->is_released || message->is_malformed ||
               !unlike.run->messages[id].is_released ||
               (copy_in(other, id, subject->effect) == NULL) ==
                   (copy_in(unlike, id, subject->effect) == NULL);
    }
    return does;
}

static struct view view_of(const struct subject *subject, enum experiment_kind kind)
{
    struct holdings *run = study_once(subject->study, kind);
    return (struct view){run, run == NULL ? NULL : survey_effects(subject->reference, run)};
}

/* The first message of a sample alone is what any window or too coarse a key would keep, and a few missing ones
 * may be collisions of a hash. A counter may agree with one experiment by chance, but not with repeated, missing
 * and irregularly malformed messages. */
static bool follows_own_message(const struct subject *subject, bool is_declared)
{
    if (!selects_alike(subject, subject->views[SURVEY_TRIAL])) {
        return false;
    }
    const struct view twin = view_of(subject, EXPERIMENT_TWIN);
    if (!selects_alike(subject, twin)) {
        return false;
    }
    const struct census census = census_of(subject, twin);
    return census.stored > 1 && !census.is_removed &&
           (is_declared || 2 * census.unstored >= census.stored) &&
           selects_alike(subject, view_of(subject, EXPERIMENT_WITHHELD)) &&
           selects_alike(subject, view_of(subject, EXPERIMENT_REPEATED)) &&
           selects_alike(subject, view_of(subject, EXPERIMENT_MALFORMED));
}

static bool has_sum_of_all(const struct subject *subject)
{
    const struct effect *effect = subject->effect;
    bool has = false;
    for (uint32_t i = 0; i < effect->field_count; i++) {
        has |= totals_have_sum(
            subject->reference->totals, effect->kind->family, effect->fields[i].name);
    }
    return has && effect->kind->may_be_summary && !effect->kind->is_rewritten &&
           subject->reference->samples[subject->sample].is_counted;
}

static enum selection selection_of(const struct subject *subject)
{
    const struct reference_flags *flags = &subject->reference->flags;
    if (has_sum_of_all(subject)) {
        return SELECTION_OF_SUMS;
    }
    /* In real time there are no twins to tell what is owed. */
    if (subject->reference->has_real_clock || names_list_field(flags->compare, UNSTORED_NAME)) {
        return SELECTION_NONE;
    }
    const bool is_declared =
        reference_ignores(subject->reference, subject->effect->kind->family->name, UNSTORED_NAME);
    bool is_lacked = false;
    bool is_lacked_by_most = false;
    for (uint32_t i = 0; i < SURVEY_PAIR; i++) {
        const struct census census = census_of(subject, subject->views[i]);
        is_lacked |= census.unexcused > 0;
        is_lacked_by_most |= census.unexcused > 0 && census.unstored >= census.stored;
    }
    if (is_lacked && follows_own_message(subject, is_declared)) {
        return SELECTION_BY_MESSAGE;
    }
    return (is_declared && is_lacked) || (flags->keeps_state && is_lacked_by_most)
               ? SELECTION_OF_EXAMPLES
               : SELECTION_NONE;
}

static void learn_sample(struct subject subject)
{
    struct reference_sample *sample = &subject.reference->samples[subject.sample];
    bool has_other = false;
    for (struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
        subject.effect = effect;
        effect->selection = effect->role == EFFECT_OWED && !effect->is_deletion
                                ? selection_of(&subject)
                                : SELECTION_NONE;
        effect->kind->has_examples |= effect->selection == SELECTION_OF_EXAMPLES;
        sample->has_selection |= effect->selection != SELECTION_NONE;
        has_other |= effect->selection == SELECTION_NONE && !effect->kind->family->is_ignored;
    }
    for (struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
        effect->role = effect->selection == SELECTION_NONE ? effect->role : EFFECT_OCCASIONAL;
    }
    sample->is_stored &= has_other || !sample->has_selection;
}

void selection_learn(struct reference *reference, const struct survey *survey, struct study *study)
{
    struct subject subject = {reference, study, {{0}}, 0, NULL};
    for (uint32_t i = 0; i < SURVEY_PAIR; i++) {
        subject.views[i] =
            (struct view){survey->runs[i], survey_effects(reference, survey->runs[i])};
    }
    for (; subject.sample < reference->sample_count; subject.sample++) {
        learn_sample(subject);
    }
}
