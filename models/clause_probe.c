#include "models/clause_probe.h"

#include <stdbool.h>
#include <string.h>

#if CHECK_SLOW_ON

/* File-scope state, because probes also sit in pure functions that have no world. Only tests
 * read it. */
static struct {
    const char *ids;
    uint64_t hits;
} watched;

static const char *next_id(const char *id)
{
    id += strcspn(id, " ");
    return id + strspn(id, " ");
}

static bool contains(const char *ids, const char *wanted)
{
    const size_t size = strcspn(wanted, " ");
    for (const char *id = ids; *id != '\0'; id = next_id(id)) {
        if (strcspn(id, " ") == size && memcmp(id, wanted, size) == 0) {
            return true;
        }
    }
    return false;
}

void clause_probe_hit(const char *ids_or_null)
{
    if (watched.ids == NULL || ids_or_null == NULL) {
        return;
    }
    uint32_t index = 0;
    for (const char *id = watched.ids; *id != '\0'; id = next_id(id), index++) {
        CHECK(index < CLAUSE_PROBE_MAX);
        watched.hits |= (uint64_t)contains(ids_or_null, id) << index;
    }
}

uint64_t clause_probe_watch(const char *ids_or_null)
{
    const uint64_t hits = watched.hits;
    watched.ids = ids_or_null;
    watched.hits = 0;
    return hits;
}

#endif
