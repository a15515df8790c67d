/* What varies for a Kafka Connect sink, beyond the rules for every hosted sink. A split is a partition, a
 * subtask is a task, and engine.checkpoint.interval is the worker's offset.flush.interval.ms. */
#ifndef SIM_CHECK_GENERATOR_GROUP_RULES_H
#define SIM_CHECK_GENERATOR_GROUP_RULES_H

#include "sim/check/generator/ruleset.h"

/* False for a condition that only a Flink job has. */
bool group_rules_keep(const struct wiring_rule *rule);

/* `tasks_max` is 0 if the number of tasks has no limit. */
void group_rules_add(struct ruleset *rules, uint32_t tasks_max);

#endif
