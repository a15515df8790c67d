#include "sim/core/audit.h"

#include "sim/core/ledger/oracle.h"
#include "sim/core/ledger/oracle_ledger.h"

void audit_note_change(const struct model_env *env, const struct audit_change *change)
{
    struct audit *audit = audit_watching_or_null(env->world);
    if (audit != NULL) {
        audit->type->see_change(audit, env->service, change);
    }
}

uint32_t audit_change_count(const struct world *world)
{
    const struct audit *audit = audit_watching_or_null(world);
    return audit == NULL ? 0 : audit->change_count;
}

bool audit_is_stored(const struct world *world, const struct ledger *ledger, record_id record)
{
    struct audit *audit = audit_watching_or_null(world);
    return audit != NULL
               ? audit->type->is_stored(audit, record)
               : ledger_effects(ledger, record) + ledger_kin(ledger, record)->dead_letters > 0;
}

bool audit_is_waiting(const struct world *world, record_id record)
{
    struct audit *audit = audit_judging_or_null(world);
    return audit != NULL && audit->type->is_waiting(audit, record);
}

void audit_settle(struct judge *judge)
{
    struct audit *audit = audit_judging_or_null(judge->world);
    for (record_id id = 1; audit != NULL && id <= judge->log->record_count; id++) {
        struct ledger_record *record = ledger_record(judge->ledger, id);
        record->stored = audit->type->is_stored(audit, id);
        record->is_committed &= !audit->type->is_waiting(audit, id);
        judge->ledger->saw |= record->stored > 0 && audit->change_count > 0 ? SAW_EFFECT : 0;
        record->dead_letters = record->stored > 0 ? record->dead_letters : 0;
    }
}

bool audit_report_missing(struct judge *judge, record_id record)
{
    struct audit *audit = audit_judging_or_null(judge->world);
    return audit != NULL && audit->type->report_missing(audit, judge, record);
}

bool audit_judge(struct judge *judge, enum audit_topic topic)
{
    struct audit *audit = audit_judging_or_null(judge->world);
    if (audit != NULL) {
        audit->type->judge(audit, judge, topic);
    }
    return audit != NULL;
}
