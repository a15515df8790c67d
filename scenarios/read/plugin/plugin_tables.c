#include "scenarios/read/plugin/plugin_tables.h"

#include "sinks/base/check.h"

#include <string.h>

/* Messages of one service, far above what any has. */
#define PAIRS_MAX 512u

struct pair {
    const struct port_message *plugin;
    const struct port_message *host;
};

/* Messages are compared in a list that grows by those they hold, so that tables that go in circles
 * need no recursion. */
struct comparison {
    struct pair pairs[PAIRS_MAX];
    uint32_t pair_count;
};

/* False if only one side has a message. */
static bool add(struct comparison *comparison,
                const struct port_message *plugin_or_null,
                const struct port_message *host_or_null)
{
    if (plugin_or_null == NULL || host_or_null == NULL) {
        return plugin_or_null == host_or_null;
    }
    for (uint32_t i = 0; i < comparison->pair_count; i++) {
        if (comparison->pairs[i].plugin == plugin_or_null &&
            comparison->pairs[i].host == host_or_null) {
            return true;
        }
    }
    CHECK(comparison->pair_count < PAIRS_MAX);
    comparison->pairs[comparison->pair_count++] = (struct pair){plugin_or_null, host_or_null};
    return true;
}

static bool is_same_message(struct comparison *comparison, struct pair pair)
{
    bool is_same =
        pair.plugin->size == pair.host->size && pair.plugin->field_count == pair.host->field_count;
    for (uint32_t i = 0; is_same && i < pair.host->field_count; i++) {
        const struct port_field *plugin = &pair.plugin->fields[i];
        const struct port_field *host = &pair.host->fields[i];
        is_same = plugin->number == host->number && plugin->type == host->type &&
                  plugin->flags == host->flags && plugin->offset == host->offset &&
                  add(comparison, plugin->message, host->message);
    }
    return is_same;
}

static bool is_same_method(struct comparison *comparison,
                           const struct port_method *plugin,
                           const struct port_method *host)
{
    return strcmp(plugin->name, host->name) == 0 && plugin->id == host->id &&
           plugin->kind == host->kind && add(comparison, plugin->request, host->request) &&
           add(comparison, plugin->response, host->response);
}

const char *plugin_tables_difference(const struct port_service *plugin,
                                     const struct port_service *host)
{
    struct comparison comparison = {0};
    if (plugin->method_count != host->method_count) {
        return host->name;
    }
    for (uint32_t i = 0; i < host->method_count; i++) {
        if (!is_same_method(&comparison, plugin->methods[i], host->methods[i])) {
            return host->methods[i]->name;
        }
    }
    for (uint32_t i = 0; i < comparison.pair_count; i++) {
        if (!is_same_message(&comparison, comparison.pairs[i])) {
            return comparison.pairs[i].host->name;
        }
    }
    return NULL;
}
