/* The shapes of statements that are recognised, and what each does to a table.
 *
 * link: models/bigquery/queries_testkit models/bigquery/jobs_testkit models/clause_testkit models/model_testkit
 */
#include "models/bigquery/queries_testkit.h"
#include "models/clause_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#include <stdio.h>

#define TABLES                                                                                     \
    "CREATE OR REPLACE TABLE a (k STRING, v INT64); CREATE OR REPLACE TABLE s LIKE a;"             \
    "INSERT a VALUES ('x', 1), ('y', 1); INSERT INTO s (v, k) VALUES (3, 'y'), (2, 'y'), (4, "     \
    "'z');"
#define UPSERT                                                                                     \
    " n ON a.k = n.k WHEN MATCHED THEN UPDATE SET v = n.v WHEN NOT MATCHED THEN INSERT ROW"
#define ROW(k, v) "{'k':'" #k "','v':'" #v "'}"

static const struct {
    const char *statement;
    const char *rows;
} shapes[] = {
    {"MERGE a USING (SELECT * FROM s QUALIFY ROW_NUMBER() OVER (PARTITION BY k ORDER BY v DESC) = "
     "1)" UPSERT,
     ROW(x, 1) ROW(y, 3) ROW(z, 4)},
    {"MERGE INTO `p.d.a` USING (SELECT * EXCEPT (r) FROM (SELECT *, ROW_NUMBER() OVER (PARTITION "
     "BY k ORDER BY v) AS r FROM d.s) WHERE r = 1)" UPSERT,
     ROW(x, 1) ROW(y, 2) ROW(z, 4)},
    {"MERGE a USING (WITH w AS (SELECT ARRAY_AGG(s ORDER BY v DESC LIMIT 1)[OFFSET(0)].* FROM s "
     "GROUP BY k) SELECT * FROM w)" UPSERT,
     ROW(x, 1) ROW(y, 3) ROW(z, 4)},
    {"MERGE a USING (SELECT 'x' k, -7 v UNION ALL SELECT \"w\", 8)" UPSERT,
     ROW(x, -7) ROW(y, 1) ROW(w, 8)},
    {"MERGE a USING s ON a.k = s.k WHEN MATCHED AND s.v > 2 THEN UPDATE SET a.v = s.v WHEN NOT "
     "MATCHED BY SOURCE THEN DELETE",
     ROW(y, 3)},
    {"MERGE a USING s ON a.k = s.k WHEN MATCHED THEN DELETE", ROW(x, 1)},
    {"INSERT a SELECT * FROM s WHERE NOT EXISTS (SELECT 1 FROM a WHERE a.k = s.k)",
     ROW(x, 1) ROW(y, 1) ROW(z, 4)},
    {"INSERT a SELECT s.* FROM s LEFT JOIN a ON a.k = s.k WHERE a.k IS NULL",
     ROW(x, 1) ROW(y, 1) ROW(z, 4)},
    {"INSERT a (SELECT s.k, IFNULL(a.v, 0) FROM a RIGHT JOIN s USING (k) ORDER BY s.v DESC LIMIT "
     "2)",
     ROW(x, 1) ROW(y, 1) ROW(z, 0) ROW(y, 1)},
    {"INSERT a SELECT DISTINCT k, 5 FROM s WHERE v BETWEEN 2 AND 3", ROW(x, 1) ROW(y, 1) ROW(y, 5)},
    {"DELETE FROM a WHERE k IN (SELECT k FROM s)", ROW(x, 1)},
    {"DELETE a WHERE k NOT IN (SELECT IF(v = 4, NULL, k) FROM s)", ROW(x, 1) ROW(y, 1)},
    {"DELETE a WHERE k NOT IN ('x', 'q') OR v IS DISTINCT FROM 1", ROW(x, 1)},
    {"UPDATE a SET k = CAST(s.v AS STRING) FROM s WHERE a.k = s.k AND s.v <> 3",
     ROW(x, 1) ROW(2, 1)},
    {"TRUNCATE TABLE a -- all of it", ""},
};

