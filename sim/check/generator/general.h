/* The rules that apply to every sink, before and after those of its service. */
#ifndef SIM_CHECK_GENERATOR_GENERAL_H
#define SIM_CHECK_GENERATOR_GENERAL_H

#include "scenarios/read/services/rules.h"

extern const struct wiring_rule general_rules_first[];
extern const struct wiring_rule general_rules_last[];

#endif
