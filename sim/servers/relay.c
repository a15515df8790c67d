/* Carries the requests that the link delivers to a real server, and journals what readers then see.
 *
 * Virtual time stands still while the server works. A request that waits for a lock is parked, and
 * is looked at again after every other request. The destinations are read back after each request
 * that may commit, so that it is known which one made a row visible.
 *
 * attempt.c has the faults. Of the server's own timers, only those that end a wait for a lock run.
 *
 * Only fates and visible rows are in the digest, since logins and responses differ between runs. */
#include "sim/servers/relay.h"

#include "models/postgres/postgres.h"
#include "models/wire/frames/messages.h"
#include "models/wire/served.h"
#include "scenarios/read/services/print.h"
#include "scenarios/read/services/server/model.h"
#include "sim/core/link/call_site.h"
#include "sim/core/link/link.h"
#include "sim/core/outputs.h"
#include "sim/servers/clock.h"
#include "sim/servers/server_history.h"
#include "sinks/base/digest.h"

#include <stdlib.h>

#define PROBE_AFTER_MS     2
#define PROBE_INTERVAL_MAX 64
#define SLEEP_AFTER_MS     250 /* then a statement may be waiting for the clock, as pg_sleep does */
#define LOOK_AGAIN_FIRST   MS(100)

enum event {
    EVENT_DELIVER = 0, /* what other sessions have got meanwhile */
    EVENT_LOOK,        /* a: the number of a wait; b: the time since the last look */
    EVENT_TIME_OUT,    /* a: the number of a wait */
};

struct session {
    struct server_pool *server;   /* of a worker: NULL before its first request */
    struct model_request request; /* the last, without its payload */
    struct channel channel;
    uint64_t sequence;
    struct buffer queue; /* struct bytes in `queued`: requests behind a parked one */
    uint32_t queue_taken;
    struct text_pool queued;
    struct attempt attempt;
    uint64_t wait;        /* its number, while the request is parked */
    struct buffer output; /* for the client */
    bool is_connected;
    bool is_over;
};

/* What has happened since the destinations were last read. */
struct progress {
    const struct session *publisher_or_null;
    const struct session *committer_or_null; /* of a prepared transaction */
    bool may_publish;
};

static const struct protocol *protocol_of(const struct session *session)
{
    return session->server->kind->protocol;
}

static uint32_t session_count(const struct relay *relay)
{
    return BUFFER_COUNT(&relay->sessions, struct session *);
}

static struct session *session_at(const struct relay *relay, uint32_t index)
{
    return *BUFFER_AT(&relay->sessions, struct session *, index);
}

static void schedule(const struct relay *relay, nanos delay, enum event event, uint64_t wait)
{
    const struct model_env *env = &relay->target->env;
    (void)model_at(env, nanos_add(world_now(env->world), delay), (uint8_t)event, wait, delay);
}

/* --- reading back ------------------------------------------------------------------------------ */

/* True if a row has come or gone. */
static bool read_rows(struct relay *relay, const struct model_request *cause_or_null)
{
    struct server_pool *server = relay->server;
    bool has_changed = false;
    relay->is_stale = false;
    for (uint32_t i = 0; relay->destinations[i] != NULL && !server_has_failed(server); i++) {
        struct text_pool pool = {0};
        struct buffer rows = {0};
        const enum server_reading reading =
            server->kind->read(server, &pool, relay->destinations[i], &relay->cursors[i], &rows);
        const struct port_texts texts = {
            .items = rows.size == 0 ? NULL : BUFFER_AT(&rows, struct bytes, 0),
            .count = BUFFER_COUNT(&rows, struct bytes)};
        if (reading == SERVER_READ_ALL) {
            has_changed |= view_update(&relay->views[i], &relay->target->env, cause_or_null, texts);
        } else if (reading == SERVER_READ_NEW) {
            has_changed |= view_add(&relay->views[i], &relay->target->env, cause_or_null, texts);
        }
        relay->is_stale |= reading == SERVER_READ_NOTHING;
        buffer_fini(&rows);
        text_pool_fini(&pool);
    }
    relay->commit_count += has_changed;
    return has_changed;
}

