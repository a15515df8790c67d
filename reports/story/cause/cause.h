/* The causes of a run's violations. An oracle says that a promise was broken; a cause says why.
 *
 * An id is HARM/CALL/STEP, such as "loss/flush/not-flushed", or for a failed job the sink's innermost
 * method and the exception's type. It holds no seed, record number, time, line or message text, so it
 * is the same in another run, after shrinking and after a rebuild. Users commit ids, so a change
 * of one needs a row in the table of renamed_ids.c. */
#ifndef REPORTS_STORY_CAUSE_CAUSE_H
#define REPORTS_STORY_CAUSE_CAUSE_H

#include "reports/story/cause/hazard.h"
#include "reports/story/facts/triggers.h"
#include "reports/story/journal/transcript.h"
#include "sim/core/result.h"

#define CAUSE_ID_SIZE    96 /* of [A-Za-z0-9._/-] */
#define CAUSE_TITLE_SIZE 192
#define CAUSES_MAX       32 /* of one run */

/* The steps that may have lost the rows follow it, each after a slash. */
#define CAUSE_UNDETERMINED "loss/undetermined"

/* The worst comes first. */
enum severity {
    SEVERITY_NONE = 0,
    SEVERITY_LOSS,
    SEVERITY_CORRUPTION,
    SEVERITY_DUPLICATES,
    SEVERITY_ORDER,
    SEVERITY_STALL,
    SEVERITY_LEAK,
    SEVERITY_OTHER,
};

/* "loss", "corruption", "duplicates", "order", "stall", "leak", "other". */
const char *severity_name(enum severity severity);

/* A plain value, which may be copied between processes. */
struct cause {
    char id[CAUSE_ID_SIZE];
    struct triggers triggers; /* a run has a cause for each set of these */
    uint64_t
        trigger_digest; /* the same for all kinds of restart, so that shrinking may simplify one */
    char title[CAUSE_TITLE_SIZE]; /* one line, equally true of every run with this id */
    enum severity severity;
    enum hazard hazard;
    uint64_t oracles;                /* bit per index into oracle_types: all that it broke */
    struct result_finding violation; /* the first with this cause: give it to diagnose */
};

struct causes {
    nanos delay; /* of a run that measures a window; the caller of causes_find sets it */
    uint32_t count;
    struct cause list[CAUSES_MAX]; /* by severity, then in the order of the journal */
};

/* Find the distinct causes of a run; there is at least one if it has a violation. The run must have
 * kept its whole journal and its transcript, which also holds the violations after each oracle's
 * first. Takes nothing from run->texts. */
void causes_find(const struct traced_run *run, const struct result *result, struct causes *causes);

/* What a user accepts. Without triggers, it stands for all. */
struct cause_key {
    const char *id;
    const char *triggers;
};

/* Whether a known finding stands for another, with all of its triggers:
 * - A bug that needs no restore also shows after one, so "a/b/c" covers "a/b/c/after-restore".
 *   It also covers the same id with the ending of a library's hazard, but does not include that.
 * - The ids of ignored errors in one call differ only by the error, so their triggers decide. Likewise,
 *   a duplicate after a restart stands for those of the same call by a retry or a zombie, and a worker's
 *   ignored error for a connection that it ignores.
 * - An undetermined loss shows nothing new if one of its possible causes is known. */
bool cause_covers(struct cause_key known, struct cause_key other);

/* Whether a report of the id makes one of the other finding needless, once it lists its triggers too. This
 * never holds both ways. */
bool cause_includes(const char *id, struct cause_key other);

/* Add the triggers that a finding needs in order to cover another. */
void cause_add_triggers(struct triggers *triggers, const char *id, struct cause_key other);

/* The first cause with an id, or NULL. */
const struct cause *causes_get(const struct causes *causes, const char *id);

/* The same with the triggers of a digest, unless that is 0. */
const struct cause *
causes_get_triggered(const struct causes *causes, const char *id, uint64_t digest);

#endif
