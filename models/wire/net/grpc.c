/* gRPC framing, headers and trailers on top of nghttp2. */
#include "models/wire/net/grpc.h"

#include "models/wire/tokens.h"
#include "sim/os/seeds.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"
#include "sinks/base/list.h"

#include <inttypes.h>
#include <nghttp2/nghttp2.h>
#include <stdlib.h>

#define PREFIX_SIZE     5u /* of a message: compressed flag and length */
#define STREAMS_MAX     1000u
#define WINDOW_SIZE     (16 << 20)
#define SEND_BATCH_SIZE ((size_t)256 << 10)
#define PATH_SIZE_MAX   256u

struct grpc {
    struct edge *edge;
    nghttp2_session *session;
    struct list streams;
    bool has_frame;
    bool is_over_limit;
    bool must_close;
    bool must_go_away;
};

/* Of the compressed messages of a call. */
enum encoding {
    ENCODING_IDENTITY = 0,
    ENCODING_ZLIB,
    ENCODING_UNSUPPORTED,
};

struct stream {
    struct peer peer; /* first, so that the backend's pointer is the stream's */
    struct grpc *grpc;
    struct list_link link;
    int32_t id;
    uint64_t call; /* 0 until the headers are complete */
    nanos timeout;
    char path[PATH_SIZE_MAX];
    const char *metadata_or_null;
    uint8_t encoding; /* enum encoding */
    bool is_grpc;
    bool has_expired_token;
    bool is_routed; /* x-goog-request-params has a value */
    bool is_java;
    bool has_responded;
    bool has_ended;
    struct buffer request; /* the message that is arriving, with its prefix */
    struct buffer responses;
    size_t responses_sent;
    nghttp2_nv headers[7]; /* two headers, then the trailers */
    size_t trailer_count;
    struct text_pool texts;
};

#define HEADER_COUNT 2u

/* --- responses --------------------------------------------------------------------------------- */

/* The name is a literal in lower case. */
static nghttp2_nv header(const char *name, const char *value)
{
    /* nghttp2 only reads them, but its fields are not const. */
    nghttp2_nv field = {
        .namelen = strlen(name), .valuelen = strlen(value), .flags = NGHTTP2_NV_FLAG_NO_COPY_NAME};
    memcpy(&field.name, &name, sizeof(name));
    memcpy(&field.value, &value, sizeof(value));
    return field;
}

static const char *percent_encoded(struct text_pool *pool, struct bytes text)
{
    char *result = text_memory(pool, text.size + 1, strlen("%NN"));
    char *end = result;
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        const bool is_inner_space = byte == ' ' && i > 0 && i + 1 < text.size;
        end +=
            sprintf(end,
                    is_inner_space || (byte > ' ' && byte <= '~' && byte != '%') ? "%c" : "%%%02X",
                    byte);
    }
    return result;
}

/* Without padding, as gRPC asks. */
static const char *base64_encoded(struct text_pool *pool, struct bytes data)
{
    char *result = text_memory(pool, base64_size(data.size) + 1, 1);
    (void)base64_encode(data, (uint8_t *)result);
    result[strcspn(result, "=")] = '\0';
    return result;
}

static ssize_t read_responses(nghttp2_session *session,
                              int32_t id,
                              uint8_t *place,
                              size_t room,
                              uint32_t *flags,
                              nghttp2_data_source *source,
                              void *context)
{
    const struct grpc *grpc = context;
    struct stream *stream = source->ptr;
    const size_t left = stream->responses.size - stream->responses_sent;
    const size_t size = left < room ? left : room;
    if (size > 0) {
        memcpy(place, stream->responses.data + stream->responses_sent, size);
        stream->responses_sent += size;
    }
    if (size < left) {
        return (ssize_t)size;
    }
    edge_release(grpc->edge, &stream->responses);
    stream->responses_sent = 0;
    if (!stream->has_ended || stream->peer.failure != PEER_INTACT) {
        return size == 0 ? NGHTTP2_ERR_DEFERRED : (ssize_t)size;
    }
    *flags |= NGHTTP2_DATA_FLAG_EOF | NGHTTP2_DATA_FLAG_NO_END_STREAM;
    const int error =
        nghttp2_submit_trailer(session, id, stream->headers + HEADER_COUNT, stream->trailer_count);
    return error == 0 ? (ssize_t)size : NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
}

