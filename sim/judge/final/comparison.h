/* The final state decides: each difference between a run and its twin, which has no faults, needs one of five
 * explanations. The list is closed.
 *
 *   1. A further copy of a row, or a total that is too large, where the guarantee is at-least-once.
 *   2. Another value or grouping, if runs without faults differ there too. Only the clock can excuse a value
 *      that follows its message. A sum that those runs have in common is still owed.
 *   3. Other generated ids, if each reference leads to an equal row.
 *   4. A result that follows earlier messages or deliveries, which the source may reorder or repeat.
 *   5. A message in another place, if its handling failed, the place is declared to take dead letters, and the
 *      letter has every input of its effects.
 *
 * differences.h leaves out what the study has shown to be explained. For the rest, this file asks for twins.
 * A difference that remains is a finding if the value is known to follow the input, or a flag forbids it.
 * So is a missing row that the twins show to be owed. Any other is an assumption, which the verdict names. */
#ifndef SIM_JUDGE_FINAL_COMPARISON_H
#define SIM_JUDGE_FINAL_COMPARISON_H

#include "sim/judge/final/difference.h"
#include "sim/judge/final/twins.h"
#include "sim/judge/learned/account.h"
#include "sim/os/questions.h"

struct comparison {
    bool awaits_twin;                         /* the rest then means nothing */
    const struct difference *finding_or_null; /* the first */
    struct report_question *questions;
};

enum comparison_scope {
    COMPARE_FOR_FINDINGS = 0,
    COMPARE_FOR_ASSUMPTIONS,
};

/* Without twins, as in real time, only the shared one counts. The result lives in the run's pool. */
struct comparison comparison_make(struct account *account,
                                  const struct twins *twins_or_null,
                                  enum comparison_scope scope);

#endif
