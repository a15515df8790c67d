/* The client's command. It gets a process group of its own, so that nothing that it started writes
 * into the next run. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_NET_CHILD_H
#define SCENARIOS_SRC_COMMANDS_SERVE_NET_CHILD_H

#include "scenarios/src/base/temporary_folder.h"
#include "scenarios/src/commands/serve/server.h"
#include "scenarios/src/commands/serve/verdict.h"
#include "scenarios/src/setup/services/service.h"

#include <sys/types.h>

/* Zeroed, there is none. */
struct child {
    pid_t group;
    bool has_exited;                /* the command itself */
    bool is_gone;                   /* and all that it started in its group */
    struct temporary_folder folder; /* under virtual time; the server makes and removes it */
    int status;                     /* private */
};

/* NAME=VALUE for each variable that points a client at the server. The models are at `control`, but
 * for one that a real server at `endpoint` replaces. */
struct lines child_variables(struct text_pool *pool,
                             const char *endpoint,
                             const char *control,
                             const struct served_service *replaced_or_null,
                             bool names_emulators);

/* 0 or an errno. `clock` is a descriptor that the command inherits as CHILD_CLOCK, or -1. */
#define CHILD_CLOCK 200
int child_start(struct child *child,
                const struct server_options *options,
                struct lines variables,
                int clock,
                struct text_pool *pool);

/* Collect the processes that have ended. */
void child_reap(struct child *child);

bool child_has_children(const struct child *child);

void child_signal(const struct child *child, int signal_number);

/* Kill what is left of the group. */
void child_kill(struct child *child);

/* How the command failed; empty if it succeeded. */
const char *child_failure(const struct child *child, struct text_pool *pool);

#endif
