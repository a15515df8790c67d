/* Judges the order of the messages of a key, and the version that is left. */
#ifndef SIM_JUDGE_LEARNED_KEY_RULES_H
#define SIM_JUDGE_LEARNED_KEY_RULES_H

#include "sim/judge/learned/violations.h"

void key_rules_judge_order(struct violations to);
void key_rules_judge_latest(struct violations to);

#endif
