#include "sim/judge/explain/comparison.h"

#include "sim/judge/compare/differences.h"
#include "sim/judge/explain/wording.h"

#include <string.h>

/* Whether neither this run nor the check has asked the question yet. */
static bool is_open(const struct twin_tests *tests,
                    const struct report_question *asked,
                    const struct difference *difference,
                    enum excuse_outcome outcome)
{
    const struct tracker *tracker = tests->tracker;
    const struct twins *twins = tests->twins_or_null;
    const char *id = question_id(&tracker->run->pool, wording_ask(tracker, difference, outcome).id);
    SKIP_WHILE(asked, strcmp(asked->id, id) != 0);
    return asked == NULL &&
           (twins == NULL || twins->is_open(twins->context, id, difference->stored->record));
}

struct comparison comparison_make(struct tracker *tracker,
                                  const struct twins *twins_or_null,
                                  enum comparison_scope scope)
{
    struct text_pool *pool = &tracker->run->pool;
    const bool seeks_questions = scope == COMPARE_FOR_QUESTIONS;
    struct excuse_search search = {
        {tracker, twins_or_null, false}, seeks_questions, pool_index_create(pool)};
    tracker_update(tracker);
    struct difference *first = differences_find(tracker);
    struct comparison result = {.differences = first};
    for (auto at = first; at != NULL && result.finding_or_null == NULL; at = at->next) {
        /* What is at worst a question needs no twin, unless that question is wanted. */
        const enum excuse_outcome worst = excuses_foresee(&search, at);
        if (outcome_is_question(worst) &&
            !(seeks_questions && is_open(&search.tests, result.questions, at, worst))) {
            continue;
        }
        const enum excuse_outcome outcome = excuses_decide(&search, at);
        if (search.tests.awaits_twin) {
            return (struct comparison){.awaits_twin = true};
        }
        if (!seeks_questions) {
            result.finding_or_null = outcome == OUTCOME_FINDING ? at : NULL;
        } else if (outcome_is_question(outcome) &&
                   is_open(&search.tests, result.questions, at, outcome)) {
            questions_add(pool, &result.questions, wording_ask(tracker, at, outcome));
        }
    }
    return result;
}
