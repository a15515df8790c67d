/* The short forms of `debug`, which name a finding of the last check or only its saved file. The check has stored
 * the command that replays it, and that has the program and its flags. */
#ifndef SIM_CLI_DEBUG_LINE_H
#define SIM_CLI_DEBUG_LINE_H

#include "sim/project/request.h"

/* Complete the line if it is short, and run it as project_repeat_run does. */
enum status debug_line_run(const struct command_line *line, command_runner *run);

#endif
