/* The jars of --flink, --upgrade-flink and --kafka. Maven fetches them before any sink is started,
 * and nothing else in sinkproof uses the network. */
#ifndef SIM_HOSTED_ENGINES_FETCHED_JARS_H
#define SIM_HOSTED_ENGINES_FETCHED_JARS_H

#include "scenarios/read/options.h"
#include "sim/os/text.h"

struct fetched_jars {
    const char *versions; /* in words, for reports and saved failures */
    /* For a replay on any machine, in place of both class paths. Each flag follows a space. */
    const char *flags;
};

/* Complete the class paths, print the versions, and set options->fetched_or_null. Does nothing without
 * one of the flags. Returns NULL, or what is wrong. */
const char *
fetched_jars_add(struct text_pool *pool, struct options *options, const char *sink_or_null);

#endif
