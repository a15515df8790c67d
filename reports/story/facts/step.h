/* The deciding step of a violation is the last event that changed what became of a record or of the
 * job. steps.def gives each kind of step its word and title.
 *
 * For example, STEP_NOT_FLUSHED gives the id "loss/flush/not-flushed". */
#ifndef REPORTS_STORY_FACTS_STEP_H
#define REPORTS_STORY_FACTS_STEP_H

#include "reports/story/facts/premise.h"

enum step_kind {
    STEP_UNKNOWN = 0, /* the oracle's own class and entry say all that is known */
#define X(constant, ...) constant,
#include "reports/story/facts/steps.def"
#undef X
    STEP_KIND_COUNT,
};

/* What stands in the middle of an id. One bug must not get an id for each call in which it happens to
 * show, so a request is named by its own method, and not by the call that sent it. */
enum step_names : uint8_t {
    NAMES_NOTHING = 0,
    NAMES_WRITE,
    NAMES_FLUSH,
    NAMES_COMMIT,
    NAMES_RESTORE,
    NAMES_ROLE,    /* writer or committer */
    NAMES_REQUEST, /* the role, if the service has only one method */
    NAMES_METHOD,  /* the sink's innermost, or else what the operator was asked to do */
    NAMES_HOLDER,  /* the operator whose state last had the record */
};

/* The call to look at. */
enum step_blame : uint8_t {
    BLAME_NOBODY = 0,
    BLAME_WRITE, /* the one that was given the record */
    BLAME_FLUSH,
    BLAME_ERROR, /* the one that waited for the request; if none did, the flush */
    BLAME_COMMIT,
    BLAME_RESTORE,
    BLAME_REQUEST,
    BLAME_HANG,
    BLAME_FAILURE,
};

/* The columns of steps.def. */
struct step_type {
    const char *word;
    enum step_names names;
    enum step_blame blame;
    const char *title;
    const char *action;
    premise_set premises;
};

extern const struct step_type step_types[STEP_KIND_COUNT];

/* Whether the record was left waiting for a commit. */
static inline bool step_is_uncommitted(enum step_kind step)
{
    return step >= STEP_NO_COMMITTABLE && step <= STEP_COMMIT_INCOMPLETE;
}

/* When a step happened. Sinks have code of their own for these cases, and so bugs of their own. */
enum circumstance {
    CIRCUMSTANCE_AT_END = 0,
    CIRCUMSTANCE_NO_CHECKPOINTS,
    CIRCUMSTANCE_AFTER_RESTORE,
    CIRCUMSTANCE_AFTER_REBALANCE,
    CIRCUMSTANCE_COUNT,
};

/* What an operator was last asked to do. */
enum duty : uint8_t {
    DUTY_OPEN = 0,
    DUTY_WRITE,
    DUTY_FLUSH, /* at a barrier or at the end of input */
    DUTY_COMMIT,
    DUTY_CLOSE,
};

/* That of the operator of an entry, at that entry. It is read from the engine's entries, so it does
 * not depend on what a language calls its methods. */
enum duty duty_at(const struct traced_run *run, uint32_t position);

#endif
