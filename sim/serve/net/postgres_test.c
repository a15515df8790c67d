/* PostgreSQL from the bytes of a connection to the verdict. tools/interop/postgres compares the
 * results of statements with a real server; these tests cover faults, waits, the journal and bad input.
 *
 * link: product models/model_testkit
 */
#include "models/postgres/postgres.h"

#include "models/model_testkit.h"
#include "models/postgres/numbers.h"
#include "models/wire/postgres/net/stream.h"
#include "sim/serve/verdict.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"
#include "sinks/port/postgres.h"

#include <stdlib.h>

#define CONNECTION_COUNT 3u
#define BOTH             "INSERT INTO t VALUES ('a', 1), ('b', 2)"
#define LITERAL(text)    ((struct bytes){(const uint8_t *)(text), sizeof(text) - 1})
#define STARTUP          LITERAL("\0\0\0\20\0\3\0\0user\0u\0\0")

struct server {
    json_t *settings;
    struct backend *backend;
    struct edge edge;
    struct postgres_stream *streams[CONNECTION_COUNT];
    struct text_pool texts;
};

static void take(void *context, const struct input *input)
{
    backend_input(context, input);
}

static void disconnect(struct server *server, uint32_t index)
{
    if (server->streams[index] != NULL) {
        postgres_stream_destroy(server->streams[index]);
        server->streams[index] = NULL;
    }
}

/* A command's tag, an error's code, the first value of a row, or the state of the transaction. */
static const char *describe(struct server *server, struct postgres_message message)
{
    const char *body = text_copy(&server->texts, message.body);
    switch (message.kind) {
    case 'C':
    case 'Z':
        return body;
    case 'E':
        return body + sizeof("SERROR") + sizeof("VERROR") + 1;
    case 'D':
        return text_format(
            &server->texts, "%.*s", (int)bytes_u32_be(message.body.data + 2), body + 6);
    default:
        return NULL;
    }
}

/* What has arrived on a connection after some time, separated by commas. */
static const char *receive(struct server *server, uint32_t index, nanos delay)
{
    server->edge.now += delay;
    edge_input(&server->edge, (struct input){.kind = INPUT_TICK});
    struct buffer output = {0};
    bool is_open = postgres_stream_send(server->streams[index], &output);
    is_open = is_open && postgres_stream_send(server->streams[index], &output);
    const char *text = "";
    for (struct bytes rest = buffer_bytes(&output); rest.size > 0;) {
        struct postgres_message message;
        assert_int_equal(postgres_take_message(&rest, false, &message), ERR_OK);
        const char *part = describe(server, message);
        text = part == NULL ? text : text_format(&server->texts, "%s,%s", text, part);
    }
    buffer_fini(&output);
    if (!is_open) {
        disconnect(server, index);
        text = text_format(&server->texts, "%s,closed", text);
    }
    return text[0] == '\0' ? text : text + 1;
}

static void send_bytes(struct server *server, uint32_t index, struct bytes data)
{
    if (server->streams[index] == NULL) {
        server->streams[index] = postgres_stream_create(&server->edge);
        assert_true(postgres_stream_receive(server->streams[index], STARTUP));
        assert_string_equal(receive(server, index, MS(1)), "I");
    }
    const bool is_open = postgres_stream_receive(server->streams[index], data);
    (void)is_open; /* `receive` tells */
}

static void add_message(struct buffer *buffer, uint8_t kind, struct bytes body)
{
    struct byte_writer header;
    byte_writer_init(&header, buffer_extend(buffer, 5), 5);
    byte_writer_u8(&header, kind);
    byte_writer_u32_be(&header, narrow_u32(4 + body.size));
    buffer_append(buffer, body);
}

static const char *query(struct server *server, uint32_t index, const char *sql)
{
    struct buffer message = {0};
    add_message(&message, 'Q', (struct bytes){(const uint8_t *)sql, strlen(sql) + 1});
    send_bytes(server, index, buffer_bytes(&message));
    buffer_fini(&message);
    return receive(server, index, MS(1));
}

#define EXPECT(index, sql, result) assert_string_equal(query(&server, index, sql), result)

