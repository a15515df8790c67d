/* When an upgrade gets no verdict, and the names of its blames.
 * link: reports/upgrade
 */
#include "reports/upgrade.h"

#include "sinks/base/test.h"

#include <string.h>

static void a_verdict_needs_all_that_the_old_side_had_to_cross(void **state)
{
    static const struct {
        struct report_upgrade counts;
        bool must_stage;
        const char *doubt_or_null;
    } cases[] = {
        {{.upgraded = 0}, false, "no run reached it"},
        {{.upgraded = 9}, false, "no state"},
        {{.upgraded = 9, .state = 9}, false, NULL},
        {{.upgraded = 9, .state = 9}, true, "no pending"},
        {{.upgraded = 9, .state = 9, .committables = 9}, false, "no pending"},
        {{.upgraded = 9, .state = 9, .committables = 9, .pending = 1}, true, NULL},
        {{.upgraded = 9, .state = 9, .rolls_back = true}, false, "the rollback"},
        {{.upgraded = 9, .state = 9, .rolls_back = true, .rolled_back = 1}, false, NULL},
    };
    (void)state;
    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        const char *doubt = report_upgrade_doubt(&cases[i].counts, cases[i].must_stage);
        if (cases[i].doubt_or_null == NULL) {
            assert_null(doubt);
        } else {
            assert_true(doubt != NULL && strstr(doubt, cases[i].doubt_or_null) != NULL);
        }
    }
}

static void a_blame_is_read_back_by_its_name(void **state)
{
    (void)state;
    for (int i = 0; i < REPORT_BLAME_COUNT; i++) {
        assert_int_equal(report_blame_named(report_blame_name((enum report_blame)i)), i);
    }
    assert_int_equal(report_blame_named("nobody"), REPORT_BLAME_NONE);
}

TEST_MAIN(report_upgrade,
          TEST(a_verdict_needs_all_that_the_old_side_had_to_cross),
          TEST(a_blame_is_read_back_by_its_name))
