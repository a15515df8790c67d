/* The real servers of one command. A run leases one, which is started if it is not running, and is
 * reset. So there are as many as runs are made at once, and a new worker finds one ready.
 *
 * After a failure, `problem` says why and no further call has an effect. */
#ifndef SIM_SERVERS_SERVER_H
#define SIM_SERVERS_SERVER_H

#include "sim/servers/channel.h"
#include "sim/servers/keeper.h"
#include "sinks/base/units.h"

#define SERVER_PATIENCE_MS 60000 /* of real time, for a response */
#define SERVER_DATABASE    "sinkproof"
#define SERVER_REJECTION   "sinkproof_rejects" /* is in the error for a rejected row */

struct failure;
struct mirror;
struct mongodb_values;
struct server_pool;
struct shared_clock;

struct server_script {
    const char *name; /* for errors, such as "the schema" */
    struct bytes text;
    const char *path_or_null; /* of its file, beside which it finds those that it includes */
};

/* What a run starts with. */
struct server_contents {
    struct bytes schema;
    const struct server_script *scripts; /* of a worker: they run in turn, in place of a schema */
    uint32_t script_count;
    nanos wall;                      /* the clock of the scripts; 0: the real one */
    const char *const *destinations; /* NULL last */
    bool expects_destinations;       /* the schema must create them */
    const char *key_column;
    const struct bytes *rejected_keys; /* a row with one of these is refused */
    uint32_t rejected_count;
};

enum server_reading {
    SERVER_READ_NOTHING = 0, /* a lock keeps readers out, or the server has failed */
    SERVER_READ_ALL,
    SERVER_READ_NEW, /* only the rows that have come since the last reading; none has gone */
};

enum server_scan {
    SERVER_SCANNED_NOTHING = 0, /* nothing has been committed, or the server has failed */
    SERVER_SCANNED_ALL,
    SERVER_SCANNED_SOME, /* a lock keeps readers out of a table */
};

/* What a kind remembers of a worker's tables. Zeroed, it knows nothing. */
struct server_tables {
    struct text_pool texts;
    struct buffer list; /* of the kind's own struct */
    bool is_listed;
    const char *query;
    char layout[48]; /* a checksum of the catalog when they were listed */
    char snapshot[256];
    struct mongodb_values *values_or_null; /* in `texts`, which only a reset empties there */
    char node_mark[9];      /* what the ids that OpenSearch generates have in common; or empty */
    bool has_transactions;  /* a client of MongoDB has begun one */
    nanos wall;             /* at the last request to OpenSearch or Redis */
    nanos unrefreshed_from; /* the time of the first write in OpenSearch's `list` */
    /* The state that `rewind` returns to. */
    struct text_pool start_texts;
    const char *rewind_or_null; /* the statements */
    const char *start_catalog;
    bool starts_with_rows;
};

/* What a kind remembers of its last reading of a destination. Zeroed, the next one is whole. */
struct server_cursor {
    uint64_t next_write; /* the sequence number of OpenSearch */
    uint64_t row_count;
    uint64_t checksum;   /* of those rows */
    uint64_t layout;     /* a digest of the columns */
    uint32_t miss_count; /* of readings in a row that had to be whole after all */
    char snapshot[256];
};

struct server_kind {
    const char *service; /* as in a contract */
    const char *name;
    const struct protocol *protocol;
    const char *program;
    const char *folders; /* patterns of where it may be besides PATH, with spaces */
    const char *install_hint;
    const char *socket_or_null;  /* in its folder; NULL: it listens on a port */
    const char *schemes_or_null; /* of a URL that names such a server, with spaces */
    uint16_t default_port;
    struct keeper_options process;
    bool survives_kill;                   /* it keeps what it has acknowledged */
    const char *misconfiguration_or_null; /* is in an error that says nothing about the sink */
    nanos lock_timeout;                   /* by default; 0: none */

