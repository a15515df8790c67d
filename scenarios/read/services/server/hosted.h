/* The services of a contract that are real servers. */
#ifndef SCENARIOS_READ_SERVICES_SERVER_HOSTED_H
#define SCENARIOS_READ_SERVICES_SERVER_HOSTED_H

#include "scenarios/read/contracts/type.h"

#define HOSTED_SERVER_KINDS "mysql, postgres_server, mongodb, opensearch, elasticsearch"
#define HOSTED_SERVER_NAMES HOSTED_SERVER_KINDS ", custom"

/* Give a type, whose terms are read, the service that a host's first line names, if it is a server. */
void hosted_server_read(struct text_pool *pool, json_t *hello, struct hosted_type *type);

/* The name of that service; NULL for a model. */
const char *hosted_server_name(const struct hosted_type *type);

/* The "server" of the host's first line, as JSON; NULL if it has none. */
const char *hosted_server_description(const struct hosted_type *type);

/* What is not tested on it, as lines. Empty for a model. */
const char *hosted_server_untested(const struct hosted_type *type);

#endif
