/* Turns the checks of sinkproof.yaml into command lines of `check`, and runs them. */
#ifndef SIM_PROJECT_CHECKS_H
#define SIM_PROJECT_CHECKS_H

#include "sim/project/request.h"

/* A line that has no argument, or only names of checks, runs those checks with its flags. Any other line
 * runs as it is. */
enum status project_checks_run(const struct command_line *line, command_runner *run);

#endif
