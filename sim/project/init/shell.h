/* Reads the simple commands out of shell text, without running any.
 *
 * Conditions, loops and functions are not understood: their keywords are dropped, and each command inside
 * counts. Redirections are left out. The output of a command is empty, and so is an unknown variable. */
#ifndef SIM_PROJECT_INIT_SHELL_H
#define SIM_PROJECT_INIT_SHELL_H

#include "sim/project/init/program.h"

struct shell {
    struct text_pool *texts;
    const char *text;                         /* what is still to be read */
    const struct project_variable *variables; /* may change between commands */
    const char *const *arguments_or_null;     /* for "$@" */
    bool
        is_complex; /* read: it has had a keyword, a pipe, a background job or the output of a command */
};

/* The words of the next command, of which there is at least one; NULL at the end. */
const char *const *shell_next(struct shell *shell);

/* Replaces $NAME, ${NAME} and ${NAME:-DEFAULT}, and nothing else. */
const char *
shell_expand(struct text_pool *texts, const struct project_variable *variables, const char *text);

/* If the word is NAME=VALUE, adds that variable and returns true. */
bool shell_assign(struct text_pool *texts,
                  const char *word,
                  const struct project_variable **variables);

#endif