static void start(struct server *server, const char *faults)
{
    *server = (struct server){.settings = json_pack("{s:{},s:s,s:s,s:s,s:s}",
                                                    "scenario",
                                                    "key",
                                                    "id",
                                                    "guarantee",
                                                    "exactly-once",
                                                    "compare",
                                                    "n",
                                                    "faults",
                                                    faults)};
    served_settings_stamp(server->settings, NULL, CLOCK_BASE);
    server->backend =
        backend_create(server->settings,
                       "test",
                       "expected",
                       LITERAL("{\"id\": \"a\", \"n\": 1}\n{\"id\": \"b\", \"n\": 2}\n"));
    assert_non_null(server->backend);
    server->edge = (struct edge){.take = take, .context = server->backend};
    assert_string_equal(
        query(server,
              0,
              "CREATE TABLE t (id text PRIMARY KEY, n int); CREATE TABLE log (id text, n int)"),
        "CREATE TABLE,CREATE TABLE,I");
}

/* `broken` is a property, or NULL if all must hold. */
static void judge(struct server *server, const char *broken_or_null)
{
    edge_input(&server->edge, (struct input){.kind = INPUT_END});
    const struct served_verdict verdict = verdict_judge(server->backend, NULL, &server->texts);
    bool is_found = broken_or_null == NULL && verdict.verdict == REPORT_NO_VIOLATION;
    for (uint32_t i = 0; broken_or_null != NULL && i < verdict.broken.count; i++) {
        is_found |= strcmp(verdict.broken.items[i], broken_or_null) == 0;
    }
    if (!is_found) {
        fail_msg("%s: %s", report_verdict_name(verdict.verdict), verdict.message);
    }
}

static void stop(struct server *server)
{
    for (uint32_t i = 0; i < CONNECTION_COUNT; i++) {
        disconnect(server, i);
    }
    assert_int_equal(server->edge.buffered, 0);
    backend_destroy(server->backend);
    json_decref(server->settings);
    text_pool_fini(&server->texts);
}

static void the_verdict_follows_what_was_committed(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {BOTH, NULL},
        {"BEGIN; " BOTH "; DELETE FROM t WHERE id = 'a'; INSERT INTO t VALUES ('a', 1); END", NULL},
        {"BEGIN; " BOTH "; PREPARE TRANSACTION 'x'; COMMIT PREPARED 'x'", NULL},
        {"INSERT INTO t VALUES ('a', 1); COMMIT; BEGIN; INSERT INTO t VALUES ('b', 2)",
         "at-least-once"},
        {"INSERT INTO t VALUES ('a', 1), ('b', 3)", "value-intact"},
        {BOTH "; COMMIT; DELETE FROM t WHERE id = 'a'", "at-least-once"},
        {"INSERT INTO log VALUES ('a', 1), ('b', 2), ('a', 1)", "exactly-once-write"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct server server;
        start(&server, "none");
        (void)query(&server, 0, cases[i][0]);
        judge(&server, cases[i][1]);
        stop(&server);
    }
}

static void a_lost_connection_leaves_a_commit_in_doubt(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"postgres.commit#1=lost_before", "0,SELECT 1,I"},
        {"postgres.commit#1=lost_after", "2,SELECT 1,I"},
        {"RoundTrip#4=cut_not_applied", "0,SELECT 1,I"},
        {"RoundTrip#4=cut_applied", "2,SELECT 1,I"},
        {"RoundTrip#4=refused_unavailable", "0,SELECT 1,I"},
        {"RoundTrip#4=ambiguous_unavailable", "2,SELECT 1,I"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct server server;
        start(&server, cases[i][0]);
        EXPECT(0, "BEGIN; " BOTH, "BEGIN,INSERT 0 2,T");
        EXPECT(0, "COMMIT", "closed");
        EXPECT(0, "SELECT count(*) FROM t", cases[i][1]);
        stop(&server);
    }
}

