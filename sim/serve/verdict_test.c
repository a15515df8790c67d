/* Verdicts on keys, field values, order and what is left at the end. The default expected record
 * is {"id": "a", "n": 1}. Requests are protobuf, with < and > around a length-delimited field.
 * link: product
 */
#include "sim/serve/verdict.h"

#include "sim/os/words.h"
#include "sinks/base/test.h"

/* clang-format off */
#define RIGHT "{\"id\": \"a\", \"n\": 1.0}"
#define WRONG "{\"id\": \"a\", \"n\": 2}"
#define OTHER "{\"id\": \"b\", \"n\": 3}"

#define TASKS "/google.cloud.tasks.v2.CloudTasks/"
#define LOCATION "projects/p/locations/l"
#define QUEUE(name) TASKS "CreateQueue \n<" LOCATION ">\x12<\n<" LOCATION "/queues/" name ">>|"
#define ON_QUEUE(verb) TASKS verb "Queue \n<" LOCATION "/queues/q>|"
#define TASK(queue, body) \
    TASKS "CreateTask \n<" LOCATION "/queues/" queue ">\x12<\x1a<\n<http://h/>\x22<" body ">>>|"

#define PUBSUB(method) "/google.pubsub.v1.Publisher/" method " \n<projects/p/topics/top>"
#define PUBLISH(message) PUBSUB("CreateTopic") "|" PUBSUB("Publish") "\x12<" message ">|"
#define POST(message) PUBSUB("CreateTopic") \
    "|POST\n/v1/projects/p/topics/top:publish\n\n{\"messages\": [" message "]}|"

#define INSTANCE "projects/p/instances/i"
#define BIGTABLE "/google.bigtable.admin.v2.BigtableTableAdmin/CreateTable \n<" INSTANCE ">" \
    "\x12<t>\x1a<\x1a<\n<f>\x12<>>>|"
#define MUTATE(row, mutations) \
    "/google.bigtable.v2.Bigtable/MutateRow \n<" INSTANCE "/tables/t>\x12<" row ">" mutations "|"
#define SET(time, column, value) "\x1a<\n<\n<f>\x12<" column ">\x18" time "\x22<" value ">>>"
#define PUT(row, time, n) MUTATE(row, SET(time, "id", "a") SET(time, "n", n))
#define DELETE_ROW "\x1a<\x22<>>"
#define DELETE_FAMILY "\x1a<\x1a<\n<f>>>"
#define DELETE_TABLE "/google.bigtable.admin.v2.BigtableTableAdmin/DeleteTable \n<" INSTANCE "/tables/t>|"
#define EARLY "\xe8\x07"
#define LATE "\xd0\x0f"

#define SPANNER "/google.spanner.admin.instance.v1.InstanceAdmin/CreateInstance " \
    "\n<projects/p>\x12<i>\x1a<\n<" INSTANCE ">>|" \
    "/google.spanner.admin.database.v1.DatabaseAdmin/CreateDatabase \n<" INSTANCE ">" \
    "\x12<CREATE DATABASE db>\x1a<CREATE TABLE T (id STRING(MAX), n INT64) PRIMARY KEY (id)>" \
    "\x1a<CREATE TABLE Ledger (k INT64) PRIMARY KEY (k)>|" \
    "/google.spanner.v1.Spanner/CreateSession \n<" INSTANCE "/databases/db>|"
#define COMMIT(kind, write) "/google.spanner.v1.Spanner/Commit " \
    "\n<" INSTANCE "/databases/db/sessions/s3>\x1a<\n<>>\x22<" kind "<" write ">>|"
#define UPSERT "\x1a"
#define REPLACE "\x22"
#define ROW(n) "\n<T>\x12<id>\x12<N>\x1a<\n<\x1a<a>>\n<\x1a<" n ">>>"
#define SPANNER_DELETE COMMIT("\x2a", "\n<T>\x12<\n<\n<\x1a<a>>>>")
#define KEY_ONLY "\n<T>\x12<id>\x1a<\n<\x1a<a>>>"

#define BIGQUERY(constraints) "POST\n/bigquery/v2/projects/p/datasets/d/tables\n\n{" constraints \
    "\"tableReference\": {\"projectId\": \"p\", \"datasetId\": \"d\", \"tableId\": \"t\"}," \
    "\"schema\": {\"fields\": [{\"name\": \"id\", \"type\": \"STRING\"}," \
    "{\"name\": \"n\", \"type\": \"INT64\"}]}}|"
