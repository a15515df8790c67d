#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): TCP_QUICKACK */
#include "models/wire/net/tunnels.h"

#include "models/wire/net/certificates.h"
#include "models/wire/net/draining.h"
#include "models/wire/net/library.h"
#include "models/wire/net/tls_state.h"
#include "models/wire/responder.h"
#include "sinks/base/list.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <unistd.h>

#define RECORD_SIZE 16384u
#define TUNNELS_MAX 240u /* each takes three descriptors */

/* Plaintext on its way in one direction. */
struct flow {
    size_t size;
    size_t sent;
    bool has_ended;
    uint8_t data[RECORD_SIZE];
};

struct side {
    int socket;
    uint32_t events; /* that epoll watches for */
};

struct tunnel {
    struct list_link link;
    const struct tls *tls;
    gnutls_session_t session;
    struct side client;
    struct side server;
    bool has_handshake;
    bool is_ready;
    struct flow requests;
    struct flow responses;
};

struct tunnels {
    int epoll;
    struct list open; /* the one that was quiet for longest comes first */
};

/* A socket that is not waited for leaves the set, because a hang-up would be reported regardless. */
static void watch(struct edge *edge, struct tunnel *tunnel, struct side *side, uint32_t events)
{
    const int operation = side->events == 0 ? EPOLL_CTL_ADD
                          : events == 0     ? EPOLL_CTL_DEL
                                            : EPOLL_CTL_MOD;
    if (events != side->events) {
        (void)epoll_ctl(edge->tunnels_or_null->epoll,
                        operation,
                        side->socket,
                        &(struct epoll_event){events, {.ptr = tunnel}});
    }
    side->events = events;
}

static void destroy(struct edge *edge, struct tunnel *tunnel)
{
    watch(edge, tunnel, &tunnel->client, 0);
    watch(edge, tunnel, &tunnel->server, 0);
    list_remove(&edge->tunnels_or_null->open, &tunnel->link);
    edge->tls_or_null->gnutls.deinit(tunnel->session);
    (void)close(tunnel->client.socket);
    (void)close(tunnel->server.socket);
    free(tunnel);
}

static struct tunnel *oldest(const struct tunnels *tunnels)
{
    return LIST_ITEM(list_first(&tunnels->open), struct tunnel, link);
}

/* The hook has no argument for its context, and even the function that returns one must be looked up. */
static int see_hello(gnutls_session_t session)
{
    void *(*context_of)(gnutls_session_t) = NULL;
    if (!library_find(library_open(GNUTLS_LIBRARY), "gnutls_session_get_ptr", &context_of)) {
        return GNUTLS_E_INTERNAL_ERROR;
    }
    const struct tls *tls = ((const struct tunnel *)context_of(session))->tls;
    return certificates_cover(&tls->gnutls, tls->issuer_or_null, session);
}

/* gRPC clients offer only h2. REST clients that offer both get HTTP/1.1, which is what is served. */
static bool start_session(const struct tls *tls, struct tunnel *tunnel)
{
    const struct gnutls *gnutls = &tls->gnutls;
    uint8_t http1[] = "http/1.1";
    uint8_t http2[] = "h2";
    const gnutls_datum_t protocols[] = {{http1, sizeof(http1) - 1}, {http2, sizeof(http2) - 1}};
    if (gnutls->init(&tunnel->session,
                     GNUTLS_SERVER | GNUTLS_NONBLOCK | GNUTLS_NO_SIGNAL | GNUTLS_NO_TICKETS) < 0) {
        tunnel->session = NULL;
        return false;
    }
    gnutls_session_t session = tunnel->session;
    gnutls->transport_set_int2(session, tunnel->client.socket, tunnel->client.socket);
    gnutls->handshake_set_timeout(session, 0); /* the plaintext connection stalls instead */
    tunnel->tls = tls;
    gnutls->session_set_ptr(session, tunnel);
    gnutls->handshake_set_post_client_hello_function(session, see_hello);
    /* A larger group costs a client several milliseconds for each connection. */
    const char *priority = "NORMAL:-GROUP-ALL:+GROUP-X25519:+GROUP-SECP256R1";
    return gnutls->priority_set_direct(session, priority, NULL) >= 0 &&
           gnutls->credentials_set(session, GNUTLS_CRD_CERTIFICATE, tls->credentials) >= 0 &&
           gnutls->alpn_set_protocols(
               session, protocols, ARRAY_COUNT(protocols), GNUTLS_ALPN_SERVER_PRECEDENCE) >= 0;
}

