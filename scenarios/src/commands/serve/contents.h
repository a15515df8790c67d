/* The part of a verdict that looks at what the destination holds, beyond the oracles' counts of writes. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_CONTENTS_H
#define SCENARIOS_SRC_COMMANDS_SERVE_CONTENTS_H

#include "scenarios/src/commands/serve/holdings.h"
#include "scenarios/src/commands/serve/verdict.h"

/* Records that were stored and then destroyed. `is_complete` says that the client finished; otherwise
 * it might still have repaired its data. */
void contents_judge_loss(const struct effects *effects,
                         const struct holdings *holdings,
                         bool is_complete,
                         struct text_pool *pool,
                         struct served_verdict *verdict);

/* The versions of a changelog, order and field values. Returns why these checks fall short, or NULL. */
const char *contents_judge(const struct effects *effects,
                           const struct holdings *holdings,
                           bool is_complete,
                           struct text_pool *pool,
                           struct served_verdict *verdict);

#endif