static bool has_resource(const struct buffer *resources, uint32_t resource)
{
    bool has = false;
    for (uint32_t i = 0; i < BUFFER_COUNT(resources, uint32_t); i++) {
        has |= *BUFFER_AT(resources, uint32_t, i) == resource;
    }
    return has;
}

static void read_prepared(struct relay *relay, const struct session *session_or_null)
{
    struct target *target = relay->target;
    struct buffer names = {0};
    struct buffer now = {0};
    relay->server->kind->list_prepared(relay->server, &relay->scratch, &names);
    target->request_or_null = session_or_null == NULL ? NULL : &session_or_null->request;
    for (uint32_t i = 0; i < BUFFER_COUNT(&names, struct bytes); i++) {
        const char *name =
            text_format(&relay->scratch,
                        "transaction %s",
                        text_copy(&relay->scratch, *BUFFER_AT(&names, struct bytes, i)));
        const uint32_t resource = world_resource(target->env.world, bytes_of_text(name));
        *BUFFER_ADD(&now, uint32_t) = resource;
        if (!has_resource(&relay->prepared, resource)) {
            target_note(target, WORLD_CREATED, resource, TARGET_CAUSE_NONE);
        }
    }
    const bool commits = session_or_null != NULL &&
                         session_or_null->channel.dialogue.exchange.kind != REQUEST_ROLLBACK;
    for (uint32_t i = 0; i < BUFFER_COUNT(&relay->prepared, uint32_t); i++) {
        const uint32_t resource = *BUFFER_AT(&relay->prepared, uint32_t, i);
        if (!has_resource(&now, resource)) {
            target_note(
                target, WORLD_REMOVED, resource, commits ? TARGET_COMMITTED : TARGET_ABORTED);
        }
    }
    buffer_fini(&names);
    buffer_fini(&relay->prepared);
    relay->prepared = now;
}

static void note_weak_write(const struct relay *relay, const struct session *session)
{
    const struct model_env *env = &relay->target->env;
    if (protocol_of(session) == &protocol_postgres) {
        postgres_note_asynchronous_commit(env);
        return;
    }
    /* https://www.mongodb.com/docs/manual/core/replica-set-rollbacks/ */
    const struct bytes text = BYTES_LITERAL(
        "the write concern is w=0 or w=1, but the delivery guarantee needs w=majority: a "
        "failover of MongoDB rolls such writes back");
    world_note(env->world,
               (struct journal_entry){.kind = HOST_CONTRACT,
                                      .code = CONTRACT_CONDITION_BROKEN,
                                      .lane = env->world->nodes[env->node].lane,
                                      .resource = world_resource(env->world, text)});
}

static bool read_back(struct relay *relay, struct progress progress)
{
    const struct session *publisher = progress.publisher_or_null;
    const struct model_request *cause = publisher == NULL ? NULL : &publisher->request;
    const struct relay_owner *owner = relay->owner_or_null;
    if (owner == NULL && progress.committer_or_null != NULL &&
        relay->server->kind->list_prepared != NULL) {
        read_prepared(relay, progress.committer_or_null);
    }
    const bool has_changed =
        owner != NULL
            ? owner->read(relay->context, publisher == NULL ? NULL : publisher->server, cause)
            : (progress.may_publish || relay->is_stale) && read_rows(relay, cause);
    if (has_changed && publisher != NULL && publisher->channel.dialogue.exchange.is_asynchronous) {
        note_weak_write(relay, publisher);
    }
    return has_changed;
}

/* --- requests ---------------------------------------------------------------------------------- */

/* Once in a run, because a start takes as long as many runs. */
static bool may_kill(const struct relay *relay, const struct server_pool *server)
{
    const bool can_stand_in = relay->owner_or_null != NULL && server->kind->forget != NULL;
    return relay->target->env.options[RELAY_OPTION_KILLS].number != 0 && !relay->has_killed &&
           (server->kind->survives_kill || can_stand_in) && !server->is_external;
}