    /* Commands, NULL last. The first, which may be NULL, fills a new folder. */
    const char *const *(*create_words_or_null)(struct server_pool *server, struct text_pool *pool);
    const char *const *(*start_words)(struct server_pool *server, struct text_pool *pool);
    /* Open sinkproof's own session and set the version. False, without a problem, if the server is not
     * ready. */
    bool (*log_in)(struct server_pool *server);
    void (*log_out_or_null)(struct server_pool *server); /* frees client_or_null */
    /* End other sessions, remove all data, and create the contents. */
    void (*reset)(struct server_pool *server, const struct server_contents *contents);
    /* Add each row as a struct bytes with a JSON object. A missing destination has none. */
    enum server_reading (*read)(struct server_pool *server,
                                struct text_pool *pool,
                                const char *destination,
                                struct server_cursor *cursor,
                                struct buffer *rows);
    /* The following may be NULL. */
    /* Add the name of each prepared transaction, as a struct bytes. */
    void (*list_prepared)(struct server_pool *server, struct text_pool *pool, struct buffer *names);
    /* Whether a session waits for a lock that only another request can release. */
    bool (*is_blocked)(struct server_pool *server, uint64_t session);
    void (*cancel_statement)(struct server_pool *server, uint64_t session);
    /* Return only when the session's locks are gone. The channel is closed afterwards. */
    void (*end_session)(struct server_pool *server, struct channel *channel);
    /* For a server at a URL: refuse it if it holds anything, or else create the database; and remove that. */
    void (*claim)(struct server_pool *server);
    void (*vacate)(struct server_pool *server);
    /* For workers, who declare no destinations. Give a mirror every row of every table; the first scan
     * of a run is `is_first`. The others may be NULL. */
    enum server_scan (*scan)(struct server_pool *server, struct mirror *mirror, bool is_first);
    /* After a reset, keep the rows. Then return to them, which is false if anything else has changed. */
    void (*keep_start)(struct server_pool *server);
    bool (*rewind)(struct server_pool *server);
    /* From now on, refuse each row of this table that contains one of the texts. False if the table
     * cannot be changed now. */
    bool (*reject_texts)(struct server_pool *server, struct bytes table, struct port_texts texts);
    /* See a client's request at this time of the wall clock. Returns what its session must get first. */
    struct bytes (*see_request)(struct server_pool *server,
                                struct text_pool *pool,
                                const struct dialogue *dialogue,
                                struct bytes request,
                                nanos wall);
    /* A script that makes the database as it is now. */
    const char *(*dump)(struct server_pool *server, struct text_pool *pool);
    /* In place of a crash, once the sessions have ended: lose what a crash may. True if rows may be gone. */
    bool (*forget)(struct server_pool *server);
    const char
        *restart_failure; /* with `forget`: the one that a restart or failover shows itself by */
    /* See the server's response to a client. */
    void (*see_response)(struct server_pool *server, struct bytes request, struct bytes response);
    /* Whether the request is a search that need not see some writes yet; and make it see all. */
    bool (*may_miss_writes)(const struct server_pool *server, struct bytes request);
    void (*show_writes)(struct server_pool *server);
    /* Ask a client's session for the settings that its dialogue keeps, before a request. Returns the request
     * as the server must get it. What the server sends unasked meanwhile is added to `output`. */
    struct bytes (*ask_settings)(struct server_pool *server,
                                 struct text_pool *pool,
                                 struct channel *channel,
                                 struct bytes request,
                                 struct buffer *output);
    /* What a request needs that the relay cannot do; NULL if it can be served. */
    const char *(*unserved_or_null)(struct bytes request);
    bool takes_clock; /* of clock.h */
    /* In place of a server: respond to a request. */
    struct bytes (*handle)(struct server_pool *server,
                           struct text_pool *pool,
                           struct bytes request);
    /* With `handle`: further places (enum failure_place) of a request; and see a failure that it has met. */
    uint32_t (*places_of)(const struct server_pool *server, struct bytes request);
    void (*see_failure)(struct server_pool *server,
                        struct bytes request,
                        const struct failure *failure);
};

extern const struct server_kind server_elasticsearch;
extern const struct server_kind server_mariadb;
extern const struct server_kind server_mongodb;
extern const struct server_kind server_mongodb_replica_set; /* only for workers */
extern const struct server_kind server_mysql;
extern const struct server_kind server_opensearch;
extern const struct server_kind server_postgres;
extern const struct server_kind server_redis; /* only for workers */

struct server_slots;

/* Keys are of one kind if they agree up to their first colon or digit. */
struct expiring_kind {
    struct expiring_kind *next;
    const char *prefix;
    const char *example;
    nanos longest_ttl;
    nanos expires_at; /* the first of its keys in this run, on the wall clock; 0: it has none */
    bool is_read;     /* by a command of the program whose response tells of such a key */
    bool is_judged;   /* may be set: its keys are rows */
};

