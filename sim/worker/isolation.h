/* Decides, before the first run, what keeps a worker away from real services.
 *
 * --- Network and files ---
 *
 * Each instance has its own network and files, and the credentials and certificate authority of
 * `serve --tls`.
 *
 * With `--volume DIR`, each instance has its own volume, as in a StatefulSet. A kill loses no write
 * that has reached the kernel, so a missing `fsync` is not found. A folder directly below `/` must
 * exist before the check.
 *
 * --- Without namespaces ---
 *
 * Where a platform denies user namespaces, each attempt starts in a copy of the working directory,
 * at another path. The C function `popen` is refused. */
#ifndef SIM_WORKER_ISOLATION_H
#define SIM_WORKER_ISOLATION_H

#include "sim/os/text.h"

struct isolation_request {
    const char *hosts;      /* names of loopback, separated by spaces */
    const char *folder;     /* temporary */
    bool avoids_namespaces; /* the user has said so, or no program will run */
};

/* Move this process into namespaces. If they are denied, rely on the shim, but only where the machine has no
 * other network than loopback; port_map_is_used then says so. Returns NULL, or the refusal. */
const char *worker_isolate(struct text_pool *pool, struct isolation_request request);

#endif
