/* Whether each record of a served run ended where the declarations say. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_OUTCOMES_H
#define SCENARIOS_SRC_COMMANDS_SERVE_OUTCOMES_H

#include "scenarios/src/commands/serve/effects.h"

struct wrong_outcome {
    record_id record; /* 0: there is none */
    const char *text; /* what happened to it, to follow its name */
};

struct outcomes {
    struct wrong_outcome misrouted;
    struct wrong_outcome unwanted; /* a bad or skipped row that was stored */
    struct wrong_outcome letter;   /* of a valid record */
    struct wrong_outcome dropped;  /* against the failure policy, if the client has finished */
    uint32_t unnamed_letters;
};

struct outcomes outcomes_judge(const struct effects *effects, struct text_pool *pool);

/* An expected record for which neither --routes nor --destination names a place, or 0. */
record_id outcomes_find_unrouted(const struct backend *backend);

#endif
