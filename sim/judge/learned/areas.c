#include "sim/judge/learned/areas.h"

#include "sim/judge/contents/names.h"
#include "sim/judge/learned/survey.h"
#include "sim/os/words.h"

#include <ctype.h>
#include <fnmatch.h>

#define CHANGED_CHARACTERS_MAX 3u /* a variant changes one character of each value */

struct area {
    struct area *next;
    const struct stored_form *form;
    const char *pattern;
    uint64_t samples; /* a bit for each whose ordinary rows it takes */
    bool takes_letters;
};

static uint64_t bit_of(uint32_t sample)
{
    CHECK(sample < WORKER_SAMPLES_MAX);
    return UINT64_C(1) << sample;
}

static struct area *
find(const struct reference *reference, const struct stored_form *form, const char *pattern)
{
    struct area *area = reference->areas;
    while (area != NULL && (area->form != form || strcmp(area->pattern, pattern) != 0)) {
        area = area->next;
    }
    return area;
}

static struct area *
find_or_add(struct reference *reference, const struct stored_form *form, const char *pattern)
{
    struct area *area = find(reference, form, pattern);
    if (area == NULL) {
        const char *kept = text_copy(reference->pool, bytes_of_text(pattern));
        area = reference->areas = POOL_NEW(
            reference->pool, struct area, .next = reference->areas, .form = form, .pattern = kept);
    }
    return area;
}

/* --- learning ---------------------------------------------------------------------------------- */

void areas_see_copy(struct text_pool *pool, struct effect_area *area, const struct holding *holding)
{
    struct area_name *known = area->names;
    while (known != NULL && strcmp(known->pattern, holding->area_pattern) != 0) {
        known = known->next;
    }
    if (known == NULL) {
        const char *whole = text_copy(pool, bytes_of_text(holding->area));
        area->rule = area->names == NULL ? AREA_EXACT : AREA_FREE;
        area->names = POOL_NEW(pool,
                               struct area_name,
                               area->names,
                               whole,
                               text_copy(pool, bytes_of_text(holding->area_pattern)),
                               whole);
    } else if (strcmp(known->whole, holding->area) != 0) {
        area->rule = area->rule == AREA_EXACT ? AREA_PATTERN : area->rule;
        known->mask = names_widen(pool, known->mask, holding->area);
    }
}

static bool has_form_of(const struct effect *effect, const struct copy *copy)
{
    return effect_is_result(effect) && effect->kind->shape == copy->shape &&
           effect->kind->family->form == copy->holding->form;
}

/* The siblings differ from the word of the first changed character to the end of the last one's segment. */
static void see_other_name(struct text_pool *pool, struct effect_area *area, const char *other)
{
    const char *own = area->names->whole;
    size_t first = SIZE_MAX;
    size_t end = 0;
    uint32_t changed = 0;
    for (size_t at = 0; strlen(own) == strlen(other) && own[at] != '\0'; at++) {
        changed += own[at] != other[at];
        first = own[at] != other[at] && first == SIZE_MAX ? at : first;
        end = own[at] != other[at] ? at : end;
    }
    if (changed == 0 || changed > CHANGED_CHARACTERS_MAX) {
        return;
    }
    while (first > 0 && isalnum((unsigned char)own[first - 1])) {
        first--;
    }
    end += strcspn(own + end, "/");
    area->prefix_or_null = names_pattern(pool, (struct bytes){(const uint8_t *)own, first});
    area->suffix = names_pattern(pool, bytes_of_text(own + end));
}

void areas_see_variant(struct reference *reference, uint32_t sample, const struct copy *copies)
{
    for (struct effect *effect = reference->samples[sample].effects; effect != NULL;
         effect = effect->next) {
        struct effect_area *area = &effect->area;
        bool is_at_home = false;
        for (const struct copy *copy = copies; copy != NULL; copy = copy->next) {
            is_at_home |=
                has_form_of(effect, copy) &&
                strcmp(area->rule == AREA_EXACT ? area->names->whole : area->names->pattern,
                       area->rule == AREA_EXACT ? copy->holding->area
                                                : copy->holding->area_pattern) == 0;
        }
        for (const struct copy *copy = copies; copy != NULL && !is_at_home; copy = copy->next) {
            if (!has_form_of(effect, copy) || area->rule == AREA_FREE) {
                continue;
            }
            /* Where a date or a number varies, only the patterns can be compared. */
            struct effect_area loose = {.names =
                                            &(struct area_name){.whole = area->names->pattern}};
            struct effect_area *seen = area->rule == AREA_EXACT ? area : &loose;
            see_other_name(reference->pool,
                           seen,
                           seen == area ? copy->holding->area : copy->holding->area_pattern);
            if (seen->prefix_or_null != NULL) {
                area->prefix_or_null = seen->prefix_or_null;
                area->suffix = seen->suffix;
            }
        }
    }
}

