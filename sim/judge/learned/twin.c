#include "sim/judge/learned/twin.h"

#include "sim/judge/learned/forms.h"
#include "sim/judge/learned/survey.h"

#include <string.h>

#define AGREEMENTS_MIN 2u /* of messages, in two runs */

/* The copies of one run, with their effects. It is made when it is first needed. */
struct view {
    struct holdings *run_or_null;
    struct copy **copies;
    bool is_made;
};

struct twins {
    struct reference *reference;
    struct study *study;
    struct view trial;
    struct view views[EXPERIMENT_MALFORMED + 1];
};

struct subject {
    struct twins *twins;
    uint32_t sample;
    struct effect *effect;
    uint32_t field;
};

/* Counts of messages. */
struct agreement {
    uint32_t same;
    uint32_t other;
    uint32_t other_beyond_key; /* of those: with another key than the first message */
};

static const struct view *view_of(struct twins *twins, enum experiment_kind kind)
{
    struct view *view = &twins->views[kind];
    if (!view->is_made) {
        *view = (struct view){.run_or_null = study_once(twins->study, kind), .is_made = true};
        view->copies =
            view->run_or_null == NULL ? NULL : survey_effects(twins->reference, view->run_or_null);
    }
    return view;
}

static uint32_t count_of(const struct view *view)
{
    return view->run_or_null == NULL ? 0 : view->run_or_null->message_count;
}

/* The last one, whether or not a later message has replaced it. */
static const struct copy *
copy_in(const struct view *view, record_id id, const struct effect *effect)
{
    const struct copy *copy = id <= count_of(view) ? view->copies[id] : NULL;
    while (copy != NULL && (copy->effect_or_null != effect || copy->is_shared)) {
        copy = copy->next;
    }
    return copy;
}

static struct bytes text_in(const struct copy *copy, struct subject subject)
{
    const struct part_field *found =
        part_find_or_null(copy->part, subject.effect->fields[subject.field].id, subject.field);
    return found == NULL ? (struct bytes){0} : found->text;
}

static struct agreement agreement_with(struct subject subject, enum experiment_kind kind)
{
    const struct view *trial = &subject.twins->trial;
    const struct view *other = view_of(subject.twins, kind);
    const struct held_message *messages = trial->run_or_null->messages;
    struct agreement agreement = {0};
    for (record_id id = 1; id <= count_of(trial); id++) {
        const struct copy *one = copy_in(trial, id, subject.effect);
        const struct copy *two = copy_in(other, id, subject.effect);
        if (one != NULL && two != NULL) {
            const bool is_same = bytes_equal(text_in(one, subject), text_in(two, subject));
            agreement.same += is_same;
            agreement.other += !is_same;
            agreement.other_beyond_key +=
                !is_same && (messages[id].key == 0 || messages[id].key != messages[1].key);
        }
    }
    return agreement;
}

static bool is_unchanged(struct subject subject, enum experiment_kind kind)
{
    const struct agreement agreement = agreement_with(subject, kind);
    return agreement.other == 0 && agreement.same >= AGREEMENTS_MIN;
}

/* A time or a random number has no value in common with the other run of the survey. */
static bool recurs(struct subject subject)
{
    const struct view *trial = &subject.twins->trial;
    const struct view *unlike = view_of(subject.twins, EXPERIMENT_UNLIKE);
    struct text_pool scratch = {0};
    struct pool_index *texts = pool_index_create(&scratch);
    bool does = false;
    for (record_id id = 1; id <= count_of(trial); id++) {
        const struct copy *copy = copy_in(trial, id, subject.effect);
        if (copy != NULL && text_in(copy, subject).size > 0) {
            (void)pool_index_at(texts, text_in(copy, subject), 1);
        }
    }
    for (record_id id = 1; !does && id <= count_of(unlike); id++) {
        const struct copy *copy = copy_in(unlike, id, subject.effect);
        does = copy != NULL && text_in(copy, subject).size > 0 &&
               pool_index_find_or_null(texts, text_in(copy, subject)) != NULL;
    }
    text_pool_fini(&scratch);
    return does;
}

