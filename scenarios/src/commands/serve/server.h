/* The network side of `serve`: one thread, one port for gRPC and REST, and the client's process.
 * It is implemented in net/, or by no_server.c in a build without the network libraries. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_SERVER_H
#define SCENARIOS_SRC_COMMANDS_SERVE_SERVER_H

#include "scenarios/src/base/status.h"
#include "scenarios/src/commands/serve/backend.h"

#include <stdio.h>

struct server_options {
    const char *address;                /* numeric */
    uint16_t port;                      /* 0: any free one */
    const char *const *command_or_null; /* NULL-terminated */
    bool hides_output;                  /* of the command */
    nanos command_timeout;
    nanos stall_timeout;
    const char *history_or_null;
    struct bytes expected; /* for the history */
};

/* Serve until the command ends or, without one, until a signal or /sinkproof/finish. *interrupted
 * says that a signal ended a command. Anything but STATUS_OK comes with a line on standard error. */
MUST_USE enum status
server_run(const struct server_options *options, struct backend *backend, bool *interrupted);

#endif
