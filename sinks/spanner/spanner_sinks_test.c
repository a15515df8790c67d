/* The Spanner sinks with mutations and schemas that the scenarios' serializer does not produce.
 * link: sinks/spanner/spanner_sinks sinks/spanner/client sinks/spanner/schema
 * link: sinks/spanner/batch_writer sinks/spanner/transaction_writer sinks/spanner/ledger_rows
 * link: sinks/port/spanner_testkit sinks/host_testkit
 */
#include "sinks/spanner/spanner_sinks.h"

#include "sinks/host_testkit.h"
#include "sinks/port/spanner_testkit.h"

#include <stdlib.h>

#define INDEXES ",T,v,by_v ,T,a,by_v ,T,v,also_by_v"
#define KEYS    ",T,b,2,NUMERIC ,T,a,1,INT64 s,U,k,1,STRING(MAX)"

struct fixture {
    struct host host;
    struct sink_user user;
    struct sink_option_value options[SPANNER_OPTION_WHOLE_BATCH + 1];
    uint64_t token;
    struct spanner_builder builder;
};

/* A record's value is a mutation as text. */
static enum sink_user_result serialize(void *builder,
                                       const struct sink_record *record,
                                       struct bytes database,
                                       struct bytes *payload)
{
    (void)database;
    struct byte_writer writer;
    byte_writer_init(&writer, builder_take(builder, 256), 256);
    port_encode(&spanner_mutation_message,
                builder_mutations(builder, (const char *)record->value.data).items[0],
                &writer);
    *payload = byte_writer_view(&writer);
    return SINK_USER_OK;
}

static void answer_rows(struct fixture *f, const char *rows)
{
    const struct spanner_result_set result = {.rows =
                                                  builder_rows(&f->builder, bytes_of_text(rows))};
    assert_ptr_equal(f->host.sends[f->host.send_count - 1].method, &spanner_execute_sql_method);
    host_answer_ok(&f->host, f->host.send_count - 1, &result);
}

static struct fixture *
start(const struct sink_type *type, enum spanner_sink_option option, uint64_t value)
{
    struct fixture *f = calloc(1, sizeof(*f));
    CHECK(f != NULL);
    for (uint32_t i = 0; i < type->option_count; i++) {
        f->options[i].number = type->options[i].fallback;
    }
    f->options[option].number = value;
    f->user = (struct sink_user){.context = &f->builder, .serialize = serialize};
    assert_int_equal(host_init(&f->host,
                               type->writer,
                               &(struct sink_env){.options = f->options, .user = &f->user}),
                     ERR_OK);
    host_open(&f->host);
    host_answer_ok(&f->host, 0, &(struct spanner_session){.name = BYTES_LITERAL("s")});
    answer_rows(f, INDEXES);
    if (f->host.counts[SINK_EFFECT_OPENED] == 0) {
        answer_rows(f, KEYS);
    }
    return f;
}

static void finish(struct fixture *f)
{
    host_fini(&f->host);
    free(f);
}

static void give(struct fixture *f, enum sink_change change, const char *mutation)
{
    assert_false(f->host.busy);
    const struct sink_event event = {.kind = SINK_EVENT_RECORD,
                                     .u.record = {.token = ++f->token,
                                                  .value = bytes_of_text(mutation),
                                                  .change = (uint8_t)change}};
    host_step(&f->host, &event);
}

static void respond(struct fixture *f,
                    const struct spanner_batch_write_response *message_or_null,
                    enum port_code code)
{
    const struct sink_event event = {
        .kind = message_or_null != NULL ? SINK_EVENT_STREAM_MESSAGE : SINK_EVENT_STREAM_END,
        .u.answer = {.request = f->host.sends[f->host.send_count - 1].number,
                     .outcome = code == PORT_OK ? PORT_OUTCOME_OK : PORT_OUTCOME_ERROR,
                     .status = port_status_grpc(code),
                     .payload = message_or_null}};
    host_step(&f->host, &event);
}

