/* The framers, on connections that were recorded between real clients and real servers
 * (scenarios/corpus/fuzz_frames, by tools/interop/servers/record.py), and on damaged copies.
 *
 * link: product
 */
#include "models/values/json_span.h"
#include "models/wire/frames/conversation.h"
#include "models/wire/frames/http.h"
#include "models/wire/frames/mongodb.h"
#include "models/wire/frames/mysql.h"
#include "models/wire/frames/sql_settings.h"
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sinks/base/test.h"

#define CORPUS         "scenarios/corpus/fuzz_frames"
#define DAMAGED_COPIES 300u

struct recording {
    const struct protocol *protocol;
    struct bytes client;
    struct bytes server;
};

static struct recording recording_of(struct text_pool *pool, const char *name)
{
    struct bytes rest = {0};
    assert_int_equal(file_read(pool, text_format(pool, CORPUS "/%s", name), &rest), ERR_OK);
    const struct protocol *protocol = protocol_named(words_split(&rest, '\n'));
    assert_non_null(protocol);
    struct byte_reader reader;
    byte_reader_init(&reader, rest);
    const struct bytes client = byte_reader_bytes(&reader, byte_reader_u32_be(&reader));
    return (struct recording){protocol, client, frame_from(rest, reader.offset)};
}

/* Each recorded client wrote, and met exactly one error. */
static void real_connections_are_framed_to_their_ends(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    const char *const *names = NULL;
    const size_t count = folder_names(&pool, CORPUS, &names);
    assert_true(count >= 6);
    for (size_t i = 0; i < count; i++) {
        const struct recording real = recording_of(&pool, names[i]);
        const struct conversation whole =
            conversation_of(real.protocol, real.client, real.server, SIZE_MAX);
        if (whole.client.size + whole.server.size > 0 || whole.error_count != 1 ||
            whole.write_count == 0 || whole.publish_count == 0) {
            fail_msg(
                "%s: %zu and %zu bytes are left after %u exchanges, with %u errors and %u writes",
                names[i],
                whole.client.size,
                whole.server.size,
                whole.exchange_count,
                whole.error_count,
                whole.write_count);
        }
        for (size_t step = 1; step < 40; step += 3) {
            assert_int_equal(conversation_of(real.protocol, real.client, real.server, step).digest,
                             whole.digest);
        }
    }
    text_pool_fini(&pool);
}

static struct bytes damaged(struct text_pool *pool, struct bytes data, uint64_t seed)
{
    uint8_t *copy = (uint8_t *)text_copy(pool, data);
    for (uint64_t i = 0; data.size > 0 && i < seed % 3; i++) {
        const uint64_t random = digest_fold(seed, i);
        copy[random % data.size] = (uint8_t)(random >> 32);
    }
    return (struct bytes){copy, data.size};
}

static void damaged_connections_are_framed_alike_however_they_arrive(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    const char *const *names = NULL;
    const size_t count = folder_names(&pool, CORPUS, &names);
    for (size_t i = 0; i < count; i++) {
        const struct recording real = recording_of(&pool, names[i]);
        for (uint64_t seed = 1; seed <= DAMAGED_COPIES; seed++) {
            struct text_pool copies = {0};
            const struct bytes client = damaged(&copies, real.client, digest_mix(seed));
            const struct bytes server = damaged(&copies, real.server, digest_mix(~seed));
            assert_int_equal(conversation_of(real.protocol, client, server, 1 + seed % 50).digest,
                             conversation_of(real.protocol, client, server, SIZE_MAX).digest);
            text_pool_fini(&copies);
        }
    }
    text_pool_fini(&pool);
}

static void a_mysql_request_spans_packets_of_the_largest_size(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    struct buffer packets = {0};
    mysql_add_packets(
        &packets, 0, (struct bytes){text_memory(&pool, MYSQL_PACKET_MAX, 1), MYSQL_PACKET_MAX});
    assert_int_equal(packets.size, MYSQL_PACKET_MAX + 2 * MYSQL_HEADER_SIZE);
    struct framer framer = {0};
    assert_int_equal(protocol_mysql.frame_request(
                         &framer, (struct bytes){packets.data, packets.size - MYSQL_HEADER_SIZE}),
                     FRAME_PARTIAL);
    assert_int_equal(protocol_mysql.frame_request(&framer, buffer_bytes(&packets)), FRAME_WHOLE);
    assert_int_equal(framer.at, packets.size);
    buffer_fini(&packets);
    text_pool_fini(&pool);
}

static void an_oversized_postgres_message_is_refused_from_its_header(void **state)
{
    (void)state;
    struct framer framer = {.count = 1};
    assert_int_equal(protocol_postgres.frame_request(&framer, BYTES_LITERAL("Q\x7f\0\0\0")),
                     FRAME_INVALID);
}

