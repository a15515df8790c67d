/* The real server of `serve` and `judge`, which --service or --server asks for. */
#ifndef SIM_SERVE_REAL_SERVER_H
#define SIM_SERVE_REAL_SERVER_H

#include "sim/serve/backend.h"
#include "sim/sweep/hosted.h"

/* Zeroed, there is none. */
struct served_server {
    struct server_pool *pool_or_null; /* read */
    /* private */
    struct server_pool own;
    struct hosted *hosted_or_null; /* whose class describes a custom destination */
    struct options hosted_options;
};

/* Open the server that the settings name, if any. Only the flags can name a URL or a class, so a
 * history cannot. Another status than STATUS_OK has been explained. Call served_server_close anyway. */
MUST_USE enum status
served_server_open(struct served_server *server, json_t *settings, const struct options *options);
void served_server_close(struct served_server *server);

/* STATUS_OK, or that of the server's failure, which it explains. The run then has no verdict. */
MUST_USE enum status served_server_status(const struct served_server *server);

#endif
