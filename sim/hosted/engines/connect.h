/* A Kafka Connect sink, named by its connector's file. The Java host reads that file. */
#ifndef SIM_HOSTED_ENGINES_CONNECT_H
#define SIM_HOSTED_ENGINES_CONNECT_H

#include "sim/process/child/engine.h"

extern const struct hosted_engine engine_connect;

bool connect_is_named(const struct options *options, const char *name_or_null);

/* Refuse the flags that do not go with the sink, and find Kafka's jars. Returns NULL, or what is wrong. */
const char *
connect_adjust(struct text_pool *pool, struct options *options, const char *name_or_null);

/* The flags for a command that repeats a run, each after a space. */
const char *connect_selection(struct text_pool *pool, const struct options *options);

#endif
