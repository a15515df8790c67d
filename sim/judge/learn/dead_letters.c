#include "sim/judge/learn/dead_letters.h"

#include "scenarios/read/workers/markers.h"
#include "sim/judge/decode/names.h"
#include "sim/judge/learn/final_state.h"
#include "sim/judge/learn/locations.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* A worker that keeps the rows of its outbox completes each one, as with the time of its publication. */
static bool is_pending(const struct stored_row *row)
{
    const struct expected_write *write = row->expected_or_null;
    if (write == NULL || !write->kind->has_outbox) {
        return false;
    }
    bool is = write->role == ROLE_TEMPORARY;
    for (uint32_t i = 0; !is && i < write->field_count; i++) {
        is = write->forms[i].text != FORM_ANY && !row_has_id(row->values, write->fields[i].id, i);
    }
    return is;
}

bool dead_letters_include(const struct dead_letters *letters, const struct stored_row *row)
{
    const enum placement wanted =
        letters->choice == DEAD_LETTERS_STRAY ? PLACEMENT_STRAY : PLACEMENT_DEAD_LETTER;
    const bool is_chosen =
        letters->choice == DEAD_LETTERS_PENDING ? is_pending(row) : row->placement == wanted;
    const bool is_in_place = is_chosen && (!letters->must_be_declared ||
                                           locations_is_declared(letters->reference, row->version));
    return is_in_place && !row->version->is_gone;
}

/* A dead letter may have any format, so the text may lie inside a field. But one number is no part of another. */
static bool row_has(struct row_values values, struct bytes text)
{
    int64_t wanted = 0;
    const bool is_number = fixed_parse(text, &wanted);
    bool has = false;
    for (uint32_t i = 0; !has && i < values.count; i++) {
        const struct decoded_field *field = &values.fields[i];
        int64_t number = 0;
        if (field->word == 0 && words_find(field->text, text, 0) < field->text.size) {
            has =
                !is_number || !fixed_parse(field->text, &number) || llabs(number) == llabs(wanted);
        }
    }
    return has;
}

static bool row_has_marker(struct row_values values)
{
    bool has = false;
    for (uint32_t i = 0; !has && i < values.count; i++) {
        struct bytes text = values.fields[i].text;
        has = strcmp(values.fields[i].name, FIELD_OF_NAME) != 0 && markers_next(&text) != 0;
    }
    return has;
}

