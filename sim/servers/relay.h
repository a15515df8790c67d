/* The service whose requests go to a real server, behind the same link as the models.
 *
 * --- What is judged of a sink ---
 *
 * After each request that may commit, another session reads the destinations. It ignores columns
 * that the sink's rows lack, and cannot see a write that changes no compared field. A request may
 * have 32 MiB, and a destination 1 GiB.
 *
 * `no-leak` reports a transaction that is still prepared when the job has finished, unless a fault
 * followed both the prepare and the last restart. Nothing else outside the destinations is judged.
 *
 * --- Faults ---
 *
 * Requests meet the failures of their protocol. A SQL statement counts as a write unless it is a
 * plain read or controls the session or transaction. An injected error undoes what the real one
 * would: the statement, the transaction or the session.
 *
 * In one scenario of 16, a SQL server may be killed once, and restarts immediately. `--set
 * model.kills=true` allows a kill in every scenario. Some runs reject particular rows. SQL servers
 * do so with a `CHECK` constraint, which needs a single key column and no changelog. MySQL and
 * MariaDB also need a table that the sink does not create.
 *
 * --- What a worker's server loses ---
 *
 * - PostgreSQL: A restart ends all sessions. A restart or the failure `shutdown` empties unlogged
 *   tables. A write of the trial run with `synchronous_commit` off is a finding, wherever that is
 *   set, except within the same request.
 * - MySQL, MariaDB: A restart ends all sessions, and loses no commit.
 * - MongoDB: A write of the trial run with `w=0` or `w=1` is a finding, because a failover can roll
 *   it back.
 * - Redis: A restart ends all sessions. A restart or the failure `loading` empties the cache of
 *   scripts. The check assumes that Redis keeps its data.
 * - OpenSearch: A search may miss the writes of the last second (`not_refreshed`), unless the
 *   worker has asked for a refresh. Writes with routing, in compressed requests, by query or to
 *   data streams are seen at once.
 *
 * --- MongoDB for workers ---
 *
 * A worker's MongoDB is a replica set of one node, with transactions and retryable writes. It
 * presents itself as a router (`mongos`), so leave `replicaSet` out of the URL. A transaction is
 * aborted when its last connection closes. Change streams are refused by name.
 *
 * --- Locks and time ---
 *
 * Virtual time stands still while the server works, and goes on while a request waits for a lock.
 * The server finds deadlocks itself. A closed connection frees its locks at once. These settings of
 * the session end a wait in virtual time:
 *
 * - PostgreSQL. Setting: `lock_timeout`; `statement_timeout`. Error: 55P03; 57014.
 * - MySQL, MariaDB. Setting: `innodb_lock_wait_timeout` (default 50 s); `max_statement_time`.
 *   Error: 1205; 1969.
 *
 * A timeout that is given as a parameter or an expression counts as 50 s. The server also enforces
 * these timeouts in real time, so a short timeout can make repeated runs differ. Other timers are
 * off. In a private PostgreSQL, `now()` is the time of the run; in a sink's other servers, it is
 * the real time. */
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
