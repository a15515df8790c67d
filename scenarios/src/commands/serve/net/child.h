/* The client's command. It gets a process group of its own, so that nothing that it started writes
 * into the next run. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_NET_CHILD_H
#define SCENARIOS_SRC_COMMANDS_SERVE_NET_CHILD_H

#include "scenarios/src/commands/serve/server.h"
#include "scenarios/src/commands/serve/verdict.h"

#include <sys/types.h>

/* NAME=VALUE for each variable that points a client at the server. */
struct lines child_variables(struct text_pool *pool, const char *endpoint);

/* 0 or an errno. */
int child_start(const struct server_options *options,
                struct lines variables,
                struct text_pool *pool,
                pid_t *child);

bool child_has_ended(pid_t child);

/* Kill what is left of the group. Returns how the command failed; empty if it succeeded. */
const char *child_finish(pid_t child, struct text_pool *pool);

#endif
