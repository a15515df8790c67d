/* The clauses of the postgres model. The tests of `serve` follow whole connections to a verdict.
 *
 * link: product models/clause_testkit models/model_testkit
 */
#include "models/postgres/postgres.h"

#include "models/clause_testkit.h"
#include "models/model_testkit.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"
#include "sinks/port/postgres.h"

#define SESSION_COUNT  2u
#define QUERY_SIZE_MAX 8192u
#define LITERAL(text)  ((struct bytes){(const uint8_t *)(text), sizeof(text) - 1})
#define INSERT         "INSERT INTO t VALUES (1, 1)"

struct server {
    struct testkit *kit;
    uint64_t sequences[SESSION_COUNT];
};

static enum port_code send(struct server *server, uint32_t session, struct bytes messages)
{
    const struct postgres_request request = {++server->sequences[session], messages};
    return testkit_stream(
        server->kit, session + 1, PORT_STREAM_SEND, &postgres_round_trip_method, &request);
}

static enum port_code query(struct server *server, uint32_t session, const char *sql)
{
    uint8_t data[QUERY_SIZE_MAX];
    struct byte_writer writer;
    byte_writer_init(&writer, data, sizeof(data));
    byte_writer_u8(&writer, 'Q');
    byte_writer_u32_be(&writer, narrow_u32(strlen(sql) + 5));
    byte_writer_text(&writer, sql);
    byte_writer_u8(&writer, 0);
    return send(server, session, byte_writer_view(&writer));
}

#define EXPECT(session, sql, code) assert_int_equal(query(&server, session, sql), code)
#define EXPECT_ENTRIES(kind, count)                                                                \
    assert_int_equal(testkit_count(server.kit, kind, TESTKIT_ANY_CODE), count)

static struct server start(void)
{
    struct server server = {.kit = testkit_open(&postgres_model, PROFILE_DOCUMENTED)};
    testkit_init(server.kit);
    for (uint32_t i = 0; i < SESSION_COUNT; i++) {
        (void)testkit_stream(server.kit, i + 1, PORT_OPEN, &postgres_round_trip_method, NULL);
        assert_int_equal(send(&server, i, LITERAL("\0\0\0\20\0\3\0\0user\0u\0\0")), PORT_OK);
    }
    EXPECT(0, "CREATE TABLE t (k int PRIMARY KEY, v int)", PORT_OK);
    return server;
}

static void rows_appear_at_the_commit_and_keys_are_unique(void **state)
{
    (void)state;
    struct server server = start();
    EXPECT(0, "BEGIN; " INSERT ", (2, 2)", PORT_OK);
    EXPECT_ENTRIES(WORLD_CREATED, 0);
    EXPECT(0, "COMMIT", PORT_OK);
    EXPECT_ENTRIES(WORLD_CREATED, 2);
    EXPECT(1, INSERT, PORT_ALREADY_EXISTS);
    EXPECT(1, INSERT ", (1, 2) ON CONFLICT (k) DO UPDATE SET v = 3", PORT_INVALID_ARGUMENT);
    EXPECT_ENTRIES(WORLD_REPLACED, 0);
    testkit_close(server.kit);
}

static void a_failed_transaction_commits_nothing(void **state)
{
    (void)state;
    struct server server = start();
    EXPECT(0, "BEGIN; " INSERT, PORT_OK);
    testkit_pin(server.kit, "postgres.write", "deadlock");
    EXPECT(0, "DELETE FROM t WHERE k = 2", PORT_ABORTED);
    EXPECT(0, "SELECT 1", PORT_FAILED_PRECONDITION);
    EXPECT(0, "COMMIT", PORT_OK);
    EXPECT_ENTRIES(WORLD_CREATED, 0);
    testkit_close(server.kit);
}

