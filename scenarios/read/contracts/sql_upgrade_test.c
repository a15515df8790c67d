/* Which changes of a SQL job's operators are refused, doubted or accepted.
 * link: product
 */
#include "scenarios/read/contracts/sql_upgrade.h"

#include "sinks/base/test.h"

#include <string.h>

#define OP(id, name, state) "{'id':'" id "','name':'" name "','state':'" state "'}"
#define JOB(operators)      "{'operators':[" operators "]}"
#define WRITER              OP("1", "Writer", "yes")
#define MOVED               OP("2", "Writer", "yes")
#define SUM(work)           "{'id':'3','name':'Sum','state':'yes','keyed':true,'work':" work "}"

static const struct sql_table *table_of(struct text_pool *pool, const char *jobs)
{
    char *text = text_format(pool, "{'sql':{'jobs':[%s]}}", jobs);
    for (char *at = strchr(text, '\''); at != NULL; at = strchr(at, '\'')) {
        *at = '"';
    }
    json_t *hello = json_loads(text, 0, NULL);
    assert_non_null(hello);
    const struct sql_table *table = sql_table_read(pool, hello);
    json_decref(hello);
    return table;
}

static void assert_outcome(const char *old, const char *new, bool rolls_back, const char *expected)
{
    struct text_pool pool = {0};
    const struct sql_table *table =
        sql_upgrade_judge(&pool, table_of(&pool, old), table_of(&pool, new), rolls_back);
    assert_string_equal(table->finding_count > 0       ? table->findings[0].rule
                        : table->doubt_or_null != NULL ? "doubt"
                        : table->limits.count > 0      ? "caution"
                                                       : "restores",
                        expected);
    text_pool_fini(&pool);
}

static void only_an_operator_with_state_needs_its_id(void **state)
{
    (void)state;
    assert_outcome(JOB(WRITER), JOB(MOVED), false, "state-refused");
    assert_outcome(JOB(OP("9", "Calc", "no") "," WRITER), JOB(WRITER), true, "restores");
    assert_outcome(JOB(OP("9", "Sink", "maybe")), JOB(WRITER), false, "doubt");
    assert_outcome(JOB(WRITER), JOB(WRITER "," SUM("1")), false, "restores");
    assert_outcome(JOB(WRITER), JOB(WRITER "," SUM("1")), true, "rollback-refused");
}

static void equal_ids_do_not_prove_that_state_fits(void **state)
{
    (void)state;
    assert_outcome(JOB(SUM("1")), "{'statements':1,'operators':[" SUM("2") "]}", false, "doubt");
    assert_outcome(JOB(SUM("1")), JOB(SUM("2")), false, "restores"); /* another Flink's wording */
    assert_outcome(JOB(WRITER), JOB(OP("1", "Other", "yes") "," MOVED), false, "doubt");
    assert_outcome(JOB(WRITER), JOB(OP("1", "Renamed", "yes")), false, "caution");
    assert_outcome(JOB(""), "{'max_parallelism':'64'}", false, "doubt");
}

static void a_guess_is_never_a_finding_or_a_silent_pass(void **state)
{
    (void)state;
    assert_outcome(JOB(WRITER), "{'guessed':'s','operators':[" MOVED "]}", false, "doubt");
    assert_outcome(JOB(WRITER), "{'guessed':'s','operators':[" WRITER "]}", false, "caution");
    assert_outcome(JOB(WRITER), "{'problem':'no f','statements':1}", false, "doubt");
    assert_outcome("{'problem':'no f'}", "{'problem':'no f'}", false, "caution");
    assert_outcome("", JOB(WRITER), false, "caution");
}

static void a_plan_file_that_is_reused_keeps_its_ids(void **state)
{
    (void)state;
    const char *old = "{'plan':'a','operators':[" WRITER "]}";
    assert_outcome(old, "{'plan':'a','reuses_plan':true}", true, "caution");
    assert_outcome(old, "{'plan':'b','reuses_plan':true}", false, "state-refused");
    assert_outcome(old, "{'plan':'a'}", false, "state-refused");
}

static void an_added_job_does_not_inherit_from_one_that_stays(void **state)
{
    (void)state;
    assert_outcome(JOB(WRITER), "{'statements':1}," JOB(WRITER), false, "caution");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_an_operator_with_state_needs_its_id),
        cmocka_unit_test(equal_ids_do_not_prove_that_state_fits),
        cmocka_unit_test(a_guess_is_never_a_finding_or_a_silent_pass),
        cmocka_unit_test(a_plan_file_that_is_reused_keeps_its_ids),
        cmocka_unit_test(an_added_job_does_not_inherit_from_one_that_stays),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
