#include "sim/judge/learned/survey.h"

#include "scenarios/read/workers/markers.h"
#include "sim/judge/contents/names.h"

static record_id marker_of(const struct holdings *run, const struct part_field *field)
{
    struct bytes text = field->text;
    const record_id id = field->word == 0 ? markers_next(&text) : 0;
    return id <= run->message_count ? id : 0;
}

/* The messages whose markers a field of an output has held. */
static bool *messages_in(struct holdings *run,
                         struct pool_index *fields,
                         const struct holding *holding,
                         const struct part_field *field)
{
    const char *key = text_format(&run->pool, "%s %s", holding->output, field->name);
    return pool_index_at(fields, bytes_of_text(key), (size_t)run->message_count + 1);
}

static bool is_proper_subset(const bool *some, const bool *all, uint32_t count)
{
    bool is_smaller = false;
    for (record_id id = 1; id <= count; id++) {
        if (some[id] && !all[id]) {
            return false;
        }
        is_smaller |= all[id] && !some[id];
    }
    return is_smaller;
}

static void find_borrowed_in(struct reference *reference,
                             struct holdings *run,
                             struct pool_index *fields,
                             const struct holding *holding,
                             struct part part)
{
    const struct part_field *const end = part.fields + part.count;
    for (const struct part_field *field = part.fields; field < end; field++) {
        const record_id id = marker_of(run, field);
        for (const struct part_field *other = part.fields; id != 0 && other < end; other++) {
            if (marker_of(run, other) != 0 && marker_of(run, other) != id &&
                is_proper_subset(messages_in(run, fields, holding, field),
                                 messages_in(run, fields, holding, other),
                                 run->message_count)) {
                (void)pool_index_at(reference->borrowed, bytes_of_text(field->name), 1);
            }
        }
    }
}

/* Of two fields with different markers, that which names only some of the messages refers to another. */
static void find_borrowed(struct reference *reference, struct holdings *run)
{
    struct pool_index *fields = pool_index_create(&run->pool);
    for (const struct holding *holding = run->first_or_null; holding != NULL;
         holding = holding->next) {
        for (uint32_t i = 0; i < holding->parts.count; i++) {
            const struct part part = holding->parts.items[i];
            for (uint32_t k = 0; k < part.count; k++) {
                const record_id id = marker_of(run, &part.fields[k]);
                if (id != 0) {
                    messages_in(run, fields, holding, &part.fields[k])[id] = true;
                }
            }
        }
    }
    for (const struct holding *holding = run->first_or_null; holding != NULL;
         holding = holding->next) {
        for (uint32_t i = 0; i < holding->parts.count; i++) {
            find_borrowed_in(reference, run, fields, holding, holding->parts.items[i]);
        }
    }
}

struct copy **survey_copies(const struct reference *reference, struct holdings *run)
{
    struct copy **lists =
        text_memory(&run->pool, (size_t)run->message_count + 1, sizeof(struct copy *));
    for (const struct holding *holding = run->first_or_null; holding != NULL;
         holding = holding->next) {
        for (uint32_t i = 0; i < holding->parts.count; i++) {
            for (struct copy *rest = reference_copies(reference, run, holding, i); rest != NULL;) {
                struct copy *copy = rest;
                rest = copy->next;
                copy->next = lists[copy->record];
                lists[copy->record] = copy;
            }
        }
    }
    return lists;
}

struct copy **survey_effects(const struct reference *reference, struct holdings *run)
{
    struct copy **lists = survey_copies(reference, run);
    for (record_id id = 1; id <= run->message_count; id++) {
        for (struct copy *copy = lists[id]; copy != NULL; copy = copy->next) {
            copy->effect_or_null = reference_match(reference, run->messages[id].sample, copy);
        }
    }
    return lists;
}

static void add_output(struct reference *reference, const struct holding *holding)
{
    struct reference_output **link = &reference->outputs;
    while (*link != NULL &&
           ((*link)->form != holding->form || strcmp((*link)->name, holding->output) != 0)) {
        link = &(*link)->next;
    }
    if (*link == NULL && holding->request != 0) {
        const struct reference_flags *flags = &reference->flags;
        const struct bytes name = bytes_of_text(holding->output);
        *link = text_memory(reference->pool, 1, sizeof(**link));
        **link = (struct reference_output){
            .form = holding->form,
            .name = text_copy(reference->pool, name),
            .pattern = names_pattern(reference->pool, name),
            .family = *link,
            .is_ignored = names_list_resource(flags->ignore, holding->output) ||
                          (flags->destination != NULL &&
                           !names_list_resource(flags->destination, holding->output))};
    }
}

