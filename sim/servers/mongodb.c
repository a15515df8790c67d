/* A MongoDB server. For a sink it stands alone, on a Unix socket. For a worker it is a replica set of one node,
 * which needs a port. */
#include "models/wire/frames/mongodb.h"

#include "models/values/json_span.h"
#include "sim/os/words.h"
#include "sim/servers/mirror.h"
#include "sim/servers/mongodb_values.h"
#include "sim/servers/server.h"
#include "sinks/base/format.h"

#include <jansson.h>

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

#define SYSTEM_DATABASES "admin config local"
#define PASSWORD         "sinkproof"
#define BATCH_MAX        1000000000

static const char *const *start_words(struct server_pool *server, struct text_pool *pool)
{
    const char *const words[] = {server->program,
                                 "--dbpath=.",
                                 text_format(pool,
                                             "--bind_ip=%s",
                                             server->address.path_or_null != NULL
                                                 ? server->address.path_or_null
                                                 : "127.0.0.1"),
                                 "--nounixsocket",
                                 "--networkMessageCompressors=disabled",
                                 "--wiredTigerCacheSizeGB=0.5",
                                 "--setParameter=diagnosticDataCollectionEnabled=false",
                                 "--setParameter=ttlMonitorEnabled=false",
                                 "--quiet",
                                 NULL};
    return server_words(pool, words);
}

/* From JSON with single quotes. */
static bson_t *command_of(const char *text)
{
    struct text_pool pool = {0};
    char *json = text_format(&pool, "%s", text);
    for (char *quote = json; (quote = strchr(quote, '\'')) != NULL;) {
        *quote = '"';
    }
    bson_t *command = bson_new_from_json((const uint8_t *)json, -1, NULL);
    CHECK(command != NULL);
    text_pool_fini(&pool);
    return command;
}

/* Takes over the command. The reply lasts until the next one; after a failure it is empty. */
static struct bytes run(struct server_pool *server, const char *database, bson_t *command)
{
    struct text_pool pool = {0};
    (void)BSON_APPEND_UTF8(command, "$db", database);
    const struct bytes body = bson_keep(&pool, command);
    const struct bytes reply = mongodb_body(server_ask(server, mongodb_message(&pool, body)));
    bson_iter_t first;
    bson_elements(body, &first);
    if (server->admin.dialogue.exchange.error != PORT_OK) {
        const struct bytes why = bson_member(reply, "errmsg");
        server_fail(server,
                    "MongoDB refuses %s: %s",
                    bson_iter_next(&first) ? bson_iter_key(&first) : "a command",
                    why.size > 0 ? words_printable(&pool, why)
                                 : server->admin.dialogue.exchange.result);
    }
    text_pool_fini(&pool);
    return server_has_failed(server) ? ((struct bytes){0}) : reply;
}

static bool log_in(struct server_pool *server)
{
    if (!channel_open(&server->admin, &protocol_mongodb, server->address)) {
        return false;
    }
    const struct bytes info = run(server, "admin", command_of("{'buildInfo':1}"));
    (void)snprintf(server->version,
                   sizeof(server->version),
                   "MongoDB %.*s",
                   FORMAT_BYTES(bson_member(info, "version")));
    return true;
}

/* The schema is an array of commands, for the database of the first destination. */
static void run_schema(struct server_pool *server, const char *database, struct bytes schema)
{
    json_error_t error;
    json_t *commands = json_loadb((const char *)schema.data, schema.size, 0, &error);
    server->is_users_problem = !server_has_failed(server);
    if (!json_is_array(commands)) {
        server_fail(server,
                    "the schema must be a JSON array of commands: %s",
                    commands == NULL ? error.text : "it is an object");
    }
    for (size_t i = 0; i < json_array_size(commands); i++) {
        char *text = json_dumps(json_array_get(commands, i), JSON_ENCODE_ANY);
        bson_error_t why;
        bson_t *command = bson_new_from_json((const uint8_t *)text, -1, &why);
        free(text);
        if (command == NULL) {
            server_fail(server, "command %zu of the schema: %s", i + 1, why.message);
        } else {
            (void)run(server, database, command);
        }
    }
    server->is_users_problem &= server_has_failed(server);
    json_decref(commands);
}

