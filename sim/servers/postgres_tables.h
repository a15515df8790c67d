/* All tables of a worker's PostgreSQL database. These are members of struct server_kind. */
#ifndef SIM_SERVERS_POSTGRES_TABLES_H
#define SIM_SERVERS_POSTGRES_TABLES_H

#include "sim/servers/server.h"

enum server_scan postgres_scan(struct server_pool *server, struct mirror *mirror, bool is_first);
void postgres_keep_start(struct server_pool *server);
bool postgres_rewind(struct server_pool *server);
bool postgres_forget(struct server_pool *server);
bool postgres_reject_texts(struct server_pool *server, struct bytes name, struct port_texts texts);

#endif