/* The next message, of any sample, that has a copy of the subject's kind; its text is kept. */
static bool
next_of_kind(const struct view *view, struct subject subject, record_id *id, struct bytes *text)
{
    while (++*id <= count_of(view)) {
        const struct copy *copy = view->copies[*id];
        while (copy != NULL &&
               reference_kind(subject.twins->reference, copy) != subject.effect->kind) {
            copy = copy->next;
        }
        if (copy != NULL) {
            *text = text_in(copy, subject);
            return true;
        }
    }
    return false;
}

/* A sequence number or an offset is the same whatever the messages hold: in the order of the copies, or in
 * that of the messages. */
static bool follows_values(struct subject subject)
{
    const struct view *twin = view_of(subject.twins, EXPERIMENT_TWIN);
    const struct view *variants = view_of(subject.twins, EXPERIMENT_VARIANTS);
    bool differs_by_copy = false;
    bool differs_by_message = false;
    struct bytes own = {0};
    struct bytes varied = {0};
    for (record_id id = 0, nth = 0; next_of_kind(variants, subject, &id, &varied);) {
        differs_by_copy |= next_of_kind(twin, subject, &nth, &own) && !bytes_equal(own, varied);
        record_id same = id - 1;
        differs_by_message |=
            next_of_kind(twin, subject, &same, &own) && same == id && !bytes_equal(own, varied);
    }
    return differs_by_copy && differs_by_message;
}

static bool has_several_keys(const struct holdings *run)
{
    record_id id = run->message_count;
    while (id > 0 &&
           (run->messages[id].key == 0 || run->messages[id].key == run->messages[1].key)) {
        id--;
    }
    return id > 0;
}

/* What the withheld messages change, in the same field of all samples. */
static struct agreement agreement_without_first(struct subject subject)
{
    const struct reference *reference = subject.twins->reference;
    const struct part_field wanted = subject.effect->fields[subject.field];
    struct agreement all = {0};
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            const struct part known = {.fields = effect->fields, .count = effect->field_count};
            const struct part_field *field = part_find_or_null(known, wanted.id, subject.field);
            if (effect->kind == subject.effect->kind && field != NULL) {
                const struct agreement one = agreement_with(
                    (struct subject){subject.twins, i, effect, (uint32_t)(field - effect->fields)},
                    EXPERIMENT_WITHHELD);
                all.same += one.same;
                all.other += one.other;
                all.other_beyond_key += one.other_beyond_key;
            }
        }
    }
    return all;
}

/* The final comparison needs these rules for two reasons. Without them each run would need a twin of its own. And
 * no twin tells whether a value that a fault has changed follows the input, so that the change is a finding. */
static enum field_rule rule_of(struct subject subject)
{
    if (!recurs(subject) || !is_unchanged(subject, EXPERIMENT_TWIN)) {
        return FIELD_MASKED;
    }
    const struct reference_flags *flags = &subject.twins->reference->flags;
    const struct agreement withheld = agreement_without_first(subject);
    const bool ignores_order = is_unchanged(subject, EXPERIMENT_UNLIKE);
    if (ignores_order && withheld.other == 0 && withheld.same >= AGREEMENTS_MIN) {
        return FIELD_DERIVED;
    }
    const bool is_of_key = ignores_order && withheld.other > 0 && withheld.other_beyond_key == 0;
    if (!(is_of_key && has_several_keys(subject.twins->trial.run_or_null)) &&
        !follows_values(subject)) {
        return FIELD_MASKED;
    }
    const bool is_exact =
        reference_forbids_duplicates(subject.twins->reference, subject.effect->kind->family->name);
    return is_of_key && is_exact && flags->keeps_order ? FIELD_STATE : FIELD_CUMULATIVE;
}

