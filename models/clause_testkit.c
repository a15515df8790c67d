#include "models/clause_testkit.h"

#include "models/clause_probe.h"
#include "sinks/base/test.h"

#include <string.h>

struct bytes clause_test_missed(const struct clause_test *test)
{
    void *state = NULL;
    (void)clause_probe_watch(test->ids);
    test->run(&state);
    uint64_t hits = clause_probe_watch(NULL);
    for (const char *id = test->ids; *id != '\0'; hits >>= 1) {
        const size_t size = strcspn(id, " ");
        if ((hits & 1) == 0) {
            return (struct bytes){(const uint8_t *)id, size};
        }
        id += size + strspn(id + size, " ");
    }
    return (struct bytes){0};
}

void clause_test_run(void **state)
{
    const struct bytes missed = clause_test_missed(*state);
    if (missed.size > 0) {
        fail_msg("the test does not exercise %.*s: it reaches no CLAUSE_APPLIES probe for it and "
                 "no outcome that cites it",
                 (int)missed.size,
                 (const char *)missed.data);
    }
}

void clause_check_fate(const struct model_type *type,
                       const struct port_method *method,
                       const char *outcome,
                       enum fate_action action,
                       enum port_code code)
{
    for (size_t i = 0; i < type->fate_count; i++) {
        const struct fate_menu *menu = &type->fates[i];
        for (uint32_t k = 0; menu->method == method && k < menu->site->outcome_count; k++) {
            if (strcmp(menu->site->outcomes[k].name, outcome) == 0) {
                assert_int_equal(menu->fates[k].action, action);
                assert_int_equal(menu->fates[k].code, code);
                clause_probe_hit(menu->site->outcomes[k].clause);
                return;
            }
        }
    }
    fail_msg("%s has no fate %s", method->name, outcome);
}
