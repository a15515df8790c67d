/* Reads the responses of an HTTP Archive (http://www.softwareishard.com/blog/har-12-spec/), as browsers and
 * proxies save it. Of a request, only its method and URL are used, and no credential is left (redaction.h).
 *
 * A check gives each message a new id, so a look-up by id has another URL than the captured one. Each response
 * is therefore also offered for its URL with a place for a marker (markers.h) in any one part. For example,
 * GET /orders/17 with {"id": 17} also stands for GET /orders/{n} with {"id": {n}}. */
#ifndef SCENARIOS_READ_WORKERS_CAPTURES_HAR_H
#define SCENARIOS_READ_WORKERS_CAPTURES_HAR_H

#include "scenarios/read/workers/descriptions/document.h"

struct har_response {
    const struct document_node *node; /* its entry */
    const char *method;
    const char *url; /* with a star in place of each credential */
    int32_t status;
    const char *headers; /* each as "Name: value\n" */
    struct bytes body;
    const struct har_response *next;
};

struct har {
    const struct har_response
        *first;          /* those with a query come first, as the others match any query */
    const char *summary; /* what was read, left out and replaced */
};

bool har_is_root(const struct document_node *root_or_null);

/* A problem becomes the document's. */
struct har har_read(struct document *file, const struct document_node *root);

#endif
