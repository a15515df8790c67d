/* Connects the relay of a served run to a real server. */
#include "sim/serve/backend.h"

static const char *const *destinations_of(struct backend *backend)
{
    const struct served_settings *settings = backend->settings;
    const struct field_names routes = settings->declared.routes;
    const char **names = text_memory(&backend->texts, routes.count + (size_t)3, sizeof(*names));
    size_t count = 0;
    for (size_t i = 0; i < routes.count + (size_t)2; i++) {
        const char *name = i < routes.count    ? routes.items[i].stored_name
                           : i == routes.count ? settings->destination_or_null
                                               : settings->declared.dead_letters;
        bool is_new = name != NULL && name[0] != '\0';
        for (size_t k = 0; is_new && k < count; k++) {
            is_new = strcmp(names[k], name) != 0;
        }
        if (is_new) {
            names[count++] = name;
        }
    }
    return names;
}

/* A table rejects a row by a constraint on its key, so that must be one column. */
static struct port_texts rejected_keys(struct backend *backend)
{
    const struct records *records = &backend->records;
    struct bytes *keys = records_keys(records, &backend->texts);
    uint32_t count = 0;
    for (record_id id = 1; records->key.count == 1 && id <= records->ids.count; id++) {
        if (records_at(records, id)->mark == ROW_REJECTED) {
            keys[count++] = keys[id];
        }
    }
    return (struct port_texts){keys, count};
}

void relayed_begin(struct backend *backend, struct server_pool *server_or_null)
{
    if (server_or_null == NULL) {
        return;
    }
    const struct field_names key = backend->settings->key;
    backend->relay = (struct relay){.server = server_or_null,
                                    .destinations = destinations_of(backend),
                                    .key_column = key.count == 0 ? NULL : key.items[0].stored_name,
                                    .rejected_keys = rejected_keys(backend),
                                    .is_changelog = true,
                                    .is_for_serve = true};
    backend->active_service = SERVED_INDEX_server;
    relay_begin(&backend->relay, &backend->world);
    backend_note(backend,
                 text_format(&backend->scratch,
                             "the server was %s; a write that leaves a row as it was is not seen",
                             server_or_null->version));
}

void relayed_see_input(struct backend *backend, const struct input *input)
{
    const struct world *world = &backend->world;
    if (backend->relay.server == NULL) {
        return;
    }
    if (input->kind == INPUT_END) {
        backend->active_service = SERVED_INDEX_server;
        relay_conclude(&backend->relay);
    }
    backend->records.has_rejected |= world->outputs_seen.rejections > 0;
    /* A server's responses differ between runs, so a replay is compared by what it stores. */
    backend->response_digest =
        digest_fold(digest_fold(backend->response_digest, world->kind_counts[WORLD_CREATED]),
                    world->kind_counts[WORLD_REMOVED]);
}

bool relayed_has_failed(const struct backend *backend)
{
    return backend->relay.server != NULL && server_has_failed(backend->relay.server);
}
