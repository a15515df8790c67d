/* The keys of a worker's samples.
 *
 * Messages that share a key are published in the order of their numbers, to one partition or with
 * one ordering key.
 *
 * If all samples have the same key, and it has a digit and also appears in their data, sinkproof
 * adds keys that are nearly the same: for `a1`, these are `a2` and `a11`. Give samples with two or
 * more keys to feed only yours.
 *
 * If several fields identify a message together, some runs have pairs of messages that differ in
 * only one of them. That finds a name or row key which leaves a field out. These fields are those
 * of `--key`. Without that flag, they are the top-level fields that have `{n}` and are named like
 * ids, unless one is simply called `id`. If one field is unique by itself, name it alone with
 * `--key`. */
#ifndef SIM_WORKER_LEARNING_KEYS_H
#define SIM_WORKER_LEARNING_KEYS_H

#include "sim/worker/learning/state.h"

/* If the samples share a single key, and their data has it too, add samples with keys that are nearly the
 * same: a2 and a11 for a1. */
void sample_keys_multiply(struct learning *learning);

/* Find the fields that identify a message together, once the samples have their places. */
void sample_keys_find_fields(const struct learning *learning);

#endif
