/* The one description of each kind of program that can be checked, and of the engine that runs it.
 *
 * Code asks the descriptor for an ability, a budget or a word, and does not test for a kind. For example,
 * a report leaves out the changes of a key if `fetches_input` is set, which holds for a worker and for a
 * whole job. A new kind of program is then one more row. `sinkproof list engines` prints the abilities. */
#ifndef SIM_CORE_ENGINE_DESCRIPTOR_H
#define SIM_CORE_ENGINE_DESCRIPTOR_H

#include "sim/core/engine/terms.h"

#include <stdint.h>

struct world;

enum engine_kind : uint8_t {
    ENGINE_C = 0,
    ENGINE_FLINK,
    ENGINE_CONNECT,
    ENGINE_PYTHON,
    ENGINE_WORKER,
    ENGINE_REAL_TIME_WORKER,
    ENGINE_FLINK_JOB,
    ENGINE_COUNT,
};

struct engine_descriptor {
    const char *name;
    enum terms_engine terms;
    /* It runs in a child process, so a run takes milliseconds and not microseconds. */
    bool is_hosted;
    /* It declares its destination and rows. Otherwise, runs without faults show them. */
    bool has_contract;
    bool has_checkpoints;
    bool has_committables;
    /* It chooses when to read and to release its input, so no interval of the engine paces it. */
    bool fetches_input;
    bool has_virtual_time;
    /* Its client library meets failed connections, failed tokens and lasting silence. */
    bool has_client_faults;
    bool lists_unrun_lines;
    bool finds_leaks;
    bool takes_upgrade_flags;
    bool has_debugger; /* `debug` can stop it */
    /* It keeps what it has read in state that checkpoints save, so a release does not say that a row is stored,
     * and a result may stand for several rows. */
    bool keeps_state;
    /* One process is its whole cluster. So it has no second instance, and meets the faults of a cluster. */
    bool runs_cluster;
    bool has_graph; /* which it reports before it reads anything */
    /* A long delay costs it a checkpoint in each interval, so only --survive measures a window, of downtime. */
    bool has_dear_windows;
    /* The budgets of a default check. They count work and not time, so they are the same on every machine. */
    uint32_t cells_default; /* of an engine that fetches its input */
    uint32_t seeds_default;
    /* The check ends after so many seeds without news (sim/check/seeds/saturation.h); 0: it runs all, in order. */
    uint32_t seeds_patience;
    uint32_t repeats_default; /* the runs that a new process makes again */
    uint32_t upgrade_seeds;   /* that restore the state of the base */
    uint32_t shrinking_seeds; /* that are tried on a smaller scenario */
};

extern const struct engine_descriptor engine_descriptors[ENGINE_COUNT];

/* A run cannot tell which clock drives a worker, so it gives each worker the row for virtual time.
 * scenarios/read/contracts/descriptor.h has the descriptor of a program before it runs. */
const struct engine_descriptor *engine_descriptor_of_run(const struct world *world);

#endif
