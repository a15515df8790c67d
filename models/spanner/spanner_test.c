/* The Spanner model against its clauses. `make emulator-spanner` covers more types and key ranges.
 * link: models/model_testkit models/clause_testkit sinks/port/spanner_testkit
 */
#include "models/clause_testkit.h"
#include "models/model_testkit.h"
#include "models/spanner/state.h"
#include "sinks/base/digest.h"
#include "sinks/base/test.h"
#include "sinks/port/spanner_testkit.h"

#include <stdlib.h>

#define DATABASE BYTES_LITERAL("projects/p/instances/i/databases/d")

static const char schema[] =
    "CREATE TABLE t (k INT64, v STRING(3), n INT64, CHECK (n >= 0 AND n < 10)) PRIMARY KEY (k);"
    "CREATE TABLE c (k INT64, v STRING(MAX)) PRIMARY KEY (k, v DESC), -- children\n"
    "  INTERLEAVE IN PARENT t ON DELETE CASCADE;"
    "CREATE TABLE g (k INT64, v STRING(MAX)) PRIMARY KEY (k, v DESC), INTERLEAVE IN PARENT c;"
    "CREATE TABLE `s` (k NUMERIC PRIMARY KEY,"
    "  v TIMESTAMP NOT NULL OPTIONS (allow_commit_timestamp=true));"
    "CREATE UNIQUE NULL_FILTERED INDEX by_n ON t (n)";

static const struct spanner_transaction_options_read_write mode = {0};
static const struct spanner_transaction_options read_write = {.read_write = &mode};

struct fixture {
    struct testkit *kit;
    struct bytes session;
    struct spanner_builder builder;
};

static void new_session(struct fixture *f, bool multiplexed)
{
    const struct spanner_create_session_request request = {
        DATABASE, &(struct spanner_session){.multiplexed = multiplexed}};
    assert_int_equal(testkit_call(f->kit, &spanner_create_session_method, &request), PORT_OK);
    f->session = ((const struct spanner_session *)f->kit->payload)->name;
}

static enum port_code ddl(struct fixture *f, struct bytes statement)
{
    const struct spanner_update_database_ddl_request request = {.database = DATABASE,
                                                                .statements = {&statement, 1}};
    const enum port_code code = testkit_call(f->kit, &spanner_update_database_ddl_method, &request);
    const struct spanner_operation *operation = f->kit->payload;
    return code != PORT_OK || operation->error == NULL ? code
                                                       : (enum port_code)operation->error->code;
}

static struct fixture *set_up(void)
{
    struct fixture *f = calloc(1, sizeof(*f));
    CHECK(f != NULL);
    f->kit = testkit_open(&spanner_model, PROFILE_ADVERSARY);
    f->kit->options[OPTION_DDL].text = BYTES_LITERAL(schema);
    testkit_init(f->kit);
    new_session(f, true);
    return f;
}

static void tear_down(struct fixture *f)
{
    testkit_close(f->kit);
    free(f);
}

/* With an empty id, in a single-use transaction. The model's precommit token is the id. */
static enum port_code commit_in(struct fixture *f, struct bytes id, const char *mutations)
{
    const struct spanner_commit_request request = {
        .session = f->session,
        .transaction_id = id,
        .has_transaction_id = id.size > 0,
        .single_use_transaction = id.size > 0 ? NULL : &read_write,
        .mutations = builder_mutations(&f->builder, mutations),
        .precommit_token = &(struct spanner_multiplexed_session_precommit_token){id, 1},
    };
    return testkit_call(f->kit, &spanner_commit_method, &request);
}

static enum port_code
commit_with_token(struct fixture *f, struct bytes id, int32_t sequence, const char *mutations)
{
    const struct spanner_multiplexed_session_precommit_token token = {id, sequence};
    const struct spanner_commit_request request = {
        .session = f->session,
        .transaction_id = id,
        .has_transaction_id = true,
        .mutations = builder_mutations(&f->builder, mutations),
        .precommit_token = sequence > 0 ? &token : NULL,
    };
    return testkit_call(f->kit, &spanner_commit_method, &request);
}

