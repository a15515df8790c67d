#include "sim/judge/learned/key_rules.h"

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

/* A message may be written again, and a gap may be filled if all after it is then written again. */
static void judge_order(struct violations to, record_id key, const struct effect_kind *kind)
{
    const struct copy *soonest = NULL; /* of the last copies of the later messages */
    for (record_id id = to.account->run->message_count; id >= key; id--) {
        const struct held_message *message = &to.account->run->messages[id];
        const struct copy *first = NULL;
        const struct copy *last = NULL;
        for (const struct copy *copy = to.account->lines[id].copies;
             copy != NULL && message->key == key;
             copy = copy->next) {
            first = is_of_kind(copy, kind) ? copy : first;
            last = last == NULL ? first : last;
        }
        if (first == NULL) {
            continue;
        }
        struct violation violation = {.class = FINDING_ORDER,
                                      .position = first->holding->written_at,
                                      .record = id,
                                      .other = soonest == NULL ? 0 : soonest->record};
        if (soonest != NULL && precedes(soonest, first)) {
            violations_add(
                to, violation, "{record} was written after the later {other} of the same key");
        } else if (soonest != NULL && first->holding->form->store == STORE_LOG &&
                   first->holding->resource != soonest->holding->resource) {
            violation.resource = first->holding->resource;
            violations_add(to,
                           violation,
                           "{record} was written to {resource}, and {other} of the same key to "
                           "another partition");
        }
        soonest =
            message->is_released && (soonest == NULL || precedes(last, soonest)) ? last : soonest;
    }
}

static void judge_stale(struct violations to, const struct copy *current, const struct copy *newest)
{
    /* Otherwise the two were at hand together, as in two threads or in a replaced process. */
    const bool came_later =
        current->delivered_at > newest->delivered_at && newest->holding->is_gone;
    if (came_later || to.account->reference->flags.requires_latest) {
        struct violation violation =
            violations_flaw(FINDING_FINAL_VALUE, AUDIT_FLAW_STALE, current);
        violation.other = newest->record;
        violations_add(to,
                       violation,
                       "{record} replaced the later {other} of the same key in %s",
                       violations_name(to, current->holding->output));
    } else if (current->effect_or_null->kind->is_versioned) {
        violations_note(
            to,
            "a late write left an older version of a key (--require latest makes that a finding)");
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
        const bool is_late_write =
            current->delivered_at < account->run->messages[deleter].delivered_at &&
            current->holding->written_at > account->run->messages[deleter].released_at;
        struct violation violation =
            violations_flaw(FINDING_FINAL_VALUE, AUDIT_FLAW_NOT_DELETED, current);
        violation.other = deleter;
        if (is_late_write && !account->reference->flags.requires_latest) {
            violations_note(
                to,
                "a late write brought a deleted key back (--require latest makes that a finding)");
        } else {
            violations_add(to,
                           violation,
                           "{other} deletes its key, but {record} is still in %s",
                           violations_name(to, current->holding->output));
        }
    }
}

static void judge_keys(struct violations to,
                       void (*judge)(struct violations, record_id, const struct effect_kind *))
{
    for (record_id id = 1; id <= to.account->run->message_count; id++) {
        for (const struct effect_kind *kind = to.account->reference->kinds;
             kind != NULL && to.account->run->messages[id].key == id;
             kind = kind->next) {
            judge(to, id, kind);
        }
    }
}

void key_rules_judge_order(struct violations to)
{
    judge_keys(to, judge_order);
}

void key_rules_judge_latest(struct violations to)
{
    judge_keys(to, judge_latest);
}
