/* Upgrades: a hosted job is submitted again with other code, from the state that the last code left.
 *
 * Whenever a checkpoint is due, the tape says whether the job is ended there, with a savepoint or by a
 * crash. Any restart from a checkpoint of the running code then brings the next code, unless a zombie
 * is alive. Which code that is, only the host knows. */
#ifndef SIM_CORE_ENGINE_UPGRADE_H
#define SIM_CORE_ENGINE_UPGRADE_H

#include "sim/core/world.h"
#include "sinks/sink.h"

/* Before the job starts: have its code changed so many times. A batch job, or one whose regions restart
 * alone, is not upgraded. */
void upgrade_plan(struct world *world, uint32_t count);

/* How often the code had been changed when the latest attempt started. */
uint32_t upgrade_count(const struct sink_env *env);

/* What the checkpoint holds that an operator is restored from. */
struct upgrade_state {
    bool has_pieces;
    bool has_committables;
    bool has_pending; /* a committable whose commit has not returned */
    bool is_savepoint;
};
struct upgrade_state upgrade_restored(const struct sink_env *env);

#endif