int tunnels_adopt(struct edge *edge, int socket)
{
    if (edge->tunnels_or_null == NULL) {
        edge->tunnels_or_null = memory_take(sizeof(struct tunnels));
        edge->tunnels_or_null->epoll = epoll_create1(EPOLL_CLOEXEC);
        list_init(&edge->tunnels_or_null->open);
    }
    struct tunnels *tunnels = edge->tunnels_or_null;
    if (tunnels->open.count == TUNNELS_MAX) {
        edge_refused(edge, "a connection was closed: too many are open");
        destroy(edge, oldest(tunnels));
    }
    int pair[2] = {-1, -1};
    (void)socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0, pair);
    struct tunnel *tunnel = memory_take(sizeof(*tunnel));
    tunnel->client.socket = socket;
    tunnel->server.socket = pair[0];
    list_push_back(&tunnels->open, &tunnel->link);
    if (tunnels->epoll < 0 || pair[0] < 0 || !start_session(edge->tls_or_null, tunnel)) {
        edge_refused(edge, "a connection was closed: there are no resources for TLS");
        destroy(edge, tunnel);
        (void)close(pair[1]);
        return -1;
    }
    watch(edge, tunnel, &tunnel->client, EPOLLIN);
    watch(edge, tunnel, &tunnel->server, EPOLLIN);
    return pair[1];
}

/* False if the tunnel is over. */
static bool shake_hands(struct edge *edge, struct tunnel *tunnel)
{
    const struct gnutls *gnutls = &edge->tls_or_null->gnutls;
    int result = 0;
    do {
        result = gnutls->handshake(tunnel->session);
    } while (result < 0 && result != GNUTLS_E_AGAIN && !gnutls->error_is_fatal(result));
    tunnel->has_handshake = result == 0;
    if (result == GNUTLS_E_AGAIN) {
        const bool sends = gnutls->record_get_direction(tunnel->session) == 1;
        watch(edge, tunnel, &tunnel->client, sends ? EPOLLOUT : EPOLLIN);
        const ssize_t size = recv(tunnel->server.socket, &(char){0}, 1, MSG_PEEK);
        if (size > 0) { /* a greeting, which must wait for the end of the handshake */
            watch(edge, tunnel, &tunnel->server, 0);
        }
        return size > 0 || (size < 0 && errno == EAGAIN);
    }
    const bool has_left = result == GNUTLS_E_PREMATURE_TERMINATION ||
                          result == GNUTLS_E_PULL_ERROR || result == GNUTLS_E_PUSH_ERROR;
    if (result < 0 && !has_left) {
        char why[256];
        (void)snprintf(
            why, sizeof(why), RESPONDER_FAILED_HANDSHAKE ": %s", gnutls->strerror(result));
        edge_refused(edge, why);
    }
    return result == 0;
}

/* Returns when either socket would block, which the pair's small buffer makes happen soon. */
static void move_requests(const struct gnutls *gnutls, struct tunnel *tunnel)
{
    struct flow *flow = &tunnel->requests;
    while (!flow->has_ended) {
        if (flow->sent < flow->size) {
            const ssize_t sent = send(tunnel->server.socket,
                                      flow->data + flow->sent,
                                      flow->size - flow->sent,
                                      MSG_NOSIGNAL);
            if (sent < 0) {
                flow->has_ended = errno != EAGAIN;
                return;
            }
            flow->sent += (size_t)sent;
            continue;
        }
        const ssize_t size = gnutls->record_recv(tunnel->session, flow->data, sizeof(flow->data));
        if (size == GNUTLS_E_AGAIN) {
            return;
        }
        flow->sent = 0;
        flow->size = size < 0 ? 0 : (size_t)size;
        if (size == 0 || (size < 0 && gnutls->error_is_fatal((int)size))) {
            flow->has_ended = true;
            (void)shutdown(tunnel->server.socket, SHUT_WR);
        }
    }
}

