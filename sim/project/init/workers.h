/* Finds the workers of a project.
 *
 * The candidates are the commands that the project declares, and the programs that its manifests and code
 * show. A candidate is a worker if its imports lead to code that gets messages. If none does, weaker signs
 * count: such code elsewhere in its module, and at last a declaration alone. */
#ifndef SIM_PROJECT_INIT_WORKERS_H
#define SIM_PROJECT_INIT_WORKERS_H

#include "scenarios/read/project/sources.h"
#include "sim/project/init/program.h"

/* Adds them to `programs`, after the project's other programs. `left_out` gets those that read messages too,
 * but lose to a declared worker of their module. */
void workers_find(struct project *project,
                  struct program_list *programs,
                  struct program_list *left_out);

/* The variables that a worker's code reads and that nothing sets, each after a space. */
const char *worker_unset_variables(struct project *project, const struct project_program *worker);

#endif
