/* The descriptor (sim/core/engine/descriptor.h) of a program before it runs, and the words for its source. */
#ifndef SCENARIOS_READ_CONTRACTS_DESCRIPTOR_H
#define SCENARIOS_READ_CONTRACTS_DESCRIPTOR_H

#include "sim/core/engine/descriptor.h"
#include "sim/core/engine/feed.h"
#include "sinks/sink.h"

#include <stdio.h>

/* Nouns have no article. */
struct engine_words {
    const char *release;    /* the event after which the source does not send an item again */
    const char *to_release; /* the same as a verb, with its object */
    const char *released;   /* completes "the ITEM was ..." */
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
