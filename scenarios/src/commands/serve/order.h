/* --order-by: records with the same value of a field must be stored in the order in which they are
 * expected. The first write of each counts, so a replay from a checkpoint is in order. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_ORDER_H
#define SCENARIOS_SRC_COMMANDS_SERVE_ORDER_H

#include "scenarios/src/commands/serve/effects.h"

struct disorder {
    bool has_field;      /* some expected record has it */
    record_id late;      /* 0: all is in order */
    record_id overtaker; /* expected after it, but stored before it */
};

struct disorder order_judge(const struct effects *effects, const char *field);

#endif