static bool is_ordinary(const struct effect *effect)
{
    return effect_is_result(effect) || effect->role == EFFECT_STAGED ||
           effect->role == EFFECT_TEMPORARY;
}

void areas_list(struct reference *reference)
{
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (const struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            for (const struct area_name *name = effect->area.names;
                 name != NULL && is_ordinary(effect);
                 name = name->next) {
                find_or_add(reference, effect->kind->family->form, name->pattern)->samples |=
                    bit_of(i);
            }
        }
    }
}

static uint64_t stored_samples(const struct reference *reference)
{
    uint64_t samples = 0;
    for (const struct area *area = reference->areas; area != NULL; area = area->next) {
        samples |= area->samples;
    }
    return samples;
}

/* The runs with bad messages cost time, and matter only if some place takes only some messages. */
bool areas_may_hide_letters(const struct reference *reference)
{
    bool may = false;
    for (const struct area *area = reference->areas; area != NULL; area = area->next) {
        may |= area->samples != stored_samples(reference);
    }
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (const struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            may |= effect->role == EFFECT_OCCASIONAL ||
                   (effect->role == EFFECT_OWED &&
                    (effect->area.prefix_or_null != NULL || effect->kind->family->has_siblings));
        }
    }
    return may;
}

/* An archive of all messages takes bad ones too, and is no place for dead letters. */
void areas_see_bad_messages(struct reference *reference, struct holdings *run)
{
    struct copy **lists = survey_copies(reference, run);
    for (record_id id = 1; id <= run->message_count; id++) {
        const struct held_message *message = &run->messages[id];
        const uint64_t like =
            message->is_malformed ? stored_samples(reference) : bit_of(message->sample);
        for (const struct copy *copy = lists[id];
             copy != NULL && (message->is_malformed || message->is_rejected);
             copy = copy->next) {
            struct area *area =
                find_or_add(reference, copy->holding->form, copy->holding->area_pattern);
            area->takes_letters |= !copy->holding->is_gone && (area->samples & like) != like;
        }
    }
}

/* --- a copy ------------------------------------------------------------------------------------ */

bool areas_are_for_letters(const struct reference *reference, const struct holding *holding)
{
    const char *list = reference->flags.dead_letters;
    bool is = names_list_resource(list, holding->output);
    for (struct bytes rest = bytes_of_text(list == NULL ? "" : list); !is && rest.size > 0;) {
        struct text_pool scratch = {0};
        const char *item = text_copy(&scratch, words_trim(words_split(&rest, ',')));
        is = fnmatch(item, reference_short_name(holding->output), 0) == 0 ||
             (holding->form->store == STORE_BUCKET &&
              fnmatch(item, text_copy(&scratch, holding->name), 0) == 0);
        text_pool_fini(&scratch);
    }
    return is;
}

/* Whether the name of an area differs from those of ordinary rows only in words that varied without faults.
 * An effect that only one run has shown has met no other clock. */
static bool has_ordinary_name(const struct reference *reference, const struct holding *holding)
{
    bool has = false;
    for (uint32_t i = 0; !has && i < reference->sample_count; i++) {
        for (const struct effect *effect = reference->samples[i].effects; !has && effect != NULL;
             effect = effect->next) {
            for (const struct area_name *name = effect->area.names;
                 !has && name != NULL && is_ordinary(effect);
                 name = name->next) {
                has = strcmp(name->pattern, holding->area_pattern) == 0 &&
                      (strcmp(name->whole, holding->area) == 0 ||
                       names_fit(name->mask,
                                 holding->area,
                                 reference->has_real_clock || !effect->is_in_both_runs));
            }
        }
    }
    return has;
}

bool areas_is_sibling(const struct effect_area *area, const struct holding *holding)
{
    struct bytes rest = bytes_of_text(holding->area_pattern);
    if (area->prefix_or_null == NULL || !words_skip(&rest, area->prefix_or_null)) {
        return false;
    }
    const size_t size = strlen(area->suffix);
    return rest.size > size &&
           words_equal((struct bytes){rest.data + rest.size - size, size}, area->suffix);
}

/* Whether an effect of some sample is always in just this area. */
static bool
is_home_of_any(const struct reference *reference, uint64_t samples, const struct holding *holding)
{
    bool is = false;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (const struct effect *effect = reference->samples[i].effects;
             effect != NULL && (samples & bit_of(i)) != 0;
             effect = effect->next) {
            is |= effect->area.rule == AREA_EXACT && effect->kind->family->form == holding->form &&
                  strcmp(effect->area.names->whole, holding->area) == 0;
        }
    }
    return is;
}

