/* The queue, table or topic that a journal entry changed, and whether --destination selects it. */
#ifndef SIM_SERVE_DESTINATIONS_H
#define SIM_SERVE_DESTINATIONS_H

#include "sim/serve/backend.h"

/* Its full name is PATH, or PATH/tables/TABLE where the path is a database. Both are borrowed from
 * the backend. */
struct served_destination {
    struct bytes path;
    struct bytes table;
};

/* The first few distinct destinations. Zeroed, it is empty. */
struct destinations {
    struct served_destination items[4];
    uint32_t count;
    bool has_more;
};

/* Whether a name is that of the entry's destination or of a parent of it. The empty name is neither. */
bool destinations_include(const struct backend *backend,
                          const char *name,
                          const struct journal_entry *entry);

/* Whether --destination or --routes includes it, or neither is given. Dead letters are left out. */
bool destinations_select(const struct backend *backend, const struct journal_entry *entry);

/* Whether they may have a destination in common. */
bool destinations_overlap(const struct destinations *a, const struct destinations *b);

void destinations_add(struct destinations *set,
                      const struct backend *backend,
                      const struct journal_entry *entry);

/* The full names, separated by commas. */
const char *destinations_text(const struct destinations *set, struct text_pool *pool);

#endif