#define DROP_TABLE "DELETE\n/bigquery/v2/projects/p/datasets/d/tables/t\n\n|"
#define PRIMARY_KEY "\"tableConstraints\": {\"primaryKey\": {\"columns\": [\"id\"]}},"
#define APPEND(fields, row) "/google.cloud.bigquery.storage.v1.BigQueryWrite/AppendRows " \
    "\n<projects/p/datasets/d/tables/t/streams/_default>\x22<\n<\n<\n<R>" \
    "\x12<\n<id>\x18\1\x20\1\x28\x09>\x12<\n<n>\x18\2\x20\1\x28\3>" fields ">>\x12<\n<" row ">>>|"
#define STREAM(method, rest) "/google.cloud.bigquery.storage.v1.BigQueryWrite/" method \
    "WriteStream \n<projects/p/datasets/d/tables/t" rest "|"
#define INSERT(n) APPEND("", "\n<a>\x10" n)
#define CHANGE(n) CHANGE_OF("UPSERT", n)
#define CHANGE_OF(type, n) \
    APPEND("\x12<\n<_CHANGE_TYPE>\x18\3\x20\1\x28\x09>", "\n<a>\x10" n "\x1a<" type ">")
/* clang-format on */

/* Each length takes two bytes, which protobuf allows. */
static struct bytes with_lengths(struct text_pool *pool, struct bytes source)
{
    uint8_t *data = text_memory(pool, source.size, 1);
    size_t starts[8] = {0};
    size_t depth = 0;
    size_t size = 0;
    for (size_t i = 0; i < source.size; i++) {
        if (source.data[i] == '<') {
            size += 2;
            starts[depth++] = size;
        } else if (source.data[i] == '>' && depth > 0) {
            const size_t start = starts[--depth];
            data[start - 2] = (uint8_t)((size - start) | 0x80);
            data[start - 1] = (uint8_t)((size - start) >> 7);
        } else {
            data[size++] = source.data[i];
        }
    }
    return (struct bytes){data, size};
}

/* The verdict on requests that each end in '|'. Options that name a file hold its content. */
static struct served_verdict
judge(struct text_pool *pool, struct options options, const char *requests)
{
    json_t *settings = json_pack("{s:{},s:s}", "scenario", "key", "id");
    const char *expected = options.expect != NULL ? options.expect : "{\"id\": \"a\", \"n\": 1}";
    served_settings_override(settings, &options);
    (void)json_object_update_new(settings,
                                 json_pack("{s:s*,s:s*,s:s*}",
                                           "bad-rows",
                                           options.bad_rows,
                                           "skipped-rows",
                                           options.skipped_rows,
                                           "rejected-rows",
                                           options.rejected_rows));
    struct backend *backend = backend_create(settings, "test", "expected", bytes_of_text(expected));
    assert_non_null(backend);
    struct served_decoder decoder = {.command = options.decode, .pool = pool};
    backend->decoder_or_null = options.decode != NULL ? &decoder : NULL;
    struct bytes rest = bytes_of_text(requests);
    for (uint64_t call = 1; rest.size > 0; call++) {
        struct bytes request = words_split(&rest, '|');
        struct input input = {
            .kind = INPUT_HTTP, .time = SECONDS(call), .call = call, .data = request};
        if (request.data[0] == '/') {
            input.kind = INPUT_OPEN;
            input.data = words_split(&request, ' ');
            backend_input(backend, &input);
            input.kind = INPUT_MESSAGE;
            input.data = with_lengths(pool, request);
        }
        backend_input(backend, &input);
    }
    backend_input(backend, &(struct input){.kind = INPUT_END});
    const struct served_verdict verdict = verdict_judge(backend, NULL, pool);
    backend_destroy(backend);
    json_decref(settings);
    return verdict;
}

static void
gives(struct options options, const char *requests, enum report_verdict wanted, const char *text)
{
    struct text_pool pool = {0};
    const struct served_verdict verdict = judge(&pool, options, requests);
    if (verdict.verdict != wanted || strstr(verdict.message, text) == NULL) {
        fail_msg(
            "%s: %s\nafter %s", report_verdict_name(verdict.verdict), verdict.message, requests);
    }
    text_pool_fini(&pool);
}

