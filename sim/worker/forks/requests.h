/* What sinkproof asks of a fork server, which is named by its control socket. See server_protocol.h. */
#ifndef SIM_WORKER_FORKS_REQUESTS_H
#define SIM_WORKER_FORKS_REQUESTS_H

#include "sim/worker/spawn.h"

/* Have it fork an attempt. False if it has ended, or the machine has no process or socket left. */
bool fork_server_request_fork(int server, struct process_tree *tree);

/* Zeroed, there is none. It ends when its socket is closed. */
struct fork_server_branch {
    int control;
    pid_t id;
};

/* Have it copy itself into the spawn's files and log, and into the caller's network. */
struct fork_server_branch fork_server_request_branch(int server, const struct spawn *spawn);

/* Have a branch run attempts itself, as the root of `tree`. */
bool fork_server_request_rehearsals(struct fork_server_branch branch, struct process_tree *tree);

#endif