static void a_late_commit_lands_when_a_retry_waits_for_its_locks(void **state)
{
    (void)state;
    static const char *const faults[] = {"RoundTrip#4=applied_later", "RoundTrip#4=applied_at_end"};
    for (size_t i = 0; i < ARRAY_COUNT(faults); i++) {
        struct server server;
        start(&server, faults[i]);
        EXPECT(0, "BEGIN; " BOTH, "BEGIN,INSERT 0 2,T");
        (void)query(&server, 0, "COMMIT");
        disconnect(&server, 0);
        EXPECT(0, "SELECT count(*) FROM t", "0,SELECT 1,I");
        EXPECT(0, BOTH " ON CONFLICT DO NOTHING", "INSERT 0 0,I");
        judge(&server, NULL);
        stop(&server);
    }
}

static void nothing_takes_effect_after_a_lost_part_of_a_pipeline(void **state)
{
    (void)state;
    struct server server;
    start(&server, "RoundTrip#4=refused_unavailable");
    EXPECT(0, "BEGIN; " BOTH, "BEGIN,INSERT 0 2,T");
    /* The edge would close the connection first here; under `check`, both are already in flight. */
    for (uint64_t sequence = 4; sequence <= 5; sequence++) {
        const struct postgres_request request = {sequence, LITERAL("Q\0\0\0\10END\0")};
        edge_input(&server.edge,
                   (struct input){
                       .kind = INPUT_MESSAGE,
                       .call = 1,
                       .data = service_encode(&server.texts, &postgres_request_message, &request)});
    }
    EXPECT(1, "SELECT count(*) FROM t", "0,SELECT 1,I");
    stop(&server);
}

static void a_commit_after_a_deadlock_rolls_back_without_an_error(void **state)
{
    (void)state;
    struct server server;
    start(&server, "postgres.write#2=deadlock,postgres.commit#1=serialization_failure");
    EXPECT(0, "BEGIN; " BOTH, "BEGIN,INSERT 0 2,T");
    EXPECT(0, "DELETE FROM log", "40P01,E");
    EXPECT(0, "SELECT 1", "25P02,E");
    EXPECT(0, "COMMIT", "ROLLBACK,I");
    EXPECT(0, "BEGIN ISOLATION LEVEL SERIALIZABLE; " BOTH "; COMMIT", "BEGIN,INSERT 0 2,40001,I");
    EXPECT(0, "SELECT count(*) FROM t", "0,SELECT 1,I");
    stop(&server);
}

static void a_restart_ends_all_sessions_and_keeps_prepared_transactions(void **state)
{
    (void)state;
    struct server server;
    start(&server, "postgres.write#3=restart");
    EXPECT(0, "BEGIN; " BOTH "; PREPARE TRANSACTION 'x'", "BEGIN,INSERT 0 2,PREPARE TRANSACTION,I");
    EXPECT(1, "INSERT INTO t VALUES ('a', 5)", "");
    EXPECT(0, "DELETE FROM log", "57P01,closed");
    assert_string_equal(receive(&server, 1, MS(1)), "57P01,closed");
    EXPECT(0, "SELECT gid FROM pg_prepared_xacts", "x,SELECT 1,I");
    EXPECT(0, "COMMIT PREPARED 'x'", "COMMIT PREPARED,I");
    EXPECT(0, "COMMIT PREPARED 'x'", "42704,I");
    judge(&server, NULL);
    stop(&server);
}

static void a_wait_ends_with_the_other_transaction_or_with_a_timeout(void **state)
{
    (void)state;
    struct server server;
    start(&server, "none");
    EXPECT(0, "BEGIN; INSERT INTO t VALUES ('b', 7)", "BEGIN,INSERT 0 1,T");
    EXPECT(1, BOTH, "");
    EXPECT(2, "SET lock_timeout = '5s'; INSERT INTO t VALUES ('a', 9)", "SET");
    assert_string_equal(receive(&server, 2, SECONDS(4)), "");
    assert_string_equal(receive(&server, 2, SECONDS(2)), "55P03,I");
    disconnect(&server, 0);
    assert_string_equal(receive(&server, 1, MS(1)), "INSERT 0 2,I");
    judge(&server, NULL);
    stop(&server);
}