static void each_shape_changes_its_rows(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    for (size_t i = 0; i < ARRAY_COUNT(shapes); i++) {
        queries_run(kit, TABLES);
        queries_expect(kit, shapes[i].statement, "");
        queries_expect(kit, "SELECT * FROM a", shapes[i].rows);
    }
    jobs_close(&jobs);
}

static void a_statement_that_fails_changes_nothing(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    static char large[(1 << 20) + 2];
    const char *const wrong[] = {
        ("MERGE a USING s" UPSERT),
        ("MERGE a USING s ON a.k = s.k WHEN MATCHED AND s.v > 0 THEN DELETE "
         "WHEN MATCHED THEN UPDATE SET v = s.v"),
        "DELETE a WHERE q = 1",
        "DELETE a WHERE k = @none",
        "INSERT a VALUES ('q', 1), ('r')",
        "INSERT a SELECT k FROM s",
        "UPDATE a SET v = CAST(k AS INT64) WHERE TRUE",
        "INSERT r VALUES (NULL)",
        "INSERT r VALUES ('long')",
        "ALTER TABLE a ADD COLUMN w INT64, ADD COLUMN v INT64",
        "ALTER TABLE a ADD COLUMN w INT64 NOT NULL",
        memset(large, ' ', sizeof(large) - 1)};
    queries_run(kit, TABLES "CREATE TABLE r (k STRING(2) NOT NULL);");
    for (size_t i = 0; i < ARRAY_COUNT(wrong); i++) {
        assert_int_equal(queries_call(kit, wrong[i], "[]"), PORT_INVALID_ARGUMENT);
        queries_expect(kit, "SELECT * FROM a", ROW(x, 1) ROW(y, 1));
    }
    assert_int_equal(queries_call(kit, "DROP TABLE my-project-1.d.a", "[]"), PORT_NOT_FOUND);
    assert_int_equal(queries_call(kit, "CREATE TABLE a LIKE s", "[]"), PORT_ALREADY_EXISTS);
    jobs_close(&jobs);
}

static void valid_statements_of_other_shapes_are_not_blamed_on_the_sink(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    static const char *const others[] = {"UPDATE a SET v = v + 1 WHERE TRUE",
                                         "DELETE a WHERE LOWER(k) = 'x'",
                                         "DELETE a WHERE SAFE.LOWER(k) = 'x'",
                                         "DELETE a WHERE k LIKE 'x%'",
                                         "DELETE a WHERE v = (SELECT MAX(v) FROM s)",
                                         "DELETE a WHERE k IN (SELECT k FROM s WHERE s.v = a.v)",
                                         "DELETE a WHERE EXISTS (SELECT COUNT(*) FROM s)",
                                         "INSERT a SELECT CASE WHEN TRUE THEN k END, v FROM s",
                                         "INSERT a SELECT u.* FROM s, s u",
                                         "INSERT a SELECT u.* FROM s FULL JOIN s u ON TRUE",
                                         "INSERT a SELECT * FROM `s*`",
                                         "SELECT k FROM s ORDER BY 1",
                                         "SELECT k FROM d.INFORMATION_SCHEMA.TABLES",
                                         "DELETE a WHERE TRUE; DROP TABLE s",
                                         "BEGIN TRANSACTION",
                                         "CREATE TABLE u AS SELECT * FROM s",
                                         "ALTER TABLE a DROP COLUMN v"};
    queries_run(kit, TABLES);
    for (size_t i = 0; i < ARRAY_COUNT(others); i++) {
        if (queries_call(kit, others[i], "[]") != PORT_UNIMPLEMENTED) {
            fail_msg("%s", others[i]);
        }
    }
    jobs_close(&jobs);
}

