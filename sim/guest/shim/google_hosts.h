/* The names that resolve to loopback under --tls, in the shim and in the namespace of `serve`. */
#ifndef SIM_GUEST_SHIM_GOOGLE_HOSTS_H
#define SIM_GUEST_SHIM_GOOGLE_HOSTS_H

#include <stdbool.h>
#include <string.h>
#include <strings.h>

#define GOOGLE_DOMAIN "googleapis.com"
#define GOOGLE_PORT   443

/* Each is followed by a space. */
#define GOOGLE_HOSTS                                                                               \
    "oauth2.googleapis.com www.googleapis.com bigquery.googleapis.com "                            \
    "bigquerystorage.googleapis.com storage.googleapis.com cloudtasks.googleapis.com "             \
    "bigtable.googleapis.com batch-bigtable.googleapis.com bigtableadmin.googleapis.com "          \
    "spanner.googleapis.com batch-spanner.googleapis.com pubsub.googleapis.com "                   \
    "firestore.googleapis.com batch-firestore.googleapis.com datastore.googleapis.com "

/* The shim resolves them if this variable is set. Under `serve`, GOOGLE_PORT is the server's. Under
 * `check`, the host sends each connection to its operator's port, and the shim refuses the rest. */
#define SHIM_TLS_VARIABLE       "SINKPROOF_TLS"
#define SHIM_TLS_ONE_PORT       "serve"
#define SHIM_TLS_OPERATOR_PORTS "check"

/* Further names of a worker, in the form of GOOGLE_HOSTS. */
#define SHIM_HOSTS_VARIABLE "SINKPROOF_HOSTS"

static inline bool hosts_contain(const char *hosts, const char *name, size_t size)
{
    for (const char *host = hosts; strchr(host, ' ') != NULL; host += strcspn(host, " ") + 1) {
        if (strcspn(host, " ") == size && strncasecmp(host, name, size) == 0) {
            return true;
        }
    }
    return false;
}

static inline bool google_hosts_contain(const char *name, size_t size)
{
    return hosts_contain(GOOGLE_HOSTS, name, size);
}

#endif