static void passes(const char *requests)
{
    gives((struct options){.compare = "id,n"}, requests, REPORT_NO_VIOLATION, "");
}

static void fails(const char *requests, const char *text)
{
    gives((struct options){.compare = "id,n"}, requests, REPORT_FAILS, text);
}

static void every_appended_copy_must_be_right(void **state)
{
    (void)state;
    passes(QUEUE("q") TASK("q", RIGHT) TASK("q", RIGHT));
    fails(QUEUE("q") TASK("q", WRONG) TASK("q", RIGHT),
          "corrupt data: record \"a\": field \"n\" is 2, expected 1");
    fails(QUEUE("q") TASK("q", RIGHT) TASK("q", "{\"id\": \"a\"}"), "is missing");
    passes(PUBLISH("\n<" RIGHT ">"));
    fails(PUBLISH("\n<" RIGHT ">\x12<\n<n>\x12<2>>"), "is \"2\"");
    passes(BIGQUERY("") INSERT("\1"));
    fails(BIGQUERY("") INSERT("\2") INSERT("\1"), "is \"2\"");
}

static void publishing_over_rest_keeps_data_and_attributes(void **state)
{
    (void)state;
    passes(POST("{\"attributes\": {\"id\": \"a\", \"n\": \"1\"}}"));
    fails(POST("{\"data\": \"eyJpZCI6ImEiLCJuIjoiPz8_fn5-In0\"}"), "is \"???~~~\"");
    fails(POST("{\"data\": \"eyJpZCI6ImEiLCJuIjoiPz8/fn5+In0=\"}"), "is \"???~~~\"");
    gives((struct options){0}, POST("{\"data\": \"a b\"}"), REPORT_INCONCLUSIVE, "no write");
}

static void the_last_update_of_a_row_counts(void **state)
{
    (void)state;
    passes(BIGQUERY(PRIMARY_KEY) CHANGE("\2") CHANGE("\1"));
    fails(BIGQUERY(PRIMARY_KEY) CHANGE("\1") CHANGE("\2"), "is \"2\"");
    passes(SPANNER COMMIT(UPSERT, ROW("2")) COMMIT(UPSERT, ROW("1")) COMMIT(UPSERT, KEY_ONLY));
    fails(SPANNER COMMIT(UPSERT, ROW("1")) COMMIT(UPSERT, ROW("2")), "is \"2\"");
    fails(SPANNER COMMIT(UPSERT, ROW("1")) COMMIT(REPLACE, KEY_ONLY), "is null");
    fails(SPANNER COMMIT(UPSERT, KEY_ONLY), "is missing");
}

static void the_newest_cell_of_each_row_counts(void **state)
{
    (void)state;
    passes(BIGTABLE PUT("r", EARLY, "2") PUT("r", LATE, "1"));
    fails(BIGTABLE PUT("r", LATE, "2") PUT("r", EARLY, "1"), "is \"2\"");
    fails(BIGTABLE PUT("r", EARLY, "2") PUT("s", LATE, "1"), "is \"2\"");
    fails(BIGTABLE PUT("r", EARLY, "1") MUTATE("r", DELETE_ROW) MUTATE("r", SET(LATE, "id", "a")),
          "is missing");
}

static void only_the_named_fields_at_the_destination_count(void **state)
{
    (void)state;
    gives((struct options){.compare = "n=x.m"},
          QUEUE("q") TASK("q", "{\"id\": \"a\", \"n\": 2, \"x\": {\"m\": 1}}"),
          REPORT_NO_VIOLATION,
          "");
    gives((struct options){.compare = "n", .destination = LOCATION "/queues/q"},
          QUEUE("q") QUEUE("r") TASK("q", RIGHT) TASK("r", WRONG),
          REPORT_NO_VIOLATION,
          "");
    gives((struct options){.compare = "m"},
          QUEUE("q") TASK("q", WRONG),
          REPORT_INCONCLUSIVE,
          "check --compare");
}

static void the_report_says_that_values_were_not_judged(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    const struct served_verdict verdict =
        judge(&pool, (struct options){0}, QUEUE("q") TASK("q", WRONG));
    assert_int_equal(verdict.verdict, REPORT_NO_VIOLATION);
    assert_true(lines_contain(verdict.not_judged, "field values"));
    text_pool_fini(&pool);
}

