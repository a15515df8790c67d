#include "sim/judge/learned/key_rules.h"

#include "sim/judge/final/wording.h"

#include <string.h>

#define KEY_NAME "@key" /* the field with the key of a record, or the ordering key of a message */

static bool is_of_kind(const struct copy *copy, const struct effect_kind *kind)
{
    return copy->effect_or_null != NULL && copy->effect_or_null->kind == kind &&
           copy->effect_or_null->role == EFFECT_OWED;
}

/* The rows of one request to a table have no order. */
static bool precedes(const struct copy *one, const struct copy *other)
{
    if (one->holding == other->holding) {
        return one->part_index < other->part_index;
    }
    return one->holding->written_at < other->holding->written_at &&
           (one->holding->request != other->holding->request || holding_is_consumed(one->holding));
}

struct disorder {
    const struct copy *late_or_null;
    const struct copy
        *later; /* of a later message, which came before it or lies in another partition */
};

/* A message may be written again, and a gap may be filled if all after it is then written again. */
static struct disorder
find_disorder(const struct final_state *state, record_id key, const struct effect_kind *kind)
{
    const struct copy *soonest = NULL; /* of the last copies of the later messages */
    for (record_id id = state->run->message_count; id >= key; id--) {
        const struct held_message *message = &state->run->messages[id];
        const struct copy *first = NULL;
        const struct copy *last = NULL;
        for (const struct copy *copy = state->rows[id]; copy != NULL && message->key == key;
             copy = copy->next) {
            first = is_of_kind(copy, kind) ? copy : first;
            last = last == NULL ? first : last;
        }
        if (first == NULL) {
            continue;
        }
        if (soonest != NULL && (precedes(soonest, first) ||
                                (first->holding->form->store == STORE_LOG &&
                                 first->holding->resource != soonest->holding->resource))) {
            return (struct disorder){first, soonest};
        }
        soonest =
            message->is_released && (soonest == NULL || precedes(last, soonest)) ? last : soonest;
    }
    return (struct disorder){0};
}

static struct disorder find_first_disorder(const struct final_state *state,
                                           const struct effect_kind *kind)
{
    struct disorder disorder = {0};
    for (record_id id = 1; disorder.late_or_null == NULL && id <= state->run->message_count; id++) {
        disorder = state->run->messages[id].key == id ? find_disorder(state, id, kind) : disorder;
    }
    return disorder;
}

static struct final_state state_of(const struct account *account)
{
    struct holdings *run = account->run;
    struct final_state state = {
        run,
        text_memory(&run->pool, (size_t)run->message_count + 1, sizeof(struct copy *)),
        account->unmarked};
    for (record_id id = 1; id <= run->message_count; id++) {
        state.rows[id] = account->lines[id].copies;
    }
    return state;
}

void key_rules_judge_order(struct violations to)
{
    const struct final_state state = state_of(to.account);
    for (const struct effect_kind *kind = to.account->reference->kinds; kind != NULL;
         kind = kind->next) {
        const struct disorder disorder = find_first_disorder(&state, kind);
        const struct copy *late = disorder.late_or_null;
        if (late == NULL) {
            continue;
        }
        struct violation violation = {.class = FINDING_ORDER,
                                      .position = late->holding->written_at,
                                      .record = late->record,
                                      .other = disorder.later->record};
        if (precedes(disorder.later, late)) {
            violations_add(
                to, violation, "{record} was written after the later {other} of the same key");
        } else {
            violation.resource = late->holding->resource;
            violations_add(to,
                           violation,
                           "{record} was written to {resource}, and {other} of the same key to "
                           "another partition");
        }
    }
}

/* Only the user knows whether the readers of a log rely on the order that it has without faults. */
static void ask_about_order(struct violations to)
{
    const struct reference *reference = to.account->reference;
    for (const struct effect_kind *kind = reference->kinds;
         kind != NULL && !reference->flags.requires_order;
         kind = kind->next) {
        if (!kind->keeps_order) {
            continue;
        }
        const struct final_state state = state_of(to.account);
        const struct disorder disorder = find_first_disorder(&state, kind);
        if (disorder.late_or_null != NULL) {
            violations_ask(to,
                           wording_ask_order(to.account, disorder.late_or_null, disorder.later));
        }
    }
}

/* A log, and a table with a row for each message, keep every version, so none of them is stale. */
static void judge_stale(struct violations to, const struct copy *current, const struct copy *newest)
{
    const struct effect_kind *kind = current->effect_or_null->kind;
    const bool came_later =
        current->delivered_at > newest->delivered_at && newest->holding->is_gone;
    if (came_later || kind->is_versioned ||
        (kind->is_rewritten && !holding_is_consumed(current->holding))) {
        struct violation violation =
            violations_flaw(FINDING_FINAL_VALUE, AUDIT_FLAW_STALE, current);
        violation.other = newest->record;
        violations_add(to,
                       violation,
                       "{record} replaced the later {other} of the same key in %s",
                       violations_name(to, current->holding->output));
    }
}

