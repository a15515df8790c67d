/* The listening socket and the poll loop. The server only accepts; it never connects anywhere. */
#include "scenarios/src/commands/serve/server.h"

#include "scenarios/src/commands/serve/history.h"
#include "scenarios/src/commands/serve/net/child.h"
#include "scenarios/src/run/edge/net/connection.h"

#include <errno.h>
#include <inttypes.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define POLL_MAX  MS(250) /* how often stalls and timeouts are looked for */
#define DRAIN_MAX SECONDS(2)

enum {
    POLL_LISTENER = 0,
    POLL_SIGNALS,
    POLL_HTTP,
    POLL_CONNECTIONS
};

struct server {
    const struct server_options *options;
    struct backend *backend;
    FILE *history_or_null;
    struct edge edge;
    struct http *http;
    int listener;
    int signals;
    nanos started;
    nanos accepts_from; /* after running out of descriptors */
    pid_t child;        /* 0: none */
    bool child_has_ended;
    bool is_signalled;
    const char *endpoint;
    struct text_pool texts;
    uint8_t *chunk;
    size_t connection_count;
    struct connection connections[EDGE_CONNECTIONS_MAX];
    struct pollfd polled[POLL_CONNECTIONS + EDGE_CONNECTIONS_MAX];
};

static nanos monotonic_now(void)
{
    struct timespec now;
    (void)clock_gettime(CLOCK_MONOTONIC, &now);
    return SECONDS((uint64_t)now.tv_sec) + (uint64_t)now.tv_nsec;
}

static enum status fail(const char *action, const char *object, int error)
{
    char cause[128] = "";
    (void)strerror_r(error, cause, sizeof(cause));
    (void)fprintf(stderr, "sinkproof serve: cannot %s %s: %s\n", action, object, cause);
    return STATUS_USAGE;
}

static enum status start_listening(struct server *server)
{
    const char *host =
        strcmp(server->options->address, "localhost") == 0 ? "127.0.0.1" : server->options->address;
    const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV,
                                   .ai_socktype = SOCK_STREAM};
    struct addrinfo *address = NULL;
    char port[sizeof("65535")];
    (void)snprintf(port, sizeof(port), "%u", server->options->port);
    if (getaddrinfo(host, port, &hints, &address) != 0) {
        (void)fprintf(
            stderr, "sinkproof serve: --host \"%s\": allowed: an IPv4 or IPv6 address\n", host);
        return STATUS_USAGE;
    }
    const int listener = socket(address->ai_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    const bool listens =
        listener >= 0 &&
        setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) == 0 &&
        bind(listener, address->ai_addr, address->ai_addrlen) == 0 &&
        listen(listener, SOMAXCONN) == 0 &&
        getsockname(listener, address->ai_addr, &address->ai_addrlen) == 0 &&
        getnameinfo(
            address->ai_addr, address->ai_addrlen, NULL, 0, port, sizeof(port), NI_NUMERICSERV) ==
            0;
    const int error = errno;
    server->listener = listener;
    server->edge.is_loopback =
        strncmp(host, "127.", strlen("127.")) == 0 || strcmp(host, "::1") == 0;
    server->endpoint = text_format(
        &server->texts, address->ai_family == AF_INET6 ? "[%s]:%s" : "%s:%s", host, port);
    freeaddrinfo(address);
    return listens ? STATUS_OK : fail("listen on", server->endpoint, error);
}

static void take_input(void *context, const struct input *input)
{
    struct server *server = context;
    if (server->history_or_null != NULL) {
        history_write(server->history_or_null, input, server->backend->calls.response_digest);
    }
    backend_input(server->backend, input);
}

/* False if the history cannot be written. */
static bool flush_history(void *context)
{
    const struct server *server = context;
    FILE *history = server->history_or_null;
    return history == NULL || (fflush(history) == 0 && ferror(history) == 0);
}

static enum status start_history(struct server *server)
{
    const char *path = server->options->history_or_null;
    if (path == NULL) {
        return STATUS_OK;
    }
    server->history_or_null = fopen(path, "wbe");
    if (server->history_or_null == NULL) {
        return fail("write", path, errno);
    }
    history_write_start(
        server->history_or_null, server->backend->settings->json, server->options->expected);
    return flush_history(server) ? STATUS_OK : fail("write", path, errno);
}