static void a_keyless_write_among_the_records_is_no_pass(void **state)
{
    (void)state;
    static const char *const cases[] = {
        QUEUE("q") TASK("q", "{\"id\": \"a") TASK("q", RIGHT),
        QUEUE("q") TASK("q", RIGHT) TASK("q", ""),
        PUBLISH("\n<" RIGHT ">") PUBLISH("\n<?>"),
        PUBLISH("\n<[" RIGHT ", {}]>"),
        BIGQUERY("") INSERT("\1") APPEND("", "\x10\1"),
        BIGTABLE PUT("r", EARLY, "1") MUTATE("s", SET(LATE, "n", "1")),
        BIGTABLE PUT("r", EARLY, "1") MUTATE("r", SET(EARLY, "n", "2")),
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        gives((struct options){0}, cases[i], REPORT_INCONCLUSIVE, "had no key");
        gives((struct options){.given[OPTION_ALLOW_UNJUDGED] = true},
              cases[i],
              REPORT_NO_VIOLATION,
              "");
    }
}

static void a_payload_that_cannot_be_read_blames_nobody(void **state)
{
    (void)state;
    const struct options options = {.key = "n", .expect = "[{\"n\": 1}, {\"n\": 2}]"};
    gives(options, PUBLISH("\n<?>"), REPORT_INCONCLUSIVE, "cannot read a payload in an unknown");
    gives(options,
          PUBLISH("\n<{\"n\": 1}>") PUBLISH("\n<?>"),
          REPORT_INCONCLUSIVE,
          "starts with \"?\"");
    gives(options, PUBLISH("\n<{\"n\": 1}>") PUBLISH("\n<{\"n\": 2>"), REPORT_FAILS, "");
    gives(options, PUBLISH("\n<{\"rows\": [{\"n\": 1}, {\"n\": 2}]}>"), REPORT_NO_VIOLATION, "");
    gives(options, PUBLISH("\n<m,n\n0,1\n0,2>"), REPORT_NO_VIOLATION, "");
}

static void a_key_outside_the_payload_leaves_its_fields_to_compare(void **state)
{
    (void)state;
    const struct options options = {
        .key = "id=@url", .expect = "[{\"id\": \"h\", \"n\": 1}]", .compare = "n"};
    gives(options, QUEUE("q") TASK("q", "eyJuIjoxfQ=="), REPORT_NO_VIOLATION, "");
    gives(options, QUEUE("q") TASK("q", "eyJuIjoyfQ=="), REPORT_FAILS, "is 2, expected 1");
    gives(options, QUEUE("q") TASK("q", "?"), REPORT_INCONCLUSIVE, "cannot compare the field");
}

static void destroyed_data_is_lost(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {BIGTABLE PUT("r", EARLY, "1") MUTATE("r", DELETE_ROW), "deleted by MutateRow"},
        {BIGTABLE PUT("r", EARLY, "1") MUTATE("r", DELETE_FAMILY), "deleted by MutateRow"},
        {BIGTABLE PUT("r", EARLY, "1") DELETE_TABLE, "deleted by DeleteTable"},
        {BIGQUERY(PRIMARY_KEY) CHANGE("\1") CHANGE_OF("DELETE", "\1"), "deleted by AppendRows"},
        {BIGQUERY("") INSERT("\1") DROP_TABLE, "deleted by DeleteTable"},
        {SPANNER COMMIT(UPSERT, ROW("1")) SPANNER_DELETE, "deleted by Commit"},
        {QUEUE("q") ON_QUEUE("Pause") TASK("q", RIGHT) ON_QUEUE("Purge"), "deleted by PurgeQueue"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        gives((struct options){0}, cases[i][0], REPORT_FAILS, cases[i][1]);
        gives((struct options){.given[OPTION_ALLOW_UNJUDGED] = true},
              cases[i][0],
              REPORT_NO_VIOLATION,
              "");
    }
    passes(QUEUE("q") TASK("q", RIGHT) ON_QUEUE("Purge"));
    fails(BIGTABLE, "data loss");
}