struct expiring_keys {
    struct expiring_kind *kinds; /* in the server's texts */
    nanos longest_ttl;
};

struct server_pool {
    /* set before server_pool_open */
    const struct server_kind *kind;
    void *context; /* the kind's */
    const char *clock_library_or_null;
    int network; /* as in struct server_address; the process must then be in it */
    /* read */
    char problem[400];
    bool is_users_problem; /* its schema or its URL */
    char version[80];
    const char *program;
    const char *folder; /* of the lease */
    struct server_address address;
    const char
        *user; /* with the database: to which every login leads; both NULL for a user's server */
    const char *database;
    bool is_external;
    struct expiring_keys expiring; /* of Redis, which scans leave out */
    bool is_taken_over;            /* another process has used it since this one's last run */
    uint32_t reset_count;          /* since it was started, by all processes */
    /* the kind's */
    struct channel admin; /* sinkproof's own session, for a kind without a client library */
    void *client_or_null; /* that session, for a kind with one */
    struct server_tables tables;
    bool has_login; /* of a worker: MariaDB has seen one, or MongoDB has made a user for one */
    uint64_t scripts_for_client; /* a digest of the last scripts that needed the client's program */
    const struct server_contents *contents; /* of the last reset, while its caller keeps them */
    /* private */
    struct shared_clock *clock_or_null;
    struct keeper keeper;
    struct server_slots *slots;
    uint32_t slot;
    int lease;     /* a locked file, or -1 */
    pid_t process; /* that has opened it */
    bool is_claimed;
    struct text_pool texts;
    struct text_pool lease_texts;
};

/* NULL if the service is a model. `mysql` is MySQL where that is installed, and else MariaDB. */
const struct server_kind *server_kind_of(const char *service);

/* The path of its program; NULL if that is not installed. */
const char *server_find_program(struct text_pool *pool, const struct server_kind *kind);

/* Prepare for servers of the kind, or for the one at a URL. Call server_pool_close in any case. */
void server_pool_open(struct server_pool *server, const char *url_or_null);
void server_pool_close(struct server_pool *server);

void server_lease(struct server_pool *server);
void server_reset(struct server_pool *server, const struct server_contents *contents);
void server_release(struct server_pool *server);

/* Kill the leased server, and start it again on the same data. */
void server_crash(struct server_pool *server);

static inline bool server_has_failed(const struct server_pool *server)
{
    return server->problem[0] != '\0';
}

/* Keep the first problem. If the server has ended, that is the problem. */
void server_fail(struct server_pool *server, const char *format, ...) PRINTF_LIKE(2, 3);

/* Fail because a server at a URL has something that sinkproof has not created. */
void server_refuse(struct server_pool *server, const char *what, struct bytes name);

/* The last lines of the leased server's output. */
struct bytes server_log(const struct server_pool *server, struct text_pool *pool);

/* Print them on standard error, unless the problem is the user's. */
void server_print_log(const struct server_pool *server);

/* Make a request on server.admin. Empty after a failure. The response lasts until the next one. */
struct bytes server_ask(struct server_pool *server, struct bytes request);

/* Client libraries take hosts, passwords and settings from the environment. The user's are meant for
 * other servers, so a login runs between these two calls. */
char **server_hide_environment(void);
void server_restore_environment(char **environment);

/* Call this before a client library closes a socket that the process `opener` has opened. In a fork of
 * that process, the library's goodbye would end the session for both. */
void server_disown_socket(int socket, pid_t opener);

void server_forget_tables(struct server_pool *server);

/* A copy in the pool of words that end with NULL. */
const char *const *server_words(struct text_pool *pool, const char *const *words);
const char *const *
server_join_words(struct text_pool *pool, const char *const *first, const char *const *rest);

/* A text between quotes, with each such quote in it doubled. */
const char *server_quote(struct text_pool *pool, struct bytes text, char quote);

/* A regular expression for any of these texts, which have no special characters. */
const char *server_any_of(struct text_pool *pool, struct port_texts texts);

/* TABLE or SCHEMA.TABLE, with each part quoted. */
const char *server_table(struct text_pool *pool, const char *destination, char quote);

#endif
