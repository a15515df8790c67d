/* A premise is a fact of the journal that a sentence states. Each step and each remedy must declare
 * at least one, or it does not compile, and is printed only if they hold. They are read from the
 * entries alone, and use nothing that the tracking or a row of causes has concluded.
 *
 * For example, a title that says "went on without retrying it" needs NOT_RETRIED. */
#ifndef REPORTS_STORY_FACTS_PREMISE_H
#define REPORTS_STORY_FACTS_PREMISE_H

#include "reports/story/journal/trace_text.h"

enum premise {
#define X(constant, ...) PREMISE_##constant,
#include "reports/story/facts/premises.def"
#undef X
    PREMISE_COUNT,
};

/* A set of them, as in the tables: NEEDS(FAILED) | NEEDS(NOT_RETRIED). */
typedef uint64_t premise_set;
#define NEEDS(constant) (UINT64_C(1) << PREMISE_##constant)

/* What the facts are about. The positions are those of a diagnosis. */
struct premise_subject {
    const struct traced_run *run;
    record_id record; /* 0 none */
    uint32_t request; /* or NO_POSITION */
    uint32_t position;
    uint32_t end;
};

/* A premise is in neither set if it says nothing about this subject, as one about the request if there is none. */
struct premise_results {
    premise_set confirmed;
    premise_set refuted;
};

/* O(entries) for each. The run must have a transcript. */
struct premise_results premises_check(const struct premise_subject *subject, premise_set premises);

/* Whether a sentence may be printed: nothing is refuted, and the journal shows at least one fact. */
static inline bool premises_support(struct premise_results results)
{
    return results.refuted == 0 && results.confirmed != 0;
}

const char *premise_name(enum premise premise);

/* What the run shows in place of the first of the set. */
const char *premises_denial(const struct traced_run *run, premise_set refuted);

/* The delivery, as premises.def defines it: the positions from `first` up to `end`. */
struct premise_delivery {
    uint32_t first; /* NO_POSITION if the record was never delivered */
    uint32_t end;
    uint32_t release; /* or `end` */
    bool is_repeated; /* another came before it */
};
struct premise_delivery premise_delivery_of(const struct premise_subject *subject);

#endif
