/* A user's BigQuery table, from the command line.
 *
 * link: product binary sim/os/workshop_testkit
 */
#include "scenarios/read/tables/user_table.h"

#include "sim/os/workshop_testkit.h"
#include "sinks/base/test.h"

#define COPY_EXAMPLE "cp \"$ROOT\"/docs/examples/bigquery/* ."
#define CHECK_TABLE                                                                                \
    "\"$SINKPROOF\" check --schema schema.json --records rows.jsonl --jobs 1 --verbose "

static void check_holds(struct workshop *workshop, unsigned seeds)
{
    static const char *const methods[] = {"at-least-once", "exactly-once", "file-loads"};
    for (size_t i = 0; i < ARRAY_COUNT(methods); i++) {
        workshop_must(
            workshop,
            text_format(
                &workshop->texts, CHECK_TABLE "bigquery-%s --seeds 1-%u", methods[i], seeds),
            0);
        workshop_says(workshop, "value-intact");
    }
}

static void every_type_is_stored_by_every_method(void **state)
{
    workshop_must(*state, COPY_EXAMPLE, 0);
    check_holds(*state, 30);
    workshop_says(*state, "record 5: field lines.price: not a valid NUMERIC");
}

static void a_row_that_does_not_fit_goes_to_the_failure_policy(void **state)
{
    workshop_must(*state, COPY_EXAMPLE " && \"$SINKPROOF\" replay orders.json --seed 0 --trace", 0);
    workshop_says(
        *state,
        "record 5 goes to the failure policy: serializer (field lines.price: not a valid NUMERIC)");
}

/* Scenarios add columns by these names. A row of NULLs has no bytes, and equal rows are no duplicates. */
static void awkward_tables_hold(void **state)
{
    workshop_write(
        *state,
        "schema.json",
        "{\"schema\": {\"fields\": [{\"name\": \"Note\", \"type\": \"INT64\"},"
        "{\"name\": \"origin\", \"type\": \"bool\"}, {\"name\": \"extra\", \"type\": \"DATE\"}]}}");
    workshop_write(
        *state, "rows.jsonl", "{}\n{\"note\": 1}\n{\"NOTE\": \"1\"}\n{\"extra\": null}\n");
    check_holds(*state, 30);
}

static void write_nested(struct workshop *workshop, uint32_t levels)
{
    const char *schema = "[{\"name\": \"a\", \"type\": \"INTEGER\"}]";
    const char *row = "{\"a\": 1}";
    for (uint32_t i = 0; i < levels; i++) {
        schema = text_format(
            &workshop->texts,
            "[{\"name\": \"a\", \"type\": \"RECORD\", \"mode\": \"REPEATED\", \"fields\": %s}]",
            schema);
        row = text_format(&workshop->texts, "{\"a\": [%s, {}]}", row);
    }
    workshop_write(workshop, "schema.json", schema);
    workshop_write(workshop, "rows.jsonl", row);
}

static void records_nest_fifteen_levels_deep(void **state)
{
    write_nested(*state, 15);
    check_holds(*state, 30);
    write_nested(*state, 16);
    workshop_must(*state, CHECK_TABLE "bigquery-exactly-once", 2);
    workshop_says(*state, "more than 15 levels");
}

static void keys_are_compared_as_the_table_compares_them(void **state)
{
    workshop_write(
        *state,
        "schema.json",
        "[{\"name\": \"At\", \"type\": \"TIMESTAMP\"}, {\"name\": \"n\", \"type\": \"INTEGER\"}]");
    workshop_write(*state,
                   "rows.jsonl",
                   "{\"at\": 60, \"n\": 1}\n{\"AT\": \"1970-01-01 00:01:00\", \"n\": 2}\n"
                   "{\"at\": 0, \"n\": 3}\n{\"n\": \"x\"}\n");
    workshop_must(*state,
                  CHECK_TABLE
                  "bigquery-at-least-once --key at --set change_data_capture=true --seeds 1-60",
                  0);
    workshop_says(*state, "latest-per-key");
}

static void bad_input_is_named(void **state)
{
    static const char *const cases[][3] = {
        {"s/BOOLEAN/FLAG/", "bigquery-exactly-once", "field paid: unknown or missing type"},
        {"s/REQUIRED\", /NEEDED\", /", "bigquery-exactly-once", "field lines.item: unknown mode"},
        {"s/paid/DUE/", "bigquery-exactly-once", "field DUE"},
        {"s/order_id/id/", "bigquery-exactly-once", "no row fits the schema"},
        {"$d", "bigquery-exactly-once", "schema.json: line"},
        {"s/paid/is paid/", "bigquery-file-loads", "field is paid: a name in Avro"},
        {"", "bigquery-at-least-once --key lines.item", "the key must be a scalar column"},
        {"", "bigquery-at-least-once --key due", "the key of record 1 is NULL"},
        {"", "cloudtasks-exactly-once", "only with a BigQuery sink"},
    };
    struct workshop *workshop = *state;
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        workshop_must(workshop,
                      text_format(&workshop->texts,
                                  COPY_EXAMPLE " && sed -i '%s' schema.json && " CHECK_TABLE "%s",
                                  cases[i][0],
                                  cases[i][1]),
                      2);
        workshop_says(workshop, cases[i][2]);
    }
}

static void a_wrong_value_is_reported_with_its_field(void **state)
{
    (void)state;
    struct scenario_store store = {0};
    struct scenario_fault fault;
    struct reader reader = {.fault = &fault, .memory = &store};
    const struct record_file_options options = {.path = "docs/examples/bigquery/rows.jsonl"};
    struct user_table table = {0};
    struct record_file file;
    struct source_log log;
    assert_int_equal(
        schema_file_load(
            &reader, "docs/examples/bigquery/schema.json", (struct bytes){0}, &table.schema, NULL),
        ERR_OK);
    assert_int_equal(user_table_read(&reader, &table, &options, &file, &log), ERR_OK);
    char text[200] = "";
    struct byte_writer writer;
    byte_writer_init(&writer, (uint8_t *)text, sizeof(text) - 1);
    user_table_explain(
        &table,
        BYTES_LITERAL("{\"order_id\":\"6\",\"warranty\":\"2-0 0 0:0:0\",\"returnable\":{}}"),
        &writer);
    text[writer.size] = '\0';
    assert_string_equal(
        text, "field returnable.start: found NULL, expected \"2024-03-01\" (nearest: record 6)");
    scenario_give_all(&store);
}

TEST_MAIN(user_table,
          WORKSHOP_TEST(every_type_is_stored_by_every_method),
          WORKSHOP_TEST(a_row_that_does_not_fit_goes_to_the_failure_policy),
          TEST(a_wrong_value_is_reported_with_its_field),
          WORKSHOP_TEST(awkward_tables_hold),
          WORKSHOP_TEST(records_nest_fifteen_levels_deep),
          WORKSHOP_TEST(keys_are_compared_as_the_table_compares_them),
          WORKSHOP_TEST(bad_input_is_named))
