#include "sim/check/checklist/sites.h"

#include <string.h>

/* A sink with more of either probably builds its statements from data, or writes at many lines. */
#define STATEMENTS_OF_CALL 8u
#define SITES_OF_STATEMENT 4u

const struct known_site *sites_find(const struct buffer *sites, struct call_site_key key)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(sites, struct known_site *); i++) {
        const struct known_site *site = *BUFFER_AT(sites, struct known_site *, i);
        if (site->label.key.code == key.code || site->label.key.statement == key.code) {
            return site;
        }
    }
    return NULL;
}

static enum site_standing standing_of(const struct buffer *sites, struct call_site_key key)
{
    uint32_t statements = 0;
    uint32_t of_statement = 0;
    for (uint32_t i = 0; i < BUFFER_COUNT(sites, struct known_site *); i++) {
        const struct known_site *site = *BUFFER_AT(sites, struct known_site *, i);
        statements += site->label.key.call == key.call && site->standing == SITE_FIRST ? 1 : 0;
        of_statement += site->label.key.statement == key.statement ? 1 : 0;
    }
    if (of_statement == 0) {
        return statements < STATEMENTS_OF_CALL ? SITE_FIRST : SITE_ONE_OF_MANY;
    }
    return of_statement < SITES_OF_STATEMENT ? SITE_FURTHER : SITE_ONE_OF_MANY;
}

const struct known_site *sites_add(struct buffer *sites,
                                   struct text_pool *texts,
                                   const struct site_label *label,
                                   bool is_under_load)
{
    const struct known_site *known = sites_find(sites, label->key);
    if (known != NULL) {
        return known;
    }
    struct known_site *added = text_memory(texts, 1, sizeof *added);
    *added = (struct known_site){*label, standing_of(sites, label->key), is_under_load};
    *BUFFER_ADD(sites, struct known_site *) = added;
    return added;
}

const char *
sites_call_name(struct text_pool *texts, bool is_of_worker, const struct failure_call *call)
{
    const char *role = is_of_worker                                   ? "worker"
                       : lane_kind_of(call->sender) == LANE_COMMITTER ? "committer"
                                                                      : "writer";
    static const char *const resources[] = {[RESOURCE_SECOND] = "second destination",
                                            [RESOURCE_FURTHER] = "further destinations",
                                            [RESOURCE_DEAD_LETTERS] = "dead letters",
                                            [RESOURCE_OTHER] = "not a destination"};
    const char *target = call->service != 0 ? call->destination : resources[call->resource];
    return target == NULL ? text_format(texts, "%s %s", role, call->name)
                          : text_format(texts, "%s %s (%s)", role, call->name, target);
}

bool sites_is_of_committer(const struct seen_site *site,
                           const struct seen_site *all,
                           uint32_t count)
{
    const bool has_lines = site->label.key.code != site->label.key.statement;
    bool is = false;
    for (const struct seen_site *other = all; has_lines && other < all + count; other++) {
        is |= lane_kind_of(other->call.sender) == LANE_COMMITTER &&
              other->call.service == site->call.service &&
              other->call.resource == site->call.resource &&
              strcmp(other->call.name, site->call.name) == 0 &&
              strcmp(other->label.text, site->label.text) == 0;
    }
    return is && lane_kind_of(site->call.sender) != LANE_COMMITTER;
}
