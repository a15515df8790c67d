/* A test per clause. List a test in TEST_MAIN as TEST_CLAUSES("GK-02 GK-08", function). It fails
 * unless it exercises each of those clauses in one of three ways:
 *
 *   - the model passes a CLAUSE_APPLIES probe for it (models/clause_probe.h);
 *   - the model draws an outcome that cites it (models/model_testkit.h);
 *   - the test checks a call fate that cites it, with clause_check_fate.
 *
 * sim/tests/tree/clauses_test.c fails for a modelled clause that no test lists.
 */
#ifndef MODELS_CLAUSE_TESTKIT_H
#define MODELS_CLAUSE_TESTKIT_H

#include "sim/core/model.h"

struct clause_test {
    const char *ids;
    void (*run)(void **state);
};

/* clang-format off */
#define TEST_CLAUSES(ids, function) \
    {#function, clause_test_run, NULL, NULL, &(struct clause_test){ids, function}}
/* clang-format on */

void clause_test_run(void **state);

/* Run a test and return the first of its ids that it did not exercise; empty if there is none. */
struct bytes clause_test_missed(const struct clause_test *test);

/* Require that a method's fate menu has the named outcome, with this action and code. The link
 * carries fates out, so this is all that a model decides about them. */
void clause_check_fate(const struct model_type *type,
                       const struct port_method *method,
                       const char *outcome,
                       enum fate_action action,
                       enum port_code code);

#endif
