/* What counts as an error in a worker's output.
 * link: product
 */
#include "sim/worker/learning/sample_errors.h"

#include "sinks/base/test.h"

static void errors_are_quoted_and_warnings_are_not(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"Traceback (most recent call last):\n  File \"w.py\", line 3, in f\nKeyError: 'id'\n",
         "KeyError: 'id'"},
        {"12:00 ERROR no owner\n12:00 WARN slow\n", "ERROR no owner"},
        {"failed TypeError: x is undefined\n    at handle (/w.js:3:1)\n",
         "failed TypeError: x is undefined"},
        {"{\"level\":50,\"msg\":\"no owner\"}\n", "{\"level\":50,\"msg\":\"no owner\"}"},
        {"WARNING slow\nINFO stored 3 rows, 0 with ERROR\nerrors: 0\n", NULL},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const char *found = sample_error_in(&texts, bytes_of_text(cases[i][0])).text_or_null;
        assert_string_equal(found != NULL ? found : "", cases[i][1] != NULL ? cases[i][1] : "");
    }
    text_pool_fini(&texts);
}

TEST_MAIN(sample_errors, TEST(errors_are_quoted_and_warnings_are_not))
