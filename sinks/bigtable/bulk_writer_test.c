/* What no oracle sees of the bulk writer: its limit on rejections, and malformed responses.
 * link: product sinks/bigtable/sinks_testkit sinks/host_testkit
 */
#include "sinks/bigtable/sinks_testkit.h"

/* Write one record and end its stream with one status. */
static void write_one(struct host *host, struct bigtable_entry_result result)
{
    host_record(host, host->send_count + 1, "k", "v");
    struct host_send *send = &host->sends[host->send_count - 1];
    const void *const results[] = {&result};
    struct sink_event event = {
        .kind = SINK_EVENT_STREAM_MESSAGE,
        .u.answer = {.request = send->number,
                     .outcome = PORT_OUTCOME_OK,
                     .payload = &(struct bigtable_mutate_rows_response){{results, 1}}}};
    host_step(host, &event);
    event.kind = SINK_EVENT_STREAM_END;
    event.u.answer.payload = NULL;
    send->done = true;
    host_step(host, &event);
}

static struct host *open_writer(struct fixture *fixture)
{
    fixture_init(fixture, &bigtable_bulk);
    fixture->job.policy = SINK_POLICY_DROP;
    fixture->options[BULK_BATCH_ELEMENT_COUNT].number = 1;
    fixture->options[BULK_MAX_CONSECUTIVE_REJECTIONS].number = 2;
    return fixture_open(fixture, bigtable_bulk.writer);
}

static void only_consecutive_rejections_fail_the_job(void **state)
{
    (void)state;
    const struct bigtable_entry_result rejected = {
        0, &(struct rpc_status){.code = PORT_INVALID_ARGUMENT}};
    struct fixture fixture;
    struct host *host = open_writer(&fixture);
    write_one(host, rejected);
    write_one(host, (struct bigtable_entry_result){0});
    write_one(host, rejected);
    assert_false(host->failed);
    assert_int_equal(host->counts[SINK_EFFECT_RECORD_FAILED], 2);
    write_one(host, rejected);
    host_assert_failed(host, SINK_REASON_REJECTED, "2 records in a row");
    host_fini(host);
}

static void an_index_outside_the_batch_fails_the_job(void **state)
{
    (void)state;
    for (int64_t index = -1; index <= 1; index += 2) {
        struct fixture fixture;
        struct host *host = open_writer(&fixture);
        write_one(host, (struct bigtable_entry_result){.index = index});
        host_assert_failed(host, SINK_REASON_SERVICE, "invalid index");
        host_fini(host);
    }
}

static void assert_refused(const struct fixture *fixture, const char *part)
{
    uint8_t text[256] = {0};
    struct byte_writer message;
    byte_writer_init(&message, text, sizeof(text) - 1);
    assert_int_equal(bigtable_bulk.validate(fixture->options, &fixture->job, &message),
                     ERR_INVALID);
    assert_non_null(strstr((const char *)text, part));
}

static void a_refusal_names_its_option(void **state)
{
    (void)state;
    struct fixture fixture;
    fixture_init(&fixture, &bigtable_bulk);
    fixture.options[BIGTABLE_WRITE_MODE].number = BIGTABLE_AGGREGATE;
    fixture.options[BULK_PER_KEY].number = 1;
    assert_refused(&fixture, "ordering_mode");
    fixture.options[BIGTABLE_TIMESTAMP].number = BIGTABLE_TIME_OF_SERVER;
    assert_refused(&fixture, "timestamp");
    fixture.options[BIGTABLE_APP_PROFILE].text = BYTES_LITERAL("a b");
    assert_refused(&fixture, "app_profile");
    fixture.options[BIGTABLE_TABLE].text = BYTES_LITERAL("projects/p/tables/t");
    assert_refused(&fixture, "table:");
    fixture.options[BULK_BATCH_ELEMENT_COUNT].number = 20000;
    assert_refused(&fixture, "batch_element_count");
}

TEST_MAIN(bigtable_bulk_writer,
          TEST(only_consecutive_rejections_fail_the_job),
          TEST(an_index_outside_the_batch_fails_the_job),
          TEST(a_refusal_names_its_option))
