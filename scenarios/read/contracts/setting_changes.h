/* Changes of a connector's settings that its host proposes, in case a check fails. */
#ifndef SCENARIOS_READ_CONTRACTS_SETTING_CHANGES_H
#define SCENARIOS_READ_CONTRACTS_SETTING_CHANGES_H

#include "scenarios/read/contracts/type.h"

struct setting_change {
    const char *text;     /* in the terms of the user's file */
    const char *option;   /* for --endpoint-option */
    const char *findings; /* patterns of the ids that it may remove, separated by spaces */
};

/* Read them from a host's first line. Always returns NULL. */
const char *setting_changes_read(struct text_pool *pool, json_t *hello, struct hosted_type *type);

#endif
