/* What sinkproof shares with a database server into which it has preloaded server_clock.c. */
#ifndef SIM_GUEST_SERVER_CLOCK_SHARED_CLOCK_H
#define SIM_GUEST_SERVER_CLOCK_SHARED_CLOCK_H

#include <stdint.h>

#define SHARED_CLOCK_LIBRARY "libsinkproof_server_clock.so"
#define SHARED_CLOCK_FILE    "clock" /* in the directory in which the server starts */

struct shared_clock {
    _Atomic uint64_t wall_ns; /* since 1970 */
    _Atomic uint64_t random_state;
    _Atomic uint32_t is_attached; /* set by the server */
};

#endif
