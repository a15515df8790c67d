/* The help of one command: its usage, examples and options. */
#ifndef SIM_CLI_HELP_H
#define SIM_CLI_HELP_H

#include "sim/sweep/command.h"

#include <stdio.h>

void help_print(FILE *file, const struct command *command);

/* For --help. That of `check` fits one screen. */
void help_print_short(FILE *file, const struct command *command);

/* The flags of `check` for one kind of program. False if no kind has that name. */
bool help_print_kind(FILE *file, const struct command *check, const char *name);

#endif