static int compare_names(const void *left, const void *right)
{
    return strcmp(*(const char *const *)left, *(const char *const *)right);
}

/* The sorted names of the documents of an array, as `const char *`. The caller frees them. */
static struct buffer names_of(struct text_pool *pool, struct bytes array, const char *others)
{
    struct buffer names = {0};
    bson_iter_t element;
    for (bson_elements(array, &element); bson_iter_next(&element);) {
        const struct bytes name = bson_member(bson_content(&element), "name");
        if (!words_contain(others, name)) {
            *BUFFER_ADD(&names, const char *) = text_copy(pool, name);
        }
    }
    if (names.size > 0) {
        qsort(names.data, BUFFER_COUNT(&names, const char *), sizeof(const char *), compare_names);
    }
    return names;
}

static struct buffer list_databases(struct server_pool *server, struct text_pool *pool)
{
    const struct bytes reply =
        run(server, "admin", command_of("{'listDatabases':1,'nameOnly':true}"));
    return names_of(pool, bson_member(reply, "databases"), SYSTEM_DATABASES);
}

static void reset(struct server_pool *server, const struct server_contents *contents)
{
    struct text_pool pool = {0};
    if (server->is_taken_over) { /* its last user may have left a transaction open */
        const struct bytes all =
            bson_keep(&pool, command_of("{'killAllSessions':[],'$db':'admin'}"));
        (void)server_ask(server, mongodb_message(&pool, all));
    }
    struct buffer names = list_databases(server, &pool);
    for (uint32_t i = 0; i < BUFFER_COUNT(&names, const char *); i++) {
        (void)run(server, *BUFFER_AT(&names, const char *, i), command_of("{'dropDatabase':1}"));
    }
    buffer_fini(&names);
    if (server->has_login ||
        server->is_taken_over) { /* a known user would log in with fewer requests */
        (void)run(server,
                  "admin",
                  command_of("{'delete':'system.users','deletes':[{'q':{},'limit':0}]}"));
    }
    if (contents->expects_destinations && contents->schema.size > 0) {
        struct bytes first = bytes_of_text(contents->destinations[0]);
        run_schema(server, text_copy(&pool, words_split(&first, '.')), contents->schema);
    }
    text_pool_fini(&pool);
}

static enum server_reading read_rows(struct server_pool *server,
                                     struct text_pool *pool,
                                     const char *destination,
                                     struct server_cursor *cursor,
                                     struct buffer *rows)
{
    (void)cursor;
    struct mongodb_values *values = server->tables.values_or_null;
    struct bytes name = bytes_of_text(destination);
    const char *database = text_copy(pool, words_split(&name, '.'));
    const char *collection = text_copy(pool, name);
    bson_t *command = BCON_NEW("find", BCON_UTF8(collection), "batchSize", BCON_INT32(BATCH_MAX));
    for (const char *batch = "firstBatch"; command != NULL; batch = "nextBatch") {
        const struct bytes found = bson_member(run(server, database, command), "cursor");
        bson_iter_t element;
        for (bson_elements(bson_member(found, batch), &element); bson_iter_next(&element);) {
            *BUFFER_ADD(rows, struct bytes) =
                values == NULL ? bson_plain_json(pool, bson_content(&element))
                               : mongodb_values_json(values, pool, bson_content(&element));
        }
        const int64_t id = bson_integer(found, "id");
        command = id == 0
                      ? NULL
                      : BCON_NEW("getMore", BCON_INT64(id), "collection", BCON_UTF8(collection));
    }
    return server_has_failed(server) ? SERVER_READ_NOTHING : SERVER_READ_ALL;
}

/* A login begins with "n,,n=USER,r=NONCE" (RFC 5802). SCRAM makes the server prove that it knows the
 * password, so it cannot take just any. */
