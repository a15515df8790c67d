/* PENDING streams and their commit.
 *
 * link: models/clause_testkit models/bigquery/streams_testkit models/model_testkit
 */
#include "models/bigquery/streams_testkit.h"
#include "models/clause_testkit.h"
#include "sinks/base/test.h"

/* Streams by their names, separated by spaces. */
static enum port_code commit(struct testkit *kit, const char *streams)
{
    struct bytes names[4];
    uint32_t count = 0;
    struct bytes rest = bytes_of_text(streams);
    for (struct bytes name = bytes_next_word(&rest); name.size > 0; name = bytes_next_word(&rest)) {
        names[count++] = name;
    }
    const struct bigquery_batch_commit_request request = {BYTES_LITERAL(TABLE), {names, count}};
    return testkit_call(kit, &bigquery_batch_commit_method, &request);
}

/* The one error of a commit whose status is OK; 0 where it has a commit time instead. */
static uint32_t outcome(struct testkit *kit, const char *streams)
{
    assert_int_equal(commit(kit, streams), PORT_OK);
    const struct bigquery_batch_commit_response *response = kit->payload;
    assert_int_equal(response->stream_errors.count, response->commit_time == NULL);
    if (response->commit_time != NULL) {
        return 0;
    }
    const struct bigquery_stream_error *error = response->stream_errors.items[0];
    return error->code;
}

/* S1 has two rows and is finalized, S2 has one and is not. */
static struct testkit *two_pending(struct testkit *kit)
{
    assert_int_equal(create(kit, TABLE, BIGQUERY_PENDING), PORT_OK);
    assert_int_equal(create(kit, TABLE, BIGQUERY_PENDING), PORT_OK);
    assert_int_equal(append_on(kit, 2, PORT_STREAM_SEND, S1, 0, "ab"), PORT_OK);
    assert_int_equal(append(kit, S2, 0, "c"), PORT_OK);
    assert_int_equal(finalize(kit, S1), PORT_OK);
    return kit;
}

static bool has_commit_time(struct testkit *kit, const char *stream)
{
    const struct bigquery_get_write_stream_request request = {.name = bytes_of_text(stream)};
    assert_int_equal(testkit_call(kit, &bigquery_get_write_stream_method, &request), PORT_OK);
    const struct bigquery_write_stream *seen = kit->payload;
    return seen->commit_time != NULL;
}

/* Goal: BQW-38, BQW-40, BQW-43. Method: one stream that is not ready holds the other back. */
static void bqw_38_a_commit_shows_all_streams_or_none(void **state)
{
    (void)state;
    struct testkit *kit = two_pending(start());
    assert_int_equal(flush(kit, S1, 0), PORT_INVALID_ARGUMENT);
    assert_int_equal(outcome(kit, S1 " " S2), BIGQUERY_INVALID_STREAM_STATE);
    assert_int_equal(visible(kit), 0);
    assert_false(has_commit_time(kit, S1));
    assert_int_equal(finalize(kit, S2), PORT_OK);
    assert_int_equal(outcome(kit, S1 " " S2), 0);
    assert_int_equal(visible(kit), 3);
    assert_true(has_commit_time(kit, S1));
    assert_int_equal(testkit_count(kit, WORLD_REMOVED, TESTKIT_ANY_CODE), 0);
    testkit_close(kit);
}

static void bqw_39_a_commit_has_limits(void **state)
{
    (void)state;
    for (uint32_t by_bytes = 0; by_bytes < 2; by_bytes++) {
        struct testkit *kit =
            two_pending(by_bytes ? start_with(PROFILE_DOCUMENTED, "commit_bytes_max", 6)
                                 : start_with(PROFILE_DOCUMENTED, "commit_streams_max", 1));
        assert_int_equal(finalize(kit, S2), PORT_OK);
        assert_int_equal(commit(kit, ""), PORT_INVALID_ARGUMENT);
        assert_int_equal(commit(kit, S1 " " S2), PORT_INVALID_ARGUMENT);
        assert_int_equal(visible(kit), 0);
        assert_int_equal(outcome(kit, S1), 0);
        testkit_close(kit);
    }
}