static void a_record_that_overwrites_another_loses_it(void **state)
{
    (void)state;
    const struct options options = {.key = "n", .expect = "[{\"n\": 1}, {\"n\": 2}]"};
    static const char *const cases[] = {
        BIGTABLE PUT("r", EARLY, "1") PUT("r", EARLY, "2"),
        BIGQUERY(PRIMARY_KEY) CHANGE("\1") CHANGE("\2"),
        SPANNER COMMIT(UPSERT, ROW("1")) COMMIT(UPSERT, ROW("2")),
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        gives(
            options, cases[i], REPORT_FAILS, "by record \"2\", which is not an update of its key");
    }
    gives(options, BIGTABLE PUT("r", EARLY, "1") PUT("r", LATE, "2"), REPORT_NO_VIOLATION, "");
    gives(options, BIGQUERY("") INSERT("\1") INSERT("\2"), REPORT_NO_VIOLATION, "");
    gives(options,
          BIGQUERY(PRIMARY_KEY) CHANGE("\1") CHANGE_OF("DELETE", "\1") CHANGE("\2"),
          REPORT_FAILS,
          "deleted by AppendRows");
}

static void only_exactly_once_counts_writes_that_leave_no_trace(void **state)
{
    (void)state;
    static const char *const cases[] = {
        SPANNER COMMIT(UPSERT, ROW("1")) COMMIT(UPSERT, ROW("1")),
        BIGTABLE PUT("r", EARLY, "1") PUT("r", EARLY, "1"),
        SPANNER COMMIT(UPSERT, ROW("1")) SPANNER_DELETE COMMIT(UPSERT, ROW("1")),
        BIGTABLE PUT("r", EARLY, "1") DELETE_TABLE BIGTABLE PUT("r", EARLY, "1"),
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        gives((struct options){.guarantee = "exactly-once"}, cases[i], REPORT_FAILS, "duplicate");
        gives((struct options){.guarantee = "effectively-once"}, cases[i], REPORT_NO_VIOLATION, "");
    }
}

static void keys_match_by_type(void **state)
{
    (void)state;
    static const struct {
        const char *key;
        const char *expected;
        const char *requests;
        bool matches;
    } cases[] = {
        {"n", "{\"n\": 1.0}", PUBLISH("\n<{\"n\": \"1\"}>"), true},
        {"n", "{\"n\": \"01\"}", PUBLISH("\n<{\"n\": 1}>"), false},
        {"n", "{\"n\": 9007199254740993}", PUBLISH("\n<{\"n\": 9007199254740992}>"), false},
        {"n",
         "{\"n\": \"2024-03-01T01:00:00+01:00\"}",
         PUBLISH("\n<{\"n\": 1709251200000000}>"),
         true},
        {"n", "{\"n\": 16843009}", BIGTABLE PUT("r", EARLY, "\1\1\1\1"), true},
        {"n", "{\"n\": \"AQI=\"}", BIGTABLE PUT("r", EARLY, "\1\2"), true},
        {"k=row_key", "{\"k\": \"r\"}", BIGTABLE PUT("r", EARLY, "1"), true},
        {"id,n", "{\"id\": \"a\", \"n\": 1.0}", SPANNER COMMIT(UPSERT, ROW("1")), true},
        {"id,n", "{\"id\": \"a\", \"n\": 2}", SPANNER COMMIT(UPSERT, ROW("1")), false},
        {"a,b",
         "{\"a\": \"x,y\", \"b\": \"z\"}",
         PUBLISH("\n<{\"a\": \"x\", \"b\": \"y,z\"}>"),
         false},
        {"k=n.k", "{\"k\": 7}", BIGTABLE PUT("r", EARLY, "{\"k\": 7}"), true},
        {"k=d.k", "{\"k\": 7}", PUBLISH("\n<{\"d\": \"{\\\"k\\\": 7}\"}>"), true},
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        gives((struct options){.key = cases[i].key, .expect = cases[i].expected},
              cases[i].requests,
              cases[i].matches ? REPORT_NO_VIOLATION : REPORT_FAILS,
              "");
    }
}

