/* What each engine supports, and the words with which reports speak of it. Code asks for an ability or a
 * word, never for the engine's name. `sinkproof list engines` prints the abilities. */
#ifndef SCENARIOS_READ_CONTRACTS_DESCRIPTOR_H
#define SCENARIOS_READ_CONTRACTS_DESCRIPTOR_H

#include "sim/core/engine/feed.h"
#include "sinks/sink.h"

#include <stdio.h>

/* Nouns have no article. */
struct engine_words {
    const char *release;    /* the event after which the source does not send an item again */
    const char *to_release; /* the same as a verb, with its object */
    const char *released;   /* completes "the ITEM was ..." */
};

struct engine_descriptor {
    const char *name;
    /* It declares its destination and rows. Otherwise, runs without faults show them. */
    bool has_contract;
    bool has_checkpoints;
    /* It chooses when to read and to release its input, so no interval of the engine paces it. */
    bool fetches_input;
    bool has_virtual_time;
    /* Its client library meets failed connections, failed tokens and lasting silence. */
    bool has_client_faults;
    bool lists_unrun_lines;
    bool finds_leaks;
    bool takes_upgrade_flags;
    bool takes_debug_port;
    /* It keeps what it has read in state that checkpoints save, so a release does not say that a row is stored,
     * and a result may stand for several rows. */
    bool keeps_state;
    /* One process is its whole cluster. So it has no second instance, and meets the faults of a cluster. */
    bool runs_cluster;
    bool has_graph; /* which it reports before it reads anything */
    /* A long delay costs it a checkpoint in each interval, so only --survive measures a window, of downtime. */
    bool has_dear_windows;
    uint32_t cells_default; /* of an engine that fetches its input */
    uint32_t seeds_default;
};

struct worker_terms;

/* Of any sink, also one in C. */
const struct engine_descriptor *engine_descriptor_of(const struct sink_type *sink);

/* Also while the trial runs are still completing the terms. */
const struct engine_descriptor *engine_descriptor_of_worker(const struct worker_terms *terms);

/* A worker's words are those of its source. */
const struct engine_words *engine_words_of_source(enum feed_kind source);

/* Print a table in Markdown, with a column for each engine. */
void engine_descriptors_print(FILE *file);

#endif
