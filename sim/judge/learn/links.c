#include "sim/judge/learn/links.h"

#define RANDOM_SIZE_MIN 8u /* shorter texts may be equal by chance */

static bool is_beside(const struct stored_row *row, const struct stored_version *example)
{
    return !row->version->is_deletion && version_is_beside(row->version, example);
}

/* Each row keeps the whole number that it was created with, and later rows have slightly larger ones. */
bool links_is_serial(const struct final_state *state,
                     const struct stored_version *example,
                     uint64_t field)
{
    const int64_t step_max = (int64_t)(state->run->change_count + 1) * FIXED_ONE;
    int64_t later = 0;
    uint32_t count = 0;
    bool is = example->form->store == STORE_TABLE;
    for (auto row = state->unmarked; is && row != NULL; row = row->next) {
        if (!is_beside(row, example)) {
            continue;
        }
        const struct stored_version *earlier = row->version->earlier_or_null;
        const struct bytes text = row_text(row->values, field, 0);
        int64_t number = 0;
        if (earlier != NULL) {
            is = earlier->rows.count == 1 &&
                 bytes_equal(text, row_text(earlier->rows.items[0], field, 0));
            continue;
        }
        const bool is_whole = fixed_parse(text, &number) && number > 0 && number % FIXED_ONE == 0;
        const bool precedes = count == 0 || (number < later && later - number <= step_max);
        is = is_whole && precedes;
        later = number;
        count++;
    }
    return is && (count == 1 ? later <= step_max : count > 1);
}

/* The parent may have been replaced since, as a row about the present process is. */
bool links_lead_home(const struct id_link *link,
                     const struct stored_row *row,
                     const struct stored_row *unmarked)
{
    const struct bytes id = row_text(row->values, link->field, 0);
    bool does = false;
    for (auto parent = unmarked; id.size > 0 && !does && parent != NULL; parent = parent->next) {
        does = is_beside(parent, link->parent) &&
               bytes_equal(row_text(parent->values, link->parent_field, 0), id);
        for (uint32_t i = 0; does && i < link->identity.count; i++) {
            does = version_is_current(parent->version) &&
                   row_has_field(parent->values, &link->identity.fields[i], i);
        }
    }
    return does;
}

const struct id_link *links_find_or_null(const struct expected_write *write, uint64_t field)
{
    const struct id_link *link = write->links;
    SKIP_WHILE(link, link->field != field);
    return link;
}

/* --- learning ---------------------------------------------------------------------------------- */

struct link_search {
    struct reference *reference;
    const struct final_state *trial;
    const struct final_state *variants_or_null;
    struct expected_write *write;
};

/* The number of rows of the write, if the link holds for all; otherwise 0. */
static uint32_t count_linked(const struct link_search *search,
                             const struct id_link *link,
                             const struct final_state *state)
{
    uint32_t count = 0;
    for (record_id id = 1; id <= state->run->message_count; id++) {
        const struct stored_row *row = final_state_row(state, id, search->write);
        if (row != NULL && !links_lead_home(link, row, state->unmarked)) {
            return 0;
        }
        count += row != NULL;
    }
    return count;
}

static bool message_has(const struct link_search *search, struct bytes text)
{
    const struct row_values message = search->reference->samples[search->write->sample].message;
    bool has = false;
    for (uint32_t i = 0; !has && i < message.count; i++) {
        has = message.fields[i].word == 0 && bytes_equal(message.fields[i].text, text);
    }
    return has;
}

/* A counter may equal a number of the message for a while, so numbers identify nothing. */
static struct row_values
identity_of(const struct link_search *search, struct row_values parent, uint64_t id_field)
{
    struct decoded_field *fields =
        text_memory(search->reference->pool, parent.count, sizeof(*fields));
    uint32_t count = 0;
    for (uint32_t i = 0; i < parent.count; i++) {
        const struct decoded_field *field = &parent.fields[i];
        const bool is_text = field->word == 0 && !fixed_is_number(field->text);
        if (is_text && field->id != id_field && message_has(search, field->text)) {
            fields[count++] = *field;
        }
    }
    return (struct row_values){.fields = fields, .count = count};
}

/* Other values in the messages make new parents, whose ids the rows must then have. */
static bool
is_confirmed(const struct link_search *search, struct id_link link, struct bytes usual_id)
{
    const struct final_state *variants = search->variants_or_null;
    link.identity.count = 0;
    bool has_other = false;
    for (record_id id = 1; variants != NULL && id <= variants->run->message_count; id++) {
        const struct stored_row *row = final_state_row(variants, id, search->write);
        has_other |= row != NULL && !bytes_equal(row_text(row->values, link.field, 0), usual_id);
    }
    return has_other && count_linked(search, &link, variants) > 0;
}

static bool try_parent(const struct link_search *search,
                       const struct decoded_field *own,
                       const struct stored_row *parent,
                       bool is_masked)
{
    const struct final_state *twin = search->reference->twin;
    for (uint32_t i = 0; i < parent->values.count; i++) {
        const struct decoded_field *id = &parent->values.fields[i];
        if (id->word != 0 || !bytes_equal(id->text, own->text)) {
            continue;
        }
        struct id_link link = {.next = search->write->links,
                               .field = own->id,
                               .parent = parent->version,
                               .parent_field = id->id,
                               .identity = identity_of(search, parent->values, id->id)};
        /* All sequences count alike, so a serial id says nothing unless its row is about the message. */
        const bool is_random = is_masked && id->text.size >= RANDOM_SIZE_MIN;
        const bool is_generated = is_random || (link.identity.count > 0 &&
                                                links_is_serial(twin, parent->version, id->id));
        if (is_generated && count_linked(search, &link, twin) > 1 &&
            count_linked(search, &link, search->trial) > 1) {
            link.is_certain = link.identity.count > 0 && is_confirmed(search, link, own->text);
            search->write->links = POOL_COPY(search->reference->pool, link);
            return true;
        }
    }
    return false;
}

static void link_write(const struct link_search *search)
{
    const struct final_state *twin = search->reference->twin;
    const struct expected_write *write = search->write;
    const struct stored_row *row = NULL;
    for (record_id id = 1; row == NULL && id <= twin->run->message_count; id++) {
        row = final_state_row(twin, id, write);
    }
    for (uint32_t i = 0; row != NULL && i < write->field_count; i++) {
        const struct decoded_field *own = row_find_or_null(row->values, write->fields[i].id, i);
        const bool may_be_id = own != NULL && own->word == 0 && write->rules[i] != FIELD_DERIVED;
        if (!may_be_id || write_is_ignored(search->reference, write, own->name)) {
            continue;
        }
        const struct stored_row *parent = twin->unmarked;
        SKIP_WHILE(parent, !try_parent(search, own, parent, field_varies(write->rules[i])));
        /* An id that only equals a number of the message, such as a quantity, is that number. */
        const bool is_copied = !field_varies(write->rules[i]) && message_has(search, own->text);
        if (parent != NULL && !write->links->is_certain && is_copied) {
            search->write->links = write->links->next;
        }
    }
}

void links_learn(struct trials *trials)
{
    struct reference *reference = trials->reference;
    const struct final_state *variants = trials_state(trials, EXPERIMENT_VARIANTS);
    for (auto write = reference->writes; write != NULL; write = write->next_of_all) {
        if (write->role == ROLE_REQUIRED && !write->is_deletion) {
            link_write(&(struct link_search){reference, trials->first, variants, write});
        }
    }
}
