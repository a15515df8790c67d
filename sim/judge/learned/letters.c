#include "sim/judge/learned/letters.h"

#include "scenarios/read/workers/markers.h"
#include "sim/judge/contents/names.h"
#include "sim/judge/final/state.h"
#include "sim/judge/learned/areas.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* A worker that keeps the rows of its outbox completes each one, as with the time of its publication. */
static bool is_pending(const struct copy *copy)
{
    const struct effect *effect = copy->effect_or_null;
    if (effect == NULL || !effect->kind->has_outbox) {
        return false;
    }
    bool is = effect->role == EFFECT_TEMPORARY;
    for (uint32_t i = 0; !is && i < effect->field_count; i++) {
        is = effect->forms[i].text != FORM_ANY &&
             part_find_or_null(copy->part, effect->fields[i].id, i) == NULL;
    }
    return is;
}

bool letters_include(const struct letters *letters, const struct copy *copy)
{
    const enum placement wanted =
        letters->choice == LETTERS_STRAY ? PLACEMENT_STRAY : PLACEMENT_LETTER;
    return !copy->holding->is_gone &&
           (letters->choice == LETTERS_PENDING ? is_pending(copy) : copy->placement == wanted) &&
           (letters->declared_by_or_null == NULL ||
            areas_are_for_letters(letters->declared_by_or_null, copy->holding));
}

/* A letter may have any format, so the text may lie inside a field. But one number is no part of another. */
static bool part_has(struct part part, struct bytes text)
{
    int64_t wanted = 0;
    const bool is_number = part_number(text, &wanted);
    bool has = false;
    for (uint32_t i = 0; !has && i < part.count; i++) {
        const struct part_field *field = &part.fields[i];
        int64_t number = 0;
        has = field->word == 0 && words_find(field->text, text, 0) < field->text.size &&
              (!is_number || !part_number(field->text, &number) || llabs(number) == llabs(wanted));
    }
    return has;
}

static bool part_has_marker(struct part part)
{
    bool has = false;
    for (uint32_t i = 0; !has && i < part.count; i++) {
        struct bytes text = part.fields[i].text;
        has = strcmp(part.fields[i].name, PART_NAME) != 0 && markers_next(&text) != 0;
    }
    return has;
}

/* The lines of a text that have no marker belong to the letter too. */
static bool letters_have(const struct letters *letters, struct bytes text)
{
    bool has = false;
    for (const struct copy *copy = letters->copies; !has && copy != NULL; copy = copy->next) {
        const struct parts parts = copy->holding->parts;
        const bool counts = letters_include(letters, copy);
        has = counts && part_has(copy->part, text);
        for (uint32_t i = 0; counts && !has && i < parts.count; i++) {
            has = !part_has_marker(parts.items[i]) && part_has(parts.items[i], text);
        }
    }
    return has;
}

/* Languages print these each in their own way. */
static bool survives_printing(struct bytes word)
{
    bool survives = word.size > 0 && !words_contain("true false", word);
    for (size_t at = 0; at < word.size; at++) {
        survives &= isalnum(word.data[at]) || word.data[at] == '.';
    }
    return survives;
}

/* The numbers of a binary message cannot be found as text. */
static bool letters_have_bytes(const struct letters *letters)
{
    const struct bytes data = letters->data;
    bool has = false;
    for (const struct copy *copy = letters->copies; !has && copy != NULL; copy = copy->next) {
        const struct parts parts = copy->holding->parts;
        has =
            letters_include(letters, copy) && (part_has(parts.items[copy->part_index], data) ||
                                               words_find(parts.whole, data, 0) < parts.whole.size);
    }
    return has;
}

/* A header of Kafka is bytes, which a letter in JSON has in base64. */
static const char *input_lacked(const struct letters *letters)
{
    const char *name = NULL;
    struct text_pool scratch = {0};
    for (uint32_t i = 0; name == NULL && letters->copies != NULL && i < letters->inputs.count;
         i++) {
        const struct part_field *input = &letters->inputs.fields[i];
        const struct bytes sent = markers_fill(&scratch, input->text, letters->copies->record);
        const struct bytes encoded =
            base64_encode(sent, text_memory(&scratch, base64_size(sent.size) + 1, 1));
        name = letters_have(letters, input->text) || letters_have(letters, encoded) ? NULL
                                                                                    : input->name;
    }
    text_pool_fini(&scratch);
    return name;
}

const char *letters_lack(const struct letters *letters)
{
    const char *input = input_lacked(letters);
    if (input != NULL || letters_have_bytes(letters)) {
        return input;
    }
    const struct part message = letters->message;
    for (uint32_t i = 0; i < message.count; i++) {
        if (survives_printing(message.fields[i].text) &&
            !names_list_field(letters->ignored_or_null, message.fields[i].name) &&
            !letters_have(letters, message.fields[i].text)) {
            return message.fields[i].name;
        }
    }
    return NULL;
}