static void disconnect(struct session *session)
{
    struct server_pool *server = session->server;
    const struct exchange exchange = session->channel.dialogue.exchange;
    if (session->channel.protocol != NULL && server->kind->end_session != NULL &&
        !server_has_failed(server)) {
        server->kind->end_session(server, &session->channel);
    }
    channel_close(&session->channel);
    session->channel.dialogue.exchange = exchange;
    session->is_over = true;
    session->wait = 0;
}

/* Those that wait go first, so that they do not get their locks. */
static void end_sessions(const struct relay *relay, const struct server_pool *server)
{
    for (int takes_idle = 0; takes_idle <= 1; takes_idle++) {
        for (uint32_t i = 0; i < session_count(relay); i++) {
            struct session *session = session_at(relay, i);
            if (session->server == server && (takes_idle || session->wait != 0)) {
                disconnect(session);
            }
        }
    }
}

static void forget(const struct session *cause, struct progress *progress)
{
    if (cause->server->kind->forget != NULL && cause->server->kind->forget(cause->server)) {
        progress->publisher_or_null = cause;
    }
}

/* A worker's server only loses its sessions and what a crash would take, which is far cheaper. */
static void kill_server(struct relay *relay, const struct session *cause, struct progress *progress)
{
    struct server_pool *server = cause->server;
    relay->has_killed = true;
    if (relay->owner_or_null != NULL) {
        end_sessions(relay, server);
        forget(cause, progress);
        return;
    }
    server_crash(server);
    for (uint32_t i = 0; i < session_count(relay); i++) {
        struct session *session = session_at(relay, i);
        const struct dialogue dialogue = session->channel.dialogue;
        channel_close(&session->channel);
        session->channel.dialogue.exchange = dialogue.exchange;
        session->is_over = true;
        session->wait = 0;
    }
    progress->may_publish = true; /* recovery may have lost rows */
}

static void finish_request(struct relay *relay,
                           struct session *session,
                           struct bytes response,
                           struct progress *progress)
{
    struct attempt *attempt = &session->attempt;
    struct dialogue *dialogue = &session->channel.dialogue;
    if (dialogue->exchange.error != PORT_OK &&
        frame_find(response, SERVER_REJECTION) < response.size) {
        relay->target->env.world->outputs_seen.rejections++;
    }
    const char *excuse = session->server->kind->misconfiguration_or_null;
    if (dialogue->exchange.error != PORT_OK && excuse != NULL && session->server->is_external &&
        frame_find(response, excuse) < response.size) {
        server_fail(session->server,
                    "the server at --server needs a larger %s: %s",
                    excuse,
                    dialogue->exchange.result);
    }
    if (relay->owner_or_null != NULL && session->server->kind->see_response != NULL) {
        session->server->kind->see_response(session->server, attempt->request, response);
    }
    response = attempt_finish(attempt, response);
    if (!attempt->loses_response && !dialogue->exchange.is_unacknowledged) {
        buffer_append(&session->output, response);
    }
    session->is_over |= attempt->loses_response || attempt->ends_session;
    session->wait = 0;
    progress->may_publish |= dialogue->exchange.may_publish;
    if (dialogue->exchange.may_publish && progress->publisher_or_null == NULL) {
        progress->publisher_or_null = session;
    }
    progress->committer_or_null =
        dialogue->exchange.is_two_phase ? session : progress->committer_or_null;
    const struct server_kind *kind = session->server->kind;
    if (relay->owner_or_null != NULL && kind->forget != NULL && attempt->failure_or_null != NULL &&
        strcmp(attempt->failure_or_null->name, kind->restart_failure) == 0) {
        if (session->is_over) {
            disconnect(session); /* for its locks */
        }
        forget(session, progress);
    }
    if (attempt->kills_after) {
        kill_server(relay, session, progress);
    }
}

