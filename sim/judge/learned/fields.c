#include "sim/judge/learned/fields.h"

#include "scenarios/read/workers/markers.h"
#include "sim/judge/contents/names.h"
#include "sim/judge/learned/areas.h"
#include "sim/judge/learned/survey.h"
#include "sim/os/words.h"

#define TELLING_SIZE 3u /* a shorter text may be in the message by chance */

static const char *last_name(const char *field)
{
    const char *last = field;
    for (const char *at = field; *at != '\0'; at++) {
        last = *at == '.' || *at == ':' ? at + 1 : last;
    }
    return last;
}

/* A copied value follows the input, and needs no experiment to show it. */
static bool is_in_message(const struct part_field *field, struct part message)
{
    const bool is_telling =
        field->text.size >= TELLING_SIZE && !words_contain("true false", field->text);
    bool is_in = words_equal(field->text, MARKER_PLACE);
    for (uint32_t i = 0; !is_in && i < message.count; i++) {
        const struct part_field *own = &message.fields[i];
        is_in = bytes_equal(own->text, field->text) &&
                (is_telling || (field->word + own->word == 0 &&
                                strcmp(last_name(own->name), last_name(field->name)) == 0));
    }
    return is_in;
}

void fields_merge(struct text_pool *pool,
                  struct effect *effect,
                  struct part part,
                  struct part message)
{
    const struct part known = {.fields = effect->fields, .count = effect->field_count};
    uint32_t added = 0;
    for (uint32_t i = 0; i < known.count; i++) {
        const struct part_field *found = part_find_or_null(part, known.fields[i].id, i);
        effect->rules[i] = found != NULL && bytes_equal(found->text, known.fields[i].text)
                               ? effect->rules[i]
                               : FIELD_MASKED;
    }
    for (uint32_t i = 0; i < part.count; i++) {
        added += part_find_or_null(known, part.fields[i].id, i) == NULL;
    }
    if (added == 0) {
        return;
    }
    const enum field_rule *rules = effect->rules;
    effect->fields = text_memory(pool, (size_t)known.count + added, sizeof(*effect->fields));
    effect->rules = text_memory(pool, (size_t)known.count + added, sizeof(*effect->rules));
    for (uint32_t i = 0; i < known.count; i++) {
        effect->fields[i] = known.fields[i];
        effect->rules[i] = rules[i];
    }
    for (uint32_t i = 0; i < part.count; i++) {
        struct part_field field = part.fields[i];
        if (part_find_or_null(known, field.id, i) == NULL) {
            field = part_field_keep(pool, field);
            effect->rules[effect->field_count] = known.count > 0                  ? FIELD_MASKED
                                                 : is_in_message(&field, message) ? FIELD_COMPARED
                                                                                  : FIELD_CONSTANT;
            effect->fields[effect->field_count++] = field;
        }
    }
}

bool fields_may_follow_more(const struct reference *reference)
{
    bool may = false;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (const struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            may |= effect->role == EFFECT_OWED && effect->area.rule != AREA_FREE &&
                   effect->area.prefix_or_null == NULL;
            for (uint32_t k = 0; effect->role == EFFECT_OWED && k < effect->field_count; k++) {
                may |= effect->rules[k] == FIELD_CONSTANT;
            }
        }
    }
    return may;
}

/* A variant of the setup may send a copy to another area, which then has no kind. */
static struct effect *
effect_of_variant(struct reference *reference, uint32_t sample, const struct copy *copy)
{
    struct effect *effect = reference_match(reference, sample, copy);
    for (struct effect *routed = reference->samples[sample].effects;
         routed != NULL && effect == NULL;
         routed = routed->next) {
        effect =
            routed->kind->shape == copy->shape && areas_is_sibling(&routed->area, copy->holding)
                ? routed
                : NULL;
    }
    return effect;
}