static enum port_code commit(struct fixture *f, const char *mutations)
{
    return commit_in(f, (struct bytes){0}, mutations);
}

static const struct spanner_result_set *
read_keys(struct fixture *f, const char *table, const char *keys, bool begins)
{
    const struct bytes columns[] = {BYTES_LITERAL("K"), BYTES_LITERAL("v")};
    const struct spanner_read_request request = {
        .session = f->session,
        .transaction = &(struct spanner_transaction_selector){.begin = begins ? &read_write : NULL},
        .table = bytes_of_text(table),
        .columns = {columns, 2},
        .key_set = &(struct spanner_key_set){.keys = builder_rows(&f->builder, bytes_of_text(keys)),
                                             .all = !begins},
    };
    assert_int_equal(testkit_call(f->kit, &spanner_read_method, &request), PORT_OK);
    return f->kit->payload;
}

static struct bytes begin_reading(struct fixture *f, const char *keys)
{
    return read_keys(f, "t", keys, true)->metadata->transaction->id;
}

static void assert_rows(struct fixture *f, struct port_list rows, const char *expected)
{
    const struct port_list wanted = builder_rows(&f->builder, bytes_of_text(expected));
    assert_int_equal(rows.count, wanted.count);
    for (uint32_t i = 0; i < rows.count; i++) {
        if (!port_equal(&spanner_list_value_message, rows.items[i], wanted.items[i])) {
            fail_msg("row %u is not as in: %s", (unsigned)i, expected);
        }
    }
}

static void assert_table(struct fixture *f, const char *table, const char *expected)
{
    assert_rows(f, read_keys(f, table, "", false)->rows, expected);
}

/* One group per mutation. Expected: "INDEXES=CODE " for each message, then the stream's code. */
static void assert_batch_write(struct fixture *f, const char *text, const char *expected)
{
    const struct port_list mutations = builder_mutations(&f->builder, text);
    struct spanner_batch_write_request_mutation_group groups[3];
    const void *items[] = {&groups[0], &groups[1], &groups[2]};
    for (uint32_t i = 0; i < mutations.count; i++) {
        groups[i].mutations = (struct port_list){&mutations.items[i], 1};
    }
    const struct spanner_batch_write_request request = {
        .session = f->session, .mutation_groups = {items, mutations.count}};
    const enum port_code code = testkit_call(f->kit, &spanner_batch_write_method, &request);
    char seen[128];
    struct byte_writer writer;
    byte_writer_init(&writer, (uint8_t *)seen, sizeof(seen));
    for (const struct model_part *part = f->kit->parts; part != NULL; part = part->next) {
        const struct spanner_batch_write_response *response = part->payload;
        for (uint32_t i = 0; i < response->indexes.count; i++) {
            format_append(&writer, "%d", (int)response->indexes.items[i]);
        }
        format_append(&writer, "=%s ", port_code_name((uint32_t)response->status->code));
    }
    format_append(&writer, "%s", port_code_name(code));
    assert_string_equal(seen, expected);
}

static void operations_apply_in_order_or_not_at_all(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    assert_int_equal(commit(f, "insert t k,v 10,a -2,b 9,c; update t k,v 09,d; delete t 7"),
                     PORT_OK);
    assert_int_equal(commit(f, "upsert t k,n 10,1; replace t k -2"), PORT_OK);
    const uint32_t entries = f->kit->world->journal->count;
    assert_int_equal(commit(f, "delete t 9; upsert t k,v 10,x 4,y; insert t k 10"),
                     PORT_ALREADY_EXISTS);
    assert_int_equal(commit(f, "delete t; update t k 9"), PORT_NOT_FOUND);
    assert_int_equal(f->kit->world->journal->count, entries);
    assert_table(f, "T", "-2,NULL 9,d 10,a");
    assert_rows(f, read_keys(f, "t", "10 9 10 5", true)->rows, "9,d 10,a");
    tear_down(f);
}