static void connect_session(struct session *session)
{
    struct server_pool *server = session->server;
    const struct protocol *protocol = protocol_of(session);
    if (server->kind->handle != NULL ||
        (session->is_connected &&
         !(protocol->is_stateless && server_history_has_ended(server, &session->channel)))) {
        return;
    }
    session->is_connected = true;
    if (!server_history_open(server, &session->channel)) {
        server_fail(server, "%s does not accept connections", server->kind->name);
    }
    session->channel.dialogue.run = server->reset_count;
}

static void send_prelude(struct server_pool *server, struct channel *channel, struct bytes request)
{
    const struct exchange exchange = channel->dialogue.exchange;
    channel_send(channel, request);
    server_history_wait(server, channel, SERVER_PATIENCE_MS);
    channel->dialogue.exchange = exchange;
    if (channel->state != CHANNEL_IDLE) {
        server_fail(server, "%s did not respond while a failure was injected", server->kind->name);
    }
}

/* The channel is busy afterwards, unless the request is done or the session is over. */
static void start_request(struct relay *relay,
                          struct session *session,
                          struct bytes request,
                          struct progress *progress)
{
    struct server_pool *server = session->server;
    const struct protocol *protocol = protocol_of(session);
    struct attempt *attempt = &session->attempt;
    struct dialogue *dialogue = &session->channel.dialogue;
    connect_session(session);
    text_pool_fini(&attempt->texts);
    *attempt = (struct attempt){.protocol = protocol,
                                .dialogue = dialogue,
                                .target = relay->target,
                                .origin = &session->request,
                                .request = request,
                                .may_kill = may_kill(relay, server)};
    if (relay->owner_or_null == NULL) {
        const struct world *world = relay->target->env.world;
        server_clock_set(server,
                         clock_true_wall(world_now(world)),
                         digest_mix(digest_fold(world->choice->identity, world->journal->count)));
    }
    struct bytes prelude = {0};
    if (relay->owner_or_null != NULL &&
        !relay->owner_or_null->admit(relay->context, server, attempt, &prelude)) {
        session->is_over = true;
        return;
    }
    if (prelude.size > 0 && !server_has_failed(server)) {
        send_prelude(server, &session->channel, prelude);
    }
    if (server->kind->ask_settings != NULL && !server_has_failed(server)) {
        attempt->request = server->kind->ask_settings(
            server, &attempt->texts, &session->channel, request, &session->output);
    }
    if (server->kind->places_of != NULL) {
        attempt->further_places = server->kind->places_of(server, request);
    }
    const struct injection sent = attempt_start(attempt);
    if (attempt->failure_or_null != NULL && server->kind->see_failure != NULL) {
        server->kind->see_failure(server, request, attempt->failure_or_null);
    }
    session->is_over |= attempt->is_lost;
    if (attempt->kills_before) {
        kill_server(relay, session, progress);
    }
    if (sent.prelude.size > 0 && !server_has_failed(server)) {
        send_prelude(server, &session->channel, sent.prelude);
    }
    if (session->is_over || server_has_failed(server)) {
        return;
    }
    if (!attempt->is_answered && server->kind->may_miss_writes != NULL &&
        server->kind->may_miss_writes(server, request) && !attempt_misses_writes(attempt)) {
        server->kind->show_writes(server);
    }
    if (attempt->is_answered) {
        finish_request(relay, session, sent.response, progress);
    } else if (server->kind->handle != NULL) {
        const struct bytes response = server->kind->handle(server, &attempt->texts, sent.request);
        attempt_see_response(attempt, response);
        dialogue->exchange.may_publish = true;
        finish_request(relay, session, response, progress);
    } else {
        channel_send(
            &session->channel,
            protocol->redirect == NULL
                ? sent.request
                : protocol->redirect(
                      &attempt->texts, dialogue, sent.request, server->user, server->database));
    }
}

/* True if it is parked. A server marks a session as waiting a moment before it looks for a deadlock,
 * and clears the mark a moment after the wait, so it must say so twice. */
