/* The network side of `serve`: one thread, one port for gRPC and REST, and the client's process.
 * It is implemented in net/, or by no_server.c in a build without the network libraries.
 *
 * - There is no authentication. Without `--host`, the server listens on loopback and refuses other
 *   host names.
 * - It does not enforce the deadline of a bidirectional stream, or Spanner's 100 streams per
 *   connection.
 * - Over 1,000 cancelled gRPC calls in a burst can cause a `GOAWAY` that the report does not name.
 * - Tasks go to a modelled handler; pause a queue to read them back.
 * - A request may have 32 MiB (128 MiB decoded) and 64 levels, and all requests in transit may have
 *   512 MiB together.
 * - There may be 480 connections per protocol (240 with TLS), 1,000 streams on each, and 1,024
 *   scripted faults. */
#ifndef SIM_SERVE_SERVER_H
#define SIM_SERVE_SERVER_H

#include "sim/os/status.h"
#include "sim/process/launcher/namespaces.h"
#include "sim/serve/backend.h"

#include <stdio.h>

struct server_options {
    const char *address;                /* numeric */
    uint16_t port;                      /* 0: any free one */
    enum namespaces_kind namespaces;    /* of the command */
    bool is_offline;                    /* in a network namespace of its own */
    bool has_tls;                       /* there, under Google's host names and port */
    bool has_real_server;               /* on that port; the models and control get another */
    const char *shim_or_null;           /* under which the command runs in virtual time */
    const char *const *command_or_null; /* NULL-terminated */
    bool hides_output;                  /* of the command */
    nanos command_timeout;
    nanos stall_timeout;
    nanos linger_timeout; /* how long what the command leaves behind may go without a request */
    const char *history_or_null;
    struct bytes expected; /* for the history */
};

struct server;

/* Listen, on the same port for all runs, and take over the signals that end the process. The options
 * are borrowed; those of the command and the history may change between runs. NULL after a line on
 * standard error. */
struct server *server_open(const struct server_options *options);
void server_close(struct server *server_or_null);

/* Serve until the command ends or, without one, until a signal or /sinkproof/finish. *interrupted
 * says that a signal ended a command. Anything but STATUS_OK comes with a line on standard error. */
MUST_USE enum status server_run(struct server *server, struct backend *backend, bool *interrupted);

#endif
