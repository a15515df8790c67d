/* The second process lives in virtual time, so it cannot wait for a real server. It connects to an
 * endpoint, and each of its requests is carried out while it stands still. */
#include "sim/hosted/destinations/user_server.h"

#include "models/wire/frames/http.h"
#include "models/wire/frames/messages.h"
#include "models/wire/json_text.h"
#include "sim/hosted/destinations/companion.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>

#define PROTOCOLS     "http, mongodb, mysql, opensearch, postgres, resp"
#define CLOSE_WAIT_MS 1000

struct passage {
    uint64_t call;
    struct peer *peer;
    struct channel channel;
};

struct user_server {
    struct server_kind kind;
    struct server_pool *server;
    struct hosted *hosted;
    const char *const *command;
    struct companion companion;
    struct buffer passages; /* the connections of the second process */
    struct text_pool texts;
};

/* --- the second process's connections ------------------------------------------------------------ */

static void pass_request(struct user_server *user, struct passage *passage, struct bytes message)
{
    struct text_pool pool = {0};
    struct channel *channel = &passage->channel;
    const struct protocol *protocol = user->kind.protocol;
    const struct relay_request *request = service_parse(&pool, &relay_request_message, message);
    CHECK(request != NULL);
    if (channel->state == CHANNEL_IDLE) {
        channel->dialogue.exchange = (struct exchange){0};
        protocol->classify(&channel->dialogue, request->data);
        channel_send(
            channel,
            protocol->redirect == NULL
                ? request->data
                : protocol->redirect(&pool, &channel->dialogue, request->data, NULL, NULL));
        channel_wait(channel, SERVER_PATIENCE_MS);
    }
    if (channel->state == CHANNEL_BUSY || channel->state == CHANNEL_INVALID) {
        server_fail(
            user->server, "%s gave the class no valid response within 60 s", user->kind.name);
    }
    const struct relay_response response = {.is_open = true,
                                            .is_last = channel->state != CHANNEL_IDLE,
                                            .data = channel->dialogue.exchange.is_unacknowledged
                                                        ? ((struct bytes){0})
                                                        : channel_response(channel)};
    passage->peer->message(passage->peer,
                           service_encode(&pool, &relay_response_message, &response));

    text_pool_fini(&pool);
}

static void take_input(void *context, const struct input *input)
{
    struct user_server *user = context;
    if (input->kind == INPUT_REFUSED) {
        server_fail(user->server, "%s", text_copy(&user->hosted->scratch, input->data));
    } else if (input->kind == INPUT_OPEN) {
        struct passage *passage = BUFFER_ADD(&user->passages, struct passage);
        *passage = (struct passage){.call = input->call, .peer = input->peer_or_null};
        if (!channel_open(&passage->channel, user->kind.protocol, user->server->address)) {
            server_fail(user->server, "%s does not accept connections", user->kind.name);
        }
    }
    for (uint32_t i = 0;
         input->kind == INPUT_MESSAGE && i < BUFFER_COUNT(&user->passages, struct passage);
         i++) {
        if (BUFFER_AT(&user->passages, struct passage, i)->call == input->call) {
            pass_request(user, BUFFER_AT(&user->passages, struct passage, i), input->data);
        }
    }
}

/* A server with transactions must have rolled back before the next request. */
static void end_session(struct server_pool *server, struct channel *channel)
{
    const struct protocol *protocol = server->kind->protocol;
    if (protocol == &protocol_mysql || protocol == &protocol_postgres) {
        channel_drain(channel, CLOSE_WAIT_MS);
    }
}

static void close_passages(struct user_server *user)
{
    endpoint_disconnect(user->companion.endpoint_or_null);
    for (uint32_t i = 0; i < BUFFER_COUNT(&user->passages, struct passage); i++) {
        end_session(user->server, &BUFFER_AT(&user->passages, struct passage, i)->channel);
        channel_close(&BUFFER_AT(&user->passages, struct passage, i)->channel);
    }
    user->passages.size = 0;
}

/* --- calls --------------------------------------------------------------------------------------- */

