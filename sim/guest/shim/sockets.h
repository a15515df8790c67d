/* Socket calls that wait in the scheduler. */
#ifndef SIM_GUEST_SHIM_SOCKETS_H
#define SIM_GUEST_SHIM_SOCKETS_H

#include <stdbool.h>

/* Which descriptors are sockets is only a hint that saves system calls: the C library closes some
 * unseen, so whoever gets ENOTSOCK forgets the hint and carries on. */
void sockets_note(int fd);
void sockets_forget(int fd);
bool sockets_is_noted(int fd);

#endif