static bool await_response(struct session *session)
{
    struct server_pool *server = session->server;
    struct channel *channel = &session->channel;
    bool was_blocked = false;
    int silence_ms = 0;
    for (int pause_ms = session->wait != 0 ? 0 : PROBE_AFTER_MS; !server_has_failed(server);) {
        server_history_wait(server, channel, pause_ms);
        if (channel->state != CHANNEL_BUSY) {
            return false;
        }
        const bool is_blocked = server->kind->is_blocked != NULL &&
                                channel->dialogue.session != 0 &&
                                server->kind->is_blocked(server, channel->dialogue.session);
        if (is_blocked && was_blocked) {
            return true;
        }
        was_blocked = is_blocked;
        silence_ms += pause_ms;
        if (silence_ms > SLEEP_AFTER_MS) {
            server_clock_advance(server, MS((uint64_t)silence_ms));
        }
        pause_ms = is_blocked || pause_ms == 0     ? PROBE_AFTER_MS
                   : pause_ms < PROBE_INTERVAL_MAX ? 2 * pause_ms
                                                   : pause_ms;
        if (silence_ms > SERVER_PATIENCE_MS) {
            server_fail(
                server,
                "%s did not respond within 60 s of real time to a request that waits for no lock",
                server->kind->name);
        }
    }
    return false;
}

static void park(struct relay *relay, struct session *session)
{
    const struct sql_settings *settings = &session->channel.dialogue.settings;
    const nanos of_lock =
        settings->lock_timeout != 0 ? settings->lock_timeout : session->server->kind->lock_timeout;
    session->attempt.is_lock_timeout =
        of_lock != 0 && (settings->statement_timeout == 0 || of_lock < settings->statement_timeout);
    const nanos timeout = session->attempt.is_lock_timeout ? of_lock : settings->statement_timeout;
    session->wait = ++relay->wait_count;
    schedule(relay, LOOK_AGAIN_FIRST, EVENT_LOOK, session->wait);
    if (timeout != 0) {
        schedule(relay, timeout, EVENT_TIME_OUT, session->wait);
    }
}

/* Run a session's requests until none is left or one is parked. True if one has ended. */
static bool pump(struct relay *relay, struct session *session, struct progress *progress)
{
    struct server_pool *server = session->server;
    struct channel *channel = &session->channel;
    bool has_ended = false;
    while (!session->is_over && !server_has_failed(server)) {
        if (channel->state != CHANNEL_BUSY) {
            if (session->queue_taken == BUFFER_COUNT(&session->queue, struct bytes)) {
                return has_ended;
            }
            start_request(relay,
                          session,
                          *BUFFER_AT(&session->queue, struct bytes, session->queue_taken++),
                          progress);
        } else if (await_response(session)) {
            if (session->wait == 0) {
                park(relay, session);
            }
            return has_ended;
        } else if (channel->state == CHANNEL_INVALID) {
            server_fail(
                server, "%s sent a response that is malformed or above 1 GiB", server->kind->name);
        } else if (channel->state != CHANNEL_BUSY) {
            session->is_over = channel->state == CHANNEL_CLOSED;
            channel->dialogue.exchange.may_publish |= session->is_over;
            finish_request(relay, session, channel_response(channel), progress);
            has_ended = true;
        }
    }
    has_ended |= channel->protocol != NULL;
    disconnect(session);
    return has_ended;
}

/* The end of one request may release another. Returns whether a row has come or gone. */
static bool settle(struct relay *relay, struct progress progress)
{
    for (bool has_ended = true; has_ended;) {
        has_ended = false;
        for (uint32_t i = 0; i < session_count(relay); i++) {
            struct session *session = session_at(relay, i);
            has_ended |= session->wait != 0 && pump(relay, session, &progress);
        }
    }
    return read_back(relay, progress);
}

/* --- the link ---------------------------------------------------------------------------------- */

static void remove_session(struct relay *relay, struct session *session)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < session_count(relay); i++) {
        if (session_at(relay, i) != session) {
            *BUFFER_AT(&relay->sessions, struct session *, kept++) = session_at(relay, i);
        }
    }
    relay->sessions.size = kept * sizeof(struct session *);
    channel_close(&session->channel);
    buffer_fini(&session->queue);
    buffer_fini(&session->output);
    text_pool_fini(&session->queued);
    text_pool_fini(&session->attempt.texts);
    free(session);
}

