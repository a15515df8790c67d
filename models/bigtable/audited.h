/* Shows the cells of a worker to its audit (sim/core/audit.h). */
#ifndef MODELS_BIGTABLE_AUDITED_H
#define MODELS_BIGTABLE_AUDITED_H

#include "models/bigtable/state.h"
#include "sim/core/audit.h"

/* The change needs only to say what happened to the cell. */
static inline void bt_audit_cell(const struct bt_call *call,
                                 const struct bt_row *row,
                                 const struct bt_cell *cell,
                                 struct audit_change change)
{
    change.resource = row->resource;
    change.value = cell->value;
    change.request_or_null = call->request;
    change.family = cell->at.family->name;
    change.qualifier = cell->at.qualifier;
    change.version = cell->at.timestamp;
    audit_note_change(&call->state->env, &change);
}

#endif
