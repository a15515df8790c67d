/* Which tables share a connection, seen through the writer of the at-least-once sink.
 * link: sinks/bigquery/at_least_once/at_least_once
 * link: sinks/bigquery/at_least_once/at_least_once_writer sinks/bigquery/at_least_once/outlet
 * link: sinks/bigquery/at_least_once/change sinks/bigquery/destination_host
 * link: sinks/bigquery/table_writer sinks/bigquery/table_set sinks/bigquery/at_least_once/contract
 * link: sinks/bigquery/table_caller sinks/bigquery/client/appender sinks/bigquery/client/append
 * link: sinks/bigquery/client/classify sinks/bigquery/options
 * link: sinks/bigquery/client/appends_testkit sinks/bigquery/schema sinks/bigquery/reconcile
 * link: sinks/generic/user_testkit sinks/host_testkit sinks/bigquery/client/connection_pool
 * link: sinks/bigquery/intake
 */
#include "sinks/base/test.h"
#include "sinks/bigquery/at_least_once/at_least_once.h"
#include "sinks/bigquery/client/appends_testkit.h"
#include "sinks/bigquery/options.h"
#include "sinks/generic/user_testkit.h"

#define TABLE "projects/p/datasets/d/tables/t"

static struct generic_user user;

static enum sink_user_result
by_key(void *context, const struct sink_record *record, struct bytes *destination)
{
    (void)context;
    *destination = record->key;
    return SINK_USER_OK;
}

static void prepare(uint32_t min, uint32_t max)
{
    generic_user_init(&user, &bigquery_at_least_once);
    user.user.describe = one_column;
    user.user.resolve = by_key;
    user.job.destination_fixed = false;
    user.options[BIGQUERY_EAGER_OPTION_MIN_CONNECTIONS].number = min;
    user.options[BIGQUERY_EAGER_OPTION_MAX_CONNECTIONS].number = max;
}

/* A row for each of three tables, and a barrier. */
static void write_three(struct host *host)
{
    generic_open(host, &user, &bigquery_at_least_once_writer_half);
    host_record(host, 1, TABLE "1", "one");
    host_record(host, 2, TABLE "2", "two");
    host_record(host, 3, TABLE "3", "three");
    host_barrier(host, 1);
}

static void tables_share_once_there_is_the_least_number_of_connections(void **state)
{
    (void)state;
    struct host host;
    prepare(2, 20);
    write_three(&host);
    assert_int_equal(appends(&host), 3);
    assert_int_equal(openings(&host), 2);
    host_fini(&host);
}

/* Goal: the pool grows up to its limit, and then appends wait. Method: one append makes a connection full. */
static void a_busy_connection_is_shared_only_when_no_other_may_be_opened(void **state)
{
    (void)state;
    struct host host;
    prepare(1, 2);
    user.options[BIGQUERY_OPTION_MAX_IN_FLIGHT_APPENDS].number = 1;
    write_three(&host);
    assert_int_equal(openings(&host), 2);
    assert_int_equal(appends(&host), 2);
    stored(&host, latest_append(&host, 1), 0);
    assert_int_equal(openings(&host), 2);
    assert_int_equal(appends(&host), 3);
    host_fini(&host);
}

static void all_that_shared_a_lost_connection_send_again(void **state)
{
    (void)state;
    struct host host;
    prepare(1, 1);
    write_three(&host);
    host_end_stream(&host, latest_append(&host, 0), PORT_UNAVAILABLE);
    host_fire(&host);
    assert_int_equal(openings(&host), 2);
    assert_int_equal(appends(&host), 6);
    assert_int_equal(host.cancel_count, 0);
    host_fini(&host);
}

static void a_repair_waits_for_the_answers_of_other_tables(void **state)
{
    (void)state;
    struct host host;
    prepare(1, 1);
    write_three(&host);
    refused(&host, latest_append(&host, 2), PORT_INVALID_ARGUMENT, BIGQUERY_INVALID_STREAM_STATE);
    host_more(&host);
    stored(&host, latest_append(&host, 1), 0);
    assert_int_equal(host.cancel_count, 0);
    assert_int_equal(openings(&host), 1);
    stored(&host, latest_append(&host, 0), 0);
    host_more(&host);
    assert_int_equal(host.cancel_count, 1);
    assert_int_equal(openings(&host), 2);
    assert_int_equal(appends(&host), 4);
    host_fini(&host);
}

static void a_connection_is_routed_by_its_location_or_its_stream(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"", "x-goog-request-params: write_stream=" TABLE "1/streams/_default"},
        {"eu", "x-goog-request-params: write_location=projects/p/locations/eu"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct host host;
        prepare(1, 1);
        user.options[BIGQUERY_OPTION_LOCATION].text = bytes_of_text(cases[i][0]);
        write_three(&host);
        const struct port_texts metadata = host_effect(&host, SINK_EFFECT_SEND, 0)->u.send.metadata;
        assert_int_equal(metadata.count, 1);
        assert_bytes_equal(metadata.items[0], bytes_of_text(cases[i][1]));
        host_fini(&host);
    }
}

static void a_least_number_above_the_largest_is_refused(void **state)
{
    (void)state;
    uint8_t text[128];
    struct byte_writer message;
    byte_writer_init(&message, text, sizeof(text));
    prepare(3, 2);
    assert_int_equal(bigquery_at_least_once.validate(user.options, &user.job, &message),
                     ERR_INVALID);
    assert_bytes_equal(
        byte_writer_view(&message),
        BYTES_LITERAL(
            "max_connections: 2 is less than min_connections (3); it must be at least that"));
}

TEST_MAIN(connection_pool,
          TEST(tables_share_once_there_is_the_least_number_of_connections),
          TEST(a_busy_connection_is_shared_only_when_no_other_may_be_opened),
          TEST(all_that_shared_a_lost_connection_send_again),
          TEST(a_repair_waits_for_the_answers_of_other_tables),
          TEST(a_connection_is_routed_by_its_location_or_its_stream),
          TEST(a_least_number_above_the_largest_is_refused))
