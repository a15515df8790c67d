#include "sim/hosted/destinations/real_server.h"

#include "scenarios/read/contracts/wire.h"
#include "scenarios/read/services/server/hosted.h"
#include "sim/core/outputs.h"
#include "sim/core/reading.h"
#include "sim/hosted/destinations/user_server.h"
#include "sim/os/complain.h"
#include "sim/os/words.h"
#include "sim/servers/clock.h"
#include "sim/servers/relay.h"

#include <stdlib.h>

#define COMMITS_PER_CHECKPOINT 10u

struct real_server {
    struct server_pool server;
    struct relay relay;
};

void real_server_choose(const struct options *options, json_t *hello)
{
    const char *service = json_string_value(json_object_get(hello, "service"));
    if (options->server != NULL && service != NULL && strcmp(service, "postgres") == 0) {
        (void)json_object_set_new(hello, "service", json_string(server_postgres.service));
    }
}

bool real_server_has_failed(struct hosted *hosted)
{
    if (hosted->server_or_null == NULL || !server_has_failed(&hosted->server_or_null->server)) {
        return false;
    }
    const struct server_pool *server = &hosted->server_or_null->server;
    if (board_fail(hosted->board, server->problem)) {
        complain("%s: %s", hosted->name, server->problem);
        server_print_log(server);
    }
    return true;
}

static void try_schema(struct server_pool *server, const struct hosted_type *type)
{
    server_lease(server);
    if (type->schema[0] != '\0') {
        server_reset(server,
                     &(struct server_contents){.schema = bytes_of_text(type->schema),
                                               .destinations = type->declared.destinations,
                                               .expects_destinations = true});
    }
    server_release(server);
}

/* NULL, or what is wrong with the contract. */
static const char *choose_kind(struct hosted *hosted, struct server_pool *server)
{
    const struct hosted_type *type = &hosted->type;
    server->kind = server_kind_of(hosted_server_name(type));
    for (uint32_t i = 0; server->kind == &server_mongodb && i < type->declared.destination_count;
         i++) {
        if (strchr(type->declared.destinations[i], '.') == NULL) {
            return text_format(&hosted->texts,
                               "destination \"%s\"; allowed: DATABASE.COLLECTION",
                               type->declared.destinations[i]);
        }
    }
    if (server->kind != NULL) {
        return NULL;
    }
    json_t *description = json_loads(hosted_server_description(type), 0, NULL);
    const char *problem = user_server_attach(hosted, description, server);
    json_decref(description);
    return problem;
}

enum status real_server_attach(struct hosted *hosted, const struct options *options)
{
    const struct hosted_type *type = &hosted->type;
    if (hosted_server_name(type) == NULL) {
        if (options->server != NULL) {
            complain("%s: --server: there is no real server for %s",
                     hosted->name,
                     type->served->model->name);
        }
        return options->server != NULL ? STATUS_USAGE : STATUS_OK;
    }
    struct real_server *real = memory_take(sizeof(*real));
    const char *problem = choose_kind(hosted, &real->server);
    if (problem != NULL) {
        complain("%s: %s", hosted->name, problem);
        user_server_detach(&real->server);
        free(real);
        return STATUS_USAGE;
    }
    hosted->server_or_null = real;
    real->relay = (struct relay){.server = &real->server,
                                 .destinations = type->declared.destinations,
                                 .is_changelog = type->declared.changelog != CHANGELOG_NONE};
    const bool is_private = options->server == NULL || strcmp(options->server, "private") == 0;
    if (is_private) {
        server_clock_find(&real->server);
    }
    server_pool_open(&real->server, is_private ? NULL : options->server);
    try_schema(&real->server, type);
    return !real_server_has_failed(hosted) ? STATUS_OK
           : real->server.is_users_problem ? STATUS_USAGE
                                           : STATUS_INTERNAL;
}

void real_server_detach(struct hosted *hosted)
{
    if (hosted->server_or_null != NULL) {
        relay_end(&hosted->server_or_null->relay);
        server_pool_close(&hosted->server_or_null->server);
        user_server_detach(&hosted->server_or_null->server);
        free(hosted->server_or_null);
        hosted->server_or_null = NULL;
    }
}

void real_server_configure(const struct hosted *hosted, struct endpoint *endpoint)
{
    if (hosted->server_or_null != NULL) {
        endpoint_set_protocol(endpoint, hosted->server_or_null->server.kind->protocol);
    }
}

const char *real_server_advise(struct hosted *hosted, const char *refusal)
{
    struct bytes rest = bytes_of_text(refusal);
    return hosted->type.served == &served_postgres &&
                   words_skip(&rest, "UNIMPLEMENTED: RoundTrip: ")
               ? text_format(&hosted->scratch,
                             "UNIMPLEMENTED without --server private: %s",
                             (const char *)rest.data)
               : refusal;
}

static void conclude(void *relay)
{
    relay_conclude(relay);
}

void real_server_begin_run(struct hosted *hosted)
{
    struct real_server *real = hosted->server_or_null;
    if (real == NULL) {
        return;
    }
    struct world *world = hosted->run.world;
    relay_end(&real->relay);
    real->relay.key_column =
        hosted_key(&hosted->type, world->outputs_or_null->key_field).stored_name;
    relay_begin(&real->relay, world);
    world->reading_or_null->conclude_or_null = conclude;
    world->reading_or_null->conclude_context = &real->relay;
    hosted_note(hosted, text_format(&hosted->scratch, "the server was %s", real->server.version));
    if (real->server.is_external) {
        hosted_note(hosted, "the server at --server was not killed, and its own timers were on");
    }
}

uint32_t real_server_progress(const struct hosted *hosted)
{
    const struct real_server *real = hosted->server_or_null;
    return real == NULL ? 0 : real->relay.commit_count / COMMITS_PER_CHECKPOINT;
}

void real_server_end_run(struct hosted *hosted)
{
    if (hosted->server_or_null != NULL) {
        relay_end(&hosted->server_or_null->relay);
    }
}

struct server_pool *real_server_pool(const struct hosted *hosted)
{
    return hosted->server_or_null == NULL ? NULL : &hosted->server_or_null->server;
}

const char *real_server_version(const struct hosted *hosted_or_null)
{
    return hosted_or_null == NULL || hosted_or_null->server_or_null == NULL
               ? NULL
               : hosted_or_null->server_or_null->server.version;
}
