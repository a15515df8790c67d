/* Keeps sinkproof's own servers away from the user's, to which a foreign table or a replica could lead.
 * They load the shim, which only guards there. A server with the user's own command is the user's choice. */
#ifndef SIM_SERVERS_GUARD_H
#define SIM_SERVERS_GUARD_H

#include "sim/servers/server.h"

/* The command that starts the leased server with the shim, and with its clock. */
const char *const *server_guard_words(struct server_pool *server, const char *const *words);

/* The command that runs a client in a folder. It has none of the user's variables, and can reach only the
 * leased server. */
const char *const *
server_guard_client(struct server_pool *server, const char *folder, const char *const *words);

/* Once the server accepts connections: fail unless it has loaded the shim. */
void server_guard_confirm(struct server_pool *server);

#endif
