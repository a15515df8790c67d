/* Recognises names that are hashes or random values, and too short to stay unique. */
#ifndef SIM_CHECK_KEYS_SHORT_NAMES_H
#define SIM_CHECK_KEYS_SHORT_NAMES_H

#include "sim/os/text.h"

#define SHORT_NAMES_COUNT 24u /* that are needed to tell */

/* Estimate the bits of names that were made for consecutive keys. Returns 0 if they have enough, or
 * contain something that counts, such as the key or a time. */
uint32_t short_names_bits(const struct bytes names[SHORT_NAMES_COUNT]);

/* The number of such names among which two are more likely equal than not, rounded up to one digit. */
uint64_t short_names_collide_within(uint32_t bits);

#endif
