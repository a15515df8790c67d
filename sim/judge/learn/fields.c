#include "sim/judge/learn/fields.h"

#include "scenarios/read/workers/markers.h"
#include "sim/judge/decode/names.h"
#include "sim/judge/learn/locations.h"
#include "sim/judge/learn/trials.h"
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

static bool have_same_name(const struct decoded_field *one, const struct decoded_field *other)
{
    return one->word + other->word == 0 &&
           strcmp(last_name(one->name), last_name(other->name)) == 0;
}

/* A copied value follows the input, and needs no experiment to show it. */
static bool is_in_message(const struct decoded_field *field, struct row_values message)
{
    const bool is_telling =
        field->text.size >= TELLING_SIZE && !words_contain("true false", field->text);
    bool is_in = words_equal(field->text, MARKER_PLACE);
    for (uint32_t i = 0; !is_in && i < message.count; i++) {
        const struct decoded_field *own = &message.fields[i];
        is_in = bytes_equal(own->text, field->text) && (is_telling || have_same_name(own, field));
    }
    return is_in;
}

void fields_merge(struct text_pool *pool,
                  struct expected_write *write,
                  struct row_values values,
                  struct row_values message)
{
    const struct row_values known = write_values(write);
    uint32_t added = 0;
    for (uint32_t i = 0; i < known.count; i++) {
        const struct decoded_field *found = row_find_or_null(values, known.fields[i].id, i);
        if (found == NULL || !bytes_equal(found->text, known.fields[i].text)) {
            write->rules[i] = FIELD_MASKED;
        }
    }
    for (uint32_t i = 0; i < values.count; i++) {
        added += !row_has_id(known, values.fields[i].id, i);
    }
    if (added == 0) {
        return;
    }
    const enum field_rule *rules = write->rules;
    write->fields = text_memory(pool, (size_t)known.count + added, sizeof(*write->fields));
    write->rules = text_memory(pool, (size_t)known.count + added, sizeof(*write->rules));
    for (uint32_t i = 0; i < known.count; i++) {
        write->fields[i] = known.fields[i];
        write->rules[i] = rules[i];
    }
    for (uint32_t i = 0; i < values.count; i++) {
        struct decoded_field field = values.fields[i];
        if (!row_has_id(known, field.id, i)) {
            field = row_field_keep(pool, field);
            write->rules[write->field_count] = known.count > 0                  ? FIELD_MASKED
                                               : is_in_message(&field, message) ? FIELD_COMPARED
                                                                                : FIELD_CONSTANT;
            write->fields[write->field_count++] = field;
        }
    }
}

bool fields_may_follow_more(const struct reference *reference)
{
    bool may = false;
    for (auto write = reference->writes; write != NULL; write = write->next_of_all) {
        bool has_constant =
            write->location.rule != LOCATION_FREE && write->location.prefix_or_null == NULL;
        for (uint32_t i = 0; i < write->field_count; i++) {
            has_constant |= write->rules[i] == FIELD_CONSTANT;
        }
        may |= write->role == ROLE_REQUIRED && has_constant;
    }
    return may;
}

/* A variant of the setup may send a row to another location, which then has no kind. */
static struct expected_write *
write_of_variant(struct reference *reference, uint32_t sample, const struct stored_row *row)
{
    struct expected_write *write = reference_match(reference, sample, row);
    for (auto at = reference->samples[sample].writes; at != NULL && write == NULL; at = at->next) {
        if (at->kind->shape == row->shape && locations_is_sibling(&at->location, row->version)) {
            write = at;
        }
    }
    return write;
}

