/* Tables that somebody else has set up, or changes under their streams.
 *
 * link: models/clause_testkit models/bigquery/streams_testkit models/model_testkit
 */
#include "models/bigquery/streams_testkit.h"
#include "models/clause_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"

/* S1 has a row that is readable and one that is not; the owner acts before the next request. */
static struct testkit *before(enum profile profile, enum owner_outcome what)
{
    struct testkit *kit = start_with(profile, "owner", what);
    assert_int_equal(create(kit, TABLE, BIGQUERY_BUFFERED), PORT_OK);
    assert_int_equal(append_on(kit, 2, PORT_STREAM_SEND, S1, 0, "ab"), PORT_OK);
    assert_int_equal(flush(kit, S1, 0), PORT_OK);
    (void)testkit_pin(kit, "bigquery.owner", bigquery_model.sites[SITE_OWNER].outcomes[what].name);
    return kit;
}

static const struct bigquery_table *get(struct testkit *kit)
{
    const struct bigquery_get_table_request request = {
        BYTES_LITERAL("p"), BYTES_LITERAL("d"), BYTES_LITERAL("t")};
    assert_int_equal(testkit_call(kit, &bigquery_get_table_method, &request), PORT_OK);
    return kit->payload;
}

static void an_owner_adds_a_column_once_and_the_etag_moves(void **state)
{
    (void)state;
    struct testkit *kit = before(PROFILE_DOCUMENTED, OWNER_ADDS_COLUMN);
    assert_int_equal(get(kit)->schema->fields.count, 3);
    const struct bytes etag = get(kit)->etag;
    assert_bytes_equal(etag, BYTES_LITERAL("e2"));
    assert_int_equal(flush(kit, S1, 1), PORT_OK);
    assert_int_equal(testkit_count(kit, WORLD_CHANGED, BIGQUERY_CAUSE_COLUMN_ADDED), 1);
    testkit_close(kit);
}

static void bqw_63_a_permission_that_is_taken_stays_so(void **state)
{
    (void)state;
    struct testkit *kit = before(PROFILE_OBSERVED, OWNER_REVOKES);
    assert_int_equal(flush(kit, S1, 1), PORT_PERMISSION_DENIED);
    testkit_heal(kit);
    assert_int_equal(create(kit, TABLE, BIGQUERY_BUFFERED), PORT_PERMISSION_DENIED);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "c"), PORT_PERMISSION_DENIED);
    assert_int_equal(visible(kit), 1);
    testkit_close(kit);
}

static void bqw_48_streams_end_with_their_table(void **state)
{
    (void)state;
    struct testkit *kit = before(PROFILE_DOCUMENTED, OWNER_RECREATES);
    assert_int_equal(flush(kit, S1, 1), PORT_NOT_FOUND);
    assert_int_equal(append_on(kit, 2, PORT_STREAM_SEND, S1, 2, "c"), PORT_NOT_FOUND);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "c"), PORT_OK);
    assert_int_equal(visible(kit), 2);
    assert_int_equal(testkit_count(kit, WORLD_HIDDEN, TESTKIT_ANY_CODE), 0);
    testkit_close(kit);
}

static void bqw_48_an_open_connection_misses_a_deleted_table(void **state)
{
    (void)state;
    const struct bigquery_delete_table_request request = {
        BYTES_LITERAL("p"), BYTES_LITERAL("d"), BYTES_LITERAL("t")};
    struct testkit *kit = start();
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "a"), PORT_OK);
    assert_int_equal(testkit_call(kit, &bigquery_delete_table_method, &request), PORT_OK);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "b"), PORT_PERMISSION_DENIED);
    assert_int_equal(insert(kit, "t"), PORT_OK);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "b"), PORT_OK);
    testkit_close(kit);
}

static void bqw_48_a_name_leads_to_the_old_table_for_a_while(void **state)
{
    (void)state;
    struct testkit *kit = before(PROFILE_ADVERSARY, OWNER_RECREATES);
    (void)testkit_pin(kit, "bigquery.stale_name", "into_the_deleted_table");
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "c"), PORT_OK);
    testkit_run_for(kit, SECONDS(15) - 1);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "d"), PORT_OK);
    assert_int_equal(visible(kit), 1);
    testkit_run_for(kit, 1);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "e"), PORT_OK);
    assert_int_equal(visible(kit), 2);
    testkit_close(kit);
}

#define BARE      "\x0a\x01z"
#define DEFAULTED BARE "\x1a\x02up"

static struct testkit *with_default(void)
{
    struct testkit *kit = testkit_open(&bigquery_model, PROFILE_DOCUMENTED);
    kit->options[OPTION_COLUMN_DEFAULT].text = BYTES_LITERAL("up");
    testkit_init(kit);
    return kit;
}

static void assert_kept(const struct testkit *kit, const char *row)
{
    assert_true(testkit_last(kit, WORLD_CREATED)->value == digest_bytes(bytes_of_text(row)));
}