/* The effect that a copy would be, if it lay in the right area; or NULL. */
static struct effect *
look_alike(const struct reference *reference, uint32_t sample, const struct copy *copy)
{
    struct effect *effect = reference->samples[sample].effects;
    for (; effect != NULL; effect = effect->next) {
        bool is_alike = has_form_of(effect, copy);
        const struct part known = {.fields = effect->fields, .count = effect->field_count};
        for (uint32_t i = 0; is_alike && i < copy->part.count; i++) {
            const struct part_field *field = &copy->part.fields[i];
            is_alike = field->word != 0 || part_find_or_null(known, field->id, i) != NULL;
        }
        if (is_alike) {
            break;
        }
    }
    return effect;
}

static bool has_compared_values(const struct effect *effect, struct part part)
{
    bool has = true;
    for (uint32_t i = 0; has && i < effect->field_count; i++) {
        has = effect->rules[i] != FIELD_COMPARED || effect_agrees(effect, i, part);
    }
    return has;
}

/* The area takes ordinary rows of the copy's sample, or has the pattern of one that does. */
static enum placement
place_at_home(const struct reference *reference, uint32_t sample, const struct copy *copy)
{
    const struct effect *effect = copy->effect_or_null;
    if (effect == NULL) {
        return PLACEMENT_STRAY;
    }
    if (!effect_is_result(effect) || effect->area.rule != AREA_EXACT ||
        is_home_of_any(reference, bit_of(sample), copy->holding)) {
        return PLACEMENT_ORDINARY;
    }
    return areas_is_sibling(&effect->area, copy->holding) ||
                   is_home_of_any(reference, UINT64_MAX, copy->holding)
               ? PLACEMENT_MISROUTED
               : PLACEMENT_ORDINARY;
}

/* The area takes the ordinary rows of other samples only. */
static enum placement
place_among_others(const struct reference *reference, uint32_t sample, const struct copy *copy)
{
    const struct effect *effect = copy->effect_or_null;
    if (effect != NULL) {
        return effect_is_result(effect) && effect->area.rule != AREA_FREE ? PLACEMENT_MISROUTED
                                                                          : PLACEMENT_ORDINARY;
    }
    /* Invalid messages and failed ones may share a table. Without a failure, a row there is misplaced. */
    return reference->flags.dead_letters != NULL || !reference->samples[sample].is_stored ||
                   (!copy->follows_failure && look_alike(reference, sample, copy) != NULL)
               ? PLACEMENT_ORDINARY
               : PLACEMENT_LETTER;
}

/* The area takes no ordinary rows without faults. */
static enum placement
place_elsewhere(const struct reference *reference, uint32_t sample, struct copy *copy)
{
    const struct effect *effect = copy->effect_or_null;
    if (effect != NULL && !is_ordinary(effect)) {
        return PLACEMENT_ORDINARY;
    }
    struct effect *alike = look_alike(reference, sample, copy);
    if (alike != NULL && areas_is_sibling(&alike->area, copy->holding)) {
        copy->effect_or_null = alike;
        return PLACEMENT_MISROUTED;
    }
    const bool is_new_shard =
        effect != NULL && effect->area.rule == AREA_FREE && has_compared_values(effect, copy->part);
    return is_new_shard || (effect != NULL && !effect_is_result(effect)) ? PLACEMENT_ORDINARY
                                                                         : PLACEMENT_LETTER;
}

/* The account must know at once whether a copy keeps its message, before any twin can be made. */
static enum placement place(const struct reference *reference, uint32_t sample, struct copy *copy)
{
    const struct holding *holding = copy->holding;
    const struct area *area = find(reference, holding->form, holding->area_pattern);
    if (area != NULL && area->samples != 0 && !has_ordinary_name(reference, holding)) {
        area = NULL;
    }
    const bool is_at_home = area != NULL && (area->samples & bit_of(sample)) != 0;
    if (holding->is_deletion) {
        return PLACEMENT_ORDINARY;
    }
    if ((!is_at_home || copy->effect_or_null == NULL ||
         effect_distance(copy->effect_or_null, copy->part) > 0) &&
        areas_are_for_letters(reference, holding) &&
        !(is_at_home && copy->effect_or_null != NULL &&
          names_list_resource(reference->flags.dead_letters, holding->output))) {
        return PLACEMENT_LETTER;
    }
    if (is_at_home) {
        return place_at_home(reference, sample, copy);
    }
    if (area != NULL && area->takes_letters) {
        return PLACEMENT_LETTER;
    }
    return area != NULL && area->samples != 0 ? place_among_others(reference, sample, copy)
                                              : place_elsewhere(reference, sample, copy);
}

void areas_place(const struct reference *reference, uint32_t sample, struct copy *copy)
{
    copy->effect_or_null = reference_match(reference, sample, copy);
    copy->placement = place(reference, sample, copy);
    copy->effect_or_null = copy->placement == PLACEMENT_LETTER ? NULL : copy->effect_or_null;
    CHECK(copy->placement != PLACEMENT_MISROUTED || copy->effect_or_null != NULL);
    CHECK(copy->placement != PLACEMENT_STRAY || copy->effect_or_null == NULL);
}
