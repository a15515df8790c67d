/* Hides the Unix sockets of the machine, also from programs that the shim cannot guard. A network namespace
 * does not cover them, and a read-only mount does not stop `connect`. But an overlay shows a socket as a new
 * file, to which nothing is bound. */
#ifndef SIM_WORKER_PRIVATE_FILES_SOCKETS_H
#define SIM_WORKER_PRIVATE_FILES_SOCKETS_H

#include "sim/os/text.h"

struct socket_hiding {
    const char *shared;       /* a folder that stays as it is */
    const char *empty;        /* an empty folder */
    const char *const *views; /* folders that will get an overlay if they can have one; NULL last */
};

/* In the caller's mount namespace, before the views are made. Returns NULL, or the path at which it has
 * failed, with errno set. */
const char *sockets_hide(struct text_pool *texts, struct socket_hiding hiding);

#endif