static enum status start_client(struct server *server)
{
    struct text_pool *texts = &server->texts;
    struct lines variables = child_variables(texts, server->endpoint);
    if (server->options->command_or_null == NULL) {
        (void)printf("export %s\n", lines_join(variables, texts, "\nexport "));
        (void)printf("# Listening on %s. Stop with Ctrl-C or POST /sinkproof/finish.\n",
                     server->endpoint);
        (void)fflush(stdout);
        return STATUS_OK;
    }
    lines_add(&variables,
              texts,
              text_format(texts, "SINKPROOF_SEED=%" PRIu64, server->backend->settings->seed));
    (void)fflush(stdout);
    const int error = child_start(server->options, variables, texts, &server->child);
    return error == 0 ? STATUS_OK : fail("run", server->options->command_or_null[0], error);
}

/* --- the loop ---------------------------------------------------------------------------------- */

/* At the limit the connection that was quiet for longest makes room, so that idle clients cannot
 * lock the others out. */
static struct connection *free_connection(struct server *server)
{
    if (server->connection_count < EDGE_CONNECTIONS_MAX) {
        return &server->connections[server->connection_count++];
    }
    struct connection *oldest = server->connections;
    for (size_t i = 1; i < server->connection_count; i++) {
        oldest =
            server->connections[i].active_at < oldest->active_at ? &server->connections[i] : oldest;
    }
    edge_refused(&server->edge, "a connection was closed: too many are open");
    connection_close(oldest);
    return oldest;
}

static void accept_connection(struct server *server)
{
    const int socket = accept(server->listener, NULL, NULL);
    if (socket >= 0) {
        connection_open(free_connection(server), &server->edge, socket);
    } else if (errno != EAGAIN && errno != ECONNABORTED) {
        server->accepts_from = server->edge.now + POLL_MAX;
    }
}

static void read_signals(struct server *server)
{
    struct signalfd_siginfo info;
    while (read(server->signals, &info, sizeof(info)) == sizeof(info)) {
        server->is_signalled |= info.ssi_signo != SIGCHLD;
    }
    server->child_has_ended = server->child != 0 && child_has_ended(server->child);
}

static bool wait_for_events(struct server *server, nanos delay)
{
    const nanos backend_delay = nanos_sub(backend_next_due(server->backend), server->edge.now);
    const nanos rest_delay = http_delay(server->http);
    delay = backend_delay < delay ? backend_delay : delay;
    delay = rest_delay < delay ? rest_delay : delay;
    struct pollfd *polled = server->polled;
    polled[POLL_LISTENER] =
        (struct pollfd){server->edge.now < server->accepts_from ? -1 : server->listener, POLLIN, 0};
    polled[POLL_SIGNALS] = (struct pollfd){server->signals, POLLIN, 0};
    polled[POLL_HTTP] = (struct pollfd){http_descriptor(server->http), POLLIN, 0};
    for (size_t i = 0; i < server->connection_count; i++) {
        const struct connection *connection = &server->connections[i];
        polled[POLL_CONNECTIONS + i] =
            (struct pollfd){connection->socket, connection_events(connection), 0};
    }
    const int ready = poll(
        polled, POLL_CONNECTIONS + server->connection_count, (int)((delay + MS(1) - 1) / MS(1)));
    server->edge.now = monotonic_now() - server->started;
    return ready > 0;
}

static void write_connections(struct server *server)
{
    size_t kept = 0;
    for (size_t i = 0; i < server->connection_count; i++) {
        if (server->connections[i].socket >= 0) {
            connection_write(&server->connections[i], &server->edge);
        }
        if (server->connections[i].socket >= 0) {
            server->connections[kept++] = server->connections[i];
        }
    }
    server->connection_count = kept;
}