static enum print_meaning meaning_of(const struct session *session)
{
    const struct exchange *exchange = &session->channel.dialogue.exchange;
    return session->wait != 0                                         ? PRINT_WAITS
           : exchange->error != PORT_OK                               ? PRINT_FAILS
           : exchange->kind == REQUEST_COMMIT                         ? PRINT_COMMITS
           : exchange->kind == REQUEST_ROLLBACK                       ? PRINT_ROLLS_BACK
           : exchange->kind == REQUEST_WRITE && exchange->may_publish ? PRINT_COMMITS
                                                                      : PRINT_PLAIN;
}

/* Lives until the scratch memory is emptied. */
static const struct relay_response *take_output(struct relay *relay, struct session *session)
{
    struct text_pool *scratch = &relay->scratch;
    const struct bytes result = bytes_of_text(session->channel.dialogue.exchange.result);
    return POOL_NEW(scratch,
                    struct relay_response,
                    .is_open = true,
                    .protocol = bytes_of_text(protocol_of(session)->name),
                    .data = frame_keep(scratch, &session->output),
                    .result = bytes_of_text(text_copy(scratch, result)),
                    .meaning = meaning_of(session),
                    .is_last = session->is_over);
}

/* An error status says that the request had no effect, so one that changed a row has none. */
static void respond(struct relay *relay,
                    struct session *session,
                    bool has_changed,
                    struct model_replies *replies)
{
    const struct exchange *exchange = &session->channel.dialogue.exchange;
    if (!session->is_over || session->output.size > 0) {
        if (exchange->error != PORT_OK && !has_changed && session->wait == 0) {
            (void)model_fail(replies, exchange->error, "%s", exchange->result);
        } else {
            model_reply(replies, PORT_OK, NULL);
        }
        replies->items[0].payload = take_output(relay, session);
    }
    if (session->is_over) {
        relay_reply_end(replies);
        remove_session(relay, session);
    }
}

/* A connection that has lost a request cannot go on, and one that is repeated is ignored. */
static void enqueue(struct session *session, const struct model_request *request)
{
    const struct relay_request *payload = request->payload;
    if (session->wait == 0) {
        session->request = *request;
        session->request.payload = NULL;
        session->queue.size = 0;
        session->queue_taken = 0;
        text_pool_fini(&session->queued);
    }
    session->is_over |= payload->sequence > session->sequence + 1;
    if (payload->sequence == session->sequence + 1) {
        session->sequence++;
        *BUFFER_ADD(&session->queue, struct bytes) = (struct bytes){
            (const uint8_t *)text_copy(&session->queued, payload->data), payload->data.size};
    }
}

static struct session *session_of(const struct relay *relay, uint64_t stream)
{
    for (uint32_t i = 0; i < session_count(relay); i++) {
        if (session_at(relay, i)->request.stream == stream) {
            return session_at(relay, i);
        }
    }
    return NULL;
}

static struct relay *enter(struct relay_state *state)
{
    target_enter(&state->target, NULL);
    text_pool_fini(&state->relay_or_null->scratch);
    return state->relay_or_null;
}

static void
model_handle(void *state, const struct model_request *request, struct model_replies *replies)
{
    struct relay *relay = enter(state);
    struct session *session = session_of(relay, request->stream);
    struct progress progress = {0};
    if (request->kind == PORT_OPEN) {
        session = memory_take(sizeof(*session));
        session->request.stream = request->stream;
        session->server = relay->server;
        *BUFFER_ADD(&relay->sessions, struct session *) = session;
        return;
    }
    if (session == NULL) {
        relay_reply_end(replies);
        return;
    }
    if (request->kind == PORT_STREAM_SEND && session->server == NULL) {
        session->server = relay->owner_or_null->server_or_null(
            relay->context, ((const struct relay_request *)request->payload)->protocol);
    }
    if (request->kind == PORT_STREAM_SEND && session->server == NULL) {
        relay_reply_end(replies);
        remove_session(relay, session);
    } else if (request->kind == PORT_STREAM_SEND) {
        enqueue(session, request);
        (void)pump(relay, session, &progress);
        respond(relay, session, settle(relay, progress), replies);
    } else {
        disconnect(session);
        remove_session(relay, session);
        (void)settle(relay, progress);
    }
    bool has_news = false;
    for (uint32_t i = 0; i < session_count(relay); i++) {
        has_news |= session_at(relay, i)->is_over || session_at(relay, i)->output.size > 0;
    }
    if (has_news) {
        schedule(relay, 0, EVENT_DELIVER, 0);
    }
}