static void serializable_transactions_cannot_both_miss_a_row(void **state)
{
    (void)state;
    struct server server;
    start(&server, "none");
    for (uint32_t i = 0; i < 2; i++) {
        EXPECT(i,
               "BEGIN ISOLATION LEVEL SERIALIZABLE; SELECT n FROM log WHERE id = 'a'; INSERT INTO "
               "log VALUES ('a', 1)",
               "BEGIN,SELECT 0,INSERT 0 1,T");
    }
    EXPECT(0, "COMMIT", "COMMIT,I");
    EXPECT(1, "COMMIT", "40001,I");
    stop(&server);
}

static void a_refusal_names_the_statement(void **state)
{
    (void)state;
    static const char *const refused[] = {"MERGE INTO t USING log ON true",
                                          "SELECT id FROM t GROUP BY id",
                                          "SET synchronous_commit = off",
                                          "SELECT md5(id) FROM t",
                                          "SELECT 1 FROM pg_class",
                                          "SELECT current_catalog",
                                          "CREATE TABLE u (a int REFERENCES t)"};
    for (size_t i = 0; i < ARRAY_COUNT(refused); i++) {
        struct server server;
        start(&server, "none");
        EXPECT(0, refused[i], "0A000,I");
        const struct served_verdict verdict = verdict_judge(server.backend, NULL, &server.texts);
        uint32_t mentions = 0;
        for (uint32_t k = 0; k < verdict.notes.count; k++) {
            mentions += strstr(verdict.notes.items[k], refused[i]) != NULL;
        }
        assert_int_equal(mentions, 1);
        stop(&server);
    }
}

static void limits_end_a_statement_or_a_connection(void **state)
{
    (void)state;
    struct server server;
    start(&server, "none");
    const char *nested = "SELECT ";
    const char *chained = "SELECT 1";
    for (uint32_t i = 0; i < 200; i++) {
        nested = text_format(&server.texts, "%s(", nested);
        chained = text_format(&server.texts, "%s + 1", chained);
    }
    EXPECT(0, nested, "0A000,I");
    EXPECT(0, chained, "0A000,I");
    send_bytes(&server, 0, LITERAL("Q\2\0\0\1"));
    assert_string_equal(receive(&server, 0, 0), "54000,closed");
    send_bytes(&server, 0, LITERAL("Q\0\0\0\3"));
    assert_string_equal(receive(&server, 0, 0), "08P01,closed");
    send_bytes(&server, 0, LITERAL("?\0\0\0\4"));
    assert_string_equal(receive(&server, 0, MS(1)), "08P01,closed");
    stop(&server);
}

static struct buffer pipeline(void)
{
    struct buffer data = {0};
    add_message(&data, 'P', LITERAL("s\0INSERT INTO t VALUES ($1, $2 + 1) RETURNING n\0\0\0"));
    add_message(&data, 'B', LITERAL("\0s\0\0\0\0\2\0\0\0\1a\0\0\0\0010\0\0"));
    add_message(&data, 'D', LITERAL("P\0"));
    add_message(&data, 'E', LITERAL("\0\0\0\0\0"));
    add_message(&data, 'S', LITERAL(""));
    add_message(&data, 'Q', LITERAL("COPY t FROM STDIN WITH (FORMAT csv)\0"));
    add_message(&data, 'd', LITERAL("\"b\","));
    add_message(&data, 'd', LITERAL("2\n"));
    add_message(&data, 'c', LITERAL(""));
    add_message(
        &data, 'Q', LITERAL("SELECT max(n) FROM t WHERE id LIKE '%' OR n::text IN (E'\\n')\0"));
    return data;
}

static void responses_do_not_depend_on_how_bytes_arrive(void **state)
{
    (void)state;
    struct buffer data = pipeline();
    for (uint64_t seed = 0; seed < 30; seed++) {
        struct server server;
        start(&server, "none");
        for (size_t at = 0, size = 0; at < data.size; at += size) {
            size = 1 + (size_t)(digest_fold(seed, at) % (seed + 1));
            size = size < data.size - at ? size : data.size - at;
            send_bytes(&server, 0, (struct bytes){data.data + at, size});
        }
        assert_string_equal(receive(&server, 0, MS(1)), "1,INSERT 0 1,I,COPY 1,I,2,SELECT 1,I");
        judge(&server, NULL);
        stop(&server);
    }
    buffer_fini(&data);
}

