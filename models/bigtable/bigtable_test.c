/* The clauses of the Bigtable model, each judged by what ReadRows returns.
 * link: product models/model_testkit models/clause_testkit
 */
#include "models/bigtable/bigtable.h"

#include "models/clause_testkit.h"
#include "models/model_testkit.h"
#include "sinks/base/format.h"
#include "sinks/base/test.h"

#include <inttypes.h>

/* clang-format off */
#define B(text)        BYTES_LITERAL(text)
#define TABLE          B("projects/p/instances/i/tables/t")
#define NEW(type, ...) (&(struct bigtable_##type){__VA_ARGS__})
#define HAS(field, x)  .field = (x), .has_##field = true
#define ITEMS(...)     ((const void *[]){__VA_ARGS__})
#define LIST(...) \
    ((struct port_list){ITEMS(__VA_ARGS__), sizeof(ITEMS(__VA_ARGS__)) / sizeof(void *)})
#define SET(family, column, time, text) \
    NEW(mutation, .set_cell = NEW(set_cell, B(family), B(column), time, B(text)))
#define INTO(kind, family, ...) NEW(mutation, .kind = NEW(accumulate, B(family), \
    NEW(value, HAS(raw_value, B("c"))), NEW(value, HAS(raw_timestamp_micros, 0)), \
    NEW(value, __VA_ARGS__)))
