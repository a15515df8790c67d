/* An accepted socket. Its first bytes decide whether it stays here as gRPC, Kafka or PostgreSQL, or
 * goes to the HTTP/1.1 server. If they start TLS, a tunnel takes the socket and the plaintext decides. */
#ifndef MODELS_WIRE_NET_CONNECTION_H
#define MODELS_WIRE_NET_CONNECTION_H

#include "models/wire/frames/net/stream.h"
#include "models/wire/kafka/net/stream.h"
#include "models/wire/net/grpc.h"
#include "models/wire/net/http.h"
#include "models/wire/net/smtp.h"
#include "models/wire/net/tunnels.h"
#include "models/wire/postgres/net/stream.h"

struct connection {
    int socket;           /* -1: closed or handed over */
    uint16_t client_port; /* its owner may set it */
    struct grpc *grpc_or_null;
    struct kafka_stream *kafka_or_null;
    struct postgres_stream *postgres_or_null;
    struct relay_stream *relay_or_null;
    struct smtp *smtp_or_null;
    uint64_t tunnel_address; /* where it came in, if its socket has become that of a TLS tunnel */
    size_t awaited_size;     /* if its first bytes did not decide */
    struct buffer output;
    size_t output_sent;
    nanos active_at;
};

/* With a protocol, it is relayed to a real server. */
void connection_open(struct connection *connection,
                     struct edge *edge,
                     int socket,
                     const struct protocol *protocol_or_null);
/* In its place, for SMTP. */
void connection_open_mail(struct connection *connection,
                          struct edge *edge,
                          int socket,
                          bool starts_with_tls);
void connection_close(struct connection *connection);

/* The poll events to wait for. */
short connection_events(const struct connection *connection);

/* Either may close the connection, and either may produce inputs.
 * `chunk` is scratch space of CONNECTION_CHUNK_SIZE bytes. */
#define CONNECTION_CHUNK_SIZE ((size_t)256 << 10)
void connection_read(struct connection *connection,
                     struct edge *edge,
                     struct http *http,
                     uint8_t *chunk);
void connection_write(struct connection *connection, struct edge *edge);

#endif