void twin_learn(struct reference *reference, struct holdings *trial, struct study *study)
{
    struct twins twins = {reference, study, {trial, survey_effects(reference, trial), true}, {{0}}};
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            const bool is_single = effect->role == EFFECT_OWED && effect->multiple == 1;
            for (uint32_t k = 0; is_single && k < effect->field_count; k++) {
                const struct subject subject = {&twins, i, effect, k};
                if (effect->rules[k] == FIELD_MASKED &&
                    !reference_ignores(
                        reference, effect->kind->family->name, effect->fields[k].name)) {
                    effect->rules[k] = rule_of(subject);
                    effect->kind->has_cumulative_field |= effect->rules[k] == FIELD_CUMULATIVE;
                }
            }
        }
    }
}

/* --- what rows have in common ------------------------------------------------------------------ */

/* The number of a message's rows, their shard and a cell's timestamp are compared only if two runs without faults
 * agree in them. Otherwise they follow the batches or the clock. */
static void
see_rows(const struct reference *reference, const struct final_state *trial, struct effect *effect)
{
    const struct final_state *const states[] = {trial, reference->twin};
    uint32_t count = 0;
    uint32_t pairs = 0;
    effect->has_count_by_message = effect->selection == SELECTION_NONE &&
                                   !effect->kind->is_versioned &&
                                   (effect->role == EFFECT_OCCASIONAL ||
                                    (effect->role == EFFECT_OWED && effect->multiple > 1));
    effect->has_fixed_timestamp = effect->kind->column[0] != '\0' && effect->is_in_both_runs;
    effect->has_shard_by_message =
        effect->area.rule != AREA_EXACT &&
        !reference_ignores(reference, effect->kind->family->name, SHARD_NAME);
    for (record_id id = 1; id <= reference->twin->run->message_count; id++) {
        const struct copy *rows[ARRAY_COUNT(states)];
        for (size_t i = 0; i < ARRAY_COUNT(states); i++) {
            rows[i] = final_state_row(states[i], id, effect);
            if (rows[i] != NULL) {
                effect->timestamp = count++ == 0 ? rows[i]->holding->version : effect->timestamp;
                effect->has_fixed_timestamp &= rows[i]->holding->version == effect->timestamp;
            }
        }
        effect->has_count_by_message &= id > trial->run->message_count ||
                                        final_state_count(trial->rows[id], effect) ==
                                            final_state_count(reference->twin->rows[id], effect);
        if (rows[0] != NULL && rows[1] != NULL) {
            effect->has_shard_by_message &=
                strcmp(rows[0]->holding->area, rows[1]->holding->area) == 0;
            pairs++;
        }
    }
    effect->has_count_by_message &= pairs > 0;
    effect->has_count_by_message |= effect->selection == SELECTION_BY_MESSAGE;
    effect->has_shard_by_message &= pairs >= AGREEMENTS_MIN && effect->multiple == 1;
    effect->has_fixed_timestamp &=
        pairs >= AGREEMENTS_MIN && effect->multiple == 1 && !reference->has_real_clock;
}

static bool needs_long_twin(const struct reference *reference)
{
    bool does = false;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (const struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            does |= effect->selection == SELECTION_BY_MESSAGE;
            for (uint32_t k = 0; k < effect->field_count; k++) {
                does |= effect->rules[k] == FIELD_DERIVED || effect->rules[k] == FIELD_STATE;
            }
        }
    }
    return does;
}

void twin_keep(struct reference *reference, const struct final_state *trial, struct study *study)
{
    struct holdings *run =
        study_once(study, needs_long_twin(reference) ? EXPERIMENT_TWIN : EXPERIMENT_UNLIKE);
    CHECK(run != NULL);
    reference->twin = final_state_read(reference, run);
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            see_rows(reference, trial, effect);
            forms_learn(reference, trial, effect, study);
            forms_learn_own_times(reference, trial, effect, study);
        }
    }
}
