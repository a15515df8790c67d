/* Decides, as Flink's Checkpoints.loadAndValidateCheckpoint does, whether one SQL job can restore the
 * savepoint of another: each operator with state needs an operator with its id. */
#ifndef SCENARIOS_READ_CONTRACTS_SQL_UPGRADE_H
#define SCENARIOS_READ_CONTRACTS_SQL_UPGRADE_H

#include "scenarios/read/contracts/sql_table.h"

/* The new side's table, with the findings, cautions and doubt of the upgrade. */
const struct sql_table *sql_upgrade_judge(struct text_pool *pool,
                                          const struct sql_table *old,
                                          const struct sql_table *new,
                                          bool rolls_back);

#endif
