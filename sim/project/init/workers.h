/* Finds the workers of a project.
 *
 * A candidate is a program that the project declares, or else a main program. It gets a check if it leads to code
 * that gets messages, its command is understood, and no other candidate is as likely. Otherwise the user is asked. */
#ifndef SIM_PROJECT_INIT_WORKERS_H
#define SIM_PROJECT_INIT_WORKERS_H

#include "scenarios/read/project/sources.h"
#include "sim/project/init/program.h"

#define DOUBTFUL_MAX 10u /* are shown; one more tells that there are more */

/* Adds them to `programs`. `doubtful` gets the other candidates, each with its doubt; where no program was found
 * for code that gets messages, it gets that file without a command. */
void workers_find(struct project *project,
                  struct program_list *programs,
                  struct program_list *doubtful);

#endif