static void move_responses(const struct gnutls *gnutls, struct tunnel *tunnel)
{
    struct flow *flow = &tunnel->responses;
    while (!flow->has_ended) {
        if (flow->sent < flow->size) {
            const ssize_t sent = gnutls->record_send(
                tunnel->session, flow->data + flow->sent, flow->size - flow->sent);
            if (sent < 0) {
                flow->has_ended = sent != GNUTLS_E_AGAIN;
                return;
            }
            flow->sent += (size_t)sent;
            continue;
        }
        const ssize_t size = recv(tunnel->server.socket, flow->data, sizeof(flow->data), 0);
        if (size < 0 && errno == EAGAIN) {
            return;
        }
        flow->sent = 0;
        flow->size = size < 0 ? 0 : (size_t)size;
        if (size <= 0) {
            flow->has_ended = true;
            (void)gnutls->bye(tunnel->session, GNUTLS_SHUT_WR);
        }
    }
}

/* False if the tunnel is over. */
static bool run(struct edge *edge, struct tunnel *tunnel)
{
    if (!tunnel->has_handshake && !shake_hands(edge, tunnel)) {
        return false;
    }
    if (tunnel->has_handshake) {
        const struct flow *requests = &tunnel->requests;
        move_requests(&edge->tls_or_null->gnutls, tunnel);
        move_responses(&edge->tls_or_null->gnutls, tunnel);
        const bool holds_request = !requests->has_ended && requests->sent < requests->size;
        const bool holds_response = tunnel->responses.sent < tunnel->responses.size;
        watch(edge,
              tunnel,
              &tunnel->client,
              (requests->has_ended || holds_request ? 0u : EPOLLIN) |
                  (holds_response ? EPOLLOUT : 0u));
        watch(edge,
              tunnel,
              &tunnel->server,
              (holds_request ? EPOLLOUT : 0u) | (holds_response ? 0u : EPOLLIN));
    }
    /* A delayed ACK would hold a large request back in real time. */
    (void)setsockopt(tunnel->client.socket, IPPROTO_TCP, TCP_QUICKACK, &(int){1}, sizeof(int));
    return !tunnel->responses.has_ended;
}

int tunnels_descriptor(const struct edge *edge)
{
    return edge->tunnels_or_null == NULL ? -1 : edge->tunnels_or_null->epoll;
}

void tunnels_run(struct edge *edge)
{
    struct tunnels *tunnels = edge->tunnels_or_null;
    if (tunnels == NULL) {
        return;
    }
    struct epoll_event events[2 * TUNNELS_MAX];
    const int count = epoll_wait(tunnels->epoll, events, (int)ARRAY_COUNT(events), 0);
    for (int i = 0; i < count; i++) {
        ((struct tunnel *)events[i].data.ptr)->is_ready = true;
    }
    struct list_link *next = list_first(&tunnels->open);
    for (size_t left = count > 0 ? tunnels->open.count : 0; left > 0; left--) {
        struct tunnel *tunnel = LIST_ITEM(next, struct tunnel, link);
        next = list_next(&tunnels->open, next);
        if (tunnel->is_ready && !run(edge, tunnel)) {
            draining_keep(edge, tunnel->client.socket);
            destroy(edge, tunnel);
        } else if (tunnel->is_ready) {
            tunnel->is_ready = false;
            list_remove(&tunnels->open, &tunnel->link);
            list_push_back(&tunnels->open, &tunnel->link);
        }
    }
}

void tunnels_close(struct edge *edge)
{
    struct tunnels *tunnels = edge->tunnels_or_null;
    if (tunnels == NULL) {
        return;
    }
    while (!list_is_empty(&tunnels->open)) {
        destroy(edge, oldest(tunnels));
    }
    (void)close(tunnels->epoll);
    free(tunnels);
    edge->tunnels_or_null = NULL;
}