static void values_keep_their_types(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    queries_run(kit,
                "CREATE TABLE a (k STRUCT<i INT64, j STRING>, t TIMESTAMP, l ARRAY<BYTES>, j "
                "JSON); CREATE TABLE b LIKE a;");
    assert_int_equal(
        queries_stream(kit, "a", "{'k':{'i':1,'j':''},'t':1.5,'l':['AA==','/w=='],'j':'[1]'}"),
        PORT_OK);
    for (int i = 0; i < 2; i++) {
        queries_run(kit, "MERGE b USING a ON a.k = b.k WHEN NOT MATCHED THEN INSERT ROW;");
    }
    queries_expect(kit,
                   "SELECT * FROM b",
                   "{'k':{'i':'1','j':''},'t':'1500000','l':['AA==','/w=='],'j':'[1]'}");
    queries_expect(kit,
                   "SELECT k.i FROM b WHERE t > '1970-01-01 00:00:01' AND NUMERIC '-300' < -0.1 "
                   "AND NUMERIC '0.1' = 0.1 AND 1 < 1.5 AND -2.5 < -1.5 AND 0.0 = -0.0 AND "
                   "DATE(TIMESTAMP '1969-12-31 23:00:00') = DATE '1969-12-31'",
                   "{'i':'1'}");
    jobs_close(&jobs);
}

static void parameters_may_be_arrays_of_records(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    queries_run(kit, TABLES);
    assert_int_equal(
        queries_call(
            kit,
            "MERGE a USING UNNEST(@rows)" UPSERT,
            "[{'name':'rows','parameterType':{'type':'ARRAY','arrayType':{'type':'STRUCT','"
            "structTypes':[{'name':'k','type':{'type':'STRING'}},{'name':'v','type':{'type':'INT64'"
            "}}]}},'parameterValue':{'arrayValues':[{'structValues':{'v':{'value':'9'},'k':{'value'"
            ":'x'}}},{'structValues':{'k':{'value':'w'},'v':{'value':null}}}]}}]"),
        PORT_OK);
    assert_int_equal(
        queries_call(kit,
                     "DELETE a WHERE v = ? AND k IN UNNEST(?)",
                     "[{'parameterType':{'type':'INT64'},'parameterValue':{'value':1}},{'"
                     "parameterType':{'type':'ARRAY','arrayType':{'type':'STRING'}},'"
                     "parameterValue':{'arrayValues':[{'value':'x'},{'value':'y'}]}}]"),
        PORT_OK);
    queries_expect(kit, "SELECT * FROM a", ROW(x, 9) "{'k':'w'}");
    jobs_close(&jobs);
}

static void rows_that_tie_come_in_any_order(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    const char *first = "SELECT * FROM s QUALIFY ROW_NUMBER() OVER (PARTITION BY k) = 1";
    queries_run(kit, TABLES);
    queries_expect(kit, first, ROW(y, 2) ROW(z, 4));
    (void)testkit_pin(kit, "bigquery.ties", "oldest_first");
    queries_expect(kit, first, ROW(y, 3) ROW(z, 4));
    jobs_close(&jobs);
}

static void spliced_statements_succeed_or_change_nothing(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = queries_open(&jobs);
    uint64_t random = 1;
    for (uint32_t i = 0; i < 3000; i++) {
        random = digest_mix(random + i);
        const char *head = shapes[random % ARRAY_COUNT(shapes)].statement;
        const char *tail = shapes[(random >> 8) % ARRAY_COUNT(shapes)].statement;
        char text[1024];
        (void)snprintf(text,
                       sizeof(text),
                       "%.*s %s",
                       (int)((random >> 16) % strlen(head)),
                       head,
                       tail + (random >> 32) % strlen(tail));
        if (i % 50 == 0) {
            jobs_close(&jobs);
            kit = queries_open(&jobs);
            queries_run(kit, TABLES);
        }
        if (queries_call(kit, text, "[]") == PORT_OK) {
            queries_run(kit, TABLES);
        }
        queries_expect(kit, "SELECT * FROM a", ROW(x, 1) ROW(y, 1));
    }
    jobs_close(&jobs);
}

TEST_MAIN(bigquery_statement,
          TEST_CLAUSES("BQD-01 BQD-05", each_shape_changes_its_rows),
          TEST_CLAUSES("BQD-02 BQD-08", a_statement_that_fails_changes_nothing),
          TEST(valid_statements_of_other_shapes_are_not_blamed_on_the_sink),
          TEST(values_keep_their_types),
          TEST(parameters_may_be_arrays_of_records),
          TEST_CLAUSES("BQD-07", rows_that_tie_come_in_any_order),
          TEST(spliced_statements_succeed_or_change_nothing))
