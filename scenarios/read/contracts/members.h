/* What differs in the scenario of a sink whose operators are the tasks of a Kafka Connect connector. */
#ifndef SCENARIOS_READ_CONTRACTS_MEMBERS_H
#define SCENARIOS_READ_CONTRACTS_MEMBERS_H

#include "sinks/sink.h"

#include <jansson.h>

struct build;

bool members_are_tasks_of(const struct sink_type *sink);

/* `is_usual`: the oracle would judge a Flink sink with the same guarantee. */
bool members_are_judged_by(const char *oracle, bool is_usual);

enum err members_refuse_unsupported(const struct build *build);

struct hosted_type;
struct text_pool;

/* Read where the rows of each topic go. Returns NULL, or what is wrong. */
const char *members_read_topics(struct text_pool *pool, json_t *hello, struct hosted_type *type);

#endif
