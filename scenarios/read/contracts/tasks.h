/* What differs for operators that run on Flink's own tasks. */
#ifndef SCENARIOS_READ_CONTRACTS_TASKS_H
#define SCENARIOS_READ_CONTRACTS_TASKS_H

#include "scenarios/read/load/scenario_build.h"
#include "scenarios/read/services/rules.h"

/* For `check`. They come after the general rules and those of the service. */
extern const struct wiring_rule tasks_rules[];

/* A condition that the host asks for. */
extern const struct wiring_rule tasks_streaming_rule;

/* Refuse, by its field, what the host of such tasks cannot run. ERR_OK or ERR_INVALID. */
MUST_USE enum err tasks_refuse_unsupported(const struct build *build);

#endif