static void children_need_their_parent_and_go_with_it(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    assert_int_equal(commit(f, "insert c k,v 1,a"), PORT_NOT_FOUND);
    assert_int_equal(commit(f, "insert t k 1 2 3; insert c k,v 1,a 1,ab 2,a 3,a; insert g k,v 1,a"),
                     PORT_OK);
    assert_int_equal(commit(f, "delete t 1"), PORT_FAILED_PRECONDITION);
    assert_int_equal(commit(f, "upsert t k 1; replace t k 2; delete t 3"), PORT_OK);
    assert_table(f, "c", "1,ab 1,a");
    tear_down(f);
}

static void each_violation_has_its_code(void **state)
{
    static const struct {
        const char *mutations;
        enum port_code code;
    } cases[] = {
        {"insert t k,v 1,abcd", PORT_FAILED_PRECONDITION},
        {"insert t k 9223372036854775808", PORT_FAILED_PRECONDITION},
        {"insert s k 1", PORT_FAILED_PRECONDITION},
        {"insert s k,v 1,NULL", PORT_FAILED_PRECONDITION},
        {"insert s k,v 1,2023-02-29T00:00:00Z", PORT_FAILED_PRECONDITION},
        {"insert s k,v 1,2999-01-01T00:00:00Z", PORT_FAILED_PRECONDITION},
        {"insert t k,n 1,10", PORT_OUT_OF_RANGE},
        {"insert t k,n 1,5 2,5", PORT_ALREADY_EXISTS},
        {"insert u k 1", PORT_NOT_FOUND},
        {"insert t k,x 1,1", PORT_NOT_FOUND},
        {"insert t k,K 1,1", PORT_INVALID_ARGUMENT},
        {"insert t k,v 1", PORT_INVALID_ARGUMENT},
        {"insert t k,n 1,5 2,5; update t k,v,n 1,\xc3\xa9\xc3\xa9\xc3\xa9,9", PORT_OK},
    };
    (void)state;
    struct fixture *f = set_up();
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        assert_int_equal(commit(f, cases[i].mutations), cases[i].code);
    }
    tear_down(f);
}

static void commit_timestamps_increase_and_limits_hold(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    assert_int_equal(commit(f, "insert s k,v 1.50," SPANNER_COMMIT_TIMESTAMP), PORT_OK);
    assert_int_equal(commit(f, "insert s k,v -2e1," SPANNER_COMMIT_TIMESTAMP), PORT_OK);
    assert_table(f, "s", "-20,2026-01-01T00:00:00.000002Z 1.5,2026-01-01T00:00:00.000001Z");
    f->kit->options[OPTION_CELLS_MAX].number = 3;
    assert_int_equal(commit(f, "insert t k,v,n 1,a,1"), PORT_INVALID_ARGUMENT);
    assert_batch_write(f, "insert t k,n 1,1; insert t k,n 2,2", "0=OK 1=OK OK");
    f->kit->options[OPTION_BYTES_MAX].number = 50;
    assert_batch_write(f, "insert t k 3", "RESOURCE_EXHAUSTED");
    tear_down(f);
}

static void groups_commit_independently_and_in_any_order(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    struct testkit_pin *order = testkit_pin(f->kit, "spanner.groups", "reversed");
    assert_batch_write(
        f, "upsert t k,v 1,a; update t k 5; upsert t k,v 1,b", "2=OK 1=NOT_FOUND 0=OK OK");
    order->value = GROUPS_TOGETHER;
    assert_batch_write(f, "insert t k 2; delete t 2", "01=OK OK");
    assert_batch_write(f, "insert t k,v 2,b; insert t k 1", "0=OK 1=ALREADY_EXISTS OK");
    struct testkit_pin *group = testkit_pin(f->kit, "spanner.group", "applied_twice");
    assert_batch_write(f, "insert t k,v 3,c", "0=ALREADY_EXISTS OK");
    group->value = GROUP_TIMED_OUT;
    assert_batch_write(f, "insert t k,v 4,d", "0=DEADLINE_EXCEEDED OK");
    group->value = GROUP_EXPIRED;
    assert_batch_write(f, "delete t", "0=DEADLINE_EXCEEDED OK");
    group->value = GROUP_CUT;
    assert_batch_write(f, "delete t", "UNAVAILABLE");
    group->value = GROUP_OMITTED;
    assert_batch_write(f, "delete t", "OK");
    group->value = GROUP_KEY_OUTAGE;
    f->kit->options[OPTION_KEY_OUTAGES].number = 1;
    assert_batch_write(f, "delete t", "0=FAILED_PRECONDITION OK");
    assert_table(f, "t", "1,a 2,b 3,c 4,d");
    tear_down(f);
}

