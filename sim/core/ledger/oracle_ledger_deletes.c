/* Takes back the writes of records that a real client has deleted again.
 *
 * A model notes WORLD_OVERWRITTEN for any data that a request destroys. That is a delete unless it
 * follows a write of the same request to the same resource, or if WORLD_REMOVED comes next. */
#include "sim/core/ledger/oracle.h"
#include "sim/core/ledger/oracle_ledger_internal.h"
#include "sim/core/ledger/oracle_places.h"

struct ledger_deletes {
    struct oracle_places places;
    struct journal_entry write; /* the latest */
    record_id overwritten;      /* by it; 0: none */
};

static struct ledger_deletes *deletes_of(struct ledger *ledger)
{
    if (ledger->deletes_or_null == NULL) {
        ledger->deletes_or_null = arena_take_zeroed(ledger->arena, sizeof(struct ledger_deletes));
        places_init(&ledger->deletes_or_null->places, ledger->arena, ledger->log->record_count);
    }
    return ledger->deletes_or_null;
}

/* Whether the resource held the record. */
static bool take_place(struct ledger *ledger, record_id record, const struct journal_entry *entry)
{
    struct oracle_places *places = &ledger->deletes_or_null->places;
    if (record == 0 || !places_take(places, record, entry->resource)) {
        return false;
    }
    if (places_count(places, record) == 0) {
        ledger_record(ledger, record)->destroyed_by = entry->request;
    }
    return true;
}

static void take_back(struct ledger *ledger, record_id record)
{
    struct ledger_record *kin = ledger_kin(ledger, record);
    const uint32_t left = places_count(&ledger->deletes_or_null->places, record);
    if (!ledger->facts->counts_every_write && kin->created > left) {
        kin->created = left == 0 ? 0 : kin->created - 1;
    }
    if (left == 0 && !ledger->log->allows_deletes) {
        kin->stored = 0;
    }
}

void ledger_note_deletes(struct ledger *ledger, const struct journal_entry *entry)
{
    struct ledger_deletes *deletes = deletes_of(ledger);
    if (entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED) {
        deletes->write = *entry;
        deletes->overwritten = 0;
        if (entry->record != 0) {
            places_add(&deletes->places, ledger->arena, entry->record, entry->resource);
            ledger_record(ledger, entry->record)->destroyed_by = 0;
        }
        return;
    }
    if (entry->request == 0) { /* it is not the client's doing */
        return;
    }
    const record_id writer = deletes->write.record;
    const bool follows_write =
        entry->request == deletes->write.request && entry->resource == deletes->write.resource;
    if (entry->kind == WORLD_OVERWRITTEN && follows_write) {
        /* A record may update itself, and what a write without a record does to one is unknown. */
        deletes->overwritten = entry->record;
        if (writer != 0 && writer != entry->record) {
            (void)take_place(ledger, entry->record, entry);
        }
    } else if (entry->kind == WORLD_OVERWRITTEN && take_place(ledger, entry->record, entry)) {
        take_back(ledger, entry->record);
    } else if (entry->kind == WORLD_REMOVED && follows_write && deletes->overwritten != 0) {
        (void)take_place(ledger, deletes->overwritten, entry);
        take_back(ledger, deletes->overwritten);
        if (take_place(ledger, writer, entry)) {
            take_back(ledger, writer);
        }
        deletes->overwritten = 0;
    }
}
