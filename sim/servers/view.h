/* The rows that were last read from one destination, by the user's reader or from a real server. Each
 * is a resource below that destination, so the oracles judge it like a row of a table. */
#ifndef SIM_SERVERS_VIEW_H
#define SIM_SERVERS_VIEW_H

#include "sim/core/model.h"
#include "sim/os/buffer.h"
#include "sinks/base/map.h"

/* Zeroed but for its first members, it is empty. It must not move once it has rows. */
struct view {
    const char *destination;
    bool is_changelog; /* a row that goes was updated or deleted, not lost */
    /* The fields that are not compared stay out of the journal: a server fills them in real time. */
    bool hides_other_fields;
    /* There a record is only a key, so another text for it is a write, and a row is below a slash. */
    bool is_for_serve;
    /* private */
    struct allocator allocator;
    struct map indexes;  /* of texts, by their digests */
    struct buffer texts; /* every text that was ever read */
    struct map copies;   /* how often each row is there */
};

void view_fini(struct view *view);

/* Journal the rows that have gone and come. Their order does not matter. True if there were any. */
bool view_update(struct view *view,
                 const struct model_env *env,
                 const struct model_request *cause_or_null,
                 struct port_texts rows);

/* The same, if these rows have come and none has gone. */
bool view_add(struct view *view,
              const struct model_env *env,
              const struct model_request *cause_or_null,
              struct port_texts rows);

#endif