static void a_damaged_connection_harms_no_other(void **state)
{
    (void)state;
    struct server server;
    start(&server, "none");
    for (uint64_t seed = 0; seed < 1000; seed++) {
        struct buffer data = pipeline();
        for (uint64_t i = 0; i <= seed % 3; i++) {
            const uint64_t random = digest_fold(seed + 1, i);
            data.data[random % data.size] = (uint8_t)(random >> 32);
        }
        send_bytes(&server, 0, buffer_bytes(&data));
        (void)receive(&server, 0, MS(1));
        disconnect(&server, 0);
        buffer_fini(&data);
        EXPECT(1, "TRUNCATE t; " BOTH "; TRUNCATE t", "TRUNCATE TABLE,INSERT 0 2,TRUNCATE TABLE,I");
    }
    stop(&server);
}

static void the_text_of_a_double_reads_back_as_the_same_number(void **state)
{
    (void)state;
    struct testkit *kit = testkit_open(&postgres_model, PROFILE_DOCUMENTED);
    struct model_scratch scratch = {.arena = kit->world->arena};
    struct text_pool texts = {0};
    for (uint64_t seed = 1; seed < 200; seed++) {
        /* Subnormal numbers, powers of two, and any others. */
        const uint64_t bits = seed < 5    ? seed
                              : seed < 40 ? seed * 51 << 52
                                          : digest_fold(seed, 1) & ~(UINT64_C(1) << 52);
        const struct bytes text =
            pg_number_text_of_float(&scratch, bits & INT64_MAX, true, bits > INT64_MAX);
        const double number = strtod(text_copy(&texts, text), NULL);
        struct pg_number parsed;
        assert_true(pg_number_parse(&scratch, text, &parsed));
        assert_int_equal(pg_number_nearest_float(parsed, true), bits & INT64_MAX);
        assert_memory_equal(&number, &bits, sizeof(bits));
        scratch_reset(&scratch);
    }
    text_pool_fini(&texts);
    testkit_close(kit);
}

static void tables_can_be_declared(void **state)
{
    (void)state;
    struct server server;
    start(&server, "none");
    json_t *flag = json_object();
    assert_true(served_settings_declare(
        flag,
        "projects/p/topics/top,postgres=CREATE TABLE u (id text, n int); CREATE TABLE v (k int)"));
    json_object_update_new(server.settings, flag);
    assert_null(creation_of_settings(server.backend));
    EXPECT(0, "INSERT INTO u VALUES ('a', 1); INSERT INTO v VALUES (1)", "INSERT 0 1,INSERT 0 1,I");
    const char *problem =
        creation_of_one(server.backend, LITERAL("postgres"), LITERAL("DROP TABLE u"));
    assert_non_null(strstr(problem, "expected CREATE"));
    assert_non_null(creation_of_one(server.backend, LITERAL("postgres"), LITERAL("")));
    stop(&server);
}

TEST_MAIN(postgres,
          TEST(tables_can_be_declared),
          TEST(the_verdict_follows_what_was_committed),
          TEST(a_lost_connection_leaves_a_commit_in_doubt),
          TEST(a_late_commit_lands_when_a_retry_waits_for_its_locks),
          TEST(nothing_takes_effect_after_a_lost_part_of_a_pipeline),
          TEST(a_commit_after_a_deadlock_rolls_back_without_an_error),
          TEST(a_restart_ends_all_sessions_and_keeps_prepared_transactions),
          TEST(a_wait_ends_with_the_other_transaction_or_with_a_timeout),
          TEST(serializable_transactions_cannot_both_miss_a_row),
          TEST(a_refusal_names_the_statement),
          TEST(limits_end_a_statement_or_a_connection),
          TEST(responses_do_not_depend_on_how_bytes_arrive),
          TEST(a_damaged_connection_harms_no_other),
          TEST(the_text_of_a_double_reads_back_as_the_same_number))
