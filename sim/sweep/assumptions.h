/* What a finding rests on: the open or conflicting clauses under whose other reading its run passes. */
#ifndef SIM_SWEEP_ASSUMPTIONS_H
#define SIM_SWEEP_ASSUMPTIONS_H

#include "reports/records.h"
#include "sim/run/reproducer.h"

#define ASSUMPTIONS_MAX 32u

/* A plain value, whose pointers are to static data. */
struct assumptions {
    /* Of the failing run. */
    struct causes causes;
    uint32_t reading_count;
    struct world_reading readings[TRANSCRIPT_READINGS];
    /* The result. */
    uint32_t count;
    struct assumption {
        const struct clause *clause;
        char text[512];
    } items[ASSUMPTIONS_MAX];
};

/* Fill a zeroed value from the failing run, which the reproducer holds with its transcript. */
void assumptions_note(struct assumptions *assumptions, struct reproducer *reproducer);

/* Run the tape of the reproducer's scenario under each other reading. */
void assumptions_test(struct assumptions *assumptions,
                      struct reproducer *reproducer,
                      const char *cause);

void assumptions_report(const struct assumptions *assumptions,
                        struct text_pool *texts,
                        struct report_violation *violation);

#endif