/* Append a row of a writer whose schema has the column origin. */
static void append_wide(struct testkit *kit, const char *bytes, enum bigquery_missing_value missing)
{
    const struct bigquery_field_descriptor id = {
        .name = BYTES_LITERAL("id"), .number = 1, .type = BIGQUERY_TYPE_STRING};
    const struct bigquery_field_descriptor origin = {
        .name = BYTES_LITERAL("origin"), .number = 3, .type = BIGQUERY_TYPE_STRING};
    const void *fields[] = {&id, &origin};
    const struct bigquery_descriptor descriptor = {.field = {fields, 2}};
    const struct bigquery_proto_schema schema = {&descriptor};
    const struct bigquery_row row = {bytes_of_text(bytes)};
    const void *items[] = {&row};
    const struct bigquery_proto_rows rows = {{items, 1}};
    const struct bigquery_proto_data data = {&schema, &rows};
    const struct bigquery_append_rows_request request = {
        BYTES_LITERAL(DEFAULT), NULL, &data, missing, {0}, false};
    assert_int_equal(
        testkit_stream(kit, CONNECTION, PORT_STREAM_SEND, &bigquery_append_rows_method, &request),
        PORT_OK);
}

static void bqt_07_a_default_is_for_what_the_writer_has_no_field_for(void **state)
{
    (void)state;
    struct testkit *kit = with_default();
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "z"), PORT_OK);
    assert_kept(kit, DEFAULTED);
    append_wide(kit, BARE, BIGQUERY_MISSING_AS_BEFORE);
    assert_kept(kit, BARE);
    testkit_close(kit);
}

static void bqw_24_a_writer_may_ask_for_defaults_from_a_request_on(void **state)
{
    (void)state;
    struct testkit *kit = with_default();
    append_wide(kit, BARE "\x1a\x01x", BIGQUERY_MISSING_IS_DEFAULT);
    assert_kept(kit, BARE "\x1a\x01x");
    append_wide(kit, BARE, BIGQUERY_MISSING_AS_BEFORE);
    assert_kept(kit, DEFAULTED);
    append_wide(kit, BARE, BIGQUERY_MISSING_IS_NULL);
    assert_kept(kit, BARE);
    testkit_close(kit);
}

/* Give the table a fourth column; the expressions are the defaults of the last two. */
static enum port_code patch(struct testkit *kit, const char *origin, const char *added)
{
    const struct bigquery_table_field_schema columns[] = {
        {.name = BYTES_LITERAL("id"), .type = BIGQUERY_FIELD_STRING},
        {.name = BYTES_LITERAL("payload"), .type = BIGQUERY_FIELD_BYTES},
        {.name = BYTES_LITERAL("origin"),
         .type = BIGQUERY_FIELD_STRING,
         .mode = 0,
         .default_value_expression = bytes_of_text(origin)},
        {.name = BYTES_LITERAL("added"),
         .type = BIGQUERY_FIELD_STRING,
         .mode = 0,
         .default_value_expression = bytes_of_text(added)},
    };
    const void *items[] = {&columns[0], &columns[1], &columns[2], &columns[3]};
    const struct bigquery_table_schema schema = {{items, 4}};
    const struct bigquery_table table = {.schema = &schema};
    const struct bigquery_patch_table_request request = {
        BYTES_LITERAL("p"), BYTES_LITERAL("d"), BYTES_LITERAL("t"), &table, {0}};
    return testkit_call(kit, &bigquery_patch_table_method, &request);
}

static void bqt_07_a_patch_says_the_defaults_of_columns_that_are_there(void **state)
{
    (void)state;
    struct testkit *kit = with_default();
    const struct bigquery_table_field_schema *origin = get(kit)->schema->fields.items[2];
    assert_bytes_equal(origin->default_value_expression, BYTES_LITERAL("'up'"));
    assert_int_equal(patch(kit, "'up'", "'new'"), PORT_INVALID_ARGUMENT);
    assert_int_equal(patch(kit, "GENERATE_UUID()", ""), PORT_OK);
    assert_int_equal(patch(kit, "", ""), PORT_OK);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "z"), PORT_OK);
    assert_kept(kit, BARE);
    testkit_close(kit);
}

TEST_MAIN(owner,
          TEST(an_owner_adds_a_column_once_and_the_etag_moves),
          TEST(bqw_63_a_permission_that_is_taken_stays_so),
          TEST_CLAUSES("BQW-48", bqw_48_streams_end_with_their_table),
          TEST(bqw_48_an_open_connection_misses_a_deleted_table),
          TEST(bqw_48_a_name_leads_to_the_old_table_for_a_while),
          TEST_CLAUSES("BQT-07", bqt_07_a_default_is_for_what_the_writer_has_no_field_for),
          TEST(bqw_24_a_writer_may_ask_for_defaults_from_a_request_on),
          TEST(bqt_07_a_patch_says_the_defaults_of_columns_that_are_there))
