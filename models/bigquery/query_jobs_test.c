/* Statements as jobs, and what they and other jobs do with streamed rows and partitions.
 *
 * link: models/bigquery/queries_testkit models/bigquery/jobs_testkit models/clause_testkit models/model_testkit
 */
#include "models/bigquery/job_reasons.h"
#include "models/bigquery/queries_testkit.h"
#include "models/clause_testkit.h"
#include "sinks/base/test.h"

#define A "{'id':'a'}"
#define B "{'id':'b'}"
#define UPSERT                                                                                     \
    "MERGE t USING (SELECT 'a' id) s ON t.id = s.id WHEN MATCHED THEN UPDATE SET payload = b'x' "  \
    "WHEN NOT MATCHED THEN INSERT (id) VALUES (id)"

static struct bigquery_table_reference named(const char *table)
{
    return (struct bigquery_table_reference){
        BYTES_LITERAL("p"), BYTES_LITERAL("d"), bytes_of_text(table)};
}

static uint32_t copy_over(struct jobs_kit *jobs, const char *id, const char *from, const char *to)
{
    const struct bigquery_table_reference tables[] = {named(from), named(to)};
    const void *source = &tables[0];
    const struct bigquery_job_configuration_copy copy = {.source_tables = {&source, 1},
                                                         .destination_table = &tables[1],
                                                         .write_disposition =
                                                             BIGQUERY_WRITE_TRUNCATE};
    return jobs_do(jobs, id, &(struct bigquery_job_configuration){.copy = &copy});
}

/* It has the columns id and day. */
static enum port_code
create(struct testkit *kit, const char *name, const char *unit, const char *field)
{
    const struct bigquery_table_reference reference = named(name);
    const struct bigquery_table_field_schema columns[] = {
        {.name = BYTES_LITERAL("id"), .type = BIGQUERY_FIELD_STRING},
        {.name = BYTES_LITERAL("day"), .type = BIGQUERY_FIELD_DATE}};
    const void *items[] = {&columns[0], &columns[1]};
    const struct bigquery_table_schema schema = {{items, 2}};
    const struct bigquery_time_partitioning time = {bytes_of_text(unit), 0, bytes_of_text(field)};
    const struct bigquery_table table = {
        .table_reference = &reference, .schema = &schema, .time_partitioning = &time};
    return testkit_call(kit,
                        &bigquery_insert_table_method,
                        &(struct bigquery_insert_table_request){.table = &table});
}

static void a_merged_row_is_journalled_under_one_resource(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    queries_run(kit, UPSERT ";" UPSERT "; DELETE t WHERE TRUE;");
    const uint32_t resource = testkit_last(kit, WORLD_CREATED)->resource;
    assert_int_equal(
        ((const struct bigquery_query_response *)kit->payload)->dml_stats->deleted_row_count, 1);
    assert_int_equal(testkit_last(kit, WORLD_REPLACED)->resource, resource);
    assert_int_equal(testkit_last(kit, WORLD_REMOVED)->resource, resource);
    assert_int_equal(testkit_count(kit, WORLD_OVERWRITTEN, TESTKIT_ANY_CODE), 2);
    jobs_close(&jobs);
}

static void merges_that_overlap_both_insert_a_key(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    queries_start(&jobs, "1", UPSERT);
    queries_start(&jobs, "2", UPSERT);
    jobs_pass(&jobs, MINUTES(1));
    queries_expect(kit, "SELECT * FROM t", A A);
    jobs_close(&jobs);
}

static void a_statement_that_conflicts_runs_again_or_fails(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    queries_run(kit, UPSERT ";");
    queries_start(&jobs, "1", "UPDATE t SET id = 'b' WHERE TRUE");
    queries_start(&jobs, "2", UPSERT);
    jobs_pass(&jobs, MINUTES(1));
    queries_expect(kit, "SELECT * FROM t", B A);
    (void)testkit_pin(kit, "bigquery.dml_conflict", "fails");
    queries_start(&jobs, "3", "DELETE t WHERE id = 'b'");
    queries_start(&jobs, "4", UPSERT);
    jobs_pass(&jobs, MINUTES(1));
    assert_int_equal(queries_outcome(&jobs, "4"), BIGQUERY_REASON_INVALID_QUERY);
    queries_expect(kit, "SELECT * FROM t", A);
    jobs_close(&jobs);
}

static void statements_on_different_partitions_do_not_conflict(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    (void)testkit_pin(kit, "bigquery.dml_conflict", "fails");
    assert_int_equal(create(kit, "u", "MONTH", "day"), PORT_OK);
    queries_run(kit, "INSERT u VALUES ('a', '2026-01-31'), ('b', '2026-02-01');");
    queries_start(&jobs, "1", "DELETE u WHERE id = 'a'");
    queries_start(&jobs, "2", "DELETE u WHERE id = 'b'");
    jobs_pass(&jobs, MINUTES(1));
    queries_expect(kit, "SELECT * FROM u", "");
    jobs_close(&jobs);
}

