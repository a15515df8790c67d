/* What a finding rests on: the open or conflicting clauses under whose other reading its run passes.
 *
 * `sinkproof list clauses` marks the rules that a service's documentation leaves open or
 * contradicts. If a finding's run used such a rule, `check` replays it under the rule's other
 * readings. If the finding then disappears, and no new one takes its place, the report says so:
 *
 *         it needs: one reading of what a flush at or below the cursor is answered, which the sources leave open (BQW-31);
 *           this run fails with model.reflush=ok_at_cursor, and passes with ok_requested
 *
 * The check still fails, because a sink that handles every reading is safe whatever the service
 * does. If you have measured the response, select it, as in `--set model.reflush=ok_at_cursor`.
 *
 * Only the run in the report is replayed, so other runs of the same finding may need another
 * reading, or none. Readings that no source suggests are tried only under `--profile adversary`. */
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