static void bqw_41_stream_errors_say_why(void **state)
{
    (void)state;
    struct testkit *kit = start_buffered();
    assert_int_equal(finalize(kit, S1), PORT_OK);
    assert_int_equal(outcome(kit, S1), BIGQUERY_INVALID_STREAM_TYPE);
    assert_int_equal(outcome(kit, DEFAULT), BIGQUERY_INVALID_STREAM_TYPE);
    assert_int_equal(outcome(kit, S2), BIGQUERY_STREAM_NOT_FOUND);
    testkit_close(kit);
}

/* Goal: under both readings. Method: named twice, committed again, and again beside one that is not. */
static void bqw_42_a_stream_is_committed_once(void **state)
{
    (void)state;
    for (uint32_t reading = 0; reading <= RECOMMIT_OK; reading++) {
        struct testkit *kit = two_pending(start_with(PROFILE_DOCUMENTED, "recommit", 1 + reading));
        assert_int_equal(finalize(kit, S2), PORT_OK);
        assert_int_equal(outcome(kit, S1 " " S1), 0);
        assert_int_equal(outcome(kit, S1),
                         reading == RECOMMIT_OK ? 0 : BIGQUERY_STREAM_ALREADY_COMMITTED);
        assert_int_equal(outcome(kit, S1 " " S2), BIGQUERY_STREAM_ALREADY_COMMITTED);
        assert_int_equal(visible(kit), 2);
        testkit_close(kit);
    }
}

/* Goal: four hours from the first finalizing; what is committed stays so. */
static void bqw_06_a_finalized_stream_waits_four_hours(void **state)
{
    (void)state;
    struct testkit *kit = two_pending(start());
    assert_int_equal(finalize(kit, S2), PORT_OK);
    testkit_run_for(kit, HOURS(4) - 1);
    assert_int_equal(outcome(kit, S1), 0);
    assert_int_equal(finalize(kit, S2), PORT_OK);
    testkit_run_for(kit, 1);
    assert_int_equal(outcome(kit, S2), BIGQUERY_INVALID_STREAM_STATE);
    assert_int_equal(outcome(kit, S1), BIGQUERY_STREAM_ALREADY_COMMITTED);
    assert_int_equal(visible(kit), 2);
    testkit_close(kit);
}

static void bqw_06_a_day_counts_from_the_creation_or_the_last_append(void **state)
{
    (void)state;
    for (uint32_t from = 0; from <= PENDING_FROM_APPEND; from++) {
        struct testkit *kit =
            two_pending(start_with(PROFILE_DOCUMENTED, "pending_ttl_from", 1 + from));
        testkit_run_for(kit, HOURS(24) - 1);
        assert_int_equal(append(kit, S2, 1, "d"), PORT_OK);
        testkit_run_for(kit, 1);
        assert_int_equal(append(kit, S2, 2, "e"),
                         from == PENDING_FROM_APPEND ? PORT_OK : PORT_NOT_FOUND);
        testkit_run_for(kit, HOURS(24));
        assert_int_equal(finalize(kit, S2), PORT_NOT_FOUND);
        testkit_close(kit);
    }
}

TEST_MAIN(commits,
          TEST_CLAUSES("BQW-38 BQW-40 BQW-43", bqw_38_a_commit_shows_all_streams_or_none),
          TEST_CLAUSES("BQW-39", bqw_39_a_commit_has_limits),
          TEST_CLAUSES("BQW-41", bqw_41_stream_errors_say_why),
          TEST_CLAUSES("BQW-42", bqw_42_a_stream_is_committed_once),
          TEST_CLAUSES("BQW-06", bqw_06_a_finalized_stream_waits_four_hours),
          TEST_CLAUSES("BQW-06", bqw_06_a_day_counts_from_the_creation_or_the_last_append))