static void two_statements_run_and_twenty_wait(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    queries_run(kit, UPSERT ";");
    for (char id[] = "a"; id[0] <= 'w'; id[0]++) {
        queries_start(&jobs, id, "UPDATE t SET payload = NULL WHERE TRUE");
    }
    jobs_pass(&jobs, SECONDS(5));
    assert_int_equal(testkit_pending(kit), 20);
    assert_int_equal(queries_outcome(&jobs, "w"), BIGQUERY_REASON_RESOURCES_EXCEEDED);
    testkit_heal(kit);
    jobs_pass(&jobs, MINUTES(1));
    for (char id[] = "a"; id[0] < 'w'; id[0]++) {
        assert_int_equal(queries_outcome(&jobs, id), 0);
    }
    jobs_close(&jobs);
}

static void a_repeated_request_id_waits_for_the_first_job(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    const struct bigquery_query_request request = {
        .project_id = BYTES_LITERAL("p"),
        .query = BYTES_LITERAL("INSERT d.t (id) VALUES ('a')"),
        .has_use_legacy_sql = true,
        .timeout_ms = 1,
        .request_id = BYTES_LITERAL("r")};
    for (uint32_t i = 0; i < 3; i++) {
        assert_int_equal(testkit_call(kit, &bigquery_query_method, &request), PORT_OK);
        assert_int_equal(((const struct bigquery_query_response *)kit->payload)->schema != NULL,
                         i == 1);
        jobs_pass(&jobs, MINUTES(10));
        assert_int_equal(jobs_count(&jobs, "t"), i < 2 ? 1 : 2);
    }
    jobs_close(&jobs);
}

static void only_queries_see_the_streaming_buffer(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    queries_run(kit, "INSERT t (id) VALUES ('a');");
    assert_int_equal(queries_stream(kit, "t", B), PORT_OK);
    assert_int_equal(copy_over(&jobs, "1", "t", "u"), 0);
    queries_expect(kit, "SELECT * FROM u", A);
    assert_int_equal(queries_call(kit, "TRUNCATE TABLE t", "[]"), PORT_INVALID_ARGUMENT);
    queries_run(kit, "DELETE t WHERE _PARTITIONTIME IS NOT NULL;");
    jobs_pass(&jobs, MINUTES(30));
    assert_int_equal(copy_over(&jobs, "2", "t", "u"), 0);
    queries_run(kit, "TRUNCATE TABLE t;");
    queries_expect(kit, "SELECT * FROM u", B);
    jobs_close(&jobs);
}

static void streaming_learns_late_of_a_table_and_its_columns(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    (void)testkit_pin(kit, "bigquery.insert_route", "not_found_yet");
    (void)testkit_pin(kit, "bigquery.schema_known", "soon");
    queries_run(kit, "CREATE TABLE u LIKE t;");
    assert_int_equal(queries_stream(kit, "u", A), PORT_NOT_FOUND);
    jobs_pass(&jobs, MINUTES(2));
    assert_int_equal(queries_stream(kit, "u", A), PORT_OK);
    queries_run(kit, "CREATE TABLE v LIKE t;");
    for (uint32_t i = 1; i <= BIGQUERY_SETBACKS_MAX; i++) {
        assert_int_equal(queries_stream(kit, "v", A),
                         i < BIGQUERY_SETBACKS_MAX ? PORT_NOT_FOUND : PORT_OK);
    }
    queries_run(kit, "ALTER TABLE u ADD COLUMN n INT64, ADD COLUMN IF NOT EXISTS id STRING;");
    assert_int_equal(queries_stream(kit, "u", "{'n':1}"), PORT_OK);
    jobs_pass(&jobs, MINUTES(1));
    assert_int_equal(queries_stream(kit, "u", "{'n':2}"), PORT_OK);
    queries_expect(kit, "SELECT * FROM u", A "{'n':'2'}");
    jobs_close(&jobs);
}

static void rows_that_follow_a_truncation_may_be_dropped(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    (void)testkit_pin(kit, "bigquery.insert_route", "into_the_old_table");
    assert_int_equal(queries_stream(kit, "t", A), PORT_OK);
    queries_run(kit, "CREATE OR REPLACE TABLE t (id STRING);");
    assert_int_equal(queries_stream(kit, "t", A), PORT_OK);
    jobs_pass(&jobs, MINUTES(2));
    assert_int_equal(queries_stream(kit, "t", B), PORT_OK);
    queries_expect(kit, "SELECT * FROM t", B);
    jobs_close(&jobs);
}

