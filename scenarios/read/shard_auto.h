/* --shard auto: the shard of this task in a Slurm job array or a Kubernetes indexed Job. */
#ifndef SCENARIOS_READ_SHARD_AUTO_H
#define SCENARIOS_READ_SHARD_AUTO_H

#include "sim/os/seeds.h"

/* Resolve "auto" or "auto/N" from the environment. Returns NULL, or why there is no shard.
 * Kubernetes gives a pod its index but not the number of completions, so it needs "auto/N". */
const char *shard_auto(const char *text, struct shard *shard);

#endif
