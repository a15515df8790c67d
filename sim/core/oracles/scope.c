/* scope: nothing is created, changed or removed that the configuration forbids.
 *
 * Judged at every entry that tells that a request made or changed what holds data as a whole (a table, a
 * queue, a topic), at the target service: the sink's options must allow that. So they must where a bulk
 * write replaces or extends what it holds. Where such a thing is declared to be set to something, it must be set to that at
 * the time, and that must be what the options ask for: whatever it was set to when the sink looked.
 * Judged at every effect of a record, where there are several destinations: it is in its own.
 *
 * Claims: BQ-AL-1 beside it. Mutants that must trip it: a table that is created under "create never"
 * (m-al-09, m-fl-41), columns that are added without leave (m-fl-42); a table that others change between the
 * look at it and its label (m-cd-04); a staleness that the service did not keep (m-cd-05); a table of another's,
 * or one that is only to be looked at (m-cd-06); rows beside others where none were to be (m-fl-45), or in their
 * place (m-fl-46); a row in the table of another (m-al-42).
 * Not to be flagged: what others than the sink's halves do; requests that were refused; a table that is
 * there already and stays as it is. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

/* Others rely on a declaration. */
static bool is_false(const struct judge_facts *facts, const struct journal_entry *entry)
{
    return entry->code == CONFIGURED_DECLARED && facts->declared != 0 &&
           entry->value != facts->declared;
}

static bool is_forbidden(const struct judge_facts *facts, const struct journal_entry *entry)
{
    return (facts->forbidden >> entry->code & 1) != 0;
}

static void on_configured(struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    const struct ledger_request *request = ledger_request(judge->ledger, entry->request);
    if (request == NULL || !ledger_is_sink_lane(request->lane)) {
        return;
    }
    if (is_forbidden(judge->facts, entry)) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_SCOPE,
                                           .position = position,
                                           .subject_kind = SUBJECT_LANE,
                                           .subject = request->lane,
                                           .resource = entry->resource},
                        "by request %" PRIu32
                        ", {resource} was %s, which the configuration forbids",
                        entry->request,
                        configured_name(entry->code));
    } else if (is_false(judge->facts, entry)) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_SCOPE,
                                           .position = position,
                                           .subject_kind = SUBJECT_LANE,
                                           .subject = request->lane,
                                           .resource = entry->resource},
                        "request %" PRIu32
                        " labelled {resource} with settings that it does not have",
                        entry->request);
    }
}

/* Of equal payloads no effect tells whose it is. */
static void on_effect(struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    const struct judge_facts *facts = judge->facts;
    if (facts->destination_count == 0 || entry->record == 0 ||
        ledger_record(judge->ledger, entry->record)->ambiguous) {
        return;
    }
    const struct source_record *record = &judge->log->records[entry->record - 1];
    const uint32_t index = record->destination != 0
                               ? record->destination - 1u
                               : record->record.split % facts->destination_count;
    const struct bytes name = world_resource_name(judge->world, entry->resource);
    if (!ledger_is_within(name, facts->destinations[index])) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_DESTINATION,
                                           .position = position,
                                           .record = entry->record,
                                           .resource = entry->resource},
                        "{record} was written to {resource}");
    }
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    (void)state;
    if (entry->service != judge->facts->target_service) {
        return;
    }
    if (entry->kind == WORLD_CONFIGURED) {
        on_configured(judge, entry, position);
    } else {
        on_effect(judge, entry, position);
    }
}

static const char *const mutants[] = {"m-al-09",
                                      "m-fl-41",
                                      "m-fl-42",
                                      "m-cd-04",
                                      "m-cd-05",
                                      "m-cd-06",
                                      "m-fl-45",
                                      "m-fl-46",
                                      "m-al-42",
                                      NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_scope = {
    .name = "scope",
    .sentence = "the sink creates, changes and removes only what its configuration allows, and "
                "sets only configured properties",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_OTHER,
    .mutants = mutants,
    .marks = marks,
    .kinds = KINDS(WORLD_CONFIGURED, WORLD_CREATED, WORLD_REPLACED),
    .on_entry = on_entry,
};