static void auto_is_the_time_of_the_insert(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    queries_run(kit, "CREATE TABLE u (id STRING, stored TIMESTAMP);");
    jobs_pass(&jobs, MINUTES(5));
    assert_int_equal(queries_stream(kit, "u", "{'id':'AUTO','stored':'AUTO'}"), PORT_OK);
    queries_expect(
        kit, "SELECT id FROM u WHERE stored > TIMESTAMP '2026-01-01 00:04:00'", "{'id':'AUTO'}");
    jobs_close(&jobs);
}

static void partitioning_and_decorators_must_fit(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    static const char *const wrong[] = {"u$20251130",
                                        "u$20260118",
                                        "u$202601",
                                        "u$20260100",
                                        "hourly$2026010100",
                                        "column$20260101",
                                        "plain$20260101"};
    assert_int_equal(create(kit, "u", "DAY", "none"), PORT_INVALID_ARGUMENT);
    assert_int_equal(create(kit, "u", "DAY", "id"), PORT_INVALID_ARGUMENT);
    assert_int_equal(create(kit, "u", "DAY", ""), PORT_OK);
    assert_int_equal(create(kit, "hourly", "HOUR", ""), PORT_OK);
    assert_int_equal(create(kit, "column", "DAY", "day"), PORT_OK);
    queries_run(kit, "CREATE TABLE plain (id STRING); INSERT column VALUES ('a', '2026-01-02');");
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++) {
        assert_int_equal(queries_stream(kit, wrong[i], A), PORT_INVALID_ARGUMENT);
    }
    assert_int_equal(copy_over(&jobs, "1", "column", "column$20260101"), BIGQUERY_REASON_INVALID);
    assert_int_equal(queries_stream(kit, "u$20251201", A), PORT_OK);
    assert_int_equal(queries_stream(kit, "u$20260117", B), PORT_OK);
    jobs_pass(&jobs, HOURS(1));
    queries_expect(kit, "SELECT id FROM u WHERE _PARTITIONDATE = '2026-01-17'", B);
    jobs_close(&jobs);
}

static void overwriting_a_partition_keeps_the_others_and_the_buffer(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    queries_run(kit,
                "CREATE TABLE u LIKE t; INSERT u (id) VALUES ('new'); INSERT t (id, "
                "_PARTITIONTIME) VALUES ('a', '2026-01-01'), ('old', '2026-01-02');");
    assert_int_equal(queries_stream(kit, "t$20260102", B), PORT_OK);
    assert_int_equal(copy_over(&jobs, "1", "u", "t$20260102"), 0);
    queries_expect(kit, "SELECT * FROM t", A B "{'id':'new'}");
    jobs_close(&jobs);
}

static void only_a_dataset_in_us_is_found_without_the_routing_header(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    struct bigquery_append_rows_request append = {.write_stream =
                                                      BYTES_LITERAL(JOBS_TABLE "/streams/_default"),
                                                  .lacks_routing_header = true};
    const struct port_method *method = &bigquery_append_rows_method;
    /* A request without rows is invalid once it has reached its table. */
    assert_int_equal(testkit_stream(kit, 1, PORT_STREAM_SEND, method, &append),
                     PORT_INVALID_ARGUMENT);
    jobs_close(&jobs);
    jobs_open(&jobs, PROFILE_DOCUMENTED);
    jobs_text(&jobs, "location", "EU");
    jobs_init(&jobs);
    assert_int_equal(testkit_stream(jobs.kit, 1, PORT_STREAM_SEND, method, &append),
                     PORT_NOT_FOUND);
    append.lacks_routing_header = false;
    assert_int_equal(testkit_stream(jobs.kit, 2, PORT_STREAM_SEND, method, &append),
                     PORT_INVALID_ARGUMENT);
    jobs_close(&jobs);
}

TEST_MAIN(bigquery_query_jobs,
          TEST(a_merged_row_is_journalled_under_one_resource),
          TEST(merges_that_overlap_both_insert_a_key),
          TEST_CLAUSES("BQD-04", a_statement_that_conflicts_runs_again_or_fails),
          TEST(statements_on_different_partitions_do_not_conflict),
          TEST_CLAUSES("BQD-03", two_statements_run_and_twenty_wait),
          TEST_CLAUSES("BQJ-22 BQD-06", a_repeated_request_id_waits_for_the_first_job),
          TEST_CLAUSES("BQI-08 BQW-52", only_queries_see_the_streaming_buffer),
          TEST_CLAUSES("BQI-09 BQI-10", streaming_learns_late_of_a_table_and_its_columns),
          TEST_CLAUSES("BQI-11", rows_that_follow_a_truncation_may_be_dropped),
          TEST_CLAUSES("BQI-12", auto_is_the_time_of_the_insert),
          TEST_CLAUSES("BQP-01 BQP-02 BQP-03", partitioning_and_decorators_must_fit),
          TEST_CLAUSES("BQP-04", overwriting_a_partition_keeps_the_others_and_the_buffer),
          TEST_CLAUSES("BQW-27", only_a_dataset_in_us_is_found_without_the_routing_header))