/* One round; false if no descriptor was ready. */
static bool turn(struct server *server, nanos delay)
{
    struct edge *edge = &server->edge;
    const bool is_busy = wait_for_events(server, delay);
    if (backend_next_due(server->backend) <= edge->now) {
        edge_input(edge, (struct input){.kind = INPUT_TICK});
    }
    for (size_t i = 0; i < server->connection_count; i++) {
        if ((server->polled[POLL_CONNECTIONS + i].revents & ~POLLOUT) != 0) {
            connection_read(&server->connections[i], edge, server->http, server->chunk);
        }
    }
    if (server->polled[POLL_HTTP].revents != 0 || http_delay(server->http) == 0) {
        http_run(server->http);
    }
    write_connections(server);
    if (server->polled[POLL_LISTENER].revents != 0) {
        accept_connection(server);
    }
    if (server->polled[POLL_SIGNALS].revents != 0) {
        read_signals(server);
    }
    return is_busy;
}

static bool goes_on(struct server *server)
{
    const struct backend *backend = server->backend;
    if (server->is_signalled || backend->is_over_limit || !flush_history(server)) {
        return false;
    }
    return server->child == 0
               ? !backend->finish_requested
               : !server->child_has_ended && server->edge.now < server->options->command_timeout;
}

/* Returns why the client did not finish; empty if it did. */
static const char *serve(struct server *server)
{
    server->started = monotonic_now();
    while (goes_on(server)) {
        (void)turn(server, POLL_MAX);
    }
    const char *outcome = server->child == 0 ? "" : child_finish(server->child, &server->texts);
    if (server->child != 0 && !server->child_has_ended) {
        outcome =
            server->is_signalled ? "interrupted" : "the command ran for longer than --hang-after";
    }
    /* What the client sent just before it ended would reach a real service too. */
    const nanos until = server->edge.now + DRAIN_MAX;
    for (bool is_busy = true;
         is_busy && server->edge.now < until && !server->backend->is_over_limit;) {
        is_busy = turn(server, MS(1)) || http_is_sending(server->http);
    }
    return outcome;
}

static enum status run_listening(struct server *server)
{
    server->http = http_create(&server->edge);
    const enum status status = start_client(server);
    const char *outcome = status == STATUS_OK ? serve(server) : "the command could not be started";
    for (size_t i = 0; i < server->connection_count; i++) {
        connection_close(&server->connections[i]);
    }
    http_destroy(server->http);
    edge_input(&server->edge, (struct input){.kind = INPUT_END, .data = bytes_of_text(outcome)});
    return flush_history(server) ? status : fail("write", server->options->history_or_null, errno);
}

enum status
server_run(const struct server_options *options, struct backend *backend, bool *interrupted)
{
    sigset_t handled;
    sigset_t before;
    (void)sigemptyset(&handled);
    (void)sigaddset(&handled, SIGCHLD);
    (void)sigaddset(&handled, SIGINT);
    (void)sigaddset(&handled, SIGTERM);
    (void)signal(SIGCHLD, SIG_DFL); /* an inherited SIG_IGN would discard the exit status */
    (void)sigprocmask(SIG_BLOCK, &handled, &before);

    struct server *server = memory_take(sizeof(*server));
    server->options = options;
    server->backend = backend;
    server->edge = (struct edge){.take = take_input,
                                 .flush = flush_history,
                                 .context = server,
                                 .stall_timeout = options->stall_timeout};
    server->chunk = memory_resize(NULL, CONNECTION_CHUNK_SIZE);
    server->listener = -1;
    server->signals = signalfd(-1, &handled, SFD_NONBLOCK | SFD_CLOEXEC);
    enum status status =
        server->signals < 0 ? fail("watch", "signals", errno) : start_listening(server);
    if (status == STATUS_OK) {
        status = start_history(server);
    }
    if (status == STATUS_OK) {
        status = run_listening(server);
    }
    *interrupted = server->is_signalled && server->child != 0;
    if (server->history_or_null != NULL) {
        (void)fclose(server->history_or_null);
    }
    (void)close(server->listener);
    (void)close(server->signals);
    text_pool_fini(&server->texts);
    free(server->chunk);
    free(server);
    (void)sigprocmask(SIG_SETMASK, &before, NULL);
    return status;
}
