/* Waiting for descriptors. */
#ifndef SIM_GUEST_SHIM_POLLING_H
#define SIM_GUEST_SHIM_POLLING_H

#include <stdbool.h>
#include <stdint.h>

/* Wait until a descriptor may be ready for `events`. False means that the deadline has passed. */
bool polling_await(int fd, short events, int64_t deadline);

bool polling_is_ready(int fd, short events);

/* Say whether calls on a descriptor wait until it is ready. Preserves errno. */
bool polling_is_blocking(int fd);

#endif
