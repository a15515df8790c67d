/* Names the destinations of a served run. */
#include "sim/serve/destinations.h"

#include "sim/os/words.h"

/* A change that a model makes by itself has no request. */
static struct served_destination destination_of(const struct backend *backend,
                                                const struct journal_entry *entry)
{
    if (backend->settings->destination_or_null != NULL &&
        served_settings_has_scheme_of(backend->settings, entry->service)) {
        /* Its model journals no other objects. */
        return (struct served_destination){
            .path = bytes_of_text(backend->settings->destination_or_null)};
    }
    const struct served_service *service = served_services[entry->service];
    const struct served_request *request = backend_request(backend, entry->request);
    const struct bytes resource = entry->resource == 0
                                      ? bytes_of_text("")
                                      : world_resource_name(&backend->world, entry->resource);
    if (service->table_of != NULL && request->method != NULL) {
        return (struct served_destination){bytes_of_text(request->destination),
                                           service->table_of(resource)};
    }
    return (struct served_destination){.path = service_destination(service, resource)};
}

bool destinations_include(const struct backend *backend,
                          const char *name,
                          const struct journal_entry *entry)
{
    if (name[0] == '\0') {
        return false;
    }
    const struct served_destination found = destination_of(backend, entry);
    const struct bytes parts[] = {
        found.path, bytes_of_text(found.table.size == 0 ? "" : "tables"), found.table};
    struct bytes wanted = bytes_of_text(name);
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++) {
        for (struct bytes rest = parts[i]; rest.size > 0 && wanted.size > 0;) {
            if (!bytes_equal(words_split(&rest, '/'), words_split(&wanted, '/'))) {
                return false;
            }
        }
    }
    return wanted.size == 0;
}

bool destinations_select(const struct backend *backend, const struct journal_entry *entry)
{
    const struct served_declarations *declared = &backend->settings->declared;
    const char *name = backend->settings->destination_or_null;
    bool is_selected = name == NULL || name[0] == '\0' ? declared->routes.count == 0
                                                       : destinations_include(backend, name, entry);
    for (size_t i = 0; !is_selected && i < declared->routes.count; i++) {
        is_selected = destinations_include(backend, declared->routes.items[i].stored_name, entry);
    }
    return is_selected && !destinations_include(backend, declared->dead_letters, entry);
}

static bool contains(const struct destinations *set, struct served_destination wanted)
{
    for (uint32_t i = 0; i < set->count; i++) {
        if (bytes_equal(set->items[i].path, wanted.path) &&
            bytes_equal(set->items[i].table, wanted.table)) {
            return true;
        }
    }
    return false;
}

bool destinations_overlap(const struct destinations *a, const struct destinations *b)
{
    bool overlaps = a->has_more || b->has_more;
    for (uint32_t i = 0; i < a->count; i++) {
        overlaps |= contains(b, a->items[i]);
    }
    return overlaps;
}

void destinations_add(struct destinations *set,
                      const struct backend *backend,
                      const struct journal_entry *entry)
{
    const struct served_destination found = destination_of(backend, entry);
    if (contains(set, found)) {
        return;
    }
    if (set->count < ARRAY_COUNT(set->items)) {
        set->items[set->count++] = found;
    } else {
        set->has_more = true;
    }
}

const char *destinations_text(const struct destinations *set, struct text_pool *pool)
{
    const char *text = "";
    for (uint32_t i = 0; i < set->count; i++) {
        const struct served_destination *item = &set->items[i];
        text = text_format(pool,
                           "%s%s%s%s%s",
                           text,
                           i == 0 ? "" : ", ",
                           words_printable(pool, item->path),
                           item->table.size == 0 ? "" : "/tables/",
                           words_printable(pool, item->table));
    }
    return set->has_more ? text_format(pool, "%s and others", text) : text;
}