/* Faults may reorder messages, so no twin can tell which version a key must end with. */
static void judge_latest(struct violations to, record_id key, const struct effect_kind *kind)
{
    const struct account *account = to.account;
    const struct copy *current = NULL;
    record_id deleter = 0;
    for (record_id id = key; id <= account->run->message_count; id++) {
        const struct held_message *message = &account->run->messages[id];
        if (message->key != key || message->deliveries == 0 || message->is_malformed) {
            continue;
        }
        if (!message->is_released) {
            return; /* the source still holds a change */
        }
        const bool deletes = account->reference->samples[message->sample].deletes_or_null == kind;
        deleter = message->is_rejected || account->lines[id].is_dead_letter ? 0
                  : deletes                                                 ? id
                                                                            : deleter;
        for (const struct copy *copy = account->lines[id].copies; copy != NULL; copy = copy->next) {
            current = is_of_kind(copy, kind) && holding_is_current(copy->holding) ? copy : current;
        }
    }
    const struct copy *newest = account_newest(account, key, kind);
    if (current != NULL && newest->record > current->record && newest->record > deleter) {
        judge_stale(to, current, newest);
    } else if (current != NULL && deleter > current->record) {
        struct violation violation =
            violations_flaw(FINDING_FINAL_VALUE, AUDIT_FLAW_NOT_DELETED, current);
        violation.other = deleter;
        violations_add(to,
                       violation,
                       "{other} deletes its key, but {record} is still in %s",
                       violations_name(to, current->holding->output));
    }
}

void key_rules_judge_latest(struct violations to)
{
    for (record_id id = 1; id <= to.account->run->message_count; id++) {
        for (const struct effect_kind *kind = to.account->reference->kinds;
             kind != NULL && to.account->run->messages[id].key == id;
             kind = kind->next) {
            judge_latest(to, id, kind);
        }
    }
    ask_about_order(to);
}

/* --- learning ---------------------------------------------------------------------------------- */

/* The one place that each message of the effect's sample has updated in a run; empty if there is none. */
static struct bytes
only_place(const struct final_state *state, uint32_t sample, const struct effect *effect)
{
    struct bytes place = {0};
    for (record_id id = 1; id <= state->run->message_count; id++) {
        const struct held_message *message = &state->run->messages[id];
        if (message->sample != sample || !message->is_released) {
            continue;
        }
        const struct copy *row = final_state_row(state, id, effect);
        if (row == NULL || (place.size > 0 && !bytes_equal(place, row->holding->place))) {
            return (struct bytes){0};
        }
        place = row->holding->place;
    }
    return place;
}

/* Other values in a message lead to another row of a table of current state, but to the same cursor. */
static void find_current_place(const struct reference *reference,
                               const struct final_state *trial,
                               uint32_t sample,
                               struct effect *effect,
                               struct study *study)
{
    const struct bytes place = only_place(reference->twin, sample, effect);
    const bool is_fixed = place.size > 0 && bytes_equal(place, only_place(trial, sample, effect));
    struct holdings *run = is_fixed ? study_once(study, EXPERIMENT_VARIANTS) : NULL;
    const struct final_state *variants = run == NULL ? NULL : final_state_read(reference, run);
    for (record_id id = 1; variants != NULL && id <= run->message_count; id++) {
        const struct copy *row = final_state_row(variants, id, effect);
        if (row != NULL && !bytes_equal(row->holding->place, place)) {
            effect->current_place = place;
        }
    }
}

/* Whether two rows of a log or a queue have the same key, and so ask to be read in order. */
static bool share_key(const struct copy *one, const struct copy *other)
{
    bool do_share = false;
    for (uint32_t i = 0; i < one->part.count && holding_is_consumed(one->holding); i++) {
        const struct part_field *field = &one->part.fields[i];
        do_share |= field->word == 0 && strcmp(field->name, KEY_NAME) == 0 &&
                    part_has_field(other->part, field, i);
    }
    return do_share;
}

static const struct copy *
row_of_kind(const struct final_state *state, record_id id, const struct effect_kind *kind)
{
    const struct copy *row = state->rows[id];
    while (row != NULL && !is_of_kind(row, kind)) {
        row = row->next;
    }
    return row;
}

static bool is_keyed_log(const struct final_state *state, const struct effect_kind *kind)
{
    bool is = false;
    for (record_id id = 1; !is && id <= state->run->message_count; id++) {
        const record_id key = state->run->messages[id].key;
        const struct copy *row = key == 0 ? NULL : row_of_kind(state, id, kind);
        for (record_id earlier = key; row != NULL && earlier < id; earlier++) {
            const struct copy *other = row_of_kind(state, earlier, kind);
            is |=
                other != NULL && state->run->messages[earlier].key == key && share_key(row, other);
        }
    }
    return is;
}

void key_rules_learn(struct reference *reference,
                     const struct final_state *trial,
                     struct study *study)
{
    for (uint32_t i = 0; i < reference->sample_count; i++) {
        for (struct effect *effect = reference->samples[i].effects; effect != NULL;
             effect = effect->next) {
            if (effect->role == EFFECT_SHARED) {
                find_current_place(reference, trial, i, effect, study);
            }
        }
    }
    for (struct effect_kind *kind = reference->kinds; kind != NULL; kind = kind->next) {
        kind->keeps_order = reference->flags.keeps_order && is_keyed_log(trial, kind) &&
                            find_first_disorder(trial, kind).late_or_null == NULL &&
                            find_first_disorder(reference->twin, kind).late_or_null == NULL;
    }
}
