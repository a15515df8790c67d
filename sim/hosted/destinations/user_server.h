/* A destination that the user's class describes: a server with a command of its own, or a handler of
 * HTTP requests. The class's `reset`, `prepare`, `read` and `handle` run in a second process. */
#ifndef SIM_HOSTED_DESTINATIONS_USER_SERVER_H
#define SIM_HOSTED_DESTINATIONS_USER_SERVER_H

#include "sim/hosted/attempts/driver.h"
#include "sim/servers/server.h"

#define USER_SERVER_SERVICE "custom"

/* Set the kind and the context of a pool from the "server" of a host's first line. Returns NULL, or
 * what is wrong with that. */
const char *
user_server_attach(struct hosted *hosted, json_t *description_or_null, struct server_pool *server);

/* For any pool. */
void user_server_detach(struct server_pool *server);

#endif
