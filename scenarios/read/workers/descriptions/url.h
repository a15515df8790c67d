/* The parts of an HTTP URL that a user gives, and the form of a header. */
#ifndef SCENARIOS_READ_WORKERS_DESCRIPTIONS_URL_H
#define SCENARIOS_READ_WORKERS_DESCRIPTIONS_URL_H

#include "sim/os/text.h"

struct url {
    const char *whole;     /* as it was given */
    const char *authority; /* the host, with its port if it has one; empty for a bare path */
    const char *host;
    const char *target; /* the path and the query; at least "/" */
    uint16_t port;
    bool is_https;
};

/* False unless the text is a URL of http or https, or a path that starts with a slash. */
bool url_parse(struct text_pool *texts, const char *text, struct url *url);

bool url_is_host(const char *name);

/* Whether HTTP can carry a header with this name and value. */
bool url_is_header(struct bytes name, struct bytes value);

#endif
