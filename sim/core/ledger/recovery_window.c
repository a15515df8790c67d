#include "sim/core/ledger/recovery_window.h"

#include "sim/core/ledger/oracle_ledger.h"

/* The checkpoint that brought the oldest committable of the latest one; 0 if that has none. */
static uint32_t oldest_committable(const struct ledger *ledger)
{
    const struct stored_checkpoint *latest = store_get(ledger->store, ledger->cut);
    uint32_t oldest = 0;
    for (uint32_t i = 0; i < latest->collection_count; i++) {
        for (uint32_t k = 0; k < latest->collections[i].request_count; k++) {
            const uint32_t brought_by = latest->collections[i].requests[k]->checkpoint;
            const uint32_t number = brought_by < ledger->cut ? brought_by : ledger->cut;
            oldest = oldest == 0 || number < oldest ? number : oldest;
        }
    }
    return oldest;
}

static bool has_writer_state(const struct ledger *ledger, uint32_t checkpoint)
{
    return store_get(ledger->store, checkpoint)->piece_count > 0;
}

static bool is_unwritten(const struct ledger *ledger, record_id record)
{
    const struct ledger_record *known = ledger_record(ledger, record);
    return known->outcome != OUTCOME_SKIPPED && known->outcome != OUTCOME_DROPPED &&
           !known->is_optional && ledger_effects(ledger, record) == 0;
}

nanos recovery_window_age(const struct judge *judge)
{
    const struct ledger *ledger = judge->ledger;
    const uint32_t oldest = ledger->cut == 0 ? 0 : oldest_committable(ledger);
    const uint32_t repeated_from = oldest != 0 ? oldest : ledger->cut;
    const nanos now = world_now(judge->world);
    nanos since = now;
    for (record_id record = 1; record <= ledger->log->record_count; record++) {
        const struct ledger_record *known = ledger_record(ledger, record);
        const bool is_repeated =
            known->covered_by == 0 ? !known->is_committed : known->covered_by >= repeated_from;
        if (known->outcome != OUTCOME_NONE && known->handed_at < since &&
            (is_repeated || is_unwritten(ledger, record))) {
            since = known->handed_at;
        }
    }
    return now - since;
}

nanos recovery_window_event_age(const struct judge *judge)
{
    const struct ledger *ledger = judge->ledger;
    const nanos now = world_now(judge->world);
    nanos since = now;
    uint32_t latest = 1;
    for (record_id record = 1; record <= ledger->log->record_count; record++) {
        const uint32_t attempt = ledger_record(ledger, record)->attempt;
        const nanos time = ledger->log->records[record - 1].record.event_time;
        if (attempt > latest || (attempt == latest && time < since)) {
            latest = attempt;
            since = time;
        }
    }
    return nanos_sub(now, since);
}

bool recovery_window_keeps(const struct judge *judge, record_id record)
{
    const struct ledger *ledger = judge->ledger;
    const struct ledger_record *known = ledger_record(ledger, record);
    const nanos lifetime = judge->world->limits.staged_rows;
    if (ledger->cut == 0 || known->covered_by == 0 || known->destroyed_by != 0 ||
        (lifetime != 0 && nanos_sub(world_now(judge->world), known->handed_at) >= lifetime)) {
        return false;
    }
    const uint32_t oldest = oldest_committable(ledger);
    /* Writer state or channel state may have passed it on to a later committable. */
    const bool may_be_later = has_writer_state(ledger, known->covered_by) ||
                              store_get(ledger->store, known->covered_by)->in_flight_count > 0;
    return has_writer_state(ledger, ledger->cut) ||
           (oldest != 0 && (oldest <= known->covered_by || may_be_later));
}