static void a_message_may_hold_several_records(void **state)
{
    (void)state;
    struct options options = {
        .expect = "[" RIGHT "," OTHER "]", .compare = "all", .guarantee = "exactly-once"};
    gives(options, PUBLISH("\n<[" RIGHT "," OTHER "]>"), REPORT_NO_VIOLATION, "");
    gives(options, QUEUE("q") TASK("q", RIGHT "\n" OTHER "\n"), REPORT_NO_VIOLATION, "");
    gives(options, PUBLISH("\n<[" RIGHT "]>"), REPORT_FAILS, "record \"b\"");
    gives(options, PUBLISH("\n<[" OTHER "," WRONG "]>"), REPORT_FAILS, "\"a\": field \"n\" is 2");
    gives(options,
          PUBLISH("\n<[" RIGHT "," OTHER "]>") PUBLISH("\n<" OTHER ">"),
          REPORT_FAILS,
          "duplicate");
    gives((struct options){.key = "id=n[].id", .expect = options.expect},
          BIGTABLE PUT("r", EARLY, "[" RIGHT "]") PUT("r", EARLY, "[" RIGHT "," OTHER "]"),
          REPORT_NO_VIOLATION,
          "");
    options.key = "id=m[].f.id";
    options.compare = "n=m[].f.n";
    gives(options,
          PUBLISH("\n<{\"m\": [{\"f\": " RIGHT "}, {\"f\": " OTHER "}]}>"),
          REPORT_NO_VIOLATION,
          "");
}

static void every_version_of_a_key_is_appended(void **state)
{
    (void)state;
    struct options options = {.expect = "[" RIGHT "," WRONG "]"};
    gives(options, QUEUE("q") TASK("q", WRONG) TASK("q", RIGHT), REPORT_NO_VIOLATION, "");
    gives(options, QUEUE("q") TASK("q", RIGHT) TASK("q", RIGHT), REPORT_FAILS, "\"a\" (version 2)");
    gives(options, BIGQUERY("") INSERT("\2"), REPORT_FAILS, "\"a\" (version 1)");
    gives(options,
          QUEUE("q") TASK("q", "{\"id\": \"a\"}") TASK("q", "{\"id\": \"a\"}"),
          REPORT_INCONCLUSIVE,
          "tells");
    options.expect = "[" RIGHT "," RIGHT "]";
    options.guarantee = "exactly-once";
    gives(options, QUEUE("q") TASK("q", RIGHT), REPORT_FAILS, "data loss");
    gives(options, QUEUE("q") TASK("q", RIGHT) TASK("q", RIGHT), REPORT_NO_VIOLATION, "");
    gives(options,
          QUEUE("q") TASK("q", RIGHT) TASK("q", RIGHT) TASK("q", RIGHT),
          REPORT_FAILS,
          "duplicate");
}

static void a_changelog_ends_with_its_last_version(void **state)
{
    (void)state;
    struct options options = {
        .expect = "[" RIGHT "," WRONG "]", .compare = "all", .guarantee = "effectively-once"};
    gives(options,
          SPANNER COMMIT(UPSERT, ROW("1")) COMMIT(UPSERT, ROW("2")),
          REPORT_NO_VIOLATION,
          "");
    gives(options, BIGQUERY(PRIMARY_KEY) CHANGE("\2"), REPORT_NO_VIOLATION, "");
    gives(options, BIGTABLE PUT("r", LATE, "2") PUT("r", EARLY, "1"), REPORT_NO_VIOLATION, "");
    gives(options,
          BIGTABLE PUT("r", EARLY, "2") PUT("r", LATE, "1"),
          REPORT_FAILS,
          "wrong final value");
    gives(options, BIGQUERY(PRIMARY_KEY) CHANGE("\1"), REPORT_FAILS, "data loss");
    gives(options,
          BIGQUERY(PRIMARY_KEY) CHANGE("\1") CHANGE("\2") CHANGE("\1"),
          REPORT_FAILS,
          "wrong final value");
    options.expect = "[" RIGHT ", {\"id\": \"a\", \"_CHANGE_TYPE\": \"DELETE\"}]";
    gives(options, SPANNER COMMIT(UPSERT, ROW("1")) SPANNER_DELETE, REPORT_NO_VIOLATION, "");
    gives(options, BIGQUERY(PRIMARY_KEY) CHANGE("\1"), REPORT_FAILS, "wrong final value");
}

static void order_is_judged_by_first_writes_within_a_group(void **state)
{
    (void)state;
    struct options options = {.expect = "[" RIGHT "," OTHER "]", .order_by = "n"};
    gives(options, QUEUE("q") TASK("q", OTHER) TASK("q", RIGHT), REPORT_NO_VIOLATION, "");
    options.expect = "[" RIGHT "," WRONG "]";
    options.order_by = "id";
    gives(options,
          QUEUE("q") TASK("q", RIGHT) TASK("q", WRONG) TASK("q", RIGHT),
          REPORT_NO_VIOLATION,
          "");
    gives(options, QUEUE("q") TASK("q", WRONG) TASK("q", RIGHT), REPORT_FAILS, "out of order");
    options.order_by = "other";
    gives(options, QUEUE("q") TASK("q", WRONG) TASK("q", RIGHT), REPORT_INCONCLUSIVE, "--order-by");
}