/* A forked worker needs a process and a port of its own. */
static bool start(struct user_server *user)
{
    struct companion *companion = &user->companion;
    if (!guest_is_own(&companion->child)) {
        if (companion->endpoint_or_null != NULL) {
            endpoint_destroy(companion->endpoint_or_null);
        }
        companion->endpoint_or_null = endpoint_create(NULL, take_input, user);
    }
    const char *problem = companion->endpoint_or_null == NULL ? "no loopback port is to be had"
                                                              : companion_start(companion);
    if (problem != NULL) {
        server_fail(user->server, "the class's second process cannot be started (%s)", problem);
        return false;
    }
    endpoint_set_protocol(companion->endpoint_or_null, user->kind.protocol);
    return true;
}

/* Takes over the command. Its clock and random values follow from the run. */
static struct port_texts
call(struct user_server *user, struct text_pool *pool, const char *method, json_t *command)
{
    struct companion *companion = &user->companion;
    const struct world *world = user->hosted->run.world;
    if (server_has_failed(user->server) || !start(user)) {
        json_decref(command);
        return (struct port_texts){0};
    }
    struct shim_time *time = &companion->child.time;
    const nanos now = world == NULL ? 0 : world_now(world);
    time->wall_offset = (int64_t)(CLOCK_BASE + now) - time->monotonic;
    time->seed = digest_fold(world == NULL ? 0 : world->choice->identity,
                             world == NULL ? 0 : world->journal->count) >>
                     1 |
                 1;
    const char *endpoint =
        text_format(pool,
                    "127.0.0.1:%u",
                    guest_admit(&companion->child, endpoint_port(companion->endpoint_or_null)));
    (void)json_object_update_new(command,
                                 json_pack("{s:s,s:s,s:s}",
                                           "op",
                                           method,
                                           "seed",
                                           text_format(pool, "%" PRIu64, time->seed),
                                           "endpoint",
                                           endpoint));
    char *line = json_dumps(command, JSON_COMPACT);
    CHECK(line != NULL);
    const struct payload reply = companion_ask(companion, pool, bytes_of_text(line));
    close_passages(user);
    free(line);
    json_decref(command);
    if (reply.kind != PAYLOAD_ROWS) {
        server_fail(user->server, "%s() %s", method, reply.problem);
        return (struct port_texts){0};
    }
    return reply.rows;
}

static enum server_reading read_rows(struct server_pool *server,
                                     struct text_pool *pool,
                                     const char *destination,
                                     struct server_cursor *cursor,
                                     struct buffer *rows)
{
    (void)cursor;
    const struct port_texts found =
        call(server->context, pool, "read", json_pack("{s:s}", "destination", destination));
    for (uint32_t i = 0; i < found.count; i++) {
        *BUFFER_ADD(rows, struct bytes) = found.items[i];
    }
    return server_has_failed(server) ? SERVER_READ_NOTHING : SERVER_READ_ALL;
}

static void reset(struct server_pool *server, const struct server_contents *contents)
{
    struct text_pool pool = {0};
    (void)call(server->context, &pool, "reset", json_object());
    for (const char *const *name = contents->destinations;
         contents->expects_destinations && *name != NULL;
         name++) {
        (void)call(server->context, &pool, "prepare", json_pack("{s:s}", "destination", *name));
    }
    text_pool_fini(&pool);
}

/* --- a handler ----------------------------------------------------------------------------------- */

static json_t *printable(struct text_pool *pool, struct bytes text)
{
    return json_string(bytes_is_utf8(text) ? text_copy(pool, text) : words_printable(pool, text));
}

static json_t *request_as_json(struct text_pool *pool, struct bytes request)
{
    json_t *headers = json_array();
    struct bytes lines = http1_headers(request);
    for (struct bytes name = {0}, value = {0}; http1_next_header(&lines, &name, &value);) {
        (void)json_array_append_new(
            headers, json_pack("[o,o]", printable(pool, name), printable(pool, value)));
    }
    const struct bytes body = http1_body(pool, request);
    /* clang-format off */
    return json_pack("{s:o,s:o,s:o,s:o}",
        "method", printable(pool, http1_word(request, 0)),
        "target", printable(pool, http1_word(request, 1)),
        "headers", headers,
        "body", printable(pool, base64_encode(body, text_memory(pool, base64_size(body.size) + 1, 1))));
    /* clang-format on */
}

/* The host has made the whole response. */
static struct bytes handle(struct server_pool *server, struct text_pool *pool, struct bytes request)
{
    const struct port_texts reply =
        call(server->context, pool, "handle", request_as_json(pool, request));
    const struct bytes text =
        reply.count == 0 ? ((struct bytes){0}) : service_json_key(pool, reply.items[0], "response");
    struct bytes response = {0};
    if (!base64_decode(text, text_memory(pool, text.size + 1, 1), &response)) {
        server_fail(server, "handle() returned no response");
    }
    return response;
}

