/* The service whose requests go to a real server, behind the same link as the models. */
#ifndef SIM_SERVERS_RELAY_H
#define SIM_SERVERS_RELAY_H

#include "sim/servers/attempt.h"
#include "sim/servers/server.h"
#include "sim/servers/view.h"

/* A worker may use several servers, and declares no destinations. */
struct relay_owner {
    /* The server that speaks a protocol, ready for this run. NULL ends the connection. */
    struct server_pool *(*server_or_null)(void *context, struct bytes protocol);
    /* Before each request. False ends the connection. The session gets *prelude first. */
    bool (*admit)(void *context,
                  struct server_pool *server,
                  struct attempt *attempt,
                  struct bytes *prelude);
    /* Journal what a request may have committed; without one, what locks hid. True if there was any. */
    bool (*read)(void *context,
                 const struct server_pool *server_or_null,
                 const struct model_request *cause_or_null);
};

/* Zeroed but for its first members, it is between runs. */
struct relay {
    /* set before relay_begin */
    struct server_pool *server;
    const char *const *destinations; /* NULL last */
    const char *key_column;
    struct port_texts rejected_keys; /* in a served run, which has no source log */
    bool is_changelog;
    bool is_for_serve;
    /* read */
    uint32_t commit_count; /* how often the stored rows have changed in this run */
    /* private */
    const struct relay_owner *owner_or_null;
    void *context;
    struct target *target;
    struct view *views; /* by destination */
    struct server_cursor *cursors;
    struct buffer sessions;
    struct buffer prepared; /* the resources of prepared transactions */
    uint64_t wait_count;
    bool has_killed;
    bool is_stale; /* a lock kept the last reading out */
    struct text_pool scratch;
};

/* Lease a server and reset it. Without this, the world's relay ends every connection. */
void relay_begin(struct relay *relay, struct world *world);

/* In place of relay_begin, for a zeroed relay. Returns the environment of its model. */
const struct model_env *relay_begin_owned(struct relay *relay,
                                          struct world *world,
                                          const struct relay_owner *owner,
                                          void *context);

/* Before the verdict: read the destinations once more. */
void relay_conclude(struct relay *relay);

/* End the sessions and release the server. */
void relay_end(struct relay *relay);

/* Whether a request waits for a lock. */
bool relay_has_lock_waits(const struct relay *relay);

#endif