static void a_duplicate_is_shown_with_the_record_that_it_displaced(void **state)
{
    (void)state;
    struct text_pool pool = {0};
    const struct served_verdict verdict =
        judge(&pool,
              (struct options){.expect = "[" RIGHT "," OTHER "]", .guarantee = "exactly-once"},
              QUEUE("q") TASK("q", RIGHT) TASK("q", RIGHT));
    assert_true(lines_contain(verdict.story, "record \"b\" is missing:"));
    assert_true(lines_contain(verdict.notes, "judged destination: " LOCATION "/queues/q"));
    text_pool_fini(&pool);
}

static void keyless_writes_elsewhere_are_lawful(void **state)
{
    (void)state;
    const char *requests = QUEUE("q") QUEUE("r") TASK("q", RIGHT) TASK("r", "done");
    passes(requests);
    passes(BIGQUERY("") STREAM("Create", ">\x12<\x10\1>") STREAM("Finalize", "/streams/s1>")
               INSERT("\1"));
    gives((struct options){.destination = LOCATION}, requests, REPORT_INCONCLUSIVE, "had no key");
    passes(SPANNER COMMIT(UPSERT, ROW("1")) COMMIT(UPSERT, "\n<Ledger>\x12<k>\x1a<\n<\x1a<7>>>"));
}

static void a_malformed_field_list_is_refused(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"id", ""}, {"id", "a,,b"}, {"id", "a="}, {"id", "=a"}, {NULL, "a"}};
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        json_t *settings =
            json_pack("{s:{},s:s*,s:s}", "scenario", "key", cases[i][0], "compare", cases[i][1]);
        assert_null(backend_create(settings, "test", NULL, (struct bytes){0}));
        json_decref(settings);
    }
}

#define BOTH   "[" RIGHT "," OTHER "]"
#define QUEUES QUEUE("q") QUEUE("r")

static void each_record_must_take_its_route(void **state)
{
    (void)state;
    struct options options = {
        .expect = BOTH, .route_by = "id", .routes = "b=" LOCATION "/queues/r"};
    gives(options, QUEUES TASK("q", RIGHT) TASK("r", OTHER), REPORT_INCONCLUSIVE, "has no route");
    options.destination = LOCATION "/queues/q";
    gives(options, QUEUES TASK("q", RIGHT) TASK("r", OTHER), REPORT_NO_VIOLATION, "");
    gives(options, QUEUES TASK("q", RIGHT) TASK("q", OTHER), REPORT_FAILS, "wrong destination");
    gives(options, QUEUES TASK("r", RIGHT) TASK("r", OTHER), REPORT_FAILS, "wrong destination");
    options.destination = NULL;
    options.skipped_rows = RIGHT;
    gives(options, QUEUES TASK("r", RIGHT) TASK("r", OTHER), REPORT_FAILS, "it is skipped");
}

static void bad_rows_and_no_others_end_as_declared(void **state)
{
    (void)state;
    struct options options = {.expect = BOTH, .bad_rows = OTHER, .on_failure = "drop"};
    gives(options, QUEUES TASK("q", RIGHT), REPORT_NO_VIOLATION, "");
    options.on_failure = "fail";
    gives(options, QUEUES TASK("q", RIGHT), REPORT_FAILS, "\"b\" never reached");
    options.on_failure = NULL;
    options.dead_letters = LOCATION "/queues/r";
    gives(options, QUEUES TASK("q", RIGHT) TASK("r", OTHER), REPORT_NO_VIOLATION, "");
    gives(options, QUEUES TASK("q", RIGHT) TASK("r", "no row"), REPORT_NO_VIOLATION, "");
    gives(options, QUEUES TASK("q", RIGHT), REPORT_FAILS, "not in the dead-letter queue");
    gives(options, QUEUES TASK("q", RIGHT) TASK("r", BOTH), REPORT_FAILS, "it is valid");
    options = (struct options){.expect = BOTH, .skipped_rows = OTHER};
    gives(options, QUEUES TASK("q", RIGHT), REPORT_NO_VIOLATION, "");
    gives(options, QUEUES TASK("q", BOTH), REPORT_FAILS, "it is skipped");
}