#define ADD(family, number) INTO(add_to_cell, family, HAS(int_value, number))
#define FILTER(field, x)    NEW(row_filter, HAS(field, x))
#define GROUP(kind, ...)    NEW(row_filter, .kind = NEW(filters, LIST(__VA_ARGS__)))
#define CALL(name, ...) \
    testkit_call(kit, &bigtable_##name##_method, NEW(name##_request, __VA_ARGS__))
#define WRITE(key, ...) CALL(mutate_row, TABLE, B(key), .mutations = LIST(__VA_ARGS__))
#define READS(text, ...) assert_reads(kit, NEW(read_rows_request, TABLE, __VA_ARGS__), text)
#define HOLDS(text)      READS(text, .filter = NULL)
#define OK(call)         assert_int_equal(call, PORT_OK)
#define INVALID(call)    assert_int_equal(call, PORT_INVALID_ARGUMENT)
/* clang-format on */

#define BASE ((int64_t)(CLOCK_BASE / NANOS_PER_US))

static struct testkit *start_with(const char *option, uint64_t value)
{
    struct testkit *kit = testkit_open(&bigtable_model, PROFILE_ADVERSARY);
    testkit_option(kit, option, value);
    testkit_init(kit);
    return kit;
}

static struct testkit *start(void)
{
    return start_with("routing", BT_SINGLE_CLUSTER);
}

static struct model_replies
handle(struct testkit *kit, const struct port_method *method, const void *payload)
{
    const struct model_request request = {
        .request = 1, .method = method, .payload = payload, .kind = PORT_CALL};
    struct model_replies replies = {0};
    bigtable_model.handle(kit->state, &request, &replies);
    return replies;
}

/* Rows as "key@milliseconds=value@milliseconds=value;". A value of 8 bytes is shown as a number. */
static void assert_reads(struct testkit *kit,
                         const struct bigtable_read_rows_request *request,
                         const char *expected)
{
    uint8_t text[256] = "";
    struct byte_writer out;
    byte_writer_init(&out, text, sizeof(text));
    const struct model_replies replies = handle(kit, &bigtable_read_rows_method, request);
    assert_int_equal(replies.items[0].status.count, 0);
    for (const struct model_part *part = replies.first_part; part != NULL; part = part->next) {
        const struct bigtable_read_rows_response *response = part->payload;
        for (uint32_t i = 0; i < response->chunks.count; i++) {
            const struct bigtable_cell_chunk *chunk = response->chunks.items[i];
            format_append(&out,
                          "%.*s@%" PRId64 "=",
                          FORMAT_BYTES(chunk->row_key),
                          chunk->timestamp_micros % BASE / 1000);
            if (chunk->value.size == 8) {
                format_append(&out, "%" PRId64, (int64_t)bytes_u64_be(chunk->value.data));
            } else {
                format_append(&out, "%.*s", FORMAT_BYTES(chunk->value));
            }
            format_append(
                &out, "%s%s", chunk->labels.count > 0 ? "*" : "", chunk->commit_row ? ";" : "");
        }
    }
    assert_string_equal((const char *)text, expected);
}

static void a_row_changes_atomically_and_in_order(void **state)
{
    (void)state;
    static const uint8_t long_key[4097] = {0};
    struct testkit *kit = start();
    OK(WRITE("r",
             SET("data", "c", 1000, "a"),
             SET("data", "c", 1000, "b"),
             SET("data", "c", 2000, "c")));
    INVALID(WRITE("r", SET("data", "c", 3000, "x"), SET("data", "c", 1500, "x")));
    INVALID(WRITE("", SET("data", "c", 0, "x")));
    INVALID(CALL(mutate_row,
                 TABLE,
                 {long_key, sizeof(long_key)},
                 .mutations = LIST(SET("data", "c", 0, "x"))));
    assert_int_equal(WRITE("r", SET("data", "c", 3000, "x"), SET("absent", "c", 0, "x")),
                     PORT_NOT_FOUND);
    HOLDS("r@2=c@1=b;");
    OK(WRITE("r",
             NEW(mutation,
                 .delete_from_column = NEW(
                     delete_from_column, B("data"), B("c"), NEW(timestamp_range, 1000, 2000)))));
    testkit_run_for(kit, US(7500));
    OK(WRITE("r", SET("meta", "c", -1, "lost")));
    OK(WRITE("r",
             SET("meta", "c", -1, "now"),
             NEW(mutation,
                 .set_cell = NEW(set_cell, B("meta"), B("c"), 4999, B("cut")),
                 .timestamp_origin = BIGTABLE_CLIENT_AUTO_GENERATED)));
    HOLDS("r@2=c@7=now@4=cut;");
    OK(WRITE("r", NEW(mutation, .delete_from_family = NEW(delete_from_family, B("meta")))));
    HOLDS("r@2=c;");
    OK(WRITE("r", NEW(mutation, .delete_from_row = NEW(opaque, {0}))));
    HOLDS("");
    testkit_close(kit);
}

static void each_entry_has_its_own_result(void **state)
{
    (void)state;
    static const struct {
        const char *site;
        const char *outcome;
        int64_t middle_time;
        const char *results; /* index:code, then the stream's code */
        const char *stored;
    } cases[] = {
        {"bigtable.order", "reversed", 0, "2:0 1:0 0:0 0", "a@0=old;b@0=x;"},
        {"bigtable.entries", "middle_unavailable", 0, "0:0 1:14 2:0 0", "a@0=new;"},
        {"bigtable.entries", "middle_applied_but_timed_out", 0, "0:0 1:4 2:0 0", "a@0=new;b@0=x;"},
        {"bigtable.entries", "middle_timed_out", 0, "0:0 1:4 2:0 0", "a@0=new;"},
        {"bigtable.entries", "half_applied_then_cut", 0, "0:0 14", "a@0=old;"},
        {"bigtable.entries", "middle_omitted", 0, "0:0 2:0 0", "a@0=new;"},
        {"bigtable.rejection", "whole_request", 1, "3", ""},
        {"bigtable.rejection", "all_entries", 1, "0:3 1:3 2:3 0", ""},
        {"bigtable.rejection", "own_entry", 1, "0:0 1:3 2:0 0", "a@0=new;"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct testkit *kit = start();
        (void)testkit_pin(kit, cases[i].site, cases[i].outcome);
        const struct bigtable_entry entries[] = {
            {B("a"), LIST(SET("data", "c", 0, "old")), NULL},
            {B("b"), LIST(SET("data", "c", cases[i].middle_time, "x")), NULL},
            {B("a"), LIST(SET("data", "c", 0, "new")), NULL},
        };
        const struct model_replies replies =
            handle(kit,
                   &bigtable_mutate_rows_method,
                   NEW(mutate_rows_request,
                       TABLE,
                       .entries = LIST(&entries[0], &entries[1], &entries[2])));
        uint8_t text[64];
        struct byte_writer out;
        byte_writer_init(&out, text, sizeof(text));
        for (const struct model_part *part = replies.first_part; part != NULL; part = part->next) {
            const struct bigtable_mutate_rows_response *response = part->payload;
            for (uint32_t k = 0; k < response->entries.count; k++) {
                const struct bigtable_entry_result *result = response->entries.items[k];
                format_append(&out, "%d:%d ", (int)result->index, (int)result->status->code);
            }
        }
        const struct port_status *end = &replies.items[0].status;
        format_append(&out, "%d", end->count == 0 ? 0 : port_status_first(end));
        assert_string_equal((const char *)text, cases[i].results);
        HOLDS(cases[i].stored);
        testkit_close(kit);
    }
}

static struct testkit *start_with_rows(void)
{
    struct testkit *kit = start();
    OK(WRITE("b",
             SET("meta", "x", 1000, "m"),
             SET("data", "y", 1000, "q"),
             SET("data", "x", 1000, "o"),
             SET("data", "x", 2000, "p")));
    OK(WRITE("a", SET("data", "z", 3000, "r")));
    return kit;
}

static void reads_select_rows_in_key_order(void **state)
{
    (void)state;
    struct testkit *kit = start_with_rows();
    const struct bytes keys[] = {B("c"), B("a"), B("a")};
    const struct bigtable_row_range after_a = {HAS(start_key_open, B("a"))};
    HOLDS("a@3=r;b@2=p@1=o@1=q@1=m;");
    READS("b@2=p@1=o@1=q@1=m;", .reversed = true, .rows_limit = 1);
    READS("a@3=r;", .rows = NEW(row_set, .row_keys = {keys, 3}));
    READS("a@3=r;",
          .rows = NEW(row_set, .row_ranges = LIST(NEW(row_range, HAS(end_key_open, B("b"))))));
    READS("a@3=r;b@2=p@1=o@1=q@1=m;", .rows = NEW(row_set, {keys, 3}, LIST(&after_a, &after_a)));
    const struct model_replies samples = handle(
        kit, &bigtable_sample_row_keys_method, NEW(sample_row_keys_request, .table_name = TABLE));
    assert_int_equal(((const struct bigtable_sample_row_keys_response *)samples.first_part->payload)
                         ->offset_bytes,
                     10);
    testkit_close(kit);
}

static void filters_select_and_transform_cells(void **state)
{
    (void)state;
    struct testkit *kit = start_with_rows();
    const struct bigtable_row_filter *data = FILTER(family_name_regex_filter, B("data"));
    const struct bigtable_row_filter *x = FILTER(column_qualifier_regex_filter, B("x"));
    const struct bigtable_row_filter *first = FILTER(cells_per_row_limit_filter, 1);
    const struct bigtable_row_filter *label = FILTER(apply_label_transformer, B("l"));
    READS("b@2=p@1=o;", .filter = GROUP(chain, data, x));
    READS("a@3=r;b@2=p@2=p@1=o@1=m;", .filter = GROUP(interleave, x, first));
    READS("a@3=r;b@2=p@1=q@1=m;", .filter = FILTER(cells_per_column_limit_filter, 1));
    READS("b@1=m;", .filter = FILTER(cells_per_row_offset_filter, 3));
    READS("a@3=;b@2=p;",
          .filter =
              NEW(row_filter,
                  .condition = NEW(condition, x, first, FILTER(strip_value_transformer, true))));
    READS("a@3=r*;b@2=p*;", .filter = GROUP(chain, first, label, FILTER(sink, true), x));
    READS("b@2=p;",
          .filter = NEW(row_filter, .timestamp_range_filter = NEW(timestamp_range, 2000, 3000)));
    READS("b@1=q;",
          .filter = NEW(row_filter,
                        .column_range_filter = NEW(column_range,
                                                   B("data"),
                                                   HAS(start_qualifier_open, B("x")),
                                                   HAS(end_qualifier_closed, B("y")))));
    READS("b@1=m;",
          .filter =
              NEW(row_filter, .value_range_filter = NEW(value_range, HAS(end_value_open, B("o")))));
    READS("b@1=o;",
          .filter = NEW(row_filter, .value_bitmask_filter = NEW(value_bitmask, B("\x0f"))));
    INVALID(CALL(read_rows, TABLE, .filter = GROUP(chain, label, label)));
    testkit_close(kit);
}

static bool guarded_add(struct testkit *kit, const char *profile)
{
    OK(CALL(check_and_mutate_row,
            TABLE,
            B("r"),
            .false_mutations = LIST(ADD("sum", 5), SET("marker", "id", 0, "m")),
            .app_profile_id = bytes_of_text(profile)));
    return ((const struct bigtable_check_and_mutate_row_response *)kit->payload)->predicate_matched;
}

static void a_marker_stays_and_a_hot_row_queues(void **state)
{
    (void)state;
    struct testkit *kit = start_with("hot_row_rate", 2000);
    assert_false(guarded_add(kit, ""));
    testkit_run_for(kit, DAYS(365));
    assert_true(guarded_add(kit, ""));
    INVALID(CALL(check_and_mutate_row, TABLE, .row_key = B("r")));
    const struct model_replies queued = handle(
        kit,
        &bigtable_check_and_mutate_row_method,
        NEW(check_and_mutate_row_request, TABLE, B("r"), .true_mutations = LIST(ADD("sum", 1))));
    assert_int_equal(queued.items[0].after, US(500));
    HOLDS("r@0=m@0=6;");
    testkit_close(kit);
}

static void rules_modify_the_latest_cell(void **state)
{
    (void)state;
    struct testkit *kit = start();
    const struct bigtable_rule append = {B("data"), B("c"), HAS(append_value, B("+"))};
    const struct bigtable_rule count = {B("meta"), B("c"), HAS(increment_amount, -2)};
    OK(WRITE("r", SET("data", "c", BASE + 9000, "a")));
    OK(CALL(read_modify_write_row, TABLE, B("r"), .rules = LIST(&append, &count, &count)));
    INVALID(CALL(read_modify_write_row,
                 TABLE,
                 B("r"),
                 .rules = LIST(&count, NEW(rule, B("data"), B("c"), HAS(increment_amount, 1)))));
    testkit_run_for(kit, MS(20));
    OK(CALL(read_modify_write_row, TABLE, B("r"), .rules = LIST(&append)));
    HOLDS("r@20=a++@9=a+@0=-4;");
    testkit_close(kit);
}

static void only_a_sum_changes_when_repeated(void **state)
{
    (void)state;
    struct testkit *kit = start();
    for (int i = 0; i < 2; i++) {
        OK(WRITE("r", ADD("max", -7), ADD("max", 3), ADD("min", -7), ADD("min", 3)));
        OK(WRITE("r",
                 INTO(merge_to_cell, "sum", HAS(bytes_value, B("\0\0\0\0\0\0\0\7"))),
                 INTO(merge_to_cell, "sum", .has_int_value = false)));
    }
    INVALID(WRITE("r", INTO(merge_to_cell, "sum", HAS(raw_value, B("\0\0\0\0\0\0\0\7")))));
    INVALID(WRITE("r", ADD("data", 1)));
    INVALID(WRITE("r", SET("sum", "c", 0, "x")));
    HOLDS("r@0=3@0=-7@0=14;");
    assert_int_equal(testkit_count(kit, WORLD_CREATED, TESTKIT_ANY_CODE), 3);
    uint8_t sketch[BT_SKETCH_SIZE] = {0};
    const struct bytes expected = {sketch, sizeof(sketch)};
    bt_sketch_add(sketch, B("\0\0\0\0\0\0\0\1"));
    bt_sketch_add(sketch, B("\0\0\0\0\0\0\0\2"));
    OK(WRITE("h", ADD("hll", 1), ADD("hll", 2), ADD("hll", 1)));
    const struct bigtable_row_filter equal = {
        .value_range_filter =
            NEW(value_range, HAS(start_value_closed, expected), HAS(end_value_closed, expected))};
    READS("h@0=;", .filter = GROUP(chain, &equal, FILTER(strip_value_transformer, true)));
    testkit_close(kit);
}

static void a_token_protects_for_fifteen_minutes(void **state)
{
    (void)state;
    struct testkit *kit = start();
    struct bigtable_idempotency token = {.token = B("12345678")};
    const struct bigtable_mutate_row_request request = {
        TABLE, B("r"), LIST(ADD("sum", 1)), .idempotency = &token};
    for (int i = 0; i < 3; i++) {
        OK(testkit_call(kit, &bigtable_mutate_row_method, &request));
        HOLDS(i < 2 ? "r@0=1;" : "r@0=2;");
        testkit_run_for(kit, MINUTES(8));
    }
    token.start_time = &(struct proto_timestamp){.seconds = BASE / 1000000};
    assert_int_equal(testkit_call(kit, &bigtable_mutate_row_method, &request),
                     PORT_FAILED_PRECONDITION);
    testkit_close(kit);
}

static void clusters_lag_and_then_agree(void **state)
{
    (void)state;
    struct testkit *kit = start_with("replication_lag", SECONDS(5));
    const struct bytes instance = B("projects/p/instances/i");
    OK(CALL(
        create_app_profile,
        instance,
        B("a"),
        NEW(app_profile, .single_cluster_routing = NEW(single_cluster_routing, B("east"), true))));
    OK(CALL(
        create_app_profile,
        instance,
        B("b"),
        NEW(app_profile, .single_cluster_routing = NEW(single_cluster_routing, B("west"), true))));
    OK(CALL(create_app_profile,
            instance,
            B("any"),
            NEW(app_profile, .multi_cluster_routing_use_any = NEW(opaque, {0}))));
    assert_int_equal(CALL(check_and_mutate_row, TABLE, B("r"), .app_profile_id = B("any")),
                     PORT_FAILED_PRECONDITION);
    assert_false(guarded_add(kit, "a"));
    (void)testkit_pin(kit, "bigtable.route", "failover");
    READS("", .app_profile_id = B("any"));
    assert_false(guarded_add(kit, "b"));
    READS("r@0=m@0=5;", .app_profile_id = B("b"));
    testkit_run_for(kit, SECONDS(5));
    READS("r@0=m@0=10;", .app_profile_id = B("b"));
    testkit_close(kit);
}

static void expired_cells_stay_readable_for_a_week(void **state)
{
    (void)state;
    const struct bigtable_gc_rules both = {
        LIST(NEW(gc_rule, HAS(max_num_versions, 1)),
             NEW(gc_rule, .max_age = &(struct proto_duration){.seconds = 86400}))};
    const struct bigtable_gc_rule rules[] = {{.union_ = &both}, {.intersection = &both}};
    for (size_t i = 0; i < ARRAY_COUNT(rules); i++) {
        struct testkit *kit = start();
        OK(CALL(modify_column_families,
                TABLE,
                LIST(NEW(
                    modification, B("data"), .update = NEW(column_family, .gc_rule = &rules[i])))));
        OK(WRITE("r", SET("data", "c", BASE, "old"), SET("data", "c", BASE + 1000, "new")));
        testkit_run_for(kit, DAYS(6));
        HOLDS("r@1=new@0=old;");
        testkit_run_for(kit, DAYS(1));
        HOLDS(i == 0 ? "r@1=new;" : "r@1=new@0=old;");
        testkit_run_for(kit, DAYS(2));
        HOLDS(i == 0 ? "" : "r@1=new;");
        testkit_close(kit);
    }
}

static void admin_calls_apply_whole_or_not_at_all(void **state)
{
    (void)state;
    struct testkit *kit = start_with_rows();
    const struct bytes instance = B("projects/p/instances/i");
    const struct bigtable_modification drop = {B("data"), HAS(drop, true)};
    const struct bigtable_column_family plain = {0};
    assert_int_equal(CALL(create_table, instance, B("t"), NULL), PORT_ALREADY_EXISTS);
    assert_int_equal(CALL(modify_column_families,
                          TABLE,
                          LIST(&drop, NEW(modification, B("meta"), .create = &plain))),
                     PORT_ALREADY_EXISTS);
    HOLDS("a@3=r;b@2=p@1=o@1=q@1=m;");
    OK(CALL(modify_column_families,
            TABLE,
            LIST(&drop, NEW(modification, B("data"), .create = &plain))));
    HOLDS("b@1=m;");
    OK(CALL(delete_table, TABLE));
    assert_int_equal(WRITE("b", SET("meta", "c", 0, "x")), PORT_NOT_FOUND);
    OK(CALL(create_table,
            instance,
            B("t"),
            NEW(table,
                .column_families = LIST(NEW(family_entry, B("f"), NULL)),
                .granularity = BIGTABLE_MICROS)));
    OK(WRITE("b", SET("f", "c", 1001, "x")));
    HOLDS("b@1=x;");
    testkit_close(kit);
}

static void tables_are_listed_in_pages_and_rows_dropped_by_prefix(void **state)
{
    (void)state;
    struct testkit *kit = start_with_rows();
    const struct bytes instance = B("projects/p/instances/i");
    OK(CALL(create_table, instance, B("s"), NULL));
    OK(CALL(list_tables, instance, .page_size = 1));
    const struct bigtable_list_tables_response *page = kit->payload;
    assert_int_equal(page->tables.count, 1);
    OK(CALL(list_tables, instance, .page_token = page->next_page_token, .page_size = 1));
    page = kit->payload;
    assert_bytes_equal(((const struct bigtable_table *)page->tables.items[0])->name, TABLE);
    assert_int_equal(page->next_page_token.size, 0);
    OK(WRITE("ba", SET("data", "c", 0, "x")));
    INVALID(CALL(drop_row_range, TABLE, HAS(row_key_prefix, B(""))));
    OK(CALL(drop_row_range, TABLE, HAS(delete_all_data_from_table, false)));
    OK(CALL(drop_row_range, TABLE, HAS(row_key_prefix, B("b"))));
    HOLDS("a@3=r;");
    OK(CALL(drop_row_range, TABLE, HAS(delete_all_data_from_table, true)));
    HOLDS("");
    assert_int_equal(testkit_count(kit, WORLD_OVERWRITTEN, TESTKIT_ANY_CODE), 3);
    testkit_close(kit);
}

static record_id last_byte_of(void *context, struct bytes value, uint64_t digest)
{
    (void)context;
    (void)digest;
    return value.size == 0 ? 0 : value.data[value.size - 1];
}

static void admin_calls_and_version_limits_journal_what_they_destroy(void **state)
{
    (void)state;
    struct testkit *kit = start_with_rows();
    OK(CALL(modify_column_families, TABLE, LIST(NEW(modification, B("meta"), HAS(drop, true)))));
    assert_int_equal(testkit_count(kit, WORLD_OVERWRITTEN, TESTKIT_ANY_CODE), 1);
    OK(CALL(delete_table, TABLE));
    assert_int_equal(testkit_count(kit, WORLD_OVERWRITTEN, TESTKIT_ANY_CODE), 3);
    assert_int_not_equal(testkit_last(kit, WORLD_OVERWRITTEN)->request, 0);
    testkit_close(kit);

    kit = start_with("max_versions", 1);
    kit->world->served = true;
    kit->world->identify = last_byte_of;
    OK(WRITE("r", SET("data", "c", 1000, "a")));
    OK(WRITE("r", SET("data", "c", 2000, "a")));
    assert_int_equal(testkit_count(kit, WORLD_OVERWRITTEN, TESTKIT_ANY_CODE), 0);
    OK(WRITE("r", SET("data", "c", 3000, "b")));
    assert_int_equal(testkit_last(kit, WORLD_OVERWRITTEN)->record, 'a');
    testkit_close(kit);
}

static void a_missing_family_fails_every_entry_but_not_the_call(void **state)
{
    (void)state;
    struct testkit *kit = start();
    OK(CALL(mutate_rows,
            TABLE,
            .entries = LIST(NEW(entry, B("a"), LIST(SET("data", "c", 0, "x")), NULL),
                            NEW(entry, B("b"), LIST(SET("absent", "c", 0, "x")), NULL))));
    uint32_t failed = 0;
    for (const struct model_part *part = kit->parts; part != NULL; part = part->next) {
        const struct bigtable_mutate_rows_response *response = part->payload;
        const struct bigtable_entry_result *result = response->entries.items[0];
        failed += result->status->code == PORT_NOT_FOUND;
    }
    assert_int_equal(failed, 2);
    HOLDS("");
    testkit_close(kit);
}

static void a_delete_needs_a_range_of_whole_milliseconds(void **state)
{
    (void)state;
    struct testkit *kit = testkit_open(&bigtable_model, PROFILE_DOCUMENTED);
    kit->options[BT_OPTION_FAMILIES].text = B("cf1 cf2");
    testkit_init(kit);
    const struct bigtable_timestamp_range ranges[] = {{1000, 1001}, {1000, 1000}, {1, 0}};
    for (size_t i = 0; i < ARRAY_COUNT(ranges); i++) {
        INVALID(WRITE(
            "r",
            NEW(mutation,
                .delete_from_column = NEW(delete_from_column, B("cf2"), B("c"), &ranges[i]))));
    }
    testkit_close(kit);
}

static void only_listed_profiles_exist_once_some_are_listed(void **state)
{
    (void)state;
    struct testkit *kit = start();
    struct bigtable_read_rows_request *read =
        NEW(read_rows_request, TABLE, .app_profile_id = B("c"));
    OK(testkit_call(kit, &bigtable_read_rows_method, read));
    kit->options[BT_OPTION_APP_PROFILES].text = B("a b");
    assert_int_equal(testkit_call(kit, &bigtable_read_rows_method, read), PORT_NOT_FOUND);
    assert_int_equal(CALL(get_app_profile, B("projects/p/instances/i/appProfiles/c")),
                     PORT_NOT_FOUND);
    read->app_profile_id = B("b");
    OK(testkit_call(kit, &bigtable_read_rows_method, read));
    HOLDS("");
    testkit_close(kit);
}

static void a_read_refuses_an_empty_range_and_a_missing_family(void **state)
{
    (void)state;
    struct testkit *kit = start();
    INVALID(CALL(
        read_rows,
        TABLE,
        .rows = NEW(row_set,
                    .row_ranges = LIST(NEW(
                        row_range, HAS(start_key_open, B("a")), HAS(end_key_closed, B("a")))))));
    OK(CALL(read_rows,
            TABLE,
            .rows =
                NEW(row_set,
                    .row_ranges = LIST(NEW(
                        row_range, HAS(start_key_closed, B("a")), HAS(end_key_closed, B("a")))))));
    assert_int_equal(CALL(read_rows,
                          TABLE,
                          .filter = GROUP(chain, FILTER(family_name_regex_filter, B("absent")))),
                     PORT_NOT_FOUND);
    OK(CALL(read_rows, TABLE, .filter = FILTER(family_name_regex_filter, B("absent.*"))));
    testkit_close(kit);
}

static void a_client_is_told_to_poll_its_configuration_rarely(void **state)
{
    (void)state;
    struct testkit *kit = start_with_rows();
    const struct model_replies replies =
        handle(kit,
               &bigtable_get_client_configuration_method,
               NEW(get_client_configuration_request, .instance_name = B("projects/p/instances/i")));
    const struct bigtable_client_configuration *given = replies.items[0].payload;
    const struct bigtable_polling_configuration *polling = given->polling_configuration;
    assert_true(polling->polling_interval->seconds >= 300);
    assert_true(polling->validity_duration->seconds >= polling->polling_interval->seconds);
    testkit_close(kit);
}

static void tables_are_consistent(void **state)
{
    (void)state;
    testkit_check_tables(&bigtable_model, 0x1200, 0x12ff);
    testkit_check_profiles(&bigtable_model);
}

TEST_MAIN(bigtable_model,
          TEST_CLAUSES("BT-01 BT-03 BT-04 BT-05 BT-10 BT-25 BT-26",
                       a_row_changes_atomically_and_in_order),
          TEST_CLAUSES("BT-02 BT-06 BT-07 BT-08 BT-09 BT-31 BT-36", each_entry_has_its_own_result),
          TEST_CLAUSES("BT-11", reads_select_rows_in_key_order),
          TEST_CLAUSES("BT-12", filters_select_and_transform_cells),
          TEST_CLAUSES("BT-13 BT-29", a_marker_stays_and_a_hot_row_queues),
          TEST_CLAUSES("BT-14", rules_modify_the_latest_cell),
          TEST_CLAUSES("BT-18 BT-19", only_a_sum_changes_when_repeated),
          TEST_CLAUSES("BT-20", a_token_protects_for_fifteen_minutes),
          TEST_CLAUSES("BT-15 BT-22 BT-23", clusters_lag_and_then_agree),
          TEST_CLAUSES("BT-24", expired_cells_stay_readable_for_a_week),
          TEST_CLAUSES("BT-32 BT-37", admin_calls_apply_whole_or_not_at_all),
          TEST_CLAUSES("BT-35", tables_are_listed_in_pages_and_rows_dropped_by_prefix),
          TEST(admin_calls_and_version_limits_journal_what_they_destroy),
          TEST_CLAUSES("BT-33", a_missing_family_fails_every_entry_but_not_the_call),
          TEST_CLAUSES("BT-34", a_delete_needs_a_range_of_whole_milliseconds),
          TEST_CLAUSES("BT-38", only_listed_profiles_exist_once_some_are_listed),
          TEST_CLAUSES("BT-39", a_read_refuses_an_empty_range_and_a_missing_family),
          TEST(a_client_is_told_to_poll_its_configuration_rarely),
          TEST(tables_are_consistent))
