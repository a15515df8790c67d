/* A second process with the user's class, for code that helps to judge a sink and must not disturb
 * it. It answers each line with one line of JSON. */
#ifndef SIM_HOSTED_DESTINATIONS_COMPANION_H
#define SIM_HOSTED_DESTINATIONS_COMPANION_H

#include "scenarios/read/records/payload.h"
#include "sim/process/child/endpoint.h"
#include "sim/process/child/guest.h"

struct companion {
    struct guest child;
    struct endpoint *endpoint_or_null; /* to serve while it works; the owner's */
    /* private */
    struct launch launch;
    nanos hang_after;
    struct text_pool words;
};

/* `entry` is the Java class or Python module that replaces the host's. Nothing is started yet. */
void companion_init(struct companion *companion,
                    const struct launch *launch,
                    const char *entry,
                    nanos hang_after);
void companion_fini(struct companion *companion);

/* Start it, unless this process has. NULL, or why that failed. */
const char *companion_start(struct companion *companion);

/* Send a line, without its newline, and return the rows of the reply. Otherwise the result is
 * PAYLOAD_UNREADABLE, with a problem such as "failed (EXCEPTION)". */
struct payload
companion_ask(struct companion *companion, struct text_pool *pool, struct bytes line);

#endif
