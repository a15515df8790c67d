/* Takes the place of net/ in builds without nghttp2 and libmicrohttpd. `judge` still works. */
#include "sim/serve/server.h"

struct server *server_open(const struct server_options *options)
{
    (void)options;
    (void)fprintf(stderr, "sinkproof serve: this binary was built without the server\n");
    return NULL;
}

void server_close(struct server *server_or_null)
{
    CHECK(server_or_null == NULL);
}

enum status server_run(struct server *server, struct backend *backend, bool *interrupted)
{
    (void)server;
    (void)backend;
    *interrupted = false;
    return STATUS_INTERNAL;
}
