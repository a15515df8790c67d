/* Connections of the write API: which stream each is for, and which of two goes on (BQW-10, BQW-22, BQW-26,
 * BQW-50). That answers keep the order of requests, and how a connection dies, is the link's. */
#include "models/bigquery/state.h"
#include "models/clause_probe.h"
#include "sim/core/link/link.h"

#include <inttypes.h>

static struct connection **place_of(struct bigquery *state, uint64_t number)
{
    return arena_array_at(&state->connections_by_number,
                          state->env.world->arena,
                          narrow_u32(number),
                          sizeof(struct connection *));
}

static struct connection *connection_of(struct bigquery *state, uint64_t number)
{
    return *place_of(state, number);
}

void bigquery_disconnect(struct bigquery *state, uint64_t number)
{
    struct connection *connection = connection_of(state, number);
    if (connection == NULL) {
        return;
    }
    if (connection->stream->connection == number) {
        connection->stream->connection = 0;
    }
    if (connection->idle_event != SCHED_NONE) {
        sched_cancel(state->env.world->sched, connection->idle_event);
    }
    *place_of(state, number) = NULL;
    list_remove(&state->connections, &connection->link);
    scratch_reset(&connection->scratch);
    arena_give_recycled(state->env.world->arena, connection, sizeof(*connection));
}

static nanos idle_at(const struct bigquery *state, const struct connection *connection)
{
    return nanos_add(connection->used_at, bigquery_option(state, OPTION_CONNECTION_IDLE));
}

/* The event is not moved at every append: it looks again when it is due. */
static void watch_idle(struct bigquery *state, struct connection *connection)
{
    if (connection->idle_event == SCHED_NONE && state->env.world->link != NULL) {
        connection->idle_event = model_at(
            &state->env, idle_at(state, connection), BIGQUERY_EVENT_IDLE, connection->number, 0);
    }
}

/* BQW-21. */
void bigquery_idle_event(struct bigquery *state, uint64_t number)
{
    struct connection *connection = connection_of(state, number);
    /* Clients reconnect when they see this text. */
    struct model_replies replies = {.count = 0};
    (void)model_fail(&replies,
                     PORT_ABORTED,
                     "Closing the stream because it has been inactive for %" PRIu64 " seconds",
                     bigquery_option(state, OPTION_CONNECTION_IDLE) / SECONDS(1));
    struct model_reply end = replies.items[0];
    end.kind = PORT_STREAM_END;
    connection->idle_event = SCHED_NONE;
    if (world_now(state->env.world) < idle_at(state, connection)) {
        watch_idle(state, connection);
    } else if (bigquery_draw(state, SITE_IDLE) == IDLE_CLOSED &&
               link_push(state->env.world->link, number, &end)) {
        COVER(state->env.world, BIGQUERY_IDLE_CLOSED);
        bigquery_disconnect(state, number);
    }
}

/* Refuse a request, and end its connection. */
static void turn_away(struct bigquery *state,
                      enum port_code code,
                      const struct model_request *request,
                      struct model_replies *replies)
{
    bigquery_refuse(state, request, code, BIGQUERY_STORAGE_ERROR_NONE, replies);
    CHECK(replies->count < MODEL_REPLY_MAX);
    replies->items[replies->count] =
        (struct model_reply){.kind = PORT_STREAM_END, .status = port_status_grpc(code)};
    replies->count++;
    bigquery_disconnect(state, request->stream);
}

void bigquery_may_end_call(struct bigquery *state,
                           const struct model_request *request,
                           struct model_replies *replies)
{
    CLAUSE_APPLIES("BQW-29");
    if (bigquery_reading(state, OPTION_CALL_ERROR, SITE_CALL_ERROR_READING) == CALL_ERROR_ENDS) {
        replies->items[replies->count - 1].kind = PORT_STREAM_END;
        bigquery_disconnect(state, request->stream);
    }
}

bool bigquery_orders_connections(void *memory)
{
    CLAUSE_APPLIES("BQW-37");
    return bigquery_reading(memory, OPTION_LATE_APPEND, SITE_LATE_APPEND_READING) ==
           LATE_APPEND_FENCED;
}

/* An append of a connection that is gone, after a newer one has taken its stream (BQW-37). */
static bool
is_fenced(struct bigquery *state, const struct stream *stream, const struct model_request *request)
{
    return request->is_disconnected && !stream->is_default &&
           request->stream < stream->newest_connection && bigquery_orders_connections(state);
}

/* A second connection to an explicit stream while the first is open (BQW-22). */
static void meet(struct bigquery *state, struct connection *connection)
{
    struct stream *stream = connection->stream;
    struct connection *other = connection_of(state, stream->connection);
    if (other != NULL && other != connection && !stream->is_default) {
        CLAUSE_APPLIES("BQW-22");
        COVER(state->env.world, BIGQUERY_SECOND_CONNECTION);
        const uint32_t reading =
            bigquery_reading(state, OPTION_CONNECTION, SITE_CONNECTION_READING);
        other->is_refused = other->is_refused || reading == CONNECTION_OLDER_ENDS;
        connection->is_refused = reading == CONNECTION_NEWER_ENDS;
    }
    if (!connection->is_refused) {
        stream->connection = connection->number;
        if (stream->newest_connection < connection->number) {
            stream->newest_connection = connection->number;
        }
    }
}

/* Begin with a stream: its table as it is known now, and no schema of the writer's yet. */
static void attach(struct bigquery *state, struct connection *connection, struct stream *stream)
{
    connection->stream = stream;
    connection->opened_at = world_now(state->env.world);
    connection->told = bigquery_known_schema(state, stream->table, connection->opened_at);
    connection->descriptor = NULL;
    meet(state, connection);
}