static void a_rejected_row_takes_its_request_with_it(void **state)
{
    (void)state;
    struct options options = {.expect = BOTH, .rejected_rows = OTHER};
    gives(options, QUEUES TASK("q", BOTH), REPORT_FAILS, "data loss");
    gives(options, QUEUES TASK("q", BOTH) TASK("q", RIGHT), REPORT_NO_VIOLATION, "");
    options.dead_letters = LOCATION "/queues/r";
    gives(options, QUEUES TASK("q", RIGHT) TASK("q", OTHER), REPORT_FAILS, "dead-letter");
    gives(options, QUEUES TASK("q", RIGHT) TASK("r", OTHER), REPORT_NO_VIOLATION, "");
}

static void a_command_decodes_other_formats(void **state)
{
    (void)state;
    struct options options = {.compare = "n"};
    gives(options, QUEUES TASK("q", "a 1"), REPORT_INCONCLUSIVE, "--decode");
    options.decode = "printf '{\"id\": \"%s\", \"n\": %s}' $(cat)";
    gives(options, QUEUES TASK("q", "a 1"), REPORT_NO_VIOLATION, "");
    gives(options, QUEUES TASK("q", "a 2"), REPORT_FAILS, "corrupt data");
    options.decode = "exit 3";
    gives(options, QUEUES TASK("q", "a 1"), REPORT_INCONCLUSIVE, "status 3");
}

static void added_fields_are_free_only_where_a_record_has_no_value(void **state)
{
    (void)state;
    struct options options = {.expect = "[" RIGHT ", {\"id\": \"b\"}]", .compare = "all"};
    gives(options, QUEUES TASK("q", BOTH), REPORT_FAILS, "expected no value");
    options.added = "n";
    gives(options, QUEUES TASK("q", BOTH), REPORT_NO_VIOLATION, "");
    gives(options, QUEUES TASK("q", WRONG) TASK("q", OTHER), REPORT_FAILS, "corrupt data");
}

static void a_changelog_may_be_change_events(void **state)
{
    (void)state;
    const struct options options = {.changelog = "upserts",
                                    .expect = "{\"op\": \"c\", \"after\": " RIGHT
                                              "}\n{\"op\": \"d\", \"before\": " RIGHT "}"};
    gives(options, SPANNER COMMIT(UPSERT, ROW("1")) SPANNER_DELETE, REPORT_NO_VIOLATION, "");
    gives(options, SPANNER COMMIT(UPSERT, ROW("1")), REPORT_FAILS, "wrong final value");
    gives(options, QUEUES TASK("q", RIGHT), REPORT_INCONCLUSIVE, "does not apply");
}

TEST_MAIN(verdict,
          TEST(each_record_must_take_its_route),
          TEST(bad_rows_and_no_others_end_as_declared),
          TEST(a_rejected_row_takes_its_request_with_it),
          TEST(a_command_decodes_other_formats),
          TEST(added_fields_are_free_only_where_a_record_has_no_value),
          TEST(a_changelog_may_be_change_events),
          TEST(every_appended_copy_must_be_right),
          TEST(publishing_over_rest_keeps_data_and_attributes),
          TEST(the_last_update_of_a_row_counts),
          TEST(the_newest_cell_of_each_row_counts),
          TEST(only_the_named_fields_at_the_destination_count),
          TEST(the_report_says_that_values_were_not_judged),
          TEST(a_keyless_write_among_the_records_is_no_pass),
          TEST(a_payload_that_cannot_be_read_blames_nobody),
          TEST(a_key_outside_the_payload_leaves_its_fields_to_compare),
          TEST(destroyed_data_is_lost),
          TEST(a_record_that_overwrites_another_loses_it),
          TEST(only_exactly_once_counts_writes_that_leave_no_trace),
          TEST(keys_match_by_type),
          TEST(a_message_may_hold_several_records),
          TEST(every_version_of_a_key_is_appended),
          TEST(a_changelog_ends_with_its_last_version),
          TEST(order_is_judged_by_first_writes_within_a_group),
          TEST(a_duplicate_is_shown_with_the_record_that_it_displaced),
          TEST(keyless_writes_elsewhere_are_lawful),
          TEST(a_malformed_field_list_is_refused))
