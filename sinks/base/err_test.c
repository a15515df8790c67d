/* Names of errors.
 */
#include "sinks/base/err.h"

#include "sinks/base/test.h"

#include <string.h>

/* Every code from ERR_OK to the last one, over the enum's range. */
UNIT_TEST(every_code_has_its_own_name)
{
    for (int a = ERR_OK; a <= ERR_SYSTEM; a++) {
        assert_true(strlen(err_name((enum err)a)) > 0);
        for (int b = ERR_OK; b < a; b++) {
            assert_string_not_equal(err_name((enum err)a), err_name((enum err)b));
        }
    }
}

UNIT_TEST(names_are_those_of_the_constants)
{
    assert_string_equal(err_name(ERR_OK), "ok");
    assert_string_equal(err_name(ERR_TRUNCATED), "truncated");
    assert_string_equal(err_name(ERR_NOT_FOUND), "not_found");
    assert_string_equal(err_name(ERR_SYSTEM), "system");
}

UNIT_TEST(a_code_outside_the_enum_is_a_check)
{
    const unsigned outside = (unsigned)ERR_SYSTEM + 1;
    expect_check_failure((void)err_name((enum err)outside));
}
