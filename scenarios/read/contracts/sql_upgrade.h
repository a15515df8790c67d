/* Decides, as Flink's Checkpoints.loadAndValidateCheckpoint does, whether one SQL job can restore the
 * savepoint of another: each operator with state needs an operator with its id.
 *
 * - An operator with state loses its id: the finding `stall/plan.TABLE/state-refused`, or
 *   `rollback-refused`
 * - An operator loses its id, but it may have no state, or a source other than Kafka or `datagen`
 *   may absorb the change: inconclusive
 * - A keyed operator or the maximum parallelism changes, or operators swap ids: inconclusive
 * - A changed job cannot be planned: inconclusive
 *
 * `COMPILE PLAN` gives the uids of a newly started SQL client. Where Flink would reuse a plan file,
 * as in `EXECUTE PLAN`, put it beside the SQL file, and `check` uses its ids. Without the file,
 * sides that name one path share the old plan. Runs use the options of `CREATE TABLE`.
 *
 * The runs have only the sink's operators, and pass state between those of the same name. */
#ifndef SCENARIOS_READ_CONTRACTS_SQL_UPGRADE_H
#define SCENARIOS_READ_CONTRACTS_SQL_UPGRADE_H

#include "scenarios/read/contracts/sql_table.h"

/* The new side's table, with the findings, cautions and doubt of the upgrade. */
const struct sql_table *sql_upgrade_judge(struct text_pool *pool,
                                          const struct sql_table *old,
                                          const struct sql_table *new,
                                          bool rolls_back);

#endif
