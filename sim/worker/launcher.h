/* Finds what a command finally runs, behind env, uv, poetry or a script.
 *
 * The command is started twice, with other seeds and clocks, and is stopped before the first line of its
 * runtime. If that is Python, and the launcher has only chosen arguments, variables and a directory, each
 * attempt is forked from that Python. A launcher that does anything else runs again in each attempt.
 *
 * If a launcher such as `uv run` or a start script drops sinkproof's variables, or replaces
 * `PYTHONPATH` or `JAVA_TOOL_OPTIONS`, the next program gets them back. SIGTERM goes to the first
 * process, as in a container.
 *
 * For a Python worker, a launcher that only chooses arguments, variables and a directory runs once,
 * before the trial run. Any other launcher runs in each attempt, which is slower, and the trial run
 * says why. */
#ifndef SIM_WORKER_LAUNCHER_H
#define SIM_WORKER_LAUNCHER_H

#include "sim/worker/spawn.h"

/* Fill in command->target. Its texts live in the pool. */
void launcher_resolve(struct worker_command *command, struct text_pool *pool);

/* Whether a program's waits are beyond the shim, and it is not known as a launcher of others. */
bool launcher_needs_real_time(struct text_pool *pool, const char *program);

#endif