static void a_snapshot_cannot_overwrite_a_later_commit(void **state)
{
    (void)state;
    struct server server = start();
    EXPECT(0, INSERT, PORT_OK);
    EXPECT(1, "BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1", PORT_OK);
    EXPECT(0, "UPDATE t SET v = 2", PORT_OK);
    EXPECT(1, "UPDATE t SET v = 3", PORT_ABORTED);
    testkit_close(server.kit);
}

static void a_prepared_transaction_keeps_its_locks_until_anyone_ends_it(void **state)
{
    (void)state;
    struct server server = start();
    EXPECT(0, "BEGIN; " INSERT "; PREPARE TRANSACTION 'x'", PORT_OK);
    EXPECT(0, INSERT, PORT_OK);
    assert_int_equal(((const struct postgres_response *)server.kit->payload)->messages.size, 0);
    EXPECT(1, "ROLLBACK PREPARED 'x'", PORT_OK);
    EXPECT(1, "COMMIT PREPARED 'x'", PORT_NOT_FOUND);
    testkit_close(server.kit);
}

static void messages_after_an_error_are_discarded(void **state)
{
    (void)state;
    struct server server = start();
    assert_int_equal(send(&server, 0, LITERAL("E\0\0\0\11\0\0\0\0\0")), PORT_INVALID_ARGUMENT);
    EXPECT(0, INSERT, PORT_OK);
    EXPECT_ENTRIES(WORLD_CREATED, 0);
    assert_int_equal(send(&server, 0, LITERAL("S\0\0\0\4")), PORT_OK);
    EXPECT(0, INSERT, PORT_OK);
    EXPECT_ENTRIES(WORLD_CREATED, 1);
    testkit_close(server.kit);
}

static void a_restart_rolls_back_every_session(void **state)
{
    (void)state;
    struct server server = start();
    EXPECT(0, "BEGIN; " INSERT, PORT_OK);
    testkit_pin(server.kit, "postgres.write", "restart");
    EXPECT(1, "DELETE FROM t", PORT_UNAVAILABLE);
    EXPECT(0, "COMMIT", PORT_OK); /* the response holds the error that ended the session */
    EXPECT_ENTRIES(WORLD_CREATED, 0);
    testkit_close(server.kit);
}

static void only_an_asynchronous_commit_can_be_lost(void **state)
{
    (void)state;
    struct server server = start();
    testkit_pin(server.kit, "postgres.durability", "lost");
    for (uint32_t is_kept = 0; is_kept < 2; is_kept++) {
        testkit_option(server.kit, "loses_commits", 1 - is_kept);
        EXPECT(0, INSERT, PORT_OK);
        EXPECT_ENTRIES(WORLD_CREATED, is_kept);
    }
    testkit_close(server.kit);
}

static void tables_agree(void **state)
{
    (void)state;
    testkit_check_tables(&postgres_model, 0x3500, 0x35ff);
}

static void a_rollback_undoes_ddl(void **state)
{
    (void)state;
    struct server server = start();
    EXPECT(0, INSERT, PORT_OK);
    EXPECT(0, "BEGIN; DROP TABLE t; CREATE TABLE t (k int); CREATE TABLE u (k int)", PORT_OK);
    EXPECT(1, "SELECT k FROM u", PORT_NOT_FOUND);
    EXPECT(0, "ROLLBACK", PORT_OK);
    EXPECT_ENTRIES(WORLD_REMOVED, 0);
    EXPECT(0, INSERT, PORT_ALREADY_EXISTS);
    EXPECT(0, "CREATE TABLE u (k int)", PORT_OK);
    EXPECT(0, "BEGIN; CREATE UNIQUE INDEX ON u (k); ROLLBACK", PORT_OK);
    EXPECT(0, "INSERT INTO u VALUES (1), (1)", PORT_OK);
    EXPECT(0, "BEGIN; DROP TABLE t; CREATE TABLE t (k int PRIMARY KEY, v int)", PORT_OK);
    EXPECT(1, INSERT, PORT_OK); /* it waits for the new table */
    assert_int_equal(((const struct postgres_response *)server.kit->payload)->messages.size, 0);
    EXPECT_ENTRIES(WORLD_CREATED, 3);
    EXPECT(0, "COMMIT", PORT_OK);
    EXPECT_ENTRIES(WORLD_REMOVED, 1);
    testkit_close(server.kit);
}

