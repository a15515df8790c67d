/* Verdicts on field values and on writes without a key, for each service. The one expected record
 * is {"id": "a", "n": 1}. Requests are protobuf, with < and > around a length-delimited field.
 * link: product
 */
#include "scenarios/src/base/words.h"
#include "scenarios/src/commands/serve/verdict.h"
#include "sinks/base/test.h"

/* clang-format off */
#define RIGHT "{\"id\": \"a\", \"n\": 1.0}"
#define WRONG "{\"id\": \"a\", \"n\": 2}"

#define TASKS "/google.cloud.tasks.v2.CloudTasks/"
#define LOCATION "projects/p/locations/l"
#define QUEUE(name) TASKS "CreateQueue \n<" LOCATION ">\x12<\n<" LOCATION "/queues/" name ">>|"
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
#define KEY_ONLY "\n<T>\x12<id>\x1a<\n<\x1a<a>>>"

#define BIGQUERY(constraints) "POST\n/bigquery/v2/projects/p/datasets/d/tables\n\n{" constraints \
    "\"tableReference\": {\"projectId\": \"p\", \"datasetId\": \"d\", \"tableId\": \"t\"}," \
    "\"schema\": {\"fields\": [{\"name\": \"id\", \"type\": \"STRING\"}," \
    "{\"name\": \"n\", \"type\": \"INT64\"}]}}|"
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

/* The verdict on requests that each end in '|'. options.expect may hold other expected records. */
static struct served_verdict
judge(struct text_pool *pool, struct options options, const char *requests)
{
    json_t *settings = json_pack("{s:{},s:s}", "scenario", "key", "id");
    const char *expected = options.expect != NULL ? options.expect : "{\"id\": \"a\", \"n\": 1}";
    served_settings_override(settings, &options);
    struct backend *backend = backend_create(settings, "test", "expected", bytes_of_text(expected));
    assert_non_null(backend);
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
        BIGQUERY("") INSERT("\1") APPEND("", "\x10\1"),
        BIGTABLE PUT("r", EARLY, "1") MUTATE("s", SET(LATE, "n", "1")),
        BIGTABLE PUT("r", EARLY, "1") MUTATE("r", DELETE_ROW),
        BIGTABLE PUT("r", EARLY, "1") MUTATE("r", DELETE_FAMILY),
        BIGQUERY(PRIMARY_KEY) CHANGE("\1") CHANGE_OF("DELETE", "\1"),
        SPANNER COMMIT(UPSERT, ROW("1")) COMMIT("\x2a", "\n<T>\x12<\n<\n<\x1a<a>>>>"),
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        gives((struct options){0}, cases[i], REPORT_INCONCLUSIVE, "a write to the destination");
        gives((struct options){.given[OPTION_ALLOW_UNJUDGED] = true},
              cases[i],
              REPORT_NO_VIOLATION,
              "");
    }
}

static void a_record_that_overwrites_another_is_no_pass(void **state)
{
    (void)state;
    const struct options options = {.key = "n", .expect = "[{\"n\": 1}, {\"n\": 2}]"};
    static const char *const cases[] = {
        BIGTABLE PUT("r", EARLY, "1") PUT("r", EARLY, "2"),
        BIGQUERY(PRIMARY_KEY) CHANGE("\1") CHANGE("\2"),
        SPANNER COMMIT(UPSERT, ROW("1")) COMMIT(UPSERT, ROW("2")),
    };
    for (size_t i = 0; i < ARRAY_COUNT(cases); i++) {
        gives(options, cases[i], REPORT_INCONCLUSIVE, "overwrote another record");
    }
    gives(options, BIGTABLE PUT("r", EARLY, "1") PUT("r", LATE, "2"), REPORT_NO_VIOLATION, "");
    gives(options, BIGQUERY("") INSERT("\1") INSERT("\2"), REPORT_NO_VIOLATION, "");
}

static void keyless_writes_elsewhere_are_lawful(void **state)
{
    (void)state;
    const char *requests = QUEUE("q") QUEUE("r") TASK("q", RIGHT) TASK("r", "done");
    passes(requests);
    passes(BIGQUERY("") STREAM("Create", ">\x12<\x10\1>") STREAM("Finalize", "/streams/s1>")
               INSERT("\1"));
    passes(BIGTABLE PUT(
        "r", EARLY, "1") "/google.bigtable.admin.v2.BigtableTableAdmin/DeleteTable \n<" INSTANCE
                         "/tables/t>|");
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

TEST_MAIN(comparison,
          TEST(every_appended_copy_must_be_right),
          TEST(publishing_over_rest_keeps_data_and_attributes),
          TEST(the_last_update_of_a_row_counts),
          TEST(the_newest_cell_of_each_row_counts),
          TEST(only_the_named_fields_at_the_destination_count),
          TEST(the_report_says_that_values_were_not_judged),
          TEST(a_keyless_write_among_the_records_is_no_pass),
          TEST(a_record_that_overwrites_another_is_no_pass),
          TEST(keyless_writes_elsewhere_are_lawful),
          TEST(a_malformed_field_list_is_refused))
