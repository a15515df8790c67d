/* Gives `replay`, `shrink` and `explain` the program, settings and variables of a check in sinkproof.yaml. */
#ifndef SIM_PROJECT_REPEATS_H
#define SIM_PROJECT_REPEATS_H

#include "sim/project/request.h"

/* A line without --check runs as it is. One that names its own program, with --sink or after "--", gets only
 * the check's variables and its values of --define. */
enum status project_repeat_run(const struct command_line *line, command_runner *run);

#endif
