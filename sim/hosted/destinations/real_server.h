/* Puts a real server behind the link, for a sink whose contract names one. For any other sink,
 * nothing here has an effect. */
#ifndef SIM_HOSTED_DESTINATIONS_REAL_SERVER_H
#define SIM_HOSTED_DESTINATIONS_REAL_SERVER_H

#include "sim/hosted/attempts/driver.h"
#include "sim/os/status.h"
#include "sim/servers/server.h"

/* Apply --server to a host's first line. */
void real_server_choose(const struct options *options, json_t *hello);

/* Start a server, and try the declared schema. Another status than STATUS_OK has been explained. */
MUST_USE enum status real_server_attach(struct hosted *hosted, const struct options *options);
void real_server_detach(struct hosted *hosted);

/* Make a new endpoint speak the server's protocol. */
void real_server_configure(const struct hosted *hosted, struct endpoint *endpoint);

/* A refusal by a model, with the flag for the real server if there is one. */
const char *real_server_advise(struct hosted *hosted, const char *refusal);

void real_server_begin_run(struct hosted *hosted);

/* Report a failure of the server, once. True if it has failed: the run then has no verdict. */
bool real_server_has_failed(struct hosted *hosted);

/* The commits of this run, as the number of checkpoints that may take as much processor time. Each
 * commit can make sinkproof read the whole destination again. */
uint32_t real_server_progress(const struct hosted *hosted);

void real_server_end_run(struct hosted *hosted);

/* NULL for a model. */
struct server_pool *real_server_pool(const struct hosted *hosted);

/* Such as "MariaDB 10.11.6"; NULL for a model. */
const char *real_server_version(const struct hosted *hosted_or_null);

#endif
