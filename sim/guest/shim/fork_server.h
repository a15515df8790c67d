/* The loop in which a fork server obeys the requests of server_protocol.h. */
#ifndef SIM_GUEST_SHIM_FORK_SERVER_H
#define SIM_GUEST_SHIM_FORK_SERVER_H

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/server_protocol.h"

#include <stdbool.h>
#include <sys/types.h>

struct server_request {
    struct shim_request asked;
    int descriptors[SHIM_BRANCH_COUNT];
    size_t descriptor_count;
};

/* Takes the control socket. */
void fork_server_open(int socket);

/* The control socket, or -1 if this process is no server. */
int fork_server_socket(void);

void fork_server_say(int32_t word);

/* Says SHIM_SERVER_READY, and returns the request that makes a process run again: SHIM_REQUEST_FORK in an
 * attempt, or SHIM_REQUEST_REHEARSE. `copy` returns as fork does. */
struct server_request fork_server_serve(pid_t (*copy)(void));

/* For Python, which has one thread and passes its own hooks around a fork. Returns in each attempt, with the
 * socket for sinkproof_shim_attach. */
EXPORTED int sinkproof_shim_serve(int socket, void (*before)(void), void (*after_in_child)(void));

#endif