/* A call that ends before its first message has its trailers in the headers. */
static void respond(struct stream *stream)
{
    if (stream->has_responded) {
        (void)nghttp2_session_resume_data(stream->grpc->session, stream->id);
        return;
    }
    const nghttp2_data_provider body = {.source.ptr = stream, .read_callback = read_responses};
    stream->has_responded = true;
    stream->headers[0] = header(":status", stream->is_grpc ? "200" : "415");
    stream->headers[1] = header("content-type", "application/grpc");
    (void)nghttp2_submit_response(stream->grpc->session,
                                  stream->id,
                                  stream->headers,
                                  HEADER_COUNT + stream->trailer_count,
                                  stream->has_ended ? NULL : &body);
}

static void queue_message(struct peer *peer, struct bytes message)
{
    struct stream *stream = LIST_ITEM(peer, struct stream, peer);
    struct grpc *grpc = stream->grpc;
    struct byte_writer prefix;
    byte_writer_init(&prefix, (uint8_t[PREFIX_SIZE]){0}, PREFIX_SIZE);
    byte_writer_u8(&prefix, 0);
    byte_writer_u32_be(&prefix, narrow_u32(message.size));
    grpc->is_over_limit |=
        !edge_buffer(grpc->edge, &stream->responses, byte_writer_view(&prefix)) ||
        !edge_buffer(grpc->edge, &stream->responses, message);
    respond(stream);
}

static void add_trailer(struct stream *stream, const char *name, const char *value)
{
    CHECK(HEADER_COUNT + stream->trailer_count < ARRAY_COUNT(stream->headers));
    stream->headers[HEADER_COUNT + stream->trailer_count++] = header(name, value);
}

/* Spanner's clients look for these two details in trailers of their own. */
static void add_details(struct stream *stream, struct bytes details)
{
    static const char *const trailers[][2] = {
        {"type.googleapis.com/google.rpc.RetryInfo", "google.rpc.retryinfo-bin"},
        {"type.googleapis.com/google.rpc.ResourceInfo", "google.rpc.resourceinfo-bin"},
    };
    const struct rpc_status *status = service_parse(&stream->texts, &rpc_status_message, details);
    add_trailer(stream, "grpc-status-details-bin", base64_encoded(&stream->texts, details));
    for (size_t kind = 0; status != NULL && kind < ARRAY_COUNT(trailers); kind++) {
        for (uint32_t i = 0; i < status->details.count; i++) {
            const struct proto_any *detail = status->details.items[i];
            if (words_equal(detail->type_url, trailers[kind][0])) {
                add_trailer(
                    stream, trailers[kind][1], base64_encoded(&stream->texts, detail->value));
                break;
            }
        }
    }
}

static void fail_stream(struct stream *stream)
{
    struct grpc *grpc = stream->grpc;
    const bool goes_away = stream->peer.failure == PEER_GOAWAY;
    grpc->must_close |= stream->peer.failure == PEER_CLOSED;
    grpc->must_go_away |= goes_away;
    (void)nghttp2_submit_rst_stream(grpc->session,
                                    NGHTTP2_FLAG_NONE,
                                    stream->id,
                                    goes_away ? NGHTTP2_REFUSED_STREAM : NGHTTP2_INTERNAL_ERROR);
}

static void queue_end(struct peer *peer, uint32_t code, struct bytes text, struct bytes details)
{
    struct stream *stream = LIST_ITEM(peer, struct stream, peer);
    CHECK(!stream->has_ended);
    stream->has_ended = true;
    if (peer->failure != PEER_INTACT) {
        fail_stream(stream);
        return;
    }
    add_trailer(stream,
                "grpc-status",
                code == PORT_OK ? "0" : text_format(&stream->texts, "%" PRIu32, code));
    if (text.size > 0) {
        add_trailer(stream, "grpc-message", percent_encoded(&stream->texts, text));
    }
    if (details.size > 0) {
        add_details(stream, details);
    }
    respond(stream);
}

/* --- requests ---------------------------------------------------------------------------------- */

static void forward(struct stream *stream, enum input_kind kind, struct bytes data)
{
    if (!stream->has_ended && stream->call != 0) {
        edge_input(stream->grpc->edge,
                   (struct input){.kind = (uint8_t)kind,
                                  .call = stream->call,
                                  .number = stream->timeout,
                                  .data = data,
                                  .peer_or_null = &stream->peer,
                                  .metadata = bytes_of_text(stream->metadata_or_null == NULL
                                                                ? ""
                                                                : stream->metadata_or_null),
                                  .has_expired_token = stream->has_expired_token});
    }
}