static void create_user(struct server_pool *server, struct text_pool *pool, struct bytes command)
{
    struct bytes payload = bson_member(command, "payload");
    if (!bson_has(command, "saslStart") || !words_skip(&payload, "n,,n=")) {
        return;
    }
    const char *user = words_printable(pool, words_split(&payload, ','));
    const char *database = words_printable(pool, bson_member(command, "$db"));
    const struct bytes known = run(server, database, BCON_NEW("usersInfo", BCON_UTF8(user)));
    if (!bson_has(known, "users.0")) {
        (void)run(server,
                  database,
                  BCON_NEW("createUser", BCON_UTF8(user), "pwd", PASSWORD, "roles", "[", "]"));
        server->has_login = true;
    }
}

/* The id of the server's process is an ObjectId of its own making. */
static struct bytes see_request(struct server_pool *server,
                                struct text_pool *pool,
                                const struct dialogue *dialogue,
                                struct bytes request,
                                nanos wall)
{
    (void)dialogue;
    create_user(server, pool, mongodb_body(request));
    struct server_tables *tables = &server->tables;
    if (tables->values_or_null == NULL) {
        const struct bytes hello = run(server, "admin", command_of("{'isMaster':1}"));
        tables->values_or_null =
            mongodb_values_create(&tables->texts, bson_member(hello, "topologyVersion.processId"));
    }
    tables->has_transactions |= bson_has(mongodb_body(request), "startTransaction");
    mongodb_values_see_request(tables->values_or_null, request, wall);
    return (struct bytes){0};
}

/* A document begins with its _id. */
static void scan_collection(struct server_pool *server, struct mirror *mirror, const char *name)
{
    struct text_pool pool = {0};
    struct buffer rows = {0};
    const uint32_t table = mirror_table(mirror, bytes_of_text(name));
    (void)read_rows(server, &pool, name, NULL, &rows);
    for (uint32_t i = 0; i < BUFFER_COUNT(&rows, struct bytes); i++) {
        struct mirror_row row = {.table = table, .json = *BUFFER_AT(&rows, struct bytes, i)};
        struct bytes rest = span_parse(row.json);
        struct bytes field = {0};
        struct bytes id = {0};
        row.has_primary_key = span_next_member(&rest, &field, &id) && words_equal(field, "\"_id\"");
        if (row.has_primary_key) {
            row.key = span_is(id, '"') ? span_raw(id) : id;
        }
        (void)mirror_see(mirror, row);
    }
    buffer_fini(&rows);
    text_pool_fini(&pool);
}

static enum server_scan scan(struct server_pool *server, struct mirror *mirror, bool is_first)
{
    (void)is_first;
    struct text_pool pool = {0};
    struct buffer databases = list_databases(server, &pool);
    mirror_begin_scan(mirror);
    for (uint32_t i = 0; i < BUFFER_COUNT(&databases, const char *); i++) {
        const char *database = *BUFFER_AT(&databases, const char *, i);
        const struct bytes reply = run(
            server,
            database,
            command_of("{'listCollections':1,'nameOnly':true,'filter':{'type':{'$ne':'view'}}}"));
        struct buffer names = names_of(&pool, bson_member(reply, "cursor.firstBatch"), "");
        for (uint32_t k = 0; k < BUFFER_COUNT(&names, const char *); k++) {
            const char *name = *BUFFER_AT(&names, const char *, k);
            if (strncmp(name, "system.", strlen("system.")) != 0) {
                scan_collection(server, mirror, text_format(&pool, "%s.%s", database, name));
            }
        }
        buffer_fini(&names);
    }
    buffer_fini(&databases);
    text_pool_fini(&pool);
    return server_has_failed(server) ? SERVER_SCANNED_NOTHING : SERVER_SCANNED_ALL;
}

/* --- the replica set ----------------------------------------------------------------------------- */

