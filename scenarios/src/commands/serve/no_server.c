/* Takes the place of net/ in builds without nghttp2 and libmicrohttpd. `judge` still works. */
#include "scenarios/src/commands/serve/server.h"

enum status
server_run(const struct server_options *options, struct backend *backend, bool *interrupted)
{
    (void)options;
    (void)backend;
    *interrupted = false;
    (void)fprintf(stderr, "sinkproof serve: this binary was built without the server\n");
    return STATUS_USAGE;
}
