#include "sim/judge/learned/counters.h"

#include "sim/judge/contents/names.h"

struct lessons {
    struct reference *reference;
    const struct survey *survey;
    struct study *study;
    struct totals_reading
        readings[EXPERIMENT_MALFORMED + 1]; /* each is made when it is first needed */
};

static const struct totals_reading *reading_or_null(struct lessons *lessons,
                                                    enum experiment_kind kind)
{
    struct holdings *run = study_once(lessons->study, kind);
    if (run != NULL && lessons->readings[kind].readings == NULL) {
        lessons->readings[kind] = totals_read(lessons->reference, run);
    }
    return run == NULL ? NULL : &lessons->readings[kind];
}

static bool
changes_in(struct lessons *lessons, const struct measure *measure, enum experiment_kind kind)
{
    const struct totals_reading *reading = reading_or_null(lessons, kind);
    return reading != NULL &&
           reading->readings[measure->index].value != measure->seen[SURVEY_TRIAL];
}

static bool
is_off_in(struct lessons *lessons, const struct measure *measure, enum experiment_kind kind)
{
    const struct totals_reading *reading = reading_or_null(lessons, kind);
    return reading != NULL && totals_compare(lessons->reference, measure, reading) != TALLY_RIGHT;
}

/* Whether other values in the messages make it write this field of another row, object or key. */
static bool has_place_by_message(struct lessons *lessons, const struct measure *measure)
{
    const struct holdings *run = study_once(lessons->study, EXPERIMENT_VARIANTS);
    const enum stored_store store = measure->family->form->store;
    bool has = false;
    for (const struct holding *holding = run == NULL ? NULL : run->first_or_null;
         holding != NULL && store != STORE_QUEUE && store != STORE_WAREHOUSE;
         holding = holding->next) {
        bool has_field = false;
        for (uint32_t i = 0; i < holding->parts.count; i++) {
            for (uint32_t k = 0; k < holding->parts.items[i].count; k++) {
                has_field |= strcmp(holding->parts.items[i].fields[k].name, measure->field) == 0;
            }
        }
        has |= has_field && holding->place.size > 0 &&
               reference_family(lessons->reference, holding) == measure->family &&
               !holdings_have_place(lessons->survey->runs[SURVEY_TRIAL], holding->place) &&
               !holdings_have_place(lessons->survey->runs[SURVEY_UNLIKE], holding->place);
    }
    return has;
}

/* A sample that is stored and adds nothing shows that the message decides. */
static bool adds_one_for_each(const struct reference *reference, const struct measure *measure)
{
    bool does = true;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        const struct reference_sample *sample = &reference->samples[i];
        does &= measure->weights[i] == PART_ONE ||
                (measure->weights[i] == 0 && !sample->is_stored && !sample->is_counted);
    }
    return does;
}

static bool may_count_attempts(struct lessons *lessons, const struct measure *measure)
{
    return measure->kind > MEASURE_VALUES && measure->kind != MEASURE_PEAK &&
           !names_list_field(lessons->reference->flags.compare, measure->field) &&
           adds_one_for_each(lessons->reference, measure) &&
           !is_off_in(lessons, measure, EXPERIMENT_VARIANTS) &&
           !has_place_by_message(lessons, measure) &&
           is_off_in(lessons, measure, EXPERIMENT_REPEATED);
}

/* A count that differs with the batches may also have lost updates, so it must not follow the message. */
static bool is_bookkeeping(struct lessons *lessons, const struct measure *measure)
{
    if (changes_in(lessons, measure, EXPERIMENT_SHIFTED) &&
        !totals_add_own_numbers(lessons->reference, measure)) {
        return true;
    }
    return changes_in(lessons, measure, EXPERIMENT_REBATCHED) &&
           !totals_add_own_numbers(lessons->reference, measure) &&
           !has_place_by_message(lessons, measure);
}

void counters_learn(struct reference *reference, const struct survey *survey, struct study *study)
{
    struct lessons lessons = {reference, survey, study, {{0}}};
    for (struct measure *measure = reference->totals->measures;
         measure != NULL && reference->flags.forbids_duplicates;
         measure = measure->next) {
        if (measure->is_total) {
            measure->may_count_attempts = may_count_attempts(&lessons, measure);
        } else if (totals_is_unjudged_counter(measure)) {
            measure->is_bookkeeping = is_bookkeeping(&lessons, measure);
        }
    }
}
