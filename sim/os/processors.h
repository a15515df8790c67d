/* How many processors this process can keep busy. */
#ifndef SIM_OS_PROCESSORS_H
#define SIM_OS_PROCESSORS_H

#include <stdint.h>

/* Count those that the affinity mask and a container's CPU quota allow; at least one. */
uint32_t processors_usable(void);

/* Find the tightest CPU quota of this process's control groups, rounded up to whole processors, or
 * UINT32_MAX if there is none. `root` is put before /proc and /sys. */
uint32_t processors_quota(const char *root);

#endif