/* The latest request has exactly these mutations. Report the first few as written, and end it. */
static void assert_request(struct fixture *f, const char *expected, uint32_t written)
{
    static const int32_t indexes[] = {0, 1, 2, 3};
    const struct port_list mutations = builder_mutations(&f->builder, expected);
    const struct host_send *send = &f->host.sends[f->host.send_count - 1];
    const struct bytes encoded = {send->bytes, send->size};
    size_t size = 0;
    assert_ptr_equal(send->method, &spanner_batch_write_method);
    assert_int_equal(port_view_size(send->method->request, encoded, &size), ERR_OK);
    const struct spanner_batch_write_request *request =
        port_view_into(send->method->request, encoded, builder_take(&f->builder, size), size);
    assert_int_equal(request->mutation_groups.count, mutations.count);
    for (uint32_t i = 0; i < mutations.count; i++) {
        const struct spanner_batch_write_request_mutation_group *group =
            request->mutation_groups.items[i];
        assert_true(
            port_equal(&spanner_mutation_message, group->mutations.items[0], mutations.items[i]));
    }
    respond(f, &(struct spanner_batch_write_response){.indexes = {indexes, written}}, PORT_OK);
    respond(f, NULL, PORT_OK);
}

static void one_row_is_recognised_in_any_spelling(void **state)
{
    (void)state;
    struct fixture *f = start(&spanner_table_sink, SPANNER_OPTION_PER_KEY, 1);
    give(f, SINK_INSERT, "insert T a,b 7,1.0");
    give(f, SINK_DELETE, "insert t v,B,A x,1.00,007");
    give(f, SINK_UPDATE_AFTER, "insert t a,b 8,1.0");
    give(f, SINK_INSERT, "insert s.u k 7");
    host_barrier(&f->host, 1);
    assert_request(f, "upsert T a,b 7,1.0; upsert t a,b 8,1.0; upsert s.u k 7", 3);
    assert_request(f, "delete t 007,1.00", 1);
    assert_int_equal(f->host.counts[SINK_EFFECT_BARRIER_DONE], 1);
    finish(f);
}

static void a_range_or_an_unknown_table_is_sent_alone(void **state)
{
    (void)state;
    struct fixture *f = start(&spanner_batch_write_sink, SPANNER_OPTION_PER_KEY, 1);
    give(f, SINK_INSERT, "insert t a,b 1,1");
    give(f, SINK_INSERT, "delete t");
    assert_request(f, "insert t a,b 1,1", 1);
    assert_true(f->host.busy);
    assert_request(f, "delete t", 1);
    give(f, SINK_INSERT, "insert synonym k 1");
    answer_rows(f, KEYS " ,new,k,1,INT64");
    assert_request(f, "insert synonym k 1", 1);
    give(f, SINK_INSERT, "insert synonym k 2");
    assert_request(f, "insert synonym k 2", 1);
    give(f, SINK_INSERT, "insert new k 1");
    give(f, SINK_INSERT, "insert new k 2");
    host_barrier(&f->host, 1);
    assert_request(f, "insert new k 1; insert new k 2", 2);
    finish(f);
}

static void index_entries_count_and_only_undecided_groups_are_resent(void **state)
{
    (void)state;
    struct fixture *f = start(&spanner_batch_write_sink, SPANNER_OPTION_BATCH_CELLS, 9);
    give(f, SINK_INSERT, "insert t a,b,v 1,1,x");
    give(f, SINK_INSERT, "delete t 2,2");
    assert_request(f, "insert t a,b,v 1,1,x; delete t 2,2", 1);
    host_fire(&f->host);
    assert_request(f, "delete t 2,2", 1);
    finish(f);
}

static void an_invalid_request_rejects_no_record(void **state)
{
    (void)state;
    struct fixture *f = start(&spanner_batch_write_sink, SPANNER_OPTION_BATCH_MUTATIONS, 1);
    give(f, SINK_INSERT, "insert t a,b 1,1");
    respond(f, NULL, PORT_INVALID_ARGUMENT);
    host_assert_failed(&f->host, SINK_REASON_SERVICE, "BatchWrite failed with INVALID_ARGUMENT");
    assert_int_equal(f->host.counts[SINK_EFFECT_RECORD_FAILED], 0);
    finish(f);
}

TEST_MAIN(spanner_sinks,
          TEST(one_row_is_recognised_in_any_spelling),
          TEST(a_range_or_an_unknown_table_is_sent_alone),
          TEST(index_entries_count_and_only_undecided_groups_are_resent),
          TEST(an_invalid_request_rejects_no_record))