/* A field that is named after a value of the message goes missing in a variant, and is not derived. */
void fields_see_variants(struct reference *reference,
                         struct holdings *run,
                         enum experiment_kind kind)
{
    struct copy **lists = survey_copies(reference, run);
    for (record_id id = 1; id <= run->message_count; id++) {
        const struct held_message *message = &run->messages[id];
        areas_see_variant(reference, message->sample, lists[id]);
        for (const struct copy *copy = lists[id]; copy != NULL && message->deliveries == 1;
             copy = copy->next) {
            struct effect *effect = effect_of_variant(reference, message->sample, copy);
            const bool is_known = effect != NULL && !copy->is_shared && effect->is_in_both_runs;
            for (uint32_t i = 0; is_known && i < effect->field_count; i++) {
                const bool counts =
                    kind == EXPERIMENT_SETUP
                        ? !copy->holding->is_gone
                        : part_find_or_null(copy->part, effect->fields[i].id, i) != NULL;
                if (effect->rules[i] == FIELD_CONSTANT && counts &&
                    !effect_agrees(effect, i, copy->part)) {
                    effect->rules[i] = FIELD_COMPARED;
                }
            }
        }
    }
}

/* NULL unless the sample has just one of this kind that is owed. */
static struct effect *only_effect(const struct reference_sample *sample,
                                  const struct effect_kind *kind)
{
    struct effect *only = NULL;
    uint32_t count = 0;
    for (struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
        if (effect->kind == kind && effect->role == EFFECT_OWED) {
            only = effect;
            count++;
        }
    }
    return count == 1 && only->is_in_both_runs ? only : NULL;
}

/* A class such as "large" may survive every small change of its message, and still differ between samples. */
static void see_other_sample(struct effect *effect, const struct effect *other)
{
    const struct part known = {.fields = other->fields, .count = other->field_count};
    for (uint32_t i = 0; i < effect->field_count; i++) {
        const struct part_field *found = part_find_or_null(known, effect->fields[i].id, i);
        if (effect->rules[i] == FIELD_CONSTANT && found != NULL && found->word == 0 &&
            !field_varies(other->rules[found - other->fields]) &&
            !bytes_equal(found->text, effect->fields[i].text)) {
            effect->rules[i] = FIELD_COMPARED;
        }
    }
}

void fields_see_samples(struct reference *reference)
{
    for (const struct effect_kind *kind = reference->kinds; kind != NULL; kind = kind->next) {
        for (uint32_t i = 0; i < reference->sample_count; i++) {
            struct effect *effect = only_effect(&reference->samples[i], kind);
            for (uint32_t k = 0; effect != NULL && k < reference->sample_count; k++) {
                const struct effect *other = only_effect(&reference->samples[k], kind);
                if (other != NULL) {
                    see_other_sample(effect, other);
                }
            }
        }
    }
}

/* A text of several words is compared as a whole only if each word is, or the message has it whole. */
static enum field_rule final_rule(const struct reference *reference,
                                  const struct effect *effect,
                                  uint32_t index,
                                  struct part message)
{
    const struct part_field *field = &effect->fields[index];
    if (effect->is_deletion ||
        reference_ignores(reference, effect->kind->family->name, field->name)) {
        return FIELD_MASKED;
    }
    if (field_varies(effect->rules[index])) {
        return effect->rules[index];
    }
    if (names_list_field(reference->flags.compare, field->name)) {
        return FIELD_COMPARED;
    }
    if (strcmp(field->name, PART_NAME) == 0 && effect->kind->column[0] == '\0') {
        return FIELD_CONSTANT;
    }
    if (field->word != 0 || is_in_message(field, message)) {
        return effect->rules[index];
    }
    enum field_rule rule = effect->rules[index];
    for (uint32_t i = index + 1;
         i < effect->field_count && effect->fields[i].id == field->id + (i - index);
         i++) {
        rule = i == index + 1 || rule == FIELD_COMPARED ? effect->rules[i] : rule;
    }
    return field_varies(rule) ? FIELD_MASKED : rule;
}

void fields_finish(struct reference *reference)
{
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        const struct reference_sample *sample = &reference->samples[i];
        for (struct effect *effect = sample->effects; effect != NULL; effect = effect->next) {
            for (uint32_t k = 0; k < effect->field_count; k++) {
                effect->rules[k] = final_rule(reference, effect, k, sample->message);
            }
        }
    }
}
