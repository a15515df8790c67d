/* The text of a command or a variable in sinkproof.yaml. No shell runs it, so what only a shell could do is
 * refused. A name has its value from the check's variables, or else from the environment. */
#ifndef SCENARIOS_READ_PROJECT_COMMAND_TEXT_H
#define SCENARIOS_READ_PROJECT_COMMAND_TEXT_H

#include "scenarios/read/project/config.h"
#include "sim/os/buffer.h"

/* Add the words of a node's text to a buffer of `const char *`. $NAME and ${NAME} count outside quotes. */
void command_text_split(struct document *file,
                        const struct document_node *node,
                        const struct project_variable *variables,
                        struct buffer *words);

/* Replace ${NAME} and ${NAME:-DEFAULT}; $${ stands for ${. A name without a value stays as it is, since the
 * program may replace it, and *unknown is then that name. */
const char *command_text_expand(struct text_pool *texts,
                                const char *text,
                                const struct project_variable *variables,
                                const char **unknown);

#endif