static void deliver(struct relay *relay)
{
    struct link *link = relay->target->env.world->link;
    for (uint32_t i = 0; i < session_count(relay);) {
        struct session *session = session_at(relay, i);
        if (session->output.size > 0) {
            const struct model_reply reply = {.kind = PORT_STREAM_MESSAGE,
                                              .payload = take_output(relay, session)};
            (void)link_push(link, session->request.stream, &reply);
        }
        if (session->is_over) {
            const struct model_reply end = {.kind = PORT_STREAM_END,
                                            .status = port_status_grpc(PORT_UNAVAILABLE)};
            (void)link_push(link, session->request.stream, &end);
            remove_session(relay, session);
        } else {
            i++;
        }
    }
}

/* Looking again only catches a wait that was misjudged, so it happens ever less often. */
static void model_event(void *state, uint8_t what, uint64_t wait, uint64_t delay)
{
    struct relay *relay = enter(state);
    for (uint32_t i = 0; what != EVENT_DELIVER && i < session_count(relay); i++) {
        struct session *session = session_at(relay, i);
        if (session->wait != wait) {
            continue;
        }
        if (what == EVENT_TIME_OUT) {
            session->attempt.is_cancelled = true;
            session->server->kind->cancel_statement(session->server,
                                                    session->channel.dialogue.session);
            server_history_wait(session->server, &session->channel, SERVER_PATIENCE_MS);
        }
        struct progress progress = {0};
        if (session->channel.state != CHANNEL_BUSY) {
            session->is_over = session->channel.state != CHANNEL_IDLE;
            finish_request(relay, session, channel_response(&session->channel), &progress);
            (void)pump(relay, session, &progress);
        }
        (void)settle(relay, progress);
        if (session->wait == wait && delay < MINUTES(1)) {
            schedule(relay, 8 * delay, EVENT_LOOK, wait);
        }
    }
    deliver(relay);
}

static const char *name_request(const struct relay *relay, uint64_t stream, const void *payload)
{
    const struct session *session = session_of(relay, stream);
    struct dialogue dialogue = session == NULL ? ((struct dialogue){0}) : session->channel.dialogue;
    dialogue.exchange = (struct exchange){0};
    const struct relay_request *request = payload;
    const struct protocol *protocol =
        relay->server != NULL ? relay->server->kind->protocol : protocol_named(request->protocol);
    if (protocol == NULL) {
        return relay_round_trip_method.name;
    }
    protocol->classify(&dialogue, request->data);
    call_site_see_statement(relay->target->env.world, dialogue.exchange.seen.text);
    call_site_run_statement(relay->target->env.world, dialogue.exchange.statement);
    return dialogue.exchange.call;
}

static const struct relay_calls calls = {
    model_handle, model_event, name_request, relay_has_lock_waits};

/* --- runs -------------------------------------------------------------------------------------- */

static void
list_rejected(struct relay *relay, const struct world *world, struct server_contents *contents)
{
    const struct outputs *outputs = world->outputs_or_null;
    const struct source_log *log = outputs == NULL ? NULL : outputs->log;
    if (log == NULL || !log->has_rejected) {
        contents->rejected_keys = relay->rejected_keys.items;
        contents->rejected_count = relay->rejected_keys.count;
        return;
    }
    struct bytes *keys = text_memory(&relay->scratch, log->record_count, sizeof(*keys));
    for (uint32_t i = 0; i < log->record_count; i++) {
        if ((log->records[i].traits & RECORD_POISON_SERVICE) != 0) {
            keys[contents->rejected_count++] =
                service_json_key(&relay->scratch, log->records[i].record.value, outputs->key_field);
        }
    }
    contents->rejected_keys = keys;
}

