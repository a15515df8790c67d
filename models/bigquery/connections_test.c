/* Connections that several tables share, and the quotas of streams and connections.
 *
 * link: models/clause_testkit models/bigquery/streams_testkit models/model_testkit
 */
#include "models/bigquery/streams_testkit.h"
#include "models/clause_testkit.h"
#include "sinks/base/test.h"

#define OTHER TABLE "2/streams/_default"

static struct testkit *two_tables(void)
{
    struct testkit *kit = testkit_open(&bigquery_model, PROFILE_DOCUMENTED);
    kit->options[OPTION_TABLE].text = BYTES_LITERAL(TABLE " " TABLE "2");
    testkit_init(kit);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "a"), PORT_OK);
    return kit;
}

static void bqw_26_default_streams_share_a_connection_and_are_named_then(void **state)
{
    (void)state;
    struct testkit *kit = two_tables();
    assert_int_equal(append(kit, "", NO_OFFSET, "b"), PORT_OK);
    assert_int_equal(append(kit, OTHER, NO_OFFSET, "c"), PORT_OK);
    assert_int_equal(visible(kit), 2);
    assert_int_equal(append(kit, "", NO_OFFSET, "d"), PORT_INVALID_ARGUMENT);
    assert_int_equal(append(kit, TABLE "3/_default", NO_OFFSET, "d"), PORT_PERMISSION_DENIED);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "d"), PORT_OK);
    assert_int_equal(visible(kit), 3);
    testkit_close(kit);
}

static void bqw_26_an_explicit_stream_shares_none(void **state)
{
    (void)state;
    struct testkit *kit = two_tables();
    assert_int_equal(create(kit, TABLE, BIGQUERY_COMMITTED), PORT_OK);
    assert_int_equal(append(kit, S2, 0, "b"), PORT_INVALID_ARGUMENT);
    assert_int_equal(append_on(kit, 2, PORT_STREAM_SEND, S2, 0, "b"), PORT_OK);
    assert_int_equal(append_on(kit, 2, PORT_STREAM_SEND, OTHER, NO_OFFSET, "c"),
                     PORT_INVALID_ARGUMENT);
    testkit_close(kit);
}

static void see_refused(struct testkit *kit, uint64_t connection, const char *stream)
{
    const struct bigquery_proto_data data = {.writer_schema = &schema_of_rows};
    const struct bigquery_append_rows_request append = {.write_stream = bytes_of_text(stream),
                                                        .proto_rows = &data};
    const struct model_request request = {.method = &bigquery_append_rows_method,
                                          .payload = &append,
                                          .stream = connection,
                                          .kind = PORT_STREAM_SEND};
    bigquery_model.see_refused(kit->state, &request);
}

static enum port_code
append_without_schema(struct testkit *kit, uint64_t connection, const char *stream)
{
    const struct bigquery_row row = {BYTES_LITERAL("\x0a\x01z")};
    const void *items[] = {&row};
    const struct bigquery_proto_rows rows = {{items, 1}};
    const struct bigquery_proto_data data = {.rows = &rows};
    const struct bigquery_append_rows_request request = {.write_stream = bytes_of_text(stream),
                                                         .proto_rows = &data};
    return testkit_stream(
        kit, connection, PORT_STREAM_SEND, &bigquery_append_rows_method, &request);
}

static void bqw_26_another_table_needs_its_own_schema(void **state)
{
    (void)state;
    struct testkit *kit = two_tables();
    assert_int_equal(append_without_schema(kit, CONNECTION, OTHER), PORT_INVALID_ARGUMENT);
    testkit_close(kit);
}

static void bqw_18_a_refused_request_still_names_stream_and_schema(void **state)
{
    (void)state;
    struct testkit *kit = two_tables();
    see_refused(kit, 2, DEFAULT);
    assert_int_equal(visible(kit), 1);
    assert_int_equal(append_without_schema(kit, 2, ""), PORT_OK);
    see_refused(kit, 2, OTHER);
    assert_int_equal(append_without_schema(kit, 2, OTHER), PORT_OK);
    see_refused(kit, 3, TABLE "/streams/none");
    assert_int_equal(append_without_schema(kit, 3, ""), PORT_NOT_FOUND);
    testkit_close(kit);
}

static void bqw_19_an_oversized_request_still_names_stream_and_schema(void **state)
{
    (void)state;
    struct testkit *kit = start_with(PROFILE_DOCUMENTED, "append_bytes_max", 40);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "a"), PORT_INVALID_ARGUMENT);
    assert_int_equal(append_without_schema(kit, CONNECTION, ""), PORT_OK);
    assert_int_equal(visible(kit), 1);
    testkit_close(kit);
}

static void bqw_33_the_observed_profile_refuses_without_a_draw(void **state)
{
    (void)state;
    struct testkit *kit = start_with(PROFILE_OBSERVED, "flush_finalized", 0);
    assert_int_equal(create(kit, TABLE, BIGQUERY_BUFFERED), PORT_OK);
    assert_int_equal(append(kit, S1, 0, "a"), PORT_OK);
    assert_int_equal(finalize(kit, S1), PORT_OK);
    assert_int_equal(flush(kit, S1, 0), PORT_INVALID_ARGUMENT);
    assert_int_equal(visible(kit), 0);
    testkit_close(kit);
}

static void bqw_49_an_hour_has_so_many_streams(void **state)
{
    (void)state;
    struct testkit *kit = start_with(PROFILE_DOCUMENTED, "streams_per_hour", 1);
    assert_int_equal(create(kit, TABLE, BIGQUERY_BUFFERED), PORT_OK);
    assert_int_equal(create(kit, TABLE, BIGQUERY_BUFFERED), PORT_RESOURCE_EXHAUSTED);
    testkit_run_for(kit, HOURS(1));
    assert_int_equal(create(kit, TABLE, BIGQUERY_BUFFERED), PORT_OK);
    testkit_close(kit);
}

static void bqw_50_a_connection_too_many_is_ended(void **state)
{
    (void)state;
    struct testkit *kit = start_with(PROFILE_DOCUMENTED, "connections_max", 1);
    assert_int_equal(append(kit, DEFAULT, NO_OFFSET, "a"), PORT_OK);
    assert_int_equal(append_on(kit, 2, PORT_STREAM_SEND, DEFAULT, NO_OFFSET, "b"),
                     PORT_RESOURCE_EXHAUSTED);
    assert_true(kit->ended);
    (void)testkit_stream(kit, CONNECTION, PORT_CANCEL, &bigquery_append_rows_method, NULL);
    assert_int_equal(append_on(kit, 3, PORT_STREAM_SEND, DEFAULT, NO_OFFSET, "b"), PORT_OK);
    assert_int_equal(visible(kit), 2);
    testkit_close(kit);
}

TEST_MAIN(connections,
          TEST_CLAUSES("BQW-26", bqw_26_default_streams_share_a_connection_and_are_named_then),
          TEST(bqw_26_an_explicit_stream_shares_none),
          TEST(bqw_26_another_table_needs_its_own_schema),
          TEST_CLAUSES("BQW-18", bqw_18_a_refused_request_still_names_stream_and_schema),
          TEST(bqw_19_an_oversized_request_still_names_stream_and_schema),
          TEST(bqw_33_the_observed_profile_refuses_without_a_draw),
          TEST_CLAUSES("BQW-49", bqw_49_an_hour_has_so_many_streams),
          TEST_CLAUSES("BQW-50", bqw_50_a_connection_too_many_is_ended))
