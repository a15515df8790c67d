#include "sim/judge/learn/reference.h"

#include "scenarios/read/workers/markers.h"
#include "sim/judge/decode/names.h"
#include "sim/judge/learn/entities.h"
#include "sim/judge/learn/final_state.h"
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

bool write_is_ignored(const struct reference *reference,
                      const struct expected_write *write,
                      const char *field)
{
    return reference_ignores(reference, write->kind->destination->name, field);
}

const struct stored_row *rows_find_or_null(const struct stored_row *rows,
                                           const struct expected_write *write)
{
    SKIP_WHILE(rows, rows->expected_or_null != write);
    return rows;
}

const struct stored_row *rows_find_in_or_null(const struct stored_row *rows,
                                              const struct stored_version *version_or_null)
{
    SKIP_WHILE(rows, rows->version != version_or_null);
    return rows;
}

bool reference_is_for_dead_letters(const struct reference *reference, const char *output)
{
    return names_list_resource(reference->flags.dead_letters, output);
}

/* How well a field tells whom its row is about; 0: not at all. A batch may be named after one message. */
static uint32_t rank_of(const struct reference *reference, const struct decoded_field *field)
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
owners_of(const struct reference *reference, struct row_values values, uint32_t message_count)
{
    struct buffer owners = {0};
    uint32_t best = 1;
    for (uint32_t i = 0; i < values.count; i++) {
        const uint32_t rank = rank_of(reference, &values.fields[i]);
        struct bytes rest = values.fields[i].text;
        for (record_id id = rank < best ? 0 : markers_next(&rest); id != 0;
             id = markers_next(&rest)) {
            if (id <= message_count) {
                owners.size = rank > best ? 0 : owners.size;
                best = rank;
                add_owner(&owners, (struct owner){id, values.fields[i].name});
            }
        }
    }
    /* A field that two keys share would have had the marker too. */
    for (uint32_t i = 0; owners.size == sizeof(struct owner) && i < values.count; i++) {
        const struct owner owner = *BUFFER_AT(&owners, struct owner, 0);
        const struct decoded_field *field = &values.fields[i];
        if (field->word == 0 && (field->name[0] == '@') == (owner.field[0] == '@') &&
            markers_has_stand_in(field->text, owner.record)) {
            add_owner(&owners, (struct owner){owner.record, field->name});
        }
    }
    return owners;
}

struct stored_row *reference_trace(const struct reference *reference,
                                   struct observed_run *run,
                                   const struct stored_version *version,
                                   uint32_t row_index)
{
    if (version->request == 0) {
        return NULL;
    }
    const struct row_values values = version->rows.items[row_index];
    struct buffer owners = owners_of(reference, values, run->message_count);
    if (owners.size == 0 && version->written_with != 0 && version->rows.count == 1) {
        add_owner(&owners, (struct owner){version->written_with, ""});
    }
    const uint64_t where = digest_fold(digest_bytes(bytes_of_text(version->column)),
                                       2u * version->is_hidden + version->is_deletion);
    struct stored_row *list = NULL;
    for (uint32_t i = BUFFER_COUNT(&owners, struct owner); i-- > 0;) {
        const struct owner *owner = BUFFER_AT(&owners, struct owner, i);
        list = POOL_NEW(&run->pool,
                        struct stored_row,
                        .next = list,
                        .version = version,
                        .row_index = row_index,
                        .values = row_without_marker(&run->pool, values, owner->record),
                        .record = owner->record,
                        .is_shared = owners.size > sizeof(*owner),
                        .shape = digest_fold(where, digest_bytes(bytes_of_text(owner->field))));
        list->record = entities_author(reference, run, list);
        list->message_or_null = &run->messages[list->record];
    }
    buffer_fini(&owners);
    return list;
}

const struct reference_output *reference_destination(const struct reference *reference,
                                                     const struct stored_version *version)
{
    for (auto output = reference->outputs; output != NULL; output = output->next) {
        if (output->form == version->form && strcmp(output->name, version->output) == 0) {
            return output->destination;
        }
    }
    struct text_pool scratch = {0};
    const char *pattern = names_pattern(&scratch, bytes_of_text(version->output));
    const struct reference_output *destination = NULL;
    for (auto first = reference->outputs; first != NULL && destination == NULL;
         first = first->next) {
        if (first->form != version->form || strcmp(first->pattern, pattern) != 0) {
            continue;
        }
        const char *mask = first->name;
        for (auto other = first; other != NULL; other = other->next) {
            if (other->destination == first->destination && strcmp(other->pattern, pattern) == 0) {
                mask = names_widen(&scratch, mask, other->name);
            }
        }
        if (names_fit(mask, version->output, reference->has_real_clock)) {
            destination = first->destination;
        }
    }
    text_pool_fini(&scratch);
    return destination;
}

