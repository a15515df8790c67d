#ifndef SCENARIOS_READ_LOAD_MEMORY_TRIAL_KIND_H
#define SCENARIOS_READ_LOAD_MEMORY_TRIAL_KIND_H

/* The values of budgets.memory_trial. */
enum memory_trial_kind {
    MEMORY_TRIAL_NONE = 0,
    MEMORY_TRIAL_STEADY,
    MEMORY_TRIAL_OUTAGE,
    MEMORY_TRIAL_BACKLOG,      /* all rows come within one interval, and the sink sends nothing */
    MEMORY_TRIAL_DESTINATIONS, /* see scenarios/read/contracts/open_route.h */
};

#endif