static void opensearch_errors_take_the_places_of_their_items(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    const struct bytes request = http1_with_body(
        &pool,
        BYTES_LITERAL("POST /orders/_bulk HTTP/1.1\r\n\r\n"),
        BYTES_LITERAL("{\"index\":{\"_id\":\"a\"}}\n{\"n\":1}\n{\"delete\":{\"_id\":\"b\"}}\n"
                      "{\"update\":{\"_index\":\"other\",\"_id\":\"a\"}}\n{\"doc\":{\"n\":2}}\n"));
    struct item_list list = protocol_opensearch.items_of(&pool, request);
    assert_int_equal(list.count, 3);
    assert_bytes_equal(list.items[0].destination, BYTES_LITERAL("orders"));
    assert_bytes_equal(list.items[2].destination, BYTES_LITERAL("other"));
    assert_bytes_equal(list.items[2].row, BYTES_LITERAL("{\"n\":2}"));
    assert_int_equal(list.items[0].identity, list.items[2].identity);
    list.items[0].fate = ITEM_FAILED;
    list.failure_or_null = failure_named("opensearch", "item_throttled");
    list.items[2].fate = ITEM_REJECTED;
    assert_bytes_equal(http1_body(&pool, protocol_opensearch.without_items(&pool, request, list)),
                       BYTES_LITERAL("{\"delete\":{\"_id\":\"b\"}}\n"));
    const struct bytes response =
        http1_with_body(&pool,
                        BYTES_LITERAL("HTTP/1.1 200 OK\r\n\r\n"),
                        BYTES_LITERAL("{\"items\":[{\"delete\":{\"status\":200}}]}"));
    struct bytes items = span_member(
        span_parse(http1_body(
            &pool, protocol_opensearch.with_item_errors(&pool, request, list, response))),
        "items");
    static const char *const expected[][2] = {
        {"index", "429"}, {"delete", "200"}, {"update", "400"}};
    for (size_t i = 0; i < ARRAY_COUNT(expected); i++) {
        struct bytes item = {0};
        assert_true(span_next_item(&items, &item));
        assert_bytes_equal(span_member(span_member(item, expected[i][0]), "status"),
                           bytes_of_text(expected[i][1]));
    }
    text_pool_fini(&pool);
}

static struct bytes mongodb_of(struct text_pool *pool, const char *text)
{
    return mongodb_message(pool,
                           bson_keep(pool, bson_new_from_json((const uint8_t *)text, -1, NULL)));
}

/* The second of three inserts is throttled, and the server refuses the last that it gets. */
static struct bytes mongodb_errors(struct text_pool *pool, bool is_ordered)
{
    const struct bytes request = mongodb_of(
        pool,
        text_format(pool,
                    "{\"insert\":\"c\",\"ordered\":%s,\"documents\":[{},{},{}],\"$db\":\"d\"}",
                    is_ordered ? "true" : "false"));
    struct item_list list = protocol_mongodb.items_of(pool, request);
    assert_bytes_equal(list.items[0].destination, BYTES_LITERAL("d.c"));
    list.items[1].fate = ITEM_FAILED;
    list.failure_or_null = failure_named("mongodb", "item_throttled");
    const uint32_t sent =
        protocol_mongodb.items_of(pool, protocol_mongodb.without_items(pool, request, list)).count;
    assert_int_equal(sent, is_ordered ? 1 : 2);
    const struct bytes response = mongodb_of(
        pool, text_format(pool, "{\"ok\":1,\"writeErrors\":[{\"index\":%u}]}", (unsigned)sent - 1));
    const struct bytes mended = protocol_mongodb.with_item_errors(pool, request, list, response);
    return span_member(bson_plain_json(pool, mongodb_body(mended)), "writeErrors");
}

static void mongodb_errors_have_the_indexes_of_the_client(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    assert_bytes_equal(mongodb_errors(&pool, true), BYTES_LITERAL("[{\"index\":0}]"));
    assert_bytes_equal(
        mongodb_errors(&pool, false),
        BYTES_LITERAL(
            "[{\"index\":1,\"code\":365,\"errmsg\":\"temporarily unavailable\"},{\"index\":2}]"));
    text_pool_fini(&pool);
}