struct write_kind *reference_kind(const struct reference *reference, const struct stored_row *row)
{
    const struct reference_output *destination = reference_destination(reference, row->version);
    const bool may_be_sibling =
        destination == NULL && !reference_is_for_dead_letters(reference, row->version->output);
    for (auto kind = reference->kinds; kind != NULL; kind = kind->next) {
        const bool is_sibling = may_be_sibling && kind->destination->has_siblings &&
                                kind->destination->form == row->version->form;
        if (kind->shape == row->shape && (kind->destination == destination || is_sibling)) {
            return kind;
        }
    }
    return NULL;
}

bool write_agrees(const struct expected_write *write, uint32_t field, struct row_values values)
{
    return row_has_field(values, &write->fields[field], field);
}

bool write_agrees_in_compared(const struct expected_write *write, struct row_values values)
{
    bool has = true;
    for (uint32_t i = 0; has && i < write->field_count; i++) {
        has = write->rules[i] != FIELD_COMPARED || write_agrees(write, i, values);
    }
    return has;
}

uint32_t write_distance(const struct expected_write *write, struct row_values values)
{
    const struct row_values known = write_values(write);
    uint32_t distance = 0;
    for (uint32_t i = 0; i < write->field_count; i++) {
        if (!field_varies(write->rules[i]) && !write_agrees(write, i, values)) {
            distance += (write->fields[i].word == 0 ? 4u : 1u) *
                        (write->rules[i] == FIELD_COMPARED ? 4u : 1u);
        }
    }
    for (uint32_t i = 0; i < values.count; i++) {
        distance +=
            values.fields[i].word == 0 && !row_has_id(known, values.fields[i].id, i) ? 16 : 0;
    }
    return distance;
}

struct expected_write *
reference_match(const struct reference *reference, uint32_t sample, const struct stored_row *row)
{
    const struct write_kind *kind = reference_kind(reference, row);
    struct expected_write *best = NULL;
    uint32_t least = UINT32_MAX;
    for (auto write = reference->samples[sample].writes; write != NULL; write = write->next) {
        const uint32_t distance = write->kind != kind ? UINT32_MAX
                                                      : 2 * write_distance(write, row->values) +
                                                            (write->role != ROLE_REQUIRED);
        best = distance < least ? write : best;
        least = distance < least ? distance : least;
    }
    return best;
}

bool row_is_added_again(const struct stored_row *row, uint32_t field)
{
    const struct decoded_field *wanted = &row->expected_or_null->fields[field];
    auto earlier = rows_find_in_or_null(row->next, row->version->earlier_or_null);
    if (earlier == NULL || wanted->word != 0 || field_varies(row->expected_or_null->rules[field])) {
        return false;
    }
    int64_t amount = 0;
    int64_t now = 0;
    int64_t before = 0;
    const bool are_numbers = fixed_parse(wanted->text, &amount) &&
                             fixed_parse(row_text(row->values, wanted->id, field), &now) &&
                             fixed_parse(row_text(earlier->values, wanted->id, field), &before);
    return are_numbers && amount != 0 && now == before + amount;
}

bool reference_has_selection(const struct reference *reference)
{
    bool has = true;
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        has &= reference->samples[i].has_selection || reference->samples[i].writes == NULL;
    }
    return has;
}

void reference_fini(struct reference *reference)
{
    if (reference->twin != NULL) {
        observed_destroy(reference->twin->run);
        reference->twin = NULL;
    }
}

static void check_write(const struct reference *reference, const struct expected_write *write)
{
    CHECK(write->kind->index < reference->kind_count);
    CHECK(write->kind->destination->destination == write->kind->destination);
    CHECK(write->multiple >= 1);
    CHECK((write->location.rule == LOCATION_FREE) == (write->location.names->next != NULL));
    CHECK(write->role != ROLE_REQUIRED || write->kind->is_required);
    CHECK(write->role != ROLE_REQUIRED || !write->kind->destination->is_ignored);
    CHECK(write->role != ROLE_REQUIRED || !write->is_stage);
    CHECK(write->selection == SELECTION_NONE || write->role == ROLE_OCCASIONAL);
    for (uint32_t i = 0; i < write->field_count; i++) {
        const enum field_rule rule = write->rules[i];
        CHECK(rule < FIELD_RULE_COUNT);
        CHECK(rule != FIELD_STATE || reference->flags.forbids_duplicates);
        CHECK(write->forms[i].text == FORM_ANY || field_varies(rule));
    }
}

void reference_check(const struct reference *reference)
{
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        const struct reference_sample *sample = &reference->samples[i];
        CHECK(sample->follows <= i);
        CHECK(sample->follows > 0 || sample->signatures == NULL);
        CHECK(!sample->is_stored || sample->writes != NULL);
    }
    for (auto write = reference->writes; write != NULL; write = write->next_of_all) {
        check_write(reference, write);
    }
}
