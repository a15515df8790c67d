/* The wall clock and the random numbers of a leased server, as sim/guest/server_clock gives them to it.
 * Without server.clock_library_or_null, nothing here has an effect. */
#ifndef SIM_SERVERS_CLOCK_H
#define SIM_SERVERS_CLOCK_H

#include "sim/servers/server.h"

/* Before server_pool_open: set that library, if the kind of server can take it. */
void server_clock_find(struct server_pool *server);

/* After a slot is leased, and before its server starts. */
void server_clock_open(struct server_pool *server);
void server_clock_close(struct server_pool *server);

/* The entry of LD_PRELOAD that gives the server this clock; it may be empty. */
const char *server_clock_preload(struct server_pool *server);

/* The clock stands still until it is set or advanced. */
void server_clock_set(struct server_pool *server, nanos wall, uint64_t seed);
void server_clock_advance(struct server_pool *server, nanos length);

/* Whether the running server has taken it. */
bool server_clock_is_used(const struct server_pool *server);

#endif
