/* All tables of a worker's MariaDB server. These are members of struct server_kind. */
#ifndef SIM_SERVERS_MARIADB_TABLES_H
#define SIM_SERVERS_MARIADB_TABLES_H

#include "sim/servers/server.h"

enum server_scan mariadb_scan(struct server_pool *server, struct mirror *mirror, bool is_first);
bool mariadb_reject_texts(struct server_pool *server, struct bytes name, struct port_texts texts);
struct bytes mariadb_see_request(struct server_pool *server,
                                 struct text_pool *pool,
                                 const struct dialogue *dialogue,
                                 struct bytes request,
                                 nanos wall);

#endif