/* No timer may end a transaction. */
static const char *const *member_words(struct server_pool *server, struct text_pool *pool)
{
    const char *const words[] = {"--replSet=sinkproof",
                                 text_format(pool, "--port=%u", server->address.port),
                                 "--oplogSize=64",
                                 "--setParameter=transactionLifetimeLimitSeconds=31536000",
                                 "--setParameter=minSnapshotHistoryWindowInSeconds=5",
                                 NULL};
    return server_join_words(pool, start_words(server, pool), words);
}

static bool log_in_to_primary(struct server_pool *server)
{
    if (!log_in(server)) {
        return false;
    }
    const struct bytes hello = run(server, "admin", command_of("{'isMaster':1}"));
    const bool is_primary = bson_integer(hello, "ismaster") != 0;
    if (bson_has(hello, "isreplicaset")) { /* but it has no configuration yet */
        const char *host = text_format(&server->lease_texts, "127.0.0.1:%u", server->address.port);
        bson_t *command = BCON_NEW("replSetInitiate",
                                   "{",
                                   "_id",
                                   "sinkproof",
                                   "writeConcernMajorityJournalDefault",
                                   BCON_BOOL(false),
                                   "members",
                                   "[",
                                   "{",
                                   "_id",
                                   BCON_INT32(0),
                                   "host",
                                   BCON_UTF8(host),
                                   "}",
                                   "]",
                                   "}");
        (void)run(server, "admin", command);
    }
    return is_primary;
}

/* The server repeats a write that conflicts with an open transaction until that has ended. */
static bool is_blocked(struct server_pool *server, uint64_t session)
{
    if (!server->tables.has_transactions) {
        return false;
    }
    const struct bytes reply =
        run(server,
            "admin",
            command_of("{'aggregate':1,'cursor':{'batchSize':10000},'pipeline':[{'$currentOp':{'"
                       "allUsers':true,'idleSessions':true}}]}"));
    bool waits = false;
    bool has_holder = false;
    bson_iter_t element;
    for (bson_elements(bson_member(reply, "cursor.firstBatch"), &element);
         bson_iter_next(&element);) {
        const struct bytes operation = bson_content(&element);
        has_holder |= words_equal(bson_member(operation, "type"), "idleSession");
        waits |= bson_integer(operation, "connectionId") == (int64_t)session &&
                 (bson_integer(operation, "writeConflicts") > 0 ||
                  bson_integer(operation, "waitingForLock") != 0);
    }
    return waits && has_holder;
}

/* A transaction outlives its connection by up to a minute of real time. It ends at once here, as after a
 * failover. If it has ended already, the server refuses that. */
static void end_session(struct server_pool *server, struct channel *channel)
{
    struct text_pool pool = {0};
    if (channel->dialogue.transaction.is_begun) {
        (void)server_ask(server, mongodb_abort(&pool, &channel->dialogue));
    }
    text_pool_fini(&pool);
}

/* They would wait in real time. */
static const char *unserved_or_null(struct bytes request)
{
    return bson_has(mongodb_body(request), "pipeline.0.$changeStream") ? "change streams of MongoDB"
                                                                       : NULL;
}

#define EITHER_SERVER                                                                              \
    .service = "mongodb", .name = "MongoDB", .protocol = &protocol_mongodb, .program = "mongod",   \
    .folders = "",                                                                                 \
    .install_hint = "`micromamba create -p DIR -c conda-forge mongodb` installs it in DIR/bin",    \
    .default_port = 27017, .process = {.stop_signal = SIGKILL}, .reset = reset, .read = read_rows

const struct server_kind server_mongodb = {
    .start_words = start_words,
    .socket_or_null = "socket.sock",
    .log_in = log_in,
    EITHER_SERVER,
};

const struct server_kind server_mongodb_replica_set = {
    .start_words = member_words,
    .log_in = log_in_to_primary,
    .is_blocked = is_blocked,
    .end_session = end_session,
    .scan = scan,
    .see_request = see_request,
    .unserved_or_null = unserved_or_null,
    EITHER_SERVER,
};
