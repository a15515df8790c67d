#include "sim/judge/explain/key_rules.h"

#include "sim/judge/explain/wording.h"
#include "sim/judge/learn/key_order.h"

void key_rules_judge_order(struct violations to)
{
    for (auto kind = to.tracker->reference->kinds; kind != NULL; kind = kind->next) {
        const struct disorder disorder = key_order_find_disorder(&to.tracker->state, kind);
        const struct stored_row *late = disorder.late_or_null;
        if (late == NULL) {
            continue;
        }
        struct violation violation = {.class = FINDING_ORDER,
                                      .position = late->version->written_at,
                                      .record = late->record,
                                      .other = disorder.later->record};
        if (key_order_precedes(disorder.later, late)) {
            violations_add(
                to, violation, "{record} was written after the later {other} of the same key");
        } else {
            violation.resource = late->version->resource;
            violations_add(to,
                           violation,
                           "{record} was written to {resource}, and {other} of the same key to "
                           "another partition");
        }
    }
}

/* A log, and a table with a row for each message, keep every version, so none of them is stale. */
static void
judge_stale(struct violations to, const struct stored_row *current, const struct stored_row *newest)
{
    const bool came_later =
        current->delivered_at > newest->delivered_at && newest->version->is_gone;
    if (came_later || row_replaces_older(current)) {
        auto violation = violations_flaw(FINDING_FINAL_VALUE, AUDIT_FLAW_STALE, current);
        violation.other = newest->record;
        violations_add(to,
                       violation,
                       "{record} replaced the later {other} of the same key in %s",
                       violations_name(to, current->version->output));
    }
}

/* Faults may reorder messages, so no twin can tell which version a key must end with. */
static void judge_latest(struct violations to, record_id key, const struct write_kind *kind)
{
    const struct tracker *tracker = to.tracker;
    const struct stored_row *current = NULL;
    record_id deleter = 0;
    for (record_id id = key; id <= tracker->run->message_count; id++) {
        const struct observed_message *message = &tracker->run->messages[id];
        if (message->key != key || message->deliveries == 0 || message->is_malformed) {
            continue;
        }
        if (!message->is_released) {
            return; /* the source still holds a change */
        }
        const bool deletes = tracker->reference->samples[message->sample].deletes_or_null == kind;
        deleter = message->is_rejected || tracker->messages[id].is_dead_letter ? 0
                  : deletes                                                    ? id
                                                                               : deleter;
        for (auto row = tracker->state.rows[id]; row != NULL; row = row->next) {
            current =
                row_is_required_as(row, kind) && version_is_current(row->version) ? row : current;
        }
    }
    const struct stored_row *newest = tracker_newest(tracker, key, kind);
    if (current != NULL && newest->record > current->record && newest->record > deleter) {
        judge_stale(to, current, newest);
    } else if (current != NULL && deleter > current->record) {
        auto violation = violations_flaw(FINDING_FINAL_VALUE, AUDIT_FLAW_NOT_DELETED, current);
        violation.other = deleter;
        violations_add(to,
                       violation,
                       "{other} deletes its key, but {record} is still in %s",
                       violations_name(to, current->version->output));
    }
}

void key_rules_judge_latest(struct violations to)
{
    for (record_id id = 1; id <= to.tracker->run->message_count; id++) {
        for (auto kind = to.tracker->reference->kinds;
             kind != NULL && to.tracker->run->messages[id].key == id;
             kind = kind->next) {
            judge_latest(to, id, kind);
        }
    }
    /* Only the user knows whether the readers of a log rely on the order that it has without faults. */
    for (auto kind = to.tracker->reference->kinds; kind != NULL; kind = kind->next) {
        const bool is_open = kind->keeps_order && !to.tracker->reference->flags.requires_order;
        auto at =
            is_open ? key_order_find_disorder(&to.tracker->state, kind) : (struct disorder){0};
        if (at.late_or_null != NULL) {
            violations_ask(to, wording_ask_order(to.tracker, at.late_or_null, at.later));
        }
    }
}