/* Such rows would be blamed on the sink. */
static void require_empty(struct relay *relay)
{
    struct server_pool *server = relay->server;
    for (uint32_t i = 0; relay->destinations[i] != NULL && !server_has_failed(server); i++) {
        struct buffer rows = {0};
        (void)server->kind->read(
            server, &relay->scratch, relay->destinations[i], &relay->cursors[i], &rows);
        if (rows.size > 0) {
            server_fail(server,
                        "the destination %s has rows before the job starts",
                        relay->destinations[i]);
        }
        buffer_fini(&rows);
    }
}

void relay_begin(struct relay *relay, struct world *world)
{
    struct relay_state *state = model_of(world, &relay_service)->state;
    state->relay_or_null = relay;
    state->calls = &calls;
    relay->target = &state->target;
    relay->commit_count = 0;
    uint32_t count = 0;
    while (relay->destinations[count] != NULL) {
        count++;
    }
    relay->views = memory_take((count + 1) * sizeof(*relay->views));
    relay->cursors = memory_take((count + 1) * sizeof(*relay->cursors));
    for (uint32_t i = 0; i < count; i++) {
        relay->views[i] = (struct view){.destination = relay->destinations[i],
                                        .is_changelog = relay->is_changelog,
                                        .hides_other_fields = !relay->is_for_serve,
                                        .is_for_serve = relay->is_for_serve};
    }
    const struct bytes schema = state->target.env.options[RELAY_OPTION_DDL].text;
    struct server_contents contents = {.schema = schema,
                                       .destinations = relay->destinations,
                                       .expects_destinations =
                                           !bytes_equal(schema, BYTES_LITERAL(RELAY_NO_TABLES)),
                                       .key_column = relay->key_column};
    list_rejected(relay, world, &contents);
    server_lease(relay->server);
    server_reset(relay->server, &contents);
    require_empty(relay);
}

const struct model_env *relay_begin_owned(struct relay *relay,
                                          struct world *world,
                                          const struct relay_owner *owner,
                                          void *context)
{
    struct relay_state *state = model_of(world, &relay_service)->state;
    state->relay_or_null = relay;
    state->calls = &calls;
    *relay = (struct relay){.owner_or_null = owner, .context = context, .target = &state->target};
    return &state->target.env;
}

void relay_conclude(struct relay *relay)
{
    for (uint32_t i = 0; relay->destinations[i] != NULL; i++) {
        relay->cursors[i] = (struct server_cursor){0};
    }
    (void)read_rows(relay, NULL);
    if (relay->prepared.size > 0 && !server_has_failed(relay->server)) {
        read_prepared(relay, NULL); /* one without changes may have ended with its session */
    }
}

void relay_end(struct relay *relay)
{
    if (relay->target == NULL) {
        return;
    }
    while (session_count(relay) > 0) {
        disconnect(session_at(relay, 0));
        remove_session(relay, session_at(relay, 0));
    }
    for (uint32_t i = 0; relay->views != NULL && relay->destinations[i] != NULL; i++) {
        view_fini(&relay->views[i]);
    }
    free(relay->views);
    free(relay->cursors);
    buffer_fini(&relay->sessions);
    buffer_fini(&relay->prepared);
    text_pool_fini(&relay->scratch);
    if (relay->server != NULL) {
        server_release(relay->server);
    }
    *relay = (struct relay){.server = relay->server,
                            .destinations = relay->destinations,
                            .key_column = relay->key_column,
                            .is_changelog = relay->is_changelog};
}

bool relay_has_lock_waits(const struct relay *relay)
{
    bool has = false;
    for (uint32_t i = 0; i < session_count(relay); i++) {
        has |= session_at(relay, i)->wait != 0;
    }
    return has;
}