static void the_first_commit_wins_and_is_applied_once(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    const struct bytes first = begin_reading(f, "1");
    const struct bytes second = begin_reading(f, "1");
    const struct bytes unrelated = begin_reading(f, "2");
    assert_int_equal(commit_in(f, first, "insert t k,v 1,a"), PORT_OK);
    assert_int_equal(commit_in(f, first, "insert t k,v 1,a"), PORT_OK);
    assert_int_equal(commit(f, "insert t k,v 1,a"), PORT_ALREADY_EXISTS);
    for (uint32_t i = 0; i < 2; i++) {
        assert_int_equal(commit_in(f, second, "upsert t k,v 1,b"), PORT_ABORTED);
    }
    assert_int_equal(commit_in(f, unrelated, "insert t k,v 2,c"), PORT_OK);
    const struct bytes ids[] = {second, BYTES_LITERAL("unknown"), begin_reading(f, "3")};
    for (size_t i = 0; i < ARRAY_COUNT(ids); i++) {
        assert_int_equal(testkit_call(f->kit,
                                      &spanner_rollback_method,
                                      &(struct spanner_rollback_request){f->session, ids[i]}),
                         PORT_OK);
        assert_int_not_equal(commit_in(f, ids[i], "delete t"), PORT_OK);
    }
    assert_table(f, "t", "1,a 2,c");
    tear_down(f);
}

static void a_commit_needs_its_token_and_may_have_to_be_resent(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    const struct bytes id = begin_reading(f, "1");
    const struct spanner_commit_request bare = {
        .session = f->session, .transaction_id = id, .has_transaction_id = true};
    assert_int_equal(testkit_call(f->kit, &spanner_commit_method, &bare), PORT_FAILED_PRECONDITION);
    (void)testkit_pin(f->kit, "spanner.transaction", "commit_must_be_resent");
    assert_int_equal(commit_in(f, id, "insert t k,v 1,a"), PORT_OK);
    assert_null(((const struct spanner_commit_response *)f->kit->payload)->commit_timestamp);
    assert_table(f, "t", "");
    assert_int_equal(commit_with_token(f, id, 2, ""), PORT_OK);
    assert_table(f, "t", "1,a");
    tear_down(f);
}

static void idle_transactions_and_sessions_end(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    (void)testkit_pin(f->kit, "spanner.idle", "aborted");
    const struct bytes prompt = begin_reading(f, "1");
    const struct bytes idle = begin_reading(f, "2");
    testkit_run_for(f->kit, SECONDS(10));
    assert_int_equal(commit_in(f, prompt, ""), PORT_OK);
    testkit_run_for(f->kit, DAYS(27));
    assert_int_equal(commit_in(f, idle, ""), PORT_ABORTED);
    testkit_run_for(f->kit, DAYS(1));
    assert_int_equal(commit(f, ""), PORT_NOT_FOUND);
    new_session(f, false);
    const struct bytes replaced = begin_reading(f, "1");
    assert_int_equal(commit(f, ""), PORT_OK);
    assert_int_equal(commit_in(f, replaced, ""), PORT_FAILED_PRECONDITION);
    testkit_run_for(f->kit, HOURS(1) + 1);
    assert_int_equal(commit(f, ""), PORT_NOT_FOUND);
    tear_down(f);
}

