/* Rows from CREATE TABLE.
 * link: product
 */
#include "scenarios/read/tables/ddl_samples.h"

#include "models/values/json_span.h"
#include "scenarios/read/tables/sample_values.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

#define SPANNER                                                                                    \
    "CREATE TABLE other (x INT64) PRIMARY KEY (x); CREATE TABLE T (Id INT64 NOT NULL, "            \
    "`to` ARRAY<STRING(2)>, d DATE, g INT64 AS (Id + 1) STORED,) PRIMARY KEY (Id)"

static void gives(const char *ddl, const char *table, uint32_t index, const char *row)
{
    struct text_pool pool = {0};
    assert_string_equal(text_copy(&pool, ddl_sample_row(&pool, ddl, table, index)), row);
    text_pool_fini(&pool);
}

static void columns_get_edge_values_and_then_none(void **state)
{
    (void)state;
    gives(SPANNER, "db/T", 2, "{\"Id\":9223372036854775807,\"to\":[\"a\"],\"d\":\"9999-12-31\"}");
    gives(SPANNER, "db/T", SAMPLE_NULLS, "{\"Id\":1,\"to\":null,\"d\":null}");
    gives(SPANNER, "db/T", SAMPLE_MISSING, "{\"Id\":1}");
    gives(SPANNER, "db/T", SAMPLE_COUNT, "");
    gives("create table T (Id int, \"N\" numeric(4, 2), primary key (id))",
          "t",
          1,
          "{\"id\":-2147483648,\"N\":\"0\"}");
}

static void rows_that_the_table_could_refuse_are_not_made(void **state)
{
    (void)state;
    gives("create table t (id int check (id > 0))", "t", 0, "");
    gives("create table t (id int, a inet not null)", "t", 0, "");
}

static void any_text_gives_an_object_or_nothing(void **state)
{
    (void)state;
    static const char symbols[] = "(),;`\"\\<' ";
    for (uint64_t seed = 0; seed < 2000; seed++) {
        struct text_pool pool = {0};
        char ddl[] = SPANNER;
        ddl[digest_mix(seed) % strlen(ddl)] = symbols[seed % sizeof(symbols)];
        const struct bytes row = ddl_sample_row(&pool, ddl, "db/T", 3);
        assert_true(row.size == 0 || span_is(span_parse(row), '{'));
        text_pool_fini(&pool);
    }
}

TEST_MAIN(ddl_samples,
          TEST(columns_get_edge_values_and_then_none),
          TEST(rows_that_the_table_could_refuse_are_not_made),
          TEST(any_text_gives_an_object_or_nothing))