/* A field that is named after a value of the message goes missing in a variant, and is not derived. */
void fields_see_variants(struct reference *reference,
                         struct observed_run *run,
                         enum experiment_kind kind)
{
    struct stored_row **lists = trials_rows(reference, run);
    for (record_id id = 1; id <= run->message_count; id++) {
        const struct observed_message *message = &run->messages[id];
        locations_see_variant(reference, message->sample, lists[id]);
        for (auto row = lists[id]; row != NULL && message->deliveries == 1; row = row->next) {
            struct expected_write *write = write_of_variant(reference, message->sample, row);
            const bool is_known = write != NULL && !row->is_shared && write->is_in_both_runs;
            for (uint32_t i = 0; is_known && i < write->field_count; i++) {
                const bool counts = kind == EXPERIMENT_SETUP
                                        ? !row->version->is_gone
                                        : row_has_id(row->values, write->fields[i].id, i);
                if (write->rules[i] == FIELD_CONSTANT && counts &&
                    !write_agrees(write, i, row->values)) {
                    write->rules[i] = FIELD_COMPARED;
                }
            }
        }
    }
}

/* NULL unless the sample has just one of this kind that is required. */
static struct expected_write *only_write(const struct reference_sample *sample,
                                         const struct write_kind *kind)
{
    struct expected_write *only = NULL;
    uint32_t count = 0;
    for (auto write = sample->writes; write != NULL; write = write->next) {
        if (write->kind == kind && write->role == ROLE_REQUIRED) {
            only = write;
            count++;
        }
    }
    return count == 1 && only->is_in_both_runs ? only : NULL;
}

/* A class such as "large" may survive every small change of its message, and still differ between samples. */
static void see_other_sample(struct expected_write *write, const struct expected_write *other)
{
    const struct row_values known = write_values(other);
    for (uint32_t i = 0; i < write->field_count; i++) {
        const struct decoded_field *found = row_find_or_null(known, write->fields[i].id, i);
        const bool is_fixed_there =
            found != NULL && found->word == 0 && !field_varies(other->rules[found - other->fields]);
        if (write->rules[i] == FIELD_CONSTANT && is_fixed_there &&
            !bytes_equal(found->text, write->fields[i].text)) {
            write->rules[i] = FIELD_COMPARED;
        }
    }
}

void fields_see_samples(struct reference *reference)
{
    for (auto kind = reference->kinds; kind != NULL; kind = kind->next) {
        for (uint32_t i = 0; i < reference->sample_count; i++) {
            struct expected_write *write = only_write(&reference->samples[i], kind);
            for (uint32_t k = 0; write != NULL && k < reference->sample_count; k++) {
                const struct expected_write *other = only_write(&reference->samples[k], kind);
                if (other != NULL) {
                    see_other_sample(write, other);
                }
            }
        }
    }
}

/* A text of several words is compared as a whole only if each word is, or the message has it whole. */
static enum field_rule
final_rule(const struct reference *reference, const struct expected_write *write, uint32_t index)
{
    const struct decoded_field *field = &write->fields[index];
    if (write_is_ignored(reference, write, field->name)) {
        return FIELD_MASKED;
    }
    /* What is deleted is not compared, but its name tells two deletions of one message apart. */
    if (write->is_deletion) {
        return field_varies(write->rules[index]) ? FIELD_MASKED : FIELD_CONSTANT;
    }
    if (field_varies(write->rules[index])) {
        return write->rules[index];
    }
    if (names_list_field(reference->flags.compare, field->name)) {
        return FIELD_COMPARED;
    }
    if (strcmp(field->name, FIELD_OF_NAME) == 0 && write->kind->column[0] == '\0') {
        return FIELD_CONSTANT;
    }
    if (field->word != 0 || is_in_message(field, reference->samples[write->sample].message)) {
        return write->rules[index];
    }
    enum field_rule rule = write->rules[index];
    for (uint32_t i = index + 1;
         i < write->field_count && write->fields[i].id == field->id + (i - index);
         i++) {
        rule = i == index + 1 || rule == FIELD_COMPARED ? write->rules[i] : rule;
    }
    return rule;
}

void fields_finish(struct reference *reference)
{
    for (auto write = reference->writes; write != NULL; write = write->next_of_all) {
        for (uint32_t i = 0; i < write->field_count; i++) {
            write->rules[i] = final_rule(reference, write, i);
        }
    }
}