static void schema_changes_respect_stored_rows(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    assert_int_equal(ddl(f, BYTES_LITERAL("create table u (k bytes(2),) primary key (k)")),
                     PORT_OK);
    assert_int_equal(commit(f, "insert u k /w AAA= AA=="), PORT_OK);
    assert_int_equal(ddl(f, BYTES_LITERAL("ALTER TABLE u ADD COLUMN v DATE DEFAULT (1)")),
                     PORT_INVALID_ARGUMENT);
    assert_int_equal(ddl(f, BYTES_LITERAL("ALTER TABLE u ADD COLUMN v DATE")), PORT_OK);
    assert_int_equal(ddl(f, BYTES_LITERAL("CREATE UNIQUE INDEX i ON u (v)")),
                     PORT_FAILED_PRECONDITION);
    assert_int_equal(commit(f, "update u k,v AA,2024-02-29"), PORT_OK);
    assert_table(f, "u", "AA==,2024-02-29 AAA=,NULL /w==,NULL");
    struct spanner_execute_sql_request query = {
        .session = f->session,
        .sql =
            BYTES_LITERAL("SELECT INDEX_NAME, i.TABLE_NAME FROM INFORMATION_SCHEMA.INDEX_COLUMNS i "
                          "WHERE INDEX_NAME != 'PRIMARY_KEY'")};
    assert_int_equal(testkit_call(f->kit, &spanner_execute_sql_method, &query), PORT_OK);
    assert_rows(f, ((const struct spanner_result_set *)f->kit->payload)->rows, "by_n,t");
    query.sql = BYTES_LITERAL("SELECT table_name, column_name, column_ordering FROM "
                              "information_schema.index_columns WHERE index_name = 'PRIMARY_KEY'");
    assert_int_equal(testkit_call(f->kit, &spanner_execute_sql_method, &query), PORT_OK);
    assert_rows(f,
                ((const struct spanner_result_set *)f->kit->payload)->rows,
                "c,k,ASC c,v,DESC g,k,ASC g,v,DESC s,k,ASC t,k,ASC u,k,ASC");
    query.sql = BYTES_LITERAL(
        "SELECT column_name, (1 + COALESCE(t.indices, 0)) AS cells_mutated FROM (SELECT * FROM "
        "information_schema.columns) JOIN (SELECT COUNT(*) AS indices) t");
    assert_int_equal(testkit_call(f->kit, &spanner_execute_sql_method, &query), PORT_OK);
    assert_rows(f,
                ((const struct spanner_result_set *)f->kit->payload)->rows,
                "k,1 v,1 k,1 v,1 k,1 v,1 k,1 v,1 n,2 k,1 v,1");
    query.sql = BYTES_LITERAL("SELECT 1 FROM t, c");
    assert_int_equal(testkit_call(f->kit, &spanner_execute_sql_method, &query), PORT_UNIMPLEMENTED);
    tear_down(f);
}

static void damaged_ddl_is_accepted_or_leaves_no_database(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    const struct spanner_get_database_request get = {BYTES_LITERAL("i/databases/db")};
    for (uint64_t seed = 0; seed < 400; seed++) {
        uint8_t text[sizeof(schema) - 1];
        memcpy(text, schema, sizeof(text));
        text[digest_fold(seed, 1) % sizeof(text)] = (uint8_t)digest_fold(seed, 2);
        const struct bytes statement = {
            text, seed % 2 == 0 ? sizeof(text) : digest_fold(seed, 3) % sizeof(text)};
        const struct spanner_create_database_request create = {
            BYTES_LITERAL("i"), BYTES_LITERAL("CREATE DATABASE db"), {&statement, 1}, 0};
        const bool created =
            testkit_call(f->kit, &spanner_create_database_method, &create) == PORT_OK;
        assert_int_equal(testkit_call(f->kit, &spanner_get_database_method, &get),
                         created ? PORT_OK : PORT_NOT_FOUND);
        assert_int_equal(testkit_call(f->kit,
                                      &spanner_drop_database_method,
                                      &(struct spanner_drop_database_request){get.name}),
                         PORT_OK);
    }
    tear_down(f);
}

