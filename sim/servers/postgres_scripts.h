/* Runs the user's scripts on PostgreSQL; see scripts.h. */
#ifndef SIM_SERVERS_POSTGRES_SCRIPTS_H
#define SIM_SERVERS_POSTGRES_SCRIPTS_H

#include "sim/servers/server.h"

/* Run those of server.contents. False if they must run again on an empty database that keeps its roles. */
bool postgres_run_scripts(struct server_pool *server);

const char *postgres_dump(struct server_pool *server, struct text_pool *pool);

#endif
