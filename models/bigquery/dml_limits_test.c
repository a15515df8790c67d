/* When a table refuses a valid DML statement.
 *
 * link: models/bigquery/queries_testkit models/bigquery/jobs_testkit models/bigquery/streams_testkit
 * link: models/clause_testkit models/model_testkit
 */
#include "models/bigquery/queries_testkit.h"
#include "models/bigquery/streams_testkit.h"
#include "models/clause_testkit.h"
#include "sinks/base/test.h"

#define INSERT "INSERT t (id) VALUES ('a')"

static void the_twenty_sixth_statement_in_ten_seconds_may_fail(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    (void)testkit_pin(kit, "bigquery.dml_rate", "rate_limit_exceeded");
    for (char id[] = "a"; id[0] <= 'z'; id[0]++) {
        queries_start(&jobs, id, INSERT);
    }
    jobs_pass(&jobs, MINUTES(1));
    assert_int_equal(queries_outcome(&jobs, "z"), BIGQUERY_REASON_RATE_LIMIT_EXCEEDED);
    assert_int_equal(jobs_count(&jobs, "t"), 25);
    queries_run(kit, INSERT ";");
    assert_int_equal(jobs_count(&jobs, "t"), 26);
    jobs_close(&jobs);
}

static void only_truncation_may_fail_after_an_append(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    jobs_open(&jobs, PROFILE_ADVERSARY);
    struct testkit *kit = jobs.kit;
    kit->world->served = true;
    jobs_init(&jobs);
    (void)testkit_pin(kit, "bigquery.fresh_truncate", "fails");
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "ab"), PORT_OK);
    assert_int_equal(queries_call(kit, "TRUNCATE TABLE t", "[]"), PORT_INVALID_ARGUMENT);
    queries_run(kit, "DELETE t WHERE id = 'a';");
    assert_int_equal(jobs_count(&jobs, "t"), 1);
    jobs_pass(&jobs, MINUTES(30));
    queries_run(kit, "TRUNCATE TABLE t;");
    assert_int_equal(jobs_count(&jobs, "t"), 0);
    jobs_close(&jobs);
}

TEST_MAIN(bigquery_dml_limits,
          TEST_CLAUSES("BQD-09", the_twenty_sixth_statement_in_ten_seconds_may_fail),
          TEST_CLAUSES("BQD-10", only_truncation_may_fail_after_an_append))