static void a_blind_write_commits_only_with_the_newest_token(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    const struct spanner_begin_transaction_request begin = {f->session, &read_write, NULL};
    assert_int_equal(testkit_call(f->kit, &spanner_begin_transaction_method, &begin), PORT_OK);
    const struct bytes id = ((const struct spanner_transaction *)f->kit->payload)->id;
    assert_int_equal(commit_with_token(f, id, 0, "insert t k,v 1,a"), PORT_OK);
    assert_null(((const struct spanner_commit_response *)f->kit->payload)->commit_timestamp);
    assert_table(f, "t", "");
    assert_int_equal(commit_with_token(f, id, 1, ""), PORT_OK);
    assert_table(f, "t", "1,a");

    const struct bytes second = begin_reading(f, "2");
    const struct spanner_read_request read = {
        .session = f->session,
        .transaction = &(struct spanner_transaction_selector){.id = second, .has_id = true},
        .table = BYTES_LITERAL("t"),
        .columns = {&BYTES_LITERAL("k"), 1},
        .key_set = &(struct spanner_key_set){.all = true},
    };
    assert_int_equal(testkit_call(f->kit, &spanner_read_method, &read), PORT_OK);
    assert_int_equal(commit_with_token(f, second, 1, ""), PORT_FAILED_PRECONDITION);
    assert_int_equal(commit_with_token(f, second, 2, ""), PORT_OK);
    tear_down(f);
}

static void a_deleted_session_is_not_found_and_named(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    f->kit->options[OPTION_SESSIONS_DELETED].number = 1;
    struct testkit_pin *pin = testkit_pin(f->kit, "spanner.session", "deleted");
    assert_int_equal(commit(f, ""), PORT_OK);
    new_session(f, false);
    assert_int_equal(commit(f, ""), PORT_NOT_FOUND);
    pin->value = SESSION_KEPT;
    assert_int_equal(commit(f, ""), PORT_NOT_FOUND);
    const struct proto_any *detail =
        ((const struct spanner *)f->kit->state)->error.details.items[0];
    assert_bytes_equal(detail->type_url,
                       BYTES_LITERAL("type.googleapis.com/google.rpc.ResourceInfo"));
    tear_down(f);
}

static void large_values_are_streamed_in_chunks(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    const size_t size = ((size_t)1 << 20) + 101;
    uint8_t *text = malloc(size);
    CHECK(text != NULL);
    for (size_t i = 0; i < size; i++) {
        text[i] = i == 0 ? 'a' : i % 2 == 1 ? 0xc3 : 0xa9;
    }
    assert_int_equal(
        ddl(f, BYTES_LITERAL("CREATE TABLE u (k INT64, v STRING(MAX)) PRIMARY KEY (k)")), PORT_OK);
    const struct spanner_value value = spanner_string((struct bytes){text, size});
    const void *row = &(struct spanner_list_value){{(const void *[]){&value}, 1}};
    const struct bytes column = BYTES_LITERAL("v");
    const void *mutation = &(struct spanner_mutation){
        .insert = &(struct spanner_mutation_write){BYTES_LITERAL("u"), {&column, 1}, {&row, 1}}};
    const struct spanner_commit_request write = {
        .session = f->session, .single_use_transaction = &read_write, .mutations = {&mutation, 1}};
    assert_int_equal(testkit_call(f->kit, &spanner_commit_method, &write), PORT_OK);
    const struct spanner_read_request read = {.session = f->session,
                                              .table = BYTES_LITERAL("u"),
                                              .columns = {&column, 1},
                                              .key_set = &(struct spanner_key_set){.all = true}};
    assert_int_equal(testkit_call(f->kit, &spanner_streaming_read_method, &read), PORT_OK);
    size_t at = 0;
    for (const struct model_part *part = f->kit->parts; part != NULL; part = part->next) {
        const struct spanner_partial_result_set *set = part->payload;
        const struct bytes chunk =
            ((const struct spanner_value *)set->values.items[0])->string_value;
        assert_true(chunk.size <= 1 << 20 && bytes_is_utf8(chunk));
        assert_memory_equal(chunk.data, text + at, chunk.size);
        assert_int_equal(set->chunked_value, part->next != NULL);
        at += chunk.size;
    }
    assert_int_equal(at, size);
    free(text);
    tear_down(f);
}