static void bson_dates_and_decimals_become_json(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    const struct bytes message = mongodb_of(
        &pool,
        "{\"t\":{\"$date\":{\"$numberLong\":\"-1\"}},\"d\":{\"$numberDecimal\":\"-12.50\"},"
        "\"n\":{\"$numberDecimal\":\"NaN\"},\"a\":[true,null,0.1,4294967296]}");
    assert_bytes_equal(bson_plain_json(&pool, mongodb_body(message)),
                       BYTES_LITERAL("{\"t\":{\"@any\":[\"1969-12-31T23:59:59.999Z\",-1]},\"d\":-"
                                     "12.50,\"n\":\"NaN\",\"a\":[true,null,0.1,4294967296]}"));
    text_pool_fini(&pool);
}

static void statements_are_classified_by_their_first_words(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        enum request_kind kind;
        bool is_two_phase;
    } cases[] = {{" /* by a framework */ Insert into t values (1)", REQUEST_WRITE, false},
                 {"-- why\nCOMMIT", REQUEST_COMMIT, false},
                 {"XA  PREPARE 'x'", REQUEST_COMMIT, true},
                 {"ROLLBACK PREPARED 'x'", REQUEST_ROLLBACK, true},
                 {"ROLLBACK TO SAVEPOINT s", REQUEST_OTHER, false},
                 {"commitment", REQUEST_OTHER, false},
                 {"/* never closed", REQUEST_OTHER, false}};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct exchange exchange = {0};
        sql_class_apply(sql_class_of(bytes_of_text(cases[i].text)), &exchange);
        assert_int_equal(exchange.kind, cases[i].kind);
        assert_int_equal(exchange.is_two_phase, cases[i].is_two_phase);
    }
}

static void a_statement_may_write_unless_it_is_known_not_to(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        enum sql_call call;
        size_t offset;
    } cases[] = {{"WITH n AS (SELECT 1) INSERT INTO t SELECT * FROM n", SQL_WRITE, 0},
                 {"CALL store(1)", SQL_WRITE, 0},
                 {"BEGIN; EXECUTE put(1); COMMIT", SQL_WRITE, 7},
                 {"SET STATEMENT max_statement_time=1 FOR DELETE FROM t", SQL_WRITE, 0},
                 {"select store(1)", SQL_SELECT, 0},
                 {"SELECT '(' FROM t", SQL_READ, 0},
                 {"SET a = ';insert'", SQL_SESSION, 0},
                 {";END", SQL_COMMIT, 1},
                 {"XA COMMIT 'x'", SQL_COMMIT_PREPARED, 0},
                 {"", SQL_SESSION, 0}};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        size_t offset = 0;
        assert_int_equal(sql_call_of(bytes_of_text(cases[i].text), &offset), cases[i].call);
        assert_int_equal(offset, cases[i].offset);
    }
}

static void postgres_timeouts_have_their_values_and_scopes(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        nanos now;
        nanos after_commit;
    } cases[] = {{"SET lock_timeout = '20s'", SECONDS(20), SECONDS(20)},
                 {"set session lock_timeout to 250", MS(250), MS(250)},
                 {"BEGIN; SET LOCAL lock_timeout = '1.5 min'", SECONDS(90), SECONDS(7)},
                 {"SET lock_timeout = 0", 0, 0},
                 {"SET lock_timeout = 1; RESET ALL", SECONDS(7), SECONDS(7)},
                 {"SELECT set_config('lock_timeout', '2h', false)", HOURS(2), HOURS(2)},
                 {"SELECT set_config('lock_timeout', $1, true)", SQL_LIMIT_UNKNOWN, SECONDS(7)},
                 {"SHOW lock_timeout; SET deadlock_timeout = 1", SECONDS(7), SECONDS(7)}};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct dialogue dialogue = {0};
        sql_settings_see_login(&dialogue, BYTES_LITERAL("options\0-c lock_timeout=7s\0"));
        (void)sql_settings_see(&dialogue, bytes_of_text(cases[i].text));
        assert_int_equal(dialogue.settings.lock_timeout, cases[i].now);
        assert_int_equal(dialogue.session_settings.lock_timeout, cases[i].after_commit);
        assert_int_equal(dialogue.settings.statement_timeout, 0);
    }
}

TEST_MAIN(frames,
          TEST(a_statement_may_write_unless_it_is_known_not_to),
          TEST(postgres_timeouts_have_their_values_and_scopes),
          TEST(real_connections_are_framed_to_their_ends),
          TEST(damaged_connections_are_framed_alike_however_they_arrive),
          TEST(a_mysql_request_spans_packets_of_the_largest_size),
          TEST(an_oversized_postgres_message_is_refused_from_its_header),
          TEST(opensearch_errors_take_the_places_of_their_items),
          TEST(mongodb_errors_have_the_indexes_of_the_client),
          TEST(bson_dates_and_decimals_become_json),
          TEST(statements_are_classified_by_their_first_words))
