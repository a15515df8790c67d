#include "sim/serve/real_server.h"

#include "scenarios/read/services/server/hosted.h"
#include "sim/hosted/destinations/real_server.h"
#include "sim/sweep/session.h"

static enum status refuse(const char *problem)
{
    complain("%s", problem);
    return STATUS_USAGE;
}

static enum status open_class(struct served_server *server, const struct options *options)
{
    struct options *own = &server->hosted_options;
    *own = (struct options){.program = options->program,
                            .sink = options->service,
                            .classpath = options->classpath,
                            .hang_after = options->hang_after};
    hosted_adjust(own, own->sink);
    const enum status status = hosted_open(own, &server->hosted_or_null);
    if (status != STATUS_OK) {
        return status;
    }
    server->pool_or_null = real_server_pool(server->hosted_or_null);
    return server->pool_or_null != NULL
               ? STATUS_OK
               : refuse("--service: the contract of that class names no real server");
}

enum status
served_server_open(struct served_server *server, json_t *settings, const struct options *options)
{
    const char *service = json_string_value(json_object_get(settings, "service"));
    if (service == NULL) {
        return options->service == NULL && options->server == NULL
                   ? STATUS_OK
                   : refuse("this history was written without a real server");
    }
    if (json_object_get(settings, "destination") == NULL &&
        json_object_get(settings, "routes") == NULL) {
        return refuse("a real server needs --destination or --routes, to know what to read back");
    }
    server->own.kind = server_kind_of(service);
    if (server->own.kind == NULL) {
        return options->service != NULL && hosted_is_named(options, options->service)
                   ? open_class(server, options)
                   : refuse("--service: allowed: " HOSTED_SERVER_KINDS
                            ", or the Python file or Java class of a custom destination");
    }
    const bool is_private = options->server == NULL || strcmp(options->server, "private") == 0;
    server->pool_or_null = &server->own;
    server_pool_open(&server->own, is_private ? NULL : options->server);
    return served_server_status(server);
}

void served_server_close(struct served_server *server)
{
    if (server->hosted_or_null != NULL) {
        hosted_close(server->hosted_or_null);
    } else if (server->pool_or_null != NULL) {
        server_pool_close(&server->own);
    }
}

enum status served_server_status(const struct served_server *server)
{
    const struct server_pool *pool = server->pool_or_null;
    if (pool == NULL || !server_has_failed(pool)) {
        return STATUS_OK;
    }
    complain("%s", pool->problem);
    server_print_log(pool);
    return pool->is_users_problem ? STATUS_USAGE : STATUS_INTERNAL;
}