static void json_numbers_must_survive_a_double(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    assert_int_equal(ddl(f, BYTES_LITERAL("CREATE TABLE u (k INT64, v JSON) PRIMARY KEY (k)")),
                     PORT_OK);
    assert_int_equal(commit(f,
                            "upsert u k,v 1,[18446744073709551615] 2,0.30000000000000004 "
                            "3,1000000000000000000000000 4,\"\\\"0.12345678901234567891\""),
                     PORT_OK);
    assert_int_equal(commit(f, "upsert u k,v 1,[18446744073709551617]"), PORT_FAILED_PRECONDITION);
    assert_int_equal(commit(f, "upsert u k,v 1,{\"a\":0.12345678901234567891}"),
                     PORT_FAILED_PRECONDITION);
    tear_down(f);
}

static void dropping_a_database_journals_each_row(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    assert_int_equal(commit(f, "insert t k 1 2; insert c k,v 1,a"), PORT_OK);
    assert_int_equal(testkit_call(f->kit,
                                  &spanner_drop_database_method,
                                  &(struct spanner_drop_database_request){DATABASE}),
                     PORT_OK);
    assert_int_equal(testkit_count(f->kit, WORLD_OVERWRITTEN, TESTKIT_ANY_CODE), 3);
    tear_down(f);
}

static void a_commit_may_abort_or_end_unknown(void **state)
{
    (void)state;
    struct fixture *f = set_up();
    (void)testkit_pin(f->kit, "spanner.transaction", "aborted");
    assert_int_equal(commit(f, "insert t k 1"), PORT_ABORTED);
    assert_int_equal(((const struct spanner *)f->kit->state)->error.details.count, 1);
    assert_table(f, "t", "");
    clause_check_fate(
        &spanner_model, &spanner_commit_method, "unknown_committed", FATE_AMBIGUOUS, PORT_UNKNOWN);
    tear_down(f);
}

static void tables_are_consistent(void **state)
{
    (void)state;
    testkit_check_tables(&spanner_model, 0x1300, 0x13ff);
    testkit_check_profiles(&spanner_model);
}

TEST_MAIN(spanner,
          TEST_CLAUSES("SP-01 SP-04 SP-12", operations_apply_in_order_or_not_at_all),
          TEST(children_need_their_parent_and_go_with_it),
          TEST_CLAUSES("SP-14", each_violation_has_its_code),
          TEST_CLAUSES("SP-19 SP-26 SP-27", commit_timestamps_increase_and_limits_hold),
          TEST_CLAUSES("SP-07 SP-15 SP-16 SP-17 SP-18 SP-32",
                       groups_commit_independently_and_in_any_order),
          TEST_CLAUSES("SP-03 SP-09", the_first_commit_wins_and_is_applied_once),
          TEST_CLAUSES("SP-10", a_commit_needs_its_token_and_may_have_to_be_resent),
          TEST_CLAUSES("SP-23 SP-25", idle_transactions_and_sessions_end),
          TEST(schema_changes_respect_stored_rows),
          TEST(damaged_ddl_is_accepted_or_leaves_no_database),
          TEST_CLAUSES("SP-34", a_blind_write_commits_only_with_the_newest_token),
          TEST_CLAUSES("SP-33", a_deleted_session_is_not_found_and_named),
          TEST_CLAUSES("SP-35", large_values_are_streamed_in_chunks),
          TEST_CLAUSES("SP-36", json_numbers_must_survive_a_double),
          TEST(dropping_a_database_journals_each_row),
          TEST_CLAUSES("SP-05 SP-06 SP-24", a_commit_may_abort_or_end_unknown),
          TEST(tables_are_consistent))
