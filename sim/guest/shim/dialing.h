/* Connections that fail because the parent says so; see shim_dial in clock_protocol.h. */
#ifndef SIM_GUEST_SHIM_DIALING_H
#define SIM_GUEST_SHIM_DIALING_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

/* Call before connecting. False, with errno, if the connection has failed. After true, a non-blocking
 * socket may still get no answer. */
bool dialing_begin(int fd, const struct sockaddr *address, socklen_t size);

/* With the scheduler's lock held: when the kernel would give up the oldest unanswered connection, or
 * SHIM_NEVER; and give it up. */
int64_t dialing_next_deadline(void);
void dialing_give_up_next(void);

/* Forget those connections, in the child of a fork. */
void dialing_reset(void);

#endif
