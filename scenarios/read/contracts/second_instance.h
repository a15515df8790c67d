/* A second instance of a Java sink in the same job, with a destination of its own. It is there in the
 * runs that set the sink's option SECOND_INSTANCE_OPTION, and gets about half of the keys.
 *
 * Even without `secondSink`, some runs have a second copy of an at-least-once Java or SQL sink, if
 * it is `KafkaSink`, or has no committer and writes to Pub/Sub, Cloud Tasks, Bigtable, BigQuery,
 * Spanner or Kafka. In a statement set, another sink with the same connector, format and guarantee
 * takes the copy's place. Sinks of different connectors, changelogs, files and lakes are checked
 * one at a time; the check of the whole job runs them together. */
#ifndef SCENARIOS_READ_CONTRACTS_SECOND_INSTANCE_H
#define SCENARIOS_READ_CONTRACTS_SECOND_INSTANCE_H

#include "scenarios/read/contracts/type.h"

#define SECOND_INSTANCE_OPTION "second_instance"

/* Add its destination from a host's first line, after the routes. Returns NULL, or what is wrong. */
const char *second_instance_read(struct text_pool *pool, json_t *hello, struct hosted_type *type);

/* Whether a run with these values of the sink's options has it. */
bool second_instance_is_on(const struct hosted_type *type, const struct sink_option_value *values);

/* Whether it then gets the rows with this key. */
bool second_instance_takes(struct bytes key);

/* The outcomes of host.instances, by which a job without a second destination gets a second instance. */
enum instances {
    INSTANCES_ONE = 0,
    INSTANCES_IDLE,
    INSTANCES_SHARING, /* both write to the contract's destination */
};

/* Those that a host's first line allows, as a mask without bit 0. */
uint32_t second_instance_choices(json_t *hello);

/* Whether the second gets a record under INSTANCES_SHARING. An ordering key stays with one instance. */
bool second_instance_shares(const struct source_log *log, const struct source_record *record);

#endif
