/* Whether the threads or descriptors of a hosted sink keep growing in number.
 *
 * A pool grows too, but only until it is full. So they are counted at intervals, and judged by
 * their trend. Before each count the host collects garbage, and
 * says how many threads are idle members of a pool.
 *
 * In long runs, sinkproof counts the threads, connections and open files. `no-leak` fails if a
 * count keeps reaching new highs over 256 checkpoints or 40 restarts, or rises by more than 200 in
 * 15 restarts. A resource that only your finalizer closes counts as leaked. A pool that is not one
 * of the JDK's executors must be full after 256 checkpoints or 150 writers. A check also looks for
 * collections that grow without a bound. */
#ifndef SIM_HOSTED_OBSERVERS_LEAKS_H
#define SIM_HOSTED_OBSERVERS_LEAKS_H

#include "sim/hosted/observers/leak_trend.h"
#include "sinks/base/bytes.h"

#include <stdbool.h>
#include <stdint.h>

#define LEAKS_CHECKPOINT_INTERVAL 32 /* without a fault */
#define LEAKS_FAILOVER_INTERVAL   5

struct hosted;

/* Of one run. */
struct leaks {
    bool is_found; /* read: the run ends, since each further leaked client makes it slower */
    uint32_t disturbances;
    uint32_t counted_at; /* in checkpoints or restarts */
    struct leak_trend threads;
    struct leak_trend descriptors;
};

/* Before a command: ask the host for a census if one is due. */
void leaks_prepare(struct hosted *hosted);

/* The host has replied. It may name the threads whose number keeps growing. */
void leaks_count(struct hosted *hosted, int64_t spare_threads, struct bytes growing);

#endif