static struct connection *
add_connection(struct bigquery *state, uint64_t number, struct stream *stream)
{
    struct arena *arena = state->env.world->arena;
    struct connection *connection = arena_take_recycled(arena, sizeof(*connection));
    *connection = (struct connection){
        .number = number, .idle_event = SCHED_NONE, .scratch = {.arena = arena}};
    *place_of(state, number) = connection;
    list_push_back(&state->connections, &connection->link);
    attach(state, connection, stream);
    return connection;
}

static bool is_full(const struct bigquery *state)
{
    return state->connections.count >= bigquery_option(state, OPTION_CONNECTIONS);
}

static struct connection *open_connection(struct bigquery *state,
                                          const struct model_request *request,
                                          struct model_replies *replies)
{
    const struct bigquery_append_rows_request *append = request->payload;
    if (is_full(state)) {
        CLAUSE_APPLIES("BQW-50");
        turn_away(state, PORT_RESOURCE_EXHAUSTED, request, replies);
        return NULL;
    }
    struct stream *stream = bigquery_stream_of(state, append->write_stream);
    if (!bigquery_stream_answers(state, stream, append->write_stream, request, replies)) {
        bigquery_may_end_call(state, request, replies);
        return NULL;
    }
    if (is_fenced(state, stream, request)) {
        turn_away(state, PORT_ABORTED, request, replies);
        return NULL;
    }
    return add_connection(state, request->stream, stream);
}

/* Only default streams share a connection, and from then on each request names its own. False: refused. */
static bool turn_to(struct bigquery *state,
                    struct connection *connection,
                    const struct model_request *request,
                    struct model_replies *replies)
{
    const struct bigquery_append_rows_request *append = request->payload;
    const struct bytes name = append->write_stream;
    if (!connection->stream->is_default || bigquery_default_of(name).size == 0) {
        bigquery_refuse(
            state, request, PORT_INVALID_ARGUMENT, BIGQUERY_STORAGE_ERROR_NONE, replies);
        return false;
    }
    struct stream *stream = bigquery_stream_of(state, name);
    if (!bigquery_stream_answers(state, stream, name, request, replies)) {
        return false;
    }
    CLAUSE_APPLIES("BQW-26");
    COVER(state->env.world, BIGQUERY_MULTIPLEXED);
    connection->is_multiplexed = true;
    attach(state, connection, stream);
    return true;
}

/* A further request of a connection. False: refused. */
static bool go_on(struct bigquery *state,
                  struct connection *connection,
                  const struct model_request *request,
                  struct model_replies *replies)
{
    const struct bigquery_append_rows_request *append = request->payload;
    const struct bytes name = world_resource_name(state->env.world, connection->stream->resource);
    CLAUSE_APPLIES("BQW-10");
    const bool stays = append->write_stream.size == 0 ? !connection->is_multiplexed
                                                      : bytes_equal(append->write_stream, name);
    return stays ? bigquery_stream_answers(state, connection->stream, name, request, replies)
                 : turn_to(state, connection, request, replies);
}

/* BQW-27. */
static bool is_misrouted(const struct bigquery *state,
                         const struct table *table,
                         const struct bigquery_append_rows_request *append)
{
    return append->lacks_routing_header && bigquery_option(state, OPTION_ROUTING_HEADER) != 0 &&
           table->dataset != NULL &&
           !bigquery_names_equal(table->dataset->location, BYTES_LITERAL("US"));
}

struct connection *bigquery_connect(struct bigquery *state,
                                    const struct model_request *request,
                                    struct model_replies *replies)
{
    struct connection *connection = connection_of(state, request->stream);
    if (connection == NULL) {
        connection = open_connection(state, request, replies);
    } else if (!go_on(state, connection, request, replies)) {
        return NULL;
    }
    if (connection == NULL) {
        return NULL;
    }
    if (is_misrouted(state, connection->stream->table, request->payload)) {
        CLAUSE_APPLIES("BQW-27");
        bigquery_refuse(state, request, PORT_NOT_FOUND, BIGQUERY_STORAGE_ERROR_NONE, replies);
        bigquery_explain(replies,
                         "Requested entity was not found. The call lacks the header "
                         "x-goog-request-params, and the dataset is in ",
                         connection->stream->table->dataset->location);
        replies->items[replies->count - 1].kind = PORT_STREAM_END;
        bigquery_disconnect(state, request->stream);
        return NULL;
    }
    if (connection->is_refused || is_fenced(state, connection->stream, request)) {
        turn_away(state, PORT_ABORTED, request, replies);
        return NULL;
    }
    connection->used_at = world_now(state->env.world);
    watch_idle(state, connection);
    return connection;
}

/* BQW-10, BQW-18. */
void bigquery_see_refused(struct bigquery *state, const struct model_request *request)
{
    const struct bigquery_append_rows_request *append = request->payload;
    struct connection *connection = connection_of(state, request->stream);
    struct stream *stream = append->write_stream.size == 0 && connection != NULL
                                ? connection->stream
                                : bigquery_stream_of(state, append->write_stream);
    if (stream == NULL || !stream->table->exists) {
        return;
    }
    if (connection == NULL) {
        if (is_full(state) || is_fenced(state, stream, request)) {
            return;
        }
        connection = add_connection(state, request->stream, stream);
    } else if (stream != connection->stream) {
        if (!stream->is_default || !connection->stream->is_default) {
            return;
        }
        connection->is_multiplexed = true;
        attach(state, connection, stream);
    }
    connection->used_at = world_now(state->env.world);
    watch_idle(state, connection);
    CLAUSE_APPLIES("BQW-18");
    (void)bigquery_take_schema(state, connection, request);
}
