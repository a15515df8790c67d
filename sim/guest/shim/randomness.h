/* The kernel's sources of random bytes, replaced by one seeded stream. */
#ifndef SIM_GUEST_SHIM_RANDOMNESS_H
#define SIM_GUEST_SHIM_RANDOMNESS_H

#include <stdbool.h>
#include <stdint.h>

void randomness_seed(uint64_t seed);

/* Say whether a descriptor is open on /dev/random or /dev/urandom. */
bool randomness_is_device(int fd);

#endif
