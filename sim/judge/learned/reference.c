#include "sim/judge/learned/reference.h"

#include "scenarios/read/workers/markers.h"
#include "sim/judge/contents/names.h"
#include "sim/judge/final/state.h"
#include "sim/judge/learned/entities.h"
#include "sim/os/words.h"
#include "sinks/base/digest.h"

bool reference_forbids_duplicates(const struct reference *reference, const char *output)
{
    return reference->flags.forbids_duplicates &&
           !names_list_resource(reference->flags.at_least_once, output);
}

const char *reference_short_name(const char *output)
{
    return strrchr(output, '/') == NULL ? output : strrchr(output, '/') + 1;
}

bool reference_ignores(const struct reference *reference, const char *output, const char *field)
{
    const char *list = reference->flags.ignore;
    if (list == NULL || strchr(list, '.') == NULL) {
        return names_list_field(list, field);
    }
    struct text_pool scratch = {0};
    const bool does =
        names_list_field(list, text_format(&scratch, "%s.%s", reference_short_name(output), field));
    text_pool_fini(&scratch);
    return does;
}

bool reference_is_for_letters(const struct reference *reference, const char *output)
{
    return names_list_resource(reference->flags.dead_letters, output);
}

/* How well a field tells whom its part is about; 0: not at all. A batch may be named after one message. */
static uint32_t rank_of(const struct reference *reference, const struct part_field *field)
{
    struct bytes text = field->text;
    if (field->word != 0 || markers_next(&text) == 0) {
        return 0;
    }
    if (pool_index_find_or_null(reference->borrowed, bytes_of_text(field->name)) != NULL) {
        return 1;
    }
    return field->name[0] == '@' && !words_contain("@data @member", bytes_of_text(field->name)) ? 2
                                                                                                : 3;
}

struct owner {
    record_id record;
    const char *field; /* the first in the alphabet that has its marker */
};

static void add_owner(struct buffer *owners, struct owner owner)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(owners, struct owner); i++) {
        struct owner *known = BUFFER_AT(owners, struct owner, i);
        if (known->record == owner.record) {
            known->field = strcmp(owner.field, known->field) < 0 ? owner.field : known->field;
            return;
        }
    }
    *BUFFER_ADD(owners, struct owner) = owner;
}

static struct buffer
owners_of(const struct reference *reference, struct part part, uint32_t message_count)
{
    struct buffer owners = {0};
    uint32_t best = 1;
    for (uint32_t i = 0; i < part.count; i++) {
        const uint32_t rank = rank_of(reference, &part.fields[i]);
        struct bytes rest = part.fields[i].text;
        for (record_id id = rank < best ? 0 : markers_next(&rest); id != 0;
             id = markers_next(&rest)) {
            if (id <= message_count) {
                owners.size = rank > best ? 0 : owners.size;
                best = rank;
                add_owner(&owners, (struct owner){id, part.fields[i].name});
            }
        }
    }
    /* A field that two keys share would have had the marker too. */
    for (uint32_t i = 0; owners.size == sizeof(struct owner) && i < part.count; i++) {
        const struct owner owner = *BUFFER_AT(&owners, struct owner, 0);
        const struct part_field *field = &part.fields[i];
        if (field->word == 0 && (field->name[0] == '@') == (owner.field[0] == '@') &&
            markers_has_stand_in(field->text, owner.record)) {
            add_owner(&owners, (struct owner){owner.record, field->name});
        }
    }
    return owners;
}

struct copy *reference_copies(const struct reference *reference,
                              struct holdings *holdings,
                              const struct holding *holding,
                              uint32_t part_index)
{
    if (holding->request == 0) {
        return NULL;
    }
    const struct part part = holding->parts.items[part_index];
    struct buffer owners = owners_of(reference, part, holdings->message_count);
    if (owners.size == 0 && holding->written_with != 0 && holding->parts.count == 1) {
        add_owner(&owners, (struct owner){holding->written_with, ""});
    }
    const uint64_t where = digest_fold(digest_bytes(bytes_of_text(holding->column)),
                                       2u * holding->is_hidden + holding->is_deletion);
    struct copy *list = NULL;
    for (uint32_t i = BUFFER_COUNT(&owners, struct owner); i-- > 0;) {
        const struct owner *owner = BUFFER_AT(&owners, struct owner, i);
        struct copy *copy = text_memory(&holdings->pool, 1, sizeof(*copy));
        *copy =
            (struct copy){.next = list,
                          .holding = holding,
                          .part_index = part_index,
                          .part = part_without_marker(&holdings->pool, part, owner->record),
                          .record = owner->record,
                          .is_shared = owners.size > sizeof(*owner),
                          .shape = digest_fold(where, digest_bytes(bytes_of_text(owner->field)))};
        copy->record = entities_author(reference, holdings, copy);
        copy->message_or_null = &holdings->messages[copy->record];
        list = copy;
    }
    buffer_fini(&owners);
    return list;
}

