/* What the output of a failed process says that it lacks.
 *
 * link: product
 */
#include "sim/worker/learning/trial_cause.h"

#include "sinks/base/test.h"

static void each_runtime_names_what_is_missing(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"ModuleNotFoundError: No module named 'google'\n",
         "the Python module google is not installed"},
        {"/usr/bin/python3: No module named gunicorn\n",
         "the Python module gunicorn is not installed"},
        {"ImportError: cannot import name 'bigquery' from 'google.cloud' (unknown location)\n",
         "the Python module bigquery is not installed"},
        {"ImportError: cannot import name 'a' from 'b' (/srv/b.py)\n", ""},
        {"Error: Cannot find module 'kafkajs'\n", "Node cannot find the module kafkajs"},
        {"Error: Cannot find module '/srv/dist/a.js'\n", "the file /srv/dist/a.js does not exist"},
        {"java.lang.NoClassDefFoundError: a/B\nCaused by: java.lang.ClassNotFoundException: a.B\n",
         "the class a/B is not on its class path"},
        {"java.lang.NoClassDefFoundError: Could not initialize class a.B\n", ""},
        {"./w: error while loading shared libraries: librdkafka.so.1: cannot open\n",
         "the shared library librdkafka.so.1 is not installed"},
        {"  File \"<frozen os>\", line 679, in __getitem__\nKeyError: 'TABLE'\n",
         "the environment variable TABLE is not set"},
        {"  File \"w.py\", line 3, in __getitem__\nKeyError: 'cents'\n", ""},
        {"Unrecognized VM option 'CompileThresholdScaling=10'\n",
         "its JVM is too old for sinkproof's options"},
        {"No module named '\x1b[2J", "the Python module \\x1b[2J is not installed"},
    };
    struct text_pool texts = {0};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const struct trial_cause cause = trial_cause_in_output(&texts, cases[i][0], "python3");
        assert_string_equal(cause.what_or_null == NULL ? "" : cause.what_or_null, cases[i][1]);
    }
    text_pool_fini(&texts);
}

TEST_MAIN(trial_cause, TEST(each_runtime_names_what_is_missing))
