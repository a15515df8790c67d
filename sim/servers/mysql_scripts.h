/* Runs the user's scripts on MySQL or MariaDB; see scripts.h. */
#ifndef SIM_SERVERS_MYSQL_SCRIPTS_H
#define SIM_SERVERS_MYSQL_SCRIPTS_H

#include "sim/servers/server.h"

/* Run those of server.contents. False if they must run again on an empty database. */
bool mysql_run_scripts(struct server_pool *server);

const char *mysql_dump(struct server_pool *server, struct text_pool *pool);

#endif