const struct reference_output *reference_family(const struct reference *reference,
                                                const struct holding *holding)
{
    for (const struct reference_output *output = reference->outputs; output != NULL;
         output = output->next) {
        if (output->form == holding->form && strcmp(output->name, holding->output) == 0) {
            return output->family;
        }
    }
    struct text_pool scratch = {0};
    const char *pattern = names_pattern(&scratch, bytes_of_text(holding->output));
    const struct reference_output *family = NULL;
    for (const struct reference_output *first = reference->outputs; first != NULL && family == NULL;
         first = first->next) {
        if (first->form != holding->form || strcmp(first->pattern, pattern) != 0) {
            continue;
        }
        const char *mask = first->name;
        for (const struct reference_output *other = first; other != NULL; other = other->next) {
            if (other->family == first->family && strcmp(other->pattern, pattern) == 0) {
                mask = names_widen(&scratch, mask, other->name);
            }
        }
        if (names_fit(mask, holding->output, reference->has_real_clock)) {
            family = first->family;
        }
    }
    text_pool_fini(&scratch);
    return family;
}

struct effect_kind *reference_kind(const struct reference *reference, const struct copy *copy)
{
    const struct reference_output *family = reference_family(reference, copy->holding);
    const bool may_be_sibling =
        family == NULL && !reference_is_for_letters(reference, copy->holding->output);
    for (struct effect_kind *kind = reference->kinds; kind != NULL; kind = kind->next) {
        const bool is_sibling = may_be_sibling && kind->family->has_siblings &&
                                kind->family->form == copy->holding->form;
        if (kind->shape == copy->shape && (kind->family == family || is_sibling)) {
            return kind;
        }
    }
    return NULL;
}

bool effect_agrees(const struct effect *effect, uint32_t field, struct part part)
{
    return part_has_field(part, &effect->fields[field], field);
}

uint32_t effect_distance(const struct effect *effect, struct part part)
{
    const struct part known = {.fields = effect->fields, .count = effect->field_count};
    uint32_t distance = 0;
    for (uint32_t i = 0; i < effect->field_count; i++) {
        if (!field_varies(effect->rules[i]) && !effect_agrees(effect, i, part)) {
            distance += (effect->fields[i].word == 0 ? 4u : 1u) *
                        (effect->rules[i] == FIELD_COMPARED ? 4u : 1u);
        }
    }
    for (uint32_t i = 0; i < part.count; i++) {
        distance +=
            part.fields[i].word == 0 && part_find_or_null(known, part.fields[i].id, i) == NULL ? 16
                                                                                               : 0;
    }
    return distance;
}

struct effect *
reference_match(const struct reference *reference, uint32_t sample, const struct copy *copy)
{
    const struct effect_kind *kind = reference_kind(reference, copy);
    struct effect *best = NULL;
    uint32_t least = UINT32_MAX;
    for (struct effect *effect = reference->samples[sample].effects; effect != NULL;
         effect = effect->next) {
        const uint32_t distance = effect->kind != kind ? UINT32_MAX
                                                       : 2 * effect_distance(effect, copy->part) +
                                                             (effect->role != EFFECT_OWED);
        best = distance < least ? effect : best;
        least = distance < least ? distance : least;
    }
    return best;
}

bool copy_is_added_again(const struct copy *copy, uint32_t field)
{
    const struct part_field *wanted = &copy->effect_or_null->fields[field];
    const struct part_field *found = part_find_or_null(copy->part, wanted->id, field);
    const struct copy *earlier = copy->next;
    while (earlier != NULL && earlier->holding != copy->holding->earlier_or_null) {
        earlier = earlier->next;
    }
    const struct part_field *old =
        earlier == NULL ? NULL : part_find_or_null(earlier->part, wanted->id, field);
    int64_t amount = 0;
    int64_t now = 0;
    int64_t before = 0;
    return found != NULL && old != NULL && wanted->word == 0 &&
           !field_varies(copy->effect_or_null->rules[field]) &&
           part_number(wanted->text, &amount) && part_number(found->text, &now) &&
           part_number(old->text, &before) && amount != 0 && now == before + amount;
}

bool reference_has_selection(const struct reference *reference)
{
    bool has = true;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        has &= reference->samples[i].has_selection || reference->samples[i].effects == NULL;
    }
    return has;
}

void reference_fini(struct reference *reference)
{
    if (reference->twin != NULL) {
        holdings_destroy(reference->twin->run);
        reference->twin = NULL;
    }
}

static void check_effect(const struct reference *reference, const struct effect *effect)
{
    CHECK(effect->kind->index < reference->kind_count);
    CHECK(effect->kind->family->family == effect->kind->family);
    CHECK(effect->multiple >= 1);
    CHECK((effect->area.rule == AREA_FREE) == (effect->area.names->next != NULL));
    CHECK(effect->role != EFFECT_OWED || effect->kind->is_owed);
    CHECK(effect->role != EFFECT_OWED || !effect->kind->family->is_ignored);
    CHECK(effect->role != EFFECT_OWED || !effect->is_stage);
    CHECK(effect->selection == SELECTION_NONE || effect->role == EFFECT_OCCASIONAL);
    for (uint32_t i = 0; i < effect->field_count; i++) {
        const enum field_rule rule = effect->rules[i];
        CHECK(rule < FIELD_RULE_COUNT);
        CHECK(rule != FIELD_STATE || reference->flags.forbids_duplicates);
        CHECK(effect->forms[i].text == FORM_ANY || field_varies(rule));
    }
}

void reference_check(const struct reference *reference)
{
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        const struct reference_sample *sample = &reference->samples[i];
        CHECK(sample->follows <= i);
        CHECK(sample->follows > 0 || sample->signatures == NULL);
        CHECK(!sample->is_stored || sample->effects != NULL);
        for (const struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
            check_effect(reference, effect);
        }
    }
}