static void refuse(struct stream *stream, enum port_code code, const char *why)
{
    forward(stream, INPUT_CANCEL, (struct bytes){0});
    edge_refused(stream->grpc->edge, why);
    queue_end(&stream->peer, code, bytes_of_text(why), (struct bytes){0});
}

static void take_compressed(struct stream *stream, struct bytes message)
{
    struct buffer plain = {0};
    const enum err err = edge_inflate(message, &plain);
    if (err == ERR_OK) {
        forward(stream, INPUT_MESSAGE, buffer_bytes(&plain));
    } else if (err == ERR_LIMIT) {
        refuse(stream, PORT_RESOURCE_EXHAUSTED, EDGE_TOO_LARGE);
    } else {
        refuse(stream, PORT_INTERNAL, "a compressed message is neither gzip nor deflate");
    }
    buffer_fini(&plain);
}

/* The codes are those of https://github.com/grpc/grpc/blob/master/doc/compression.md. */
static void take_message(struct stream *stream, struct bytes prefixed)
{
    const uint8_t compressed = prefixed.data[0];
    const struct bytes message = {prefixed.data + PREFIX_SIZE, prefixed.size - PREFIX_SIZE};
    if (compressed == 0) {
        forward(stream, INPUT_MESSAGE, message);
    } else if (stream->encoding == ENCODING_ZLIB) {
        take_compressed(stream, message);
    } else if (stream->encoding == ENCODING_IDENTITY) {
        refuse(stream, PORT_INTERNAL, "a message is compressed, but its call has no grpc-encoding");
    } else {
        add_trailer(stream, "grpc-accept-encoding", "identity,gzip,deflate");
        refuse(stream, PORT_UNIMPLEMENTED, "grpc-encoding must be identity, gzip or deflate");
    }
}

/* Bytes until the end of the prefix, and after that until the end of the message. */
static uint64_t missing_size(const struct buffer *request)
{
    const uint64_t length = request->size < PREFIX_SIZE ? 0 : bytes_u32_be(request->data + 1);
    return PREFIX_SIZE + length - request->size;
}

static int on_data(nghttp2_session *session,
                   uint8_t flags,
                   int32_t id,
                   const uint8_t *data,
                   size_t size,
                   void *context)
{
    (void)flags;
    const struct grpc *grpc = context;
    struct stream *stream = nghttp2_session_get_stream_user_data(session, id);
    while (size > 0 && stream != NULL && !stream->has_ended) {
        const bool is_whole = stream->request.size == 0 && size >= PREFIX_SIZE &&
                              size - PREFIX_SIZE >= bytes_u32_be(data + 1);
        const uint64_t missing =
            is_whole ? PREFIX_SIZE + bytes_u32_be(data + 1) : missing_size(&stream->request);
        const size_t taken = missing < size ? (size_t)missing : size;
        if (is_whole) {
            take_message(stream, (struct bytes){data, taken});
        } else if (!edge_buffer(grpc->edge, &stream->request, (struct bytes){data, taken})) {
            refuse(stream, PORT_RESOURCE_EXHAUSTED, EDGE_TOO_MUCH);
        } else if (missing_size(&stream->request) > EDGE_MESSAGE_MAX) {
            refuse(stream, PORT_RESOURCE_EXHAUSTED, EDGE_TOO_LARGE);
        } else if (missing_size(&stream->request) == 0) {
            take_message(stream, buffer_bytes(&stream->request));
            edge_release(grpc->edge, &stream->request);
        }
        data += taken;
        size -= taken;
    }
    return 0;
}

/* Up to eight digits and a unit; 0 for anything else. */
static nanos parse_timeout(struct bytes text)
{
    static const char letters[] = {'n', 'u', 'm', 'S', 'M', 'H'};
    static const nanos units[] = {1, 1000, MS(1), SECONDS(1), MINUTES(1), HOURS(1)};
    char digits[9] = "";
    uint64_t count = 0;
    if (text.size < 2 || text.size > sizeof(digits)) {
        return 0;
    }
    memcpy(digits, text.data, text.size - 1);
    const char *letter = memchr(letters, text.data[text.size - 1], sizeof(letters));
    return letter != NULL && number_parse(digits, &count) == ERR_OK
               ? nanos_mul(units[letter - letters], count)
               : 0;
}

