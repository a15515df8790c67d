/* What became of the ids in stored accept files and baselines. Their readers look each id up here once, and
 * nothing else knows what an earlier release called a finding.
 *
 * If a later release splits an id, your accepted line still covers the findings that were split
 * off. If a finding moves to an id that other bugs have too, the report offers the line to write
 * instead. In a baseline, a finding whose id has changed is `new`. */
#ifndef SIM_SWEEP_RENAMED_IDS_H
#define SIM_SWEEP_RENAMED_IDS_H

#include "reports/story/cause/cause.h"
#include "sim/os/text.h"

/* Findings that a stored id may have stood for. */
struct successor {
    const char *pattern;        /* of their ids, for fnmatch */
    const char *triggers;       /* of an heir; empty: any */
    const char *former_trigger; /* that they had; empty: the same as now */
    bool is_heir;               /* the stored line accepted them all, so it still does */
};

/* Zeroed, it is empty. */
struct successors {
    const struct successor *items;
    size_t count;
};

struct successors successors_of(struct text_pool *texts, struct cause_key stored);

/* The heir that a finding is, if any. */
const struct successor *successors_heir_or_null(struct successors successors,
                                                struct cause_key finding);

/* Whether the stored id may be the former name of another one. Only the user can tell whether it is. */
bool successors_include(struct successors successors, const char *id);

#endif
