#include "sim/worker/databases/migration.h"

#include "sim/core/clock.h"
#include "sim/os/offline.h"
#include "sim/worker/loopback.h"
#include "sim/worker/one_off.h"

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

#define CHUNK_SIZE ((size_t)64 << 10)

struct connection {
    int socket; /* -1 after its end */
    struct framer framer;
    struct buffer input;
    struct buffer output;
    struct channel channel;
};

/* Every login leads to the one database, as in a run. */
static void pass_on(struct server_pool *server, struct connection *connection, struct bytes request)
{
    const struct protocol *protocol = server->kind->protocol;
    struct channel *channel = &connection->channel;
    struct text_pool pool = {0};
    if (channel->state == CHANNEL_IDLE) {
        channel->dialogue.exchange = (struct exchange){0};
        protocol->classify(&channel->dialogue, request);
        channel_send(
            channel,
            protocol->redirect(&pool, &channel->dialogue, request, server->user, server->database));
        channel_wait(channel, SERVER_PATIENCE_MS);
        buffer_append(&connection->output, channel_response(channel));
    }
    if (channel->state == CHANNEL_BUSY) {
        server_fail(server, "%s did not respond to a statement within 60 s", server->kind->name);
    }
    text_pool_fini(&pool);
}

static void close_connection(struct server_pool *server, struct connection *connection)
{
    if (connection->socket >= 0 && !server_has_failed(server)) {
        server->kind->end_session(server, &connection->channel);
    }
    (void)close(connection->socket);
    channel_close(&connection->channel);
    buffer_fini(&connection->input);
    buffer_fini(&connection->output);
    connection->socket = -1;
}

static void drop(struct buffer *buffer, size_t size)
{
    buffer->size -= size;
    memmove(buffer->data, buffer->data + size, buffer->size);
}

/* True if a byte has moved. */
static bool serve(struct server_pool *server, struct connection *connection)
{
    struct buffer *input = &connection->input;
    struct framer *framer = &connection->framer;
    const ssize_t received =
        recv(connection->socket, buffer_extend(input, CHUNK_SIZE), CHUNK_SIZE, 0);
    bool is_over = received == 0 || (received < 0 && errno != EAGAIN);
    input->size -= CHUNK_SIZE - (received < 0 ? 0 : (size_t)received);
    while (input->size > 0) {
        const enum frame frame = server->kind->protocol->frame_request(framer, buffer_bytes(input));
        if (frame == FRAME_WHOLE) {
            pass_on(server, connection, (struct bytes){input->data, framer->at});
        } else if (frame == FRAME_LOCAL) {
            buffer_append(&connection->output, framer->reply);
        } else {
            is_over |= frame != FRAME_PARTIAL;
            break;
        }
        drop(input, framer->at);
        framer_next(framer, frame);
    }
    struct buffer *output = &connection->output;
    const ssize_t sent =
        output->size == 0 ? 0 : send(connection->socket, output->data, output->size, MSG_NOSIGNAL);
    if (sent > 0) {
        drop(output, (size_t)sent);
    }
    loopback_acknowledge(connection->socket);
    if (is_over || (connection->channel.state != CHANNEL_IDLE && output->size == 0)) {
        close_connection(server, connection);
    }
    return received > 0 || sent > 0 || connection->socket < 0;
}

struct gateway {
    struct server_pool *server;
    int listener;
    struct buffer connections;
};

static bool serve_all(void *context)
{
    struct gateway *gateway = context;
    struct server_pool *server = gateway->server;
    struct buffer *connections = &gateway->connections;
    if (server_has_failed(server)) {
        return false;
    }
    for (int socket = 0; (socket = loopback_accept(gateway->listener)) >= 0;) {
        struct connection *connection = BUFFER_ADD(connections, struct connection);
        *connection = (struct connection){.socket = socket};
        if (channel_open(&connection->channel, server->kind->protocol, server->address) &&
            server->kind->protocol->server_greets) {
            pass_on(server, connection, BYTES_LITERAL(""));
        }
    }
    bool has_moved = false;
    for (uint32_t i = 0; i < BUFFER_COUNT(connections, struct connection); i++) {
        struct connection *connection = BUFFER_AT(connections, struct connection, i);
        has_moved |= connection->socket >= 0 && serve(server, connection);
    }
    return has_moved;
}

static const char *run_command(struct worker *worker, struct database *database)
{
    const int network = offline_make_network();
    struct gateway gateway = {
        &database->server, network < 0 ? -1 : loopback_listen(database->declared->port), {0}};
    if (gateway.listener < 0) {
        return "the database's port cannot be had";
    }
    const struct one_off task = {
        database->declared->migrated_or_null->program.words, &gateway, serve_all};
    const char *problem = one_off_run(worker, task, &(struct bytes){0});
    for (uint32_t i = 0; i < BUFFER_COUNT(&gateway.connections, struct connection); i++) {
        close_connection(gateway.server, BUFFER_AT(&gateway.connections, struct connection, i));
    }
    buffer_fini(&gateway.connections);
    (void)close(gateway.listener);
    return problem;
}

static const char *migrate(struct worker *worker, struct database *database, const char **dump)
{
    struct text_pool *texts = &worker->hosted->texts;
    struct server_pool *server = &database->server;
    database_prepare(database, (struct buffer){0}, CLOCK_BASE);
    const char *problem = server_has_failed(server) ? NULL : run_command(worker, database);
    if (problem == NULL && !server_has_failed(server)) {
        *dump = server->kind->dump(server, texts);
    }
    database_end_run(database);
    database->start = 0; /* it is no longer as it was prepared */
    return server_has_failed(server) ? text_format(texts, "%s", server->problem) : problem;
}

const char *migration_run(struct worker *worker, struct database *database)
{
    struct setup_entry *entry = database->declared->migrated_or_null;
    if (entry == NULL) {
        return NULL;
    }
    struct text_pool *texts = &worker->hosted->texts;
    const char *dump = "";
    const char *problem =
        worker_history_is_live(&worker->history) ? migrate(worker, database, &dump) : NULL;
    if (problem != NULL) {
        return text_format(texts, "%s: %s", entry->place, problem);
    }
    dump = worker_history_text(&worker->history, SIGHT_SERVER, texts, dump);
    entry->content = bytes_of_text(dump != NULL ? dump : "");
    return NULL;
}