/* --- a server ------------------------------------------------------------------------------------ */

static const char *
filled(const struct server_pool *server, struct text_pool *pool, const char *word)
{
    struct buffer text = {0};
    for (struct bytes rest = bytes_of_text(word); rest.size > 0;) {
        if (words_skip(&rest, "{port}")) {
            buffer_append(&text, bytes_of_text(text_format(pool, "%u", server->address.port)));
        } else if (words_skip(&rest, "{folder}")) {
            buffer_append(&text, bytes_of_text(server->folder));
        } else {
            buffer_append(&text, (struct bytes){rest.data, 1});
            rest = frame_from(rest, 1);
        }
    }
    return (const char *)frame_keep(pool, &text).data;
}

static const char *const *start_words(struct server_pool *server, struct text_pool *pool)
{
    const struct user_server *user = server->context;
    size_t count = 1;
    while (user->command[count] != NULL) {
        count++;
    }
    const char **words = text_memory(pool, count + 1, sizeof(*words));
    words[0] = server->program;
    for (size_t i = 1; i < count; i++) {
        words[i] = filled(server, pool, user->command[i]);
    }
    return words;
}

/* It is ready when it listens. */
static bool log_in(struct server_pool *server)
{
    struct channel probe = {0};
    const bool is_ready =
        server->program == NULL || channel_open(&probe, server->kind->protocol, server->address);
    channel_close(&probe);
    (void)snprintf(server->version, sizeof(server->version), "%s", server->kind->name);
    return is_ready;
}

static const char *read_command(struct user_server *user, json_t *list)
{
    const char **words = text_memory(&user->texts, json_array_size(list) + 1, sizeof(*words));
    bool has_port = false;
    for (size_t i = 0; i < json_array_size(list); i++) {
        words[i] = text_copy(&user->texts, json_string_bytes(json_array_get(list, i)));
        has_port |= i > 0 && strstr(words[i], "{port}") != NULL;
    }
    if (!has_port) {
        return "the server's command needs {port} in an argument, for the port on 127.0.0.1 at "
               "which it listens";
    }
    const char *slash = strrchr(words[0], '/');
    user->command = words;
    user->kind.program = words[0];
    user->kind.name = slash == NULL ? words[0] : slash + 1;
    user->kind.handle = NULL;
    return NULL;
}

const char *
user_server_attach(struct hosted *hosted, json_t *description_or_null, struct server_pool *server)
{
    const struct bytes name = json_string_bytes(json_object_get(description_or_null, "protocol"));
    if (description_or_null == NULL) {
        return "the service " USER_SERVER_SERVICE
               " needs a class that is also a DestinationServer or an HttpHandler";
    }
    if (protocol_named(name) == NULL) {
        return text_format(&hosted->texts,
                           "protocol \"%s\"; allowed: " PROTOCOLS,
                           words_printable(&hosted->texts, name));
    }
    struct user_server *user = memory_take(sizeof(*user));
    user->server = server;
    user->hosted = hosted;
    user->kind = (struct server_kind){.service = USER_SERVER_SERVICE,
                                      .name = "the class's handler",
                                      .protocol = protocol_named(name),
                                      .folders = "",
                                      .install_hint = "it is the command of the class's server",
                                      .process = {.stop_signal = SIGKILL},
                                      .start_words = start_words,
                                      .log_in = log_in,
                                      .reset = reset,
                                      .read = read_rows,
                                      .end_session = end_session,
                                      .handle = handle};
    companion_init(&user->companion,
                   &hosted->launch,
                   hosted->launch.engine->entries.reader,
                   hosted->hang_after);
    server->kind = &user->kind;
    server->context = user;
    json_t *command = json_object_get(description_or_null, "command");
    return command == NULL ? NULL : read_command(user, command);
}

void user_server_detach(struct server_pool *server)
{
    struct user_server *user = server->context;
    if (user == NULL) {
        return;
    }
    companion_fini(&user->companion);
    if (user->companion.endpoint_or_null != NULL) {
        endpoint_destroy(user->companion.endpoint_or_null);
    }
    buffer_fini(&user->passages);
    text_pool_fini(&user->texts);
    free(user);
    server->context = NULL;
}