/* The lines of a text that have no marker belong to the dead letter too. */
static bool have_text(const struct dead_letters *letters, struct bytes text)
{
    bool has = false;
    for (auto row = letters->rows; !has && row != NULL; row = row->next) {
        const struct decoded_rows rows = row->version->rows;
        const bool counts = dead_letters_include(letters, row);
        has = counts && row_has(row->values, text);
        for (uint32_t i = 0; counts && !has && i < rows.count; i++) {
            has = !row_has_marker(rows.items[i]) && row_has(rows.items[i], text);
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
static bool have_bytes(const struct dead_letters *letters)
{
    const struct bytes data = letters->message->data;
    bool has = false;
    for (auto row = letters->rows; !has && row != NULL; row = row->next) {
        const struct decoded_rows rows = row->version->rows;
        has = dead_letters_include(letters, row) &&
              (row_has(rows.items[row->row_index], data) ||
               words_find(rows.whole, data, 0) < rows.whole.size);
    }
    return has;
}

/* A header of Kafka is bytes, which a dead letter in JSON has in base64. */
static const char *input_lacked(const struct dead_letters *letters)
{
    const struct row_values inputs = letters->reference->samples[letters->message->sample].inputs;
    const char *name = NULL;
    struct text_pool scratch = {0};
    CHECK(letters->rows != NULL);
    for (uint32_t i = 0; name == NULL && i < inputs.count; i++) {
        const struct decoded_field *input = &inputs.fields[i];
        const struct bytes sent = markers_fill(&scratch, input->text, letters->rows->record);
        const struct bytes encoded =
            base64_encode(sent, text_memory(&scratch, base64_size(sent.size) + 1, 1));
        name = have_text(letters, input->text) || have_text(letters, encoded) ? NULL : input->name;
    }
    text_pool_fini(&scratch);
    return name;
}

const char *dead_letters_lack(const struct dead_letters *letters)
{
    const char *input = input_lacked(letters);
    if (input != NULL || have_bytes(letters)) {
        return input;
    }
    const struct row_values message = letters->reference->samples[letters->message->sample].message;
    for (uint32_t i = 0; i < message.count; i++) {
        if (survives_printing(message.fields[i].text) &&
            !names_list_field(letters->reference->flags.ignore, message.fields[i].name) &&
            !have_text(letters, message.fields[i].text)) {
            return message.fields[i].name;
        }
    }
    return NULL;
}

static bool have_field(const struct dead_letters *letters, const char *name)
{
    bool has = false;
    for (auto row = letters->rows; !has && row != NULL; row = row->next) {
        for (uint32_t i = 0; !has && i < row->values.count && dead_letters_include(letters, row);
             i++) {
            has = names_list_field(name, row->values.fields[i].name);
        }
    }
    return has;
}

/* A constant may come from an attribute that the dead letter lacks. */
static bool have_write(const struct dead_letters *letters, const struct expected_write *write)
{
    const bool lacks_input = input_lacked(letters) != NULL;
    bool has = !write->is_deletion;
    for (uint32_t i = 0; has && i < write->field_count; i++) {
        const struct decoded_field *field = &write->fields[i];
        const enum field_rule rule = write->rules[i];
        if (rule == FIELD_COMPARED || (rule == FIELD_CONSTANT && lacks_input)) {
            has = !survives_printing(field->text) || field_is_packaging(field->name) ||
                  have_text(letters, field->text);
        } else if (rule == FIELD_DERIVED && field->name[0] != '@') {
            has = have_field(letters, field->name);
        }
    }
    return has;
}

bool dead_letters_make_up_for(const struct dead_letters *letters,
                              const struct expected_write *expected_or_null)
{
    if (!have_text(letters, BYTES_LITERAL(MARKER_PLACE))) {
        return false;
    }
    const bool has_effect = expected_or_null != NULL && have_write(letters, expected_or_null);
    return has_effect || dead_letters_lack(letters) == NULL;
}

bool dead_letters_wait_for(const struct dead_letters *letters, const struct expected_write *write)
{
    struct dead_letters pending = *letters;
    pending.choice = DEAD_LETTERS_PENDING;
    if (!dead_letters_make_up_for(&pending, write)) {
        return false;
    }
    bool has_more = dead_letters_lack(&pending) == NULL;
    for (uint32_t i = 0; !has_more && i < write->field_count; i++) {
        const struct decoded_field *field = &write->fields[i];
        const bool is_fixed = field->word == 0 && !field_varies(write->rules[i]);
        const bool is_data = field->text.size > 0 && !field_is_packaging(field->name) &&
                             !text_has_marker_place(field->text);
        has_more = is_fixed && is_data && have_text(&pending, field->text);
    }
    return has_more;
}

/* --- learning ---------------------------------------------------------------------------------- */

static bool is_as_usual(const struct reference *reference, const struct stored_row *row)
{
    const struct expected_write *write = row->expected_or_null;
    const struct stored_row *usual = final_state_row(reference->twin, row->record, write);
    bool is = write_distance(write, row->values) == 0 && row->placement == PLACEMENT_ORDINARY;
    for (uint32_t i = 0; is && usual != NULL && i < write->field_count; i++) {
        auto wanted = row_find_or_null(usual->values, write->fields[i].id, i);
        is = write->rules[i] != FIELD_DERIVED || wanted == NULL ||
             row_has_field(row->values, wanted, i);
    }
    return is;
}

/* A message that the source's own filter has turned away shows nothing. */
static bool changes_writes(const struct reference *reference, struct observed_run *run_or_null)
{
    const struct final_state *state = final_state_read(reference, run_or_null);
    bool does = false;
    for (auto write = reference->writes; state != NULL && write != NULL;
         write = write->next_of_all) {
        bool is_sent = false;
        bool is_unchanged = write->role != ROLE_REQUIRED || !write->is_in_both_runs;
        for (record_id id = 1; id <= state->run->message_count; id++) {
            const struct observed_message *message = &state->run->messages[id];
            is_sent |= message->sample == write->sample && message->deliveries > 0;
            for (auto row = state->rows[id]; row != NULL; row = row->next) {
                is_unchanged |= row->expected_or_null == write && is_as_usual(reference, row);
            }
        }
        does |= is_sent && !is_unchanged;
    }
    return does;
}

void dead_letters_learn_inputs(struct trials *trials)
{
    struct reference *reference = trials->reference;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        struct reference_sample *sample = &reference->samples[i];
        struct decoded_field *inputs =
            text_memory(reference->pool, sample->envelope.count + 1, sizeof(*inputs));
        sample->inputs.fields = inputs;
        for (uint32_t k = 0; k < sample->envelope.count; k++) {
            const struct decoded_field *field = &sample->envelope.fields[k];
            const struct variation one = {EXPERIMENT_ENVELOPE, field->id};
            /* A dead letter that has the message has such a value too. */
            const bool is_in_message =
                field->text.size == 0 || row_has(sample->message, field->text);
            if (is_in_message || names_list_field(reference->flags.ignore, field->name)) {
                continue;
            }
            if (changes_writes(reference, trials_run(trials, EXPERIMENT_ENVELOPE)) &&
                (sample->envelope.count == 1 ||
                 changes_writes(reference, trials_vary(trials, one)))) {
                inputs[sample->inputs.count++] = *field;
            }
        }
    }
}
