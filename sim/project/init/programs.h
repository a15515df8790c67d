/* Recognises a project's Flink jobs, SQL scripts, connectors and sinks, by the text of their files. */
#ifndef SIM_PROJECT_INIT_PROGRAMS_H
#define SIM_PROJECT_INIT_PROGRAMS_H

#include "scenarios/read/project/sources.h"
#include "sim/project/init/program.h"

void programs_find(struct project *project, struct program_list *programs);

#endif