static int on_header(nghttp2_session *session,
                     const nghttp2_frame *frame,
                     const uint8_t *name,
                     size_t name_size,
                     const uint8_t *value,
                     size_t value_size,
                     uint8_t flags,
                     void *context)
{
    (void)flags;
    (void)context;
    struct stream *stream = nghttp2_session_get_stream_user_data(session, frame->hd.stream_id);
    const struct bytes key = {name, name_size};
    struct bytes text = {value, value_size};
    if (stream == NULL || stream->call != 0) {
        return 0;
    }
    if (name[0] != ':' && !words_start_with(stream->path, "/google.")) {
        stream->metadata_or_null =
            text_format(&stream->texts,
                        "%s%s: %s\n",
                        stream->metadata_or_null == NULL ? "" : stream->metadata_or_null,
                        text_copy(&stream->texts, key),
                        text_copy(&stream->texts, text));
    }
    if (words_equal(key, ":path")) {
        /* A longer one names no method, and its start is enough for the report. */
        memcpy(stream->path, value, value_size < PATH_SIZE_MAX ? value_size : PATH_SIZE_MAX - 1);
    } else if (words_equal(key, "content-type")) {
        stream->is_grpc = words_skip(&text, "application/grpc");
    } else if (words_equal(key, "authorization")) {
        const struct edge *edge = stream->grpc->edge;
        stream->has_expired_token = token_has_expired(text, edge->watcher_or_null, edge->context);
    } else if (words_equal(key, "x-goog-request-params")) {
        stream->is_routed |= text.size > 0;
    } else if (words_equal(key, "user-agent")) {
        stream->is_java = strstr(text_copy(&stream->texts, text), "grpc-java") != NULL;
    } else if (words_equal(key, "grpc-timeout")) {
        stream->timeout = parse_timeout(text);
    } else if (words_equal(key, "grpc-encoding") && !words_equal(text, "identity")) {
        stream->encoding =
            words_contain("gzip deflate", text) ? ENCODING_ZLIB : ENCODING_UNSUPPORTED;
    }
    return 0;
}

/* The path, and a second line if the call lacks Google's routing header. Java clients are exempt:
 * Google's sends none over a channel that a test has made, and some of its releases never do. */
static struct bytes opening_of(struct stream *stream)
{
    return bytes_of_text(stream->is_routed || stream->is_java
                             ? stream->path
                             : text_format(&stream->texts, "%s\nunrouted", stream->path));
}

static int on_begin_headers(nghttp2_session *session, const nghttp2_frame *frame, void *context)
{
    struct grpc *grpc = context;
    if (frame->hd.type != NGHTTP2_HEADERS || frame->headers.cat != NGHTTP2_HCAT_REQUEST) {
        return 0;
    }
    struct stream *stream = memory_take(sizeof(*stream));
    stream->peer = (struct peer){.message = queue_message, .end = queue_end};
    stream->grpc = grpc;
    stream->id = frame->hd.stream_id;
    list_push_back(&grpc->streams, &stream->link);
    return nghttp2_session_set_stream_user_data(session, stream->id, stream);
}

