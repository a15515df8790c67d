/* Non-blocking reads and writes, and the end of stalled clients. */
#include "scenarios/src/run/edge/net/connection.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#define HTTP2_START "PRI "
#define START_SIZE  4

static void set_option(int socket, int level, int name, int value)
{
    (void)setsockopt(socket, level, name, &value, sizeof(value));
}

void connection_open(struct connection *connection, const struct edge *edge, int socket)
{
    *connection = (struct connection){.socket = socket, .active_at = edge->now};
    (void)fcntl(socket, F_SETFL, O_NONBLOCK);
    set_option(socket, IPPROTO_TCP, TCP_NODELAY, 1);
    /* Peeking leaves the bytes readable, so poll must stay quiet until there are enough. */
    set_option(socket, SOL_SOCKET, SO_RCVLOWAT, START_SIZE);
}

void connection_close(struct connection *connection)
{
    if (connection->grpc_or_null != NULL) {
        grpc_destroy(connection->grpc_or_null);
    }
    buffer_fini(&connection->output);
    (void)close(connection->socket);
    *connection = (struct connection){.socket = -1};
}

short connection_events(const struct connection *connection)
{
    return connection->output.size > 0 ? POLLIN | POLLOUT : POLLIN;
}

static void choose_protocol(struct connection *connection, struct edge *edge, struct http *http)
{
    char start[START_SIZE];
    if (recv(connection->socket, start, sizeof(start), MSG_PEEK) != START_SIZE) {
        connection_close(connection);
        return;
    }
    set_option(connection->socket, SOL_SOCKET, SO_RCVLOWAT, 1);
    if (memcmp(start, HTTP2_START, START_SIZE) == 0) {
        connection->grpc_or_null = grpc_create(edge);
    } else if (start[0] >= 'A' && start[0] <= 'Z') {
        http_adopt(http, connection->socket);
        connection->socket = -1;
    } else {
        edge_refused(edge,
                     "a connection was closed: it is not plaintext HTTP (is TLS switched off?)");
        connection_close(connection);
    }
}

void connection_read(struct connection *connection,
                     struct edge *edge,
                     struct http *http,
                     uint8_t *chunk)
{
    if (connection->grpc_or_null == NULL) {
        choose_protocol(connection, edge, http);
        return;
    }
    const ssize_t size = recv(connection->socket, chunk, CONNECTION_CHUNK_SIZE, 0);
    if (size < 0 && errno == EAGAIN) {
        return;
    }
    connection->active_at = edge->now;
    if (size <= 0 || !grpc_receive(connection->grpc_or_null, (struct bytes){chunk, (size_t)size})) {
        connection_close(connection);
    }
}

/* Send until the socket is full or nothing is left. False if the connection is over. */
static bool send_output(struct connection *connection, struct edge *edge)
{
    struct buffer *output = &connection->output;
    for (;;) {
        if (connection->output_sent == output->size) {
            connection->output_sent = 0;
            output->size = 0;
            if (!grpc_send(connection->grpc_or_null, output) || !edge_flush(edge)) {
                return false;
            }
        }
        if (output->size == 0) {
            return true;
        }
        const ssize_t sent = send(connection->socket,
                                  output->data + connection->output_sent,
                                  output->size - connection->output_sent,
                                  MSG_NOSIGNAL);
        if (sent < 0) {
            return errno == EAGAIN;
        }
        connection->output_sent += (size_t)sent;
        connection->active_at = edge->now;
    }
}

/* An idle channel is not stalled: clients keep theirs open between checkpoints. */
static bool is_stalled(const struct connection *connection, const struct edge *edge)
{
    return edge->now - connection->active_at > edge->stall_timeout &&
           (connection->grpc_or_null == NULL || connection->output.size > 0 ||
            grpc_awaits_client(connection->grpc_or_null));
}

void connection_write(struct connection *connection, struct edge *edge)
{
    if (connection->grpc_or_null != NULL && !send_output(connection, edge)) {
        connection_close(connection);
    } else if (is_stalled(connection, edge)) {
        edge_refused(edge, "a connection was closed: it stalled for longer than --stall-after");
        connection_close(connection);
    }
}
