#include "sim/judge/learn/key_order.h"

#include <string.h>

#define KEY_NAME "@key" /* the field with the key of a record, or the ordering key of a message */

/* The rows of one request to a table have no order. */
bool key_order_precedes(const struct stored_row *one, const struct stored_row *other)
{
    if (one->version == other->version) {
        return one->row_index < other->row_index;
    }
    return one->version->written_at < other->version->written_at &&
           (one->version->request != other->version->request || version_is_consumed(one->version));
}

static bool is_in_other_partition(const struct stored_row *one, const struct stored_row *other)
{
    return one->version->form->store == STORE_LOG &&
           one->version->resource != other->version->resource;
}

/* A message may be written again, and a gap may be filled if all after it is then written again. */
static struct disorder
find_disorder(const struct final_state *state, record_id key, const struct write_kind *kind)
{
    const struct stored_row *soonest = NULL; /* of the last rows of the later messages */
    for (record_id id = state->run->message_count; id >= key; id--) {
        const struct observed_message *message = &state->run->messages[id];
        const struct stored_row *first = NULL;
        const struct stored_row *last = NULL;
        for (auto row = state->rows[id]; row != NULL && message->key == key; row = row->next) {
            first = row_is_required_as(row, kind) ? row : first;
            last = last == NULL ? first : last;
        }
        if (first == NULL) {
            continue;
        }
        if (soonest != NULL &&
            (key_order_precedes(soonest, first) || is_in_other_partition(first, soonest))) {
            return (struct disorder){first, soonest};
        }
        soonest = message->is_released && (soonest == NULL || key_order_precedes(last, soonest))
                      ? last
                      : soonest;
    }
    return (struct disorder){0};
}

struct disorder key_order_find_disorder(const struct final_state *state,
                                        const struct write_kind *kind)
{
    struct disorder disorder = {0};
    for (record_id id = 1; disorder.late_or_null == NULL && id <= state->run->message_count; id++) {
        disorder = state->run->messages[id].key == id ? find_disorder(state, id, kind) : disorder;
    }
    return disorder;
}

/* --- learning ---------------------------------------------------------------------------------- */

/* The one place that each message of the write's sample has updated in a run; empty if there is none. */
static struct bytes only_place(const struct final_state *state, const struct expected_write *write)
{
    struct bytes place = {0};
    for (record_id id = 1; id <= state->run->message_count; id++) {
        const struct observed_message *message = &state->run->messages[id];
        if (message->sample != write->sample || !message->is_released) {
            continue;
        }
        const struct stored_row *row = final_state_row(state, id, write);
        if (row == NULL || (place.size > 0 && !bytes_equal(place, row->version->place))) {
            return (struct bytes){0};
        }
        place = row->version->place;
    }
    return place;
}

/* Other values in a message lead to another row of a table of current state, but to the same cursor. */
static void find_current_place(struct trials *trials, struct expected_write *write)
{
    const struct bytes place = only_place(trials->reference->twin, write);
    const bool is_fixed = place.size > 0 && bytes_equal(place, only_place(trials->first, write));
    const struct final_state *variants =
        is_fixed ? trials_state(trials, EXPERIMENT_VARIANTS) : NULL;
    for (record_id id = 1; variants != NULL && id <= variants->run->message_count; id++) {
        const struct stored_row *row = final_state_row(variants, id, write);
        if (row != NULL && !bytes_equal(row->version->place, place)) {
            write->current_place = place;
        }
    }
}

/* Whether two rows of a log or a queue have the same key, and so ask to be read in order. */
static bool share_key(const struct stored_row *one, const struct stored_row *other)
{
    bool do_share = false;
    for (uint32_t i = 0; i < one->values.count && version_is_consumed(one->version); i++) {
        const struct decoded_field *field = &one->values.fields[i];
        do_share |= field->word == 0 && strcmp(field->name, KEY_NAME) == 0 &&
                    row_has_field(other->values, field, i);
    }
    return do_share;
}

static const struct stored_row *
row_of_kind(const struct final_state *state, record_id id, const struct write_kind *kind)
{
    const struct stored_row *row = state->rows[id];
    SKIP_WHILE(row, !row_is_required_as(row, kind));
    return row;
}

static bool is_keyed_log(const struct final_state *state, const struct write_kind *kind)
{
    bool is = false;
    for (record_id id = 1; !is && id <= state->run->message_count; id++) {
        const record_id key = state->run->messages[id].key;
        const struct stored_row *row = key == 0 ? NULL : row_of_kind(state, id, kind);
        for (record_id earlier = key; row != NULL && earlier < id; earlier++) {
            const struct stored_row *other = row_of_kind(state, earlier, kind);
            is |=
                other != NULL && state->run->messages[earlier].key == key && share_key(row, other);
        }
    }
    return is;
}

void key_order_learn(struct trials *trials)
{
    const struct reference *reference = trials->reference;
    for (auto write = reference->writes; write != NULL; write = write->next_of_all) {
        if (write->role == ROLE_SHARED) {
            find_current_place(trials, write);
        }
    }
    for (auto kind = reference->kinds; kind != NULL && reference->flags.keeps_order;
         kind = kind->next) {
        kind->keeps_order = is_keyed_log(trials->first, kind) &&
                            key_order_find_disorder(trials->first, kind).late_or_null == NULL &&
                            key_order_find_disorder(reference->twin, kind).late_or_null == NULL;
    }
}