static bool ends_stream(const nghttp2_frame *frame)
{
    return (frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA) &&
           (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
}

static int on_frame(nghttp2_session *session, const nghttp2_frame *frame, void *context)
{
    struct grpc *grpc = context;
    struct stream *stream = nghttp2_session_get_stream_user_data(session, frame->hd.stream_id);
    grpc->has_frame = true;
    if (frame->hd.type == NGHTTP2_PING && grpc->edge->watcher_or_null != NULL) {
        grpc->edge->watcher_or_null->hear_ping(grpc->edge->context);
    }
    if (stream == NULL || stream->has_ended) {
        return 0;
    }
    if (frame->hd.type == NGHTTP2_HEADERS && stream->call == 0) {
        if (!stream->is_grpc) {
            refuse(stream, PORT_INTERNAL, "an HTTP/2 request is not gRPC; REST needs HTTP/1.1");
            return 0;
        }
        stream->call = ++grpc->edge->call_count;
        forward(stream, INPUT_OPEN, opening_of(stream));
    }
    if (ends_stream(frame) && stream->request.size > 0) {
        refuse(stream, PORT_INTERNAL, "a call ends in the middle of a message");
    } else if (ends_stream(frame)) {
        forward(stream, INPUT_HALF_CLOSE, (struct bytes){0});
    }
    return 0;
}

static int on_frame_sent(nghttp2_session *session, const nghttp2_frame *frame, void *context)
{
    const struct grpc *grpc = context;
    if (frame->hd.type == NGHTTP2_GOAWAY && frame->goaway.error_code != NGHTTP2_NO_ERROR) {
        /* nghttp2 decides that by itself, as after 1,000 cancelled calls in a burst. */
        edge_refused(
            grpc->edge,
            "a connection was closed: it broke the rules of HTTP/2 or cancelled too many calls");
    }
    /* Tell a client that is still sending to stop (RFC 9113, section 8.1). */
    if (ends_stream(frame) &&
        nghttp2_session_get_stream_remote_close(session, frame->hd.stream_id) == 0) {
        return nghttp2_submit_rst_stream(
            session, NGHTTP2_FLAG_NONE, frame->hd.stream_id, NGHTTP2_NO_ERROR);
    }
    return 0;
}

static void destroy_stream(struct grpc *grpc, struct stream *stream)
{
    forward(stream, INPUT_CANCEL, (struct bytes){0});
    list_remove(&grpc->streams, &stream->link);
    edge_release(grpc->edge, &stream->request);
    edge_release(grpc->edge, &stream->responses);
    text_pool_fini(&stream->texts);
    free(stream);
}

static int on_close(nghttp2_session *session, int32_t id, uint32_t error, void *context)
{
    (void)error;
    struct stream *stream = nghttp2_session_get_stream_user_data(session, id);
    if (stream != NULL) {
        destroy_stream(context, stream);
    }
    return 0;
}

/* --- the connection ---------------------------------------------------------------------------- */

struct grpc *grpc_create(struct edge *edge)
{
    static const nghttp2_settings_entry settings[] = {
        {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, STREAMS_MAX},
        {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, WINDOW_SIZE},
    };
    struct grpc *grpc = memory_take(sizeof(*grpc));
    grpc->edge = edge;
    list_init(&grpc->streams);
    nghttp2_session_callbacks *callbacks = NULL;
    nghttp2_option *option = NULL;
    int error = nghttp2_session_callbacks_new(&callbacks) | nghttp2_option_new(&option);
    CHECK(error == 0); /* these calls fail only without memory */
    nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, on_begin_headers);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, on_header);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, on_data);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, on_frame);
    nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, on_frame_sent);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, on_close);
    nghttp2_option_set_no_closed_streams(option, 1);
    error = nghttp2_session_server_new2(&grpc->session, callbacks, grpc, option);
    CHECK(error == 0);
    nghttp2_session_callbacks_del(callbacks);
    nghttp2_option_del(option);
    error =
        nghttp2_submit_settings(grpc->session, NGHTTP2_FLAG_NONE, settings, ARRAY_COUNT(settings));
    error |=
        nghttp2_session_set_local_window_size(grpc->session, NGHTTP2_FLAG_NONE, 0, WINDOW_SIZE);
    CHECK(error == 0);
    return grpc;
}

void grpc_destroy(struct grpc *grpc)
{
    while (!list_is_empty(&grpc->streams)) {
        destroy_stream(grpc, LIST_ITEM(list_first(&grpc->streams), struct stream, link));
    }
    nghttp2_session_del(grpc->session);
    free(grpc);
}

bool grpc_receive(struct grpc *grpc, struct bytes data)
{
    return nghttp2_session_mem_recv(grpc->session, data.data, data.size) >= 0;
}

bool grpc_send(struct grpc *grpc, struct buffer *output)
{
    if (grpc->must_close) {
        return false;
    }
    if (grpc->must_go_away) {
        /* Only now is it known which calls were taken: clients repeat those above the last id. */
        grpc->must_go_away = false;
        (void)nghttp2_submit_goaway(grpc->session,
                                    NGHTTP2_FLAG_NONE,
                                    nghttp2_session_get_last_proc_stream_id(grpc->session),
                                    NGHTTP2_NO_ERROR,
                                    NULL,
                                    0);
    }
    ssize_t size = 1;
    while (size > 0 && output->size < SEND_BATCH_SIZE && !grpc->is_over_limit) {
        const uint8_t *data = NULL;
        size = nghttp2_session_mem_send(grpc->session, &data);
        buffer_append(output, (struct bytes){data, size > 0 ? (size_t)size : 0});
    }
    if (grpc->is_over_limit) {
        edge_refused(grpc->edge, EDGE_TOO_MUCH);
        return false;
    }
    return size >= 0 && (output->size > 0 || nghttp2_session_want_read(grpc->session) != 0);
}

bool grpc_awaits_client(const struct grpc *grpc)
{
    for (struct list_link *at = list_first(&grpc->streams); at != NULL;
         at = list_next(&grpc->streams, at)) {
        const struct stream *stream = LIST_ITEM(at, struct stream, link);
        if (stream->call == 0 || stream->request.size > 0 || stream->responses.size > 0) {
            return true;
        }
    }
    return !grpc->has_frame;
}
