/* What the tape chooses about the process of a hosted sink. */
#ifndef SCENARIOS_READ_CONTRACTS_SITES_H
#define SCENARIOS_READ_CONTRACTS_SITES_H

#include "sim/core/tape/choice.h"

enum hosted_site {
    HOSTED_SITE_PROCESS = 0,
    HOSTED_SITE_THREADS, /* its outcomes are those of enum shim_order */
    HOSTED_SITE_CHANNEL,
    HOSTED_SITE_EVENT,
    HOSTED_SITE_INSTANCES,
    HOSTED_SITE_FINISH,
    HOSTED_SITE_FINISHED,
    HOSTED_SITE_LOCAL,
    HOSTED_SITE_CLOCK,
    HOSTED_SITE_PUSH_ORDER,
    HOSTED_SITE_PUSH_COPIES,
    HOSTED_SITE_REGISTRY,
    HOSTED_SITE_LOOK_UP,
    HOSTED_SITE_COUNT,
};

extern const struct choice_site hosted_sites[HOSTED_SITE_COUNT];

/* A sentence for each outcome of each site. */
extern const char *const *const hosted_site_words[HOSTED_SITE_COUNT];

#endif