/* Whether no message goes to both. Unless their names are alike, some sample must go to either. */
static bool are_siblings(const struct survey *survey,
                         const struct reference *reference,
                         const struct reference_output *pair[2],
                         bool are_alike)
{
    uint8_t sides_of_sample[WORKER_SAMPLES_MAX] = {0};
    bool share_sample = false;
    for (uint32_t run = 0; run < survey->run_count; run++) {
        for (record_id id = 1; id <= survey->runs[run]->message_count; id++) {
            uint8_t sides = 0;
            for (const struct copy *copy = survey->copies[run][id]; copy != NULL;
                 copy = copy->next) {
                const struct reference_output *family = reference_family(reference, copy->holding);
                sides |= (uint8_t)((family == pair[0]) + 2 * (family == pair[1]));
            }
            if (sides == 3) {
                return false;
            }
            const uint32_t sample = survey->runs[run]->messages[id].sample;
            sides_of_sample[sample] |= sides;
            share_sample |= sides_of_sample[sample] == 3;
        }
    }
    return are_alike || share_sample;
}

/* Shards and dated tables share their effects and their totals. Names that are alike come first, since rows without
 * markers give no other hint. */
static void
join_siblings(const struct survey *survey, struct reference *reference, bool must_be_alike)
{
    for (struct reference_output *first = reference->outputs; first != NULL; first = first->next) {
        for (const struct reference_output *later = first->next;
             later != NULL && first->family == first;
             later = later->next) {
            const bool are_alike = strcmp(first->pattern, later->pattern) == 0;
            if (later->family != later || later->form != first->form ||
                (must_be_alike && !are_alike) ||
                reference_is_for_letters(reference, first->name) !=
                    reference_is_for_letters(reference, later->name) ||
                !are_siblings(survey,
                              reference,
                              (const struct reference_output *[]){first, later},
                              are_alike)) {
                continue;
            }
            first->has_siblings = true;
            first->is_ignored &= later->is_ignored || reference->flags.destination == NULL;
            for (struct reference_output *each = first; each != NULL; each = each->next) {
                each->family = each->family == later ? first : each->family;
            }
        }
    }
}

static void add_outputs(struct reference *reference, const struct holdings *run)
{
    for (const struct holding *holding = run->first_or_null; holding != NULL;
         holding = holding->next) {
        add_output(reference, holding);
    }
}

/* A later message of its batch may always have taken its place. A worker that stores no marker has totals. */
static uint64_t samples_without_trace(const struct survey *survey,
                                      const struct reference *reference)
{
    uint64_t traced = 0;
    for (uint32_t run = 0; run < SURVEY_PAIR; run++) {
        for (record_id id = 1; id <= survey->runs[run]->message_count; id++) {
            traced |= (uint64_t)(survey->copies[run][id] != NULL)
                      << survey->runs[run]->messages[id].sample;
        }
    }
    return traced == 0 ? 0 : ~traced & ((UINT64_C(1) << reference->sample_count) - 1);
}

void survey_make(struct survey *survey, struct reference *reference, struct study *study)
{
    reference->borrowed = pool_index_create(reference->pool);
    for (uint32_t i = 0; i < SURVEY_PAIR; i++) {
        find_borrowed(reference, survey->runs[i]);
        add_outputs(reference, survey->runs[i]);
    }
    for (uint32_t i = 0; i < SURVEY_PAIR; i++) {
        survey->copies[i] = survey_copies(reference, survey->runs[i]);
    }
    survey->run_count = SURVEY_PAIR;
    const uint64_t samples = samples_without_trace(survey, reference);
    struct holdings *alone =
        samples == 0 ? NULL : study_run(study, (struct variation){EXPERIMENT_ALONE, samples});
    if (alone != NULL) {
        add_outputs(reference, alone);
        survey->runs[SURVEY_ALONE] = alone;
        survey->copies[SURVEY_ALONE] = survey_copies(reference, alone);
        survey->run_count++;
    }
    join_siblings(survey, reference, true);
    join_siblings(survey, reference, false);
}