static bool letters_have_field(const struct letters *letters, const char *name)
{
    bool has = false;
    for (const struct copy *copy = letters->copies; !has && copy != NULL; copy = copy->next) {
        for (uint32_t i = 0; !has && i < copy->part.count && letters_include(letters, copy); i++) {
            has = names_list_field(name, copy->part.fields[i].name);
        }
    }
    return has;
}

/* A constant may come from an attribute that the letter lacks. */
static bool letters_have_effect(const struct letters *letters, const struct effect *effect)
{
    const bool lacks_input = input_lacked(letters) != NULL;
    bool has = !effect->is_deletion;
    for (uint32_t i = 0; has && i < effect->field_count; i++) {
        const struct part_field *field = &effect->fields[i];
        const enum field_rule rule = effect->rules[i];
        if (rule == FIELD_COMPARED || (rule == FIELD_CONSTANT && lacks_input)) {
            has = !survives_printing(field->text) || part_is_packaging(field->name) ||
                  letters_have(letters, field->text);
        } else if (rule == FIELD_DERIVED && field->name[0] != '@') {
            has = letters_have_field(letters, field->name);
        }
    }
    return has;
}

bool letters_make_up_for(const struct letters *letters, const struct effect *effect_or_null)
{
    if (!letters_have(letters, BYTES_LITERAL(MARKER_PLACE))) {
        return false;
    }
    const bool has_effect = effect_or_null != NULL && letters_have_effect(letters, effect_or_null);
    return has_effect || letters_lack(letters) == NULL;
}

bool letters_wait_for(const struct letters *letters, const struct effect *effect)
{
    struct letters pending = *letters;
    pending.choice = LETTERS_PENDING;
    if (!letters_make_up_for(&pending, effect)) {
        return false;
    }
    bool has_more = letters_lack(&pending) == NULL;
    for (uint32_t i = 0; !has_more && i < effect->field_count; i++) {
        const struct bytes text = effect->fields[i].text;
        has_more = effect->fields[i].word == 0 && !field_varies(effect->rules[i]) &&
                   !part_is_packaging(effect->fields[i].name) && text.size > 0 &&
                   words_find(text, BYTES_LITERAL(MARKER_PLACE), 0) == text.size &&
                   letters_have(&pending, text);
    }
    return has_more;
}

/* --- learning ---------------------------------------------------------------------------------- */

static bool is_as_usual(const struct reference *reference, const struct copy *row)
{
    const struct effect *effect = row->effect_or_null;
    const struct copy *usual = final_state_row(reference->twin, row->record, effect);
    bool is = effect_distance(effect, row->part) == 0 && row->placement == PLACEMENT_ORDINARY;
    for (uint32_t i = 0; is && usual != NULL && i < effect->field_count; i++) {
        const struct part_field *wanted = part_find_or_null(usual->part, effect->fields[i].id, i);
        is = effect->rules[i] != FIELD_DERIVED || wanted == NULL ||
             part_has_field(row->part, wanted, i);
    }
    return is;
}

/* A message that the source's own filter has turned away shows nothing. */
static bool changes_effects(const struct reference *reference, struct holdings *run_or_null)
{
    const struct final_state *state =
        run_or_null == NULL ? NULL : final_state_read(reference, run_or_null);
    bool does = false;
    for (uint32_t i = 0; state != NULL && i < reference->sample_count; i++) {
        for (const struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            bool is_sent = false;
            bool is_unchanged = effect->role != EFFECT_OWED || !effect->is_in_both_runs;
            for (record_id id = 1; id <= state->run->message_count; id++) {
                const struct held_message *message = &state->run->messages[id];
                is_sent |= message->sample == i && message->deliveries > 0;
                for (const struct copy *row = state->rows[id]; row != NULL; row = row->next) {
                    is_unchanged |= row->effect_or_null == effect && is_as_usual(reference, row);
                }
            }
            does |= is_sent && !is_unchanged;
        }
    }
    return does;
}

void letters_learn_inputs(struct reference *reference, struct study *study)
{
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        struct reference_sample *sample = &reference->samples[i];
        struct part_field *inputs =
            text_memory(reference->pool, sample->envelope.count + 1, sizeof(*inputs));
        sample->inputs.fields = inputs;
        for (uint32_t k = 0; k < sample->envelope.count; k++) {
            const struct part_field *field = &sample->envelope.fields[k];
            const struct variation one = {EXPERIMENT_ENVELOPE, field->id};
            /* A letter that has the message has such a value too. */
            if (field->text.size > 0 && !part_has(sample->message, field->text) &&
                !names_list_field(reference->flags.ignore, field->name) &&
                changes_effects(reference, study_once(study, EXPERIMENT_ENVELOPE)) &&
                (sample->envelope.count == 1 ||
                 changes_effects(reference, study_run(study, one)))) {
                inputs[sample->inputs.count++] = *field;
            }
        }
    }
}