static enum port_code insert_key(struct server *server, uint32_t size, uint32_t period)
{
    char sql[QUERY_SIZE_MAX] = "INSERT INTO u VALUES ('";
    char *end = sql + strlen(sql);
    for (uint32_t i = 0; i < size; i++) {
        *end++ = (char)('a' + digest_mix(i % period) % 26);
    }
    memcpy(end, "')", 3);
    return query(server, 0, sql);
}

static void keys_and_jsonb_have_limits(void **state)
{
    (void)state;
    struct server server = start();
    EXPECT(0, "CREATE TABLE j (k json PRIMARY KEY)", PORT_NOT_FOUND);
    EXPECT(0, "CREATE TABLE u (k text PRIMARY KEY, j jsonb)", PORT_OK);
    assert_int_equal(insert_key(&server, 2600, 2600), PORT_OK);
    assert_int_equal(insert_key(&server, 6000, 100), PORT_OK);
    assert_int_not_equal(insert_key(&server, 2800, 2800), PORT_OK);
    EXPECT(0, "INSERT INTO u VALUES ('a', '\"\\u0000\"')", PORT_INVALID_ARGUMENT);
    EXPECT(0, "INSERT INTO u VALUES ('a', '\"\\\\u0000\"')", PORT_OK);
    testkit_close(server.kit);
}

static void lists_of_keys_find_each_row_once(void **state)
{
    (void)state;
    struct server server = start();
    EXPECT(0, INSERT ", (2, 2), (3, 3), (4, 4), (5, NULL)", PORT_OK);
    EXPECT(0, "UPDATE t SET v = v + 1 WHERE k IN (1, 1.0, NULL, 9) OR k = 1 OR k = 2", PORT_OK);
    EXPECT_ENTRIES(WORLD_REPLACED, 2);
    EXPECT(0, "DELETE FROM t WHERE v NOT IN (1, NULL)", PORT_OK);
    EXPECT_ENTRIES(WORLD_REMOVED, 0);
    EXPECT(0, "DELETE FROM t WHERE v NOT IN (2, 4)", PORT_OK);
    EXPECT_ENTRIES(WORLD_REMOVED, 2);
    testkit_close(server.kit);
}

static void an_asynchronous_commit_breaks_a_condition(void **state)
{
    (void)state;
    struct server server = start();
    EXPECT(0, "BEGIN; SET LOCAL synchronous_commit = off; " INSERT "; COMMIT", PORT_OK);
    EXPECT(0, "UPDATE t SET v = 2", PORT_OK);
    EXPECT_ENTRIES(HOST_CONTRACT, 1);
    testkit_close(server.kit);
}

TEST_MAIN(postgres_model,
          TEST_CLAUSES("PG-14", a_rollback_undoes_ddl),
          TEST_CLAUSES("PG-15", keys_and_jsonb_have_limits),
          TEST(lists_of_keys_find_each_row_once),
          TEST(an_asynchronous_commit_breaks_a_condition),
          TEST_CLAUSES("PG-01 PG-07 PG-08", rows_appear_at_the_commit_and_keys_are_unique),
          TEST_CLAUSES("PG-03 PG-05", a_failed_transaction_commits_nothing),
          TEST_CLAUSES("PG-06", a_snapshot_cannot_overwrite_a_later_commit),
          TEST_CLAUSES("PG-04 PG-09 PG-10",
                       a_prepared_transaction_keeps_its_locks_until_anyone_ends_it),
          TEST_CLAUSES("PG-11", messages_after_an_error_are_discarded),
          TEST_CLAUSES("PG-02 PG-12", a_restart_rolls_back_every_session),
          TEST_CLAUSES("PG-13", only_an_asynchronous_commit_can_be_lost),
          TEST(tables_agree))
