/* Hazards are known bugs of the client libraries that sinks and workers use. A run is matched by what its
 * journal and log show, and remedies.def has their remedies.
 *
 * For example, a stalled consumer that only asks for metadata over a slow link has met
 * HAZARD_ENDLESS_COMMIT. */
#ifndef REPORTS_STORY_CAUSE_HAZARD_H
#define REPORTS_STORY_CAUSE_HAZARD_H

enum hazard {
    HAZARD_NONE = 0,
    HAZARD_ENDLESS_COMMIT,
    HAZARD_STALE_COORDINATOR,
    HAZARD_IGNORED_OFFSET,
    HAZARD_STUCK_TRANSACTION_FLAG,
    HAZARD_UNTIMED_LOOKUP,
    HAZARD_RETRY_AFTER_CLOSE,
    HAZARD_COUNT,
};

struct hazard_type {
    const char *ending; /* of a finding's id */
    const char *what;
};

extern const struct hazard_type hazard_types[HAZARD_COUNT];

#endif
