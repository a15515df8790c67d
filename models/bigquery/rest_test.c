/* The calls that only real clients make: insertAll, uploads, loads of text, SELECT and datasets.
 *
 * link: models/bigquery/jobs_testkit models/clause_testkit models/model_testkit
 */
#include "models/bigquery/formats/parquet_testkit.h"
#include "models/bigquery/jobs_testkit.h"
#include "models/clause_testkit.h"
#include "sinks/base/format.h"
#include "sinks/base/test.h"

#define ROWS_MAX 8u
#define TEXT     bytes_of_text
#define P        BYTES_LITERAL("p")
#define D        BYTES_LITERAL("d")

/* The table t has the columns id (STRING) and payload (BYTES). */
static struct testkit *start(struct jobs_kit *jobs, const char *site_or_null, const char *outcome)
{
    jobs_open(jobs, PROFILE_DOCUMENTED);
    jobs->kit->world->served = true;
    if (site_or_null != NULL) {
        (void)testkit_pin(jobs->kit, site_or_null, outcome);
    }
    jobs_init(jobs);
    return jobs->kit;
}

static void assert_joined(struct port_texts rows, const char *wanted)
{
    char text[512] = "";
    for (uint32_t i = 0; i < rows.count; i++) {
        strncat(text, (const char *)rows.items[i].data, rows.items[i].size);
    }
    for (char *at = strchr(text, '"'); at != NULL; at = strchr(at, '"')) {
        *at = '\'';
    }
    assert_string_equal(text, wanted);
}

static void assert_rows(struct testkit *kit, const char *table, const char *wanted)
{
    const struct bigquery_list_table_data_request list = {P, D, TEXT(table), 0, 0};
    assert_int_equal(testkit_call(kit, &bigquery_list_table_data_method, &list), PORT_OK);
    assert_joined(((const struct bigquery_table_data *)kit->payload)->rows, wanted);
}

/* --- insertAll --------------------------------------------------------------------------------- */

/* Rows are separated by spaces, and all have the same insertId. */
static enum port_code insert(struct testkit *kit,
                             struct bigquery_insert_all_request request,
                             const char *id,
                             const char *rows)
{
    struct bigquery_insert_row values[ROWS_MAX];
    const void *items[ROWS_MAX];
    request.rows = (struct port_list){items, 0};
    for (struct bytes rest = TEXT(rows); rest.size > 0; request.rows.count++) {
        values[request.rows.count] = (struct bigquery_insert_row){TEXT(id), bytes_next_word(&rest)};
        items[request.rows.count] = &values[request.rows.count];
    }
    request.project_id = P;
    request.dataset_id = D;
    request.table_id = TEXT("t");
    return testkit_call(kit, &bigquery_insert_all_method, &request);
}

#define PLAIN ((struct bigquery_insert_all_request){.skip_invalid_rows = false})
#define A     "{\"id\":\"a\"}"
#define B     "{\"id\":\"b\"}"
#define WIDE  "{\"id\":\"w\",\"x\":1}"

static const struct bigquery_error *error_of(const struct testkit *kit, uint32_t index)
{
    static const struct bigquery_error none = {0};
    const struct bigquery_insert_all_response *response = kit->payload;
    for (uint32_t i = 0; i < response->insert_errors.count; i++) {
        const struct bigquery_insert_error *error = response->insert_errors.items[i];
        if (error->index == index) {
            return error->error;
        }
    }
    return &none;
}

static void an_invalid_row_stops_the_others_unless_it_is_skipped(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = start(&jobs, NULL, NULL);
    struct bigquery_insert_all_request request = PLAIN;
    assert_int_equal(insert(kit, request, "", A " " WIDE), PORT_OK);
    assert_int_equal(error_of(kit, 0)->reason, BIGQUERY_REASON_STOPPED);
    assert_true(bytes_equal(error_of(kit, 1)->message, TEXT("no such field: x.")));
    assert_rows(kit, "t", "");
    request.skip_invalid_rows = true;
    assert_int_equal(insert(kit, request, "", A " " WIDE), PORT_OK);
    assert_int_equal(error_of(kit, 0)->reason, BIGQUERY_REASON_NONE);
    assert_int_equal(error_of(kit, 1)->reason, BIGQUERY_REASON_INVALID);
    request.ignore_unknown_values = true;
    assert_int_equal(insert(kit, request, "", WIDE), PORT_OK);
    assert_rows(kit, "t", "{'id':'a'}{'id':'w'}");
    jobs_close(&jobs);
}

static void a_successful_call_may_leave_valid_rows_out(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = start(&jobs, "bigquery.inserted_rows", "first_half");
    assert_int_equal(insert(kit, PLAIN, "", A " " B), PORT_OK);
    assert_int_equal(error_of(kit, 0)->reason, BIGQUERY_REASON_NONE);
    assert_int_equal(error_of(kit, 1)->reason, BIGQUERY_REASON_BACKEND_ERROR);
    assert_rows(kit, "t", "{'id':'a'}");
    jobs_close(&jobs);
}

static void a_call_may_meet_a_rate_limit_or_quota(void **state)
{
    (void)state;
    for (uint32_t is_quota = 0; is_quota < 2; is_quota++) {
        struct jobs_kit jobs;
        struct testkit *kit = start(
            &jobs, "bigquery.insert_limit", is_quota ? "quota_exceeded" : "rate_limit_exceeded");
        assert_int_equal(insert(kit, PLAIN, "", A), PORT_PERMISSION_DENIED);
        assert_int_equal(kit->status.causes[0].reason,
                         is_quota ? BIGQUERY_REASON_QUOTA_EXCEEDED
                                  : BIGQUERY_REASON_RATE_LIMIT_EXCEEDED);
        assert_rows(kit, "t", "");
        jobs_close(&jobs);
    }
}

static void an_insert_id_may_count_for_a_minute(void **state)
{
    (void)state;
    for (uint32_t ignores = 0; ignores < 2; ignores++) {
        struct jobs_kit jobs;
        struct testkit *kit =
            start(&jobs, "bigquery.reading.insert_id", ignores ? "ignored" : "removes_duplicates");
        assert_int_equal(insert(kit, PLAIN, "1", A " " B), PORT_OK);
        assert_int_equal(error_of(kit, 1)->reason, BIGQUERY_REASON_NONE);
        assert_rows(kit, "t", ignores ? "{'id':'a'}{'id':'b'}" : "{'id':'a'}");
        jobs_pass(&jobs, MINUTES(1));
        assert_int_equal(insert(kit, PLAIN, "1", A), PORT_OK);
        assert_int_equal(jobs_count(&jobs, "t"), 2 + ignores);
        jobs_close(&jobs);
    }
}

static void a_request_has_limits_and_may_name_a_template(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = start(&jobs, NULL, NULL);
    char id[130] = "";
    assert_int_equal(insert(kit, PLAIN, "", ""), PORT_INVALID_ARGUMENT);
    assert_int_equal(insert(kit, PLAIN, memset(id, 'x', 129), A), PORT_INVALID_ARGUMENT);
    const struct bigquery_insert_all_request suffixed = {.template_suffix = TEXT("_1")};
    assert_int_equal(insert(kit, suffixed, id + 1, A), PORT_OK);
    assert_rows(kit, "t_1", "{'id':'a'}");
    assert_rows(kit, "t", "");
    jobs_close(&jobs);
}

/* --- loads ------------------------------------------------------------------------------------- */

/* Load a file into the table n, which it replaces. */
static enum bigquery_reason
load_file(struct jobs_kit *jobs, struct jobs_load *load, uint32_t format, struct bytes file)
{
    jobs_put_bytes(jobs, "f", file);
    load->table.table_id = TEXT("n");
    load->load.source_format = format;
    load->load.write_disposition = BIGQUERY_WRITE_TRUNCATE;
    const char id[] = {'j', (char)('a' + world_now(jobs->kit->world) / SECONDS(4) % 26), '\0'};
    return jobs_do_load(jobs, id, load);
}

static void two_columns(struct jobs_load *load)
{
    jobs_load_of(load, "gs://staging/f");
    jobs_load_column(load, "s", BIGQUERY_FIELD_STRING, BIGQUERY_FIELD_NULLABLE);
    jobs_load_column(load, "n", BIGQUERY_FIELD_INTEGER, BIGQUERY_FIELD_NULLABLE);
}

static void bad_json_records_fail_a_load_beyond_its_allowance(void **state)
{
    (void)state;
    const struct bytes lines = TEXT("{\"n\":1}\r\n\n{\"x\":2}\n{\"n\":");
    struct jobs_kit jobs;
    struct jobs_load load;
    struct testkit *kit = start(&jobs, NULL, NULL);
    two_columns(&load);
    load.load.max_bad_records = 1;
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_JSON_LINES, lines), BIGQUERY_REASON_INVALID);
    assert_null(jobs_rows(&jobs, "d", "n"));
    load.load.ignore_unknown_values = true;
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_JSON_LINES, lines), BIGQUERY_REASON_NONE);
    assert_int_equal(jobs_job(&jobs)->statistics->bad_records, 1);
    assert_rows(kit, "n", "{'n':'1'}{}");
    jobs_close(&jobs);
}

static void csv_options_decide_what_a_bad_record_is(void **state)
{
    (void)state;
    const struct bytes text = TEXT("s,n\n\"a\nb\",1\nc\n\"\",\n");
    struct jobs_kit jobs;
    struct jobs_load load;
    struct testkit *kit = start(&jobs, NULL, NULL);
    two_columns(&load);
    load.load.has_skip_leading_rows = true;
    load.load.skip_leading_rows = 1;
    load.load.allow_jagged_rows = true;
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_CSV, text), BIGQUERY_REASON_INVALID);
    load.load.allow_quoted_newlines = true;
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_CSV, text), BIGQUERY_REASON_NONE);
    assert_rows(kit, "n", "{'s':'a\\u000ab','n':'1'}{'s':'c'}{'s':''}");
    load.load.allow_jagged_rows = false;
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_CSV, text), BIGQUERY_REASON_INVALID);
    jobs_close(&jobs);
}

static void short_rows_of_a_wide_table_are_bounded(void **state)
{
    (void)state;
    enum {
        COLUMNS = 2000,
        ROWS = 18000
    };
    static struct bigquery_table_field_schema columns[COLUMNS];
    static const void *items[COLUMNS];
    static uint8_t names[COLUMNS][8];
    static uint8_t text[2 * ROWS];
    struct jobs_kit jobs;
    struct jobs_load load;
    (void)start(&jobs, NULL, NULL);
    jobs_load_of(&load, "gs://staging/f");
    for (size_t i = 0; i < COLUMNS; i++) {
        columns[i].name = format_into(names[i], sizeof(names[i]), "c%u", (unsigned)i);
        columns[i].type = BIGQUERY_FIELD_STRING;
        columns[i].mode = BIGQUERY_FIELD_NULLABLE;
        items[i] = &columns[i];
    }
    for (size_t i = 0; i < sizeof(text); i++) {
        text[i] = i % 2 == 0 ? 'a' : '\n';
    }
    load.schema.fields = (struct port_list){items, COLUMNS};
    load.load.schema = &load.schema;
    load.load.allow_jagged_rows = true;
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_CSV, (struct bytes){text, 200}),
                     BIGQUERY_REASON_NONE);
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_CSV, (struct bytes){text, sizeof(text)}),
                     BIGQUERY_REASON_INVALID);
    jobs_close(&jobs);
}

static void a_file_may_bring_its_own_schema(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct jobs_load load;
    struct testkit *kit = start(&jobs, NULL, NULL);
    jobs_load_of(&load, "gs://staging/f");
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_CSV, TEXT("a,1")), BIGQUERY_REASON_INVALID);
    load.load.autodetect = true;
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_CSV, TEXT("a b,n\nx,01")),
                     BIGQUERY_REASON_NONE);
    assert_rows(kit, "n", "{'a_b':'x','n':'1'}");
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_CSV, TEXT("x,1")), BIGQUERY_REASON_NONE);
    assert_rows(kit, "n", "{'string_field_0':'x','int64_field_1':'1'}");
    assert_int_equal(
        load_file(&jobs, &load, BIGQUERY_JSON_LINES, TEXT("{\"r\":[{\"f\":1},{\"f\":2.50}]}")),
        BIGQUERY_REASON_NONE);
    assert_rows(kit, "n", "{'r':[{'f':'1'},{'f':'2.5'}]}");
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_CSV, TEXT("f\n2.50")), BIGQUERY_REASON_NONE);
    assert_rows(kit, "n", "{'f':'2.5','$numeric':'f'}");
    load.load.parquet_options = &(struct bigquery_parquet_options){true};
    assert_int_equal(load_file(&jobs, &load, BIGQUERY_PARQUET, PARQUET_SAMPLE),
                     BIGQUERY_REASON_NONE);
    assert_rows(kit, "n", PARQUET_SAMPLE_ROWS);
    jobs_close(&jobs);
}

static void an_avro_string_may_become_an_interval(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct jobs_load load;
    (void)start(&jobs, NULL, NULL);
    jobs_load_of(&load, "gs://staging/f");
    jobs_load_column(&load, "id", BIGQUERY_FIELD_INTERVAL, BIGQUERY_FIELD_NULLABLE);
    load.table.table_id = TEXT("n");
    jobs_put(&jobs, "f", JOBS_COLUMN_ID, "");
    assert_int_equal(jobs_do_load(&jobs, "empty", &load), BIGQUERY_REASON_NONE);
    jobs_put(&jobs, "f", JOBS_COLUMN_ID, "x");
    assert_int_equal(jobs_do_load(&jobs, "malformed", &load), BIGQUERY_REASON_INVALID);
    jobs_close(&jobs);
}

static void an_upload_goes_on_from_what_arrived(void **state)
{
    (void)state;
    static uint8_t file[600 << 10];
    memcpy(memset(file, ' ', sizeof(file)), A, sizeof(A) - 1);
    struct jobs_kit jobs;
    struct jobs_load load;
    struct testkit *kit = start(&jobs, NULL, NULL);
    struct testkit_pin *cut = testkit_pin(kit, "bigquery.upload", "cut");
    jobs_load_of(&load, "");
    load.load.source_uris.count = 0;
    load.load.source_format = BIGQUERY_JSON_LINES;
    const struct bigquery_job job = {.configuration =
                                         &(struct bigquery_job_configuration){.load = &load.load}};
    const struct bigquery_insert_job_request insert_job = {.project_id = P, .job = &job};
    assert_int_equal(testkit_call(kit, &bigquery_start_upload_method, &insert_job), PORT_OK);
    const struct bigquery_upload_request whole = {TEXT("upload-1"), 0, {file, sizeof(file)}, true};
    const struct bigquery_upload_request look = {TEXT("upload-1"), sizeof(file), {0}, true};
    assert_int_equal(testkit_call(kit, &bigquery_upload_method, &whole), PORT_UNAVAILABLE);
    assert_int_equal(testkit_call(kit, &bigquery_upload_method, &look), PORT_OK);
    assert_int_equal(((const struct bigquery_upload *)kit->payload)->persisted_size, 256 << 10);
    assert_int_equal(testkit_pending(kit), 0);
    cut->value = 0;
    for (uint32_t i = 0; i < 2; i++) {
        assert_int_equal(testkit_call(kit, &bigquery_upload_method, &whole), PORT_OK);
        assert_non_null(((const struct bigquery_upload *)kit->payload)->job);
    }
    jobs_pass(&jobs, MINUTES(1));
    assert_rows(kit, "t", "{'id':'a'}");
    jobs_close(&jobs);
}

static void an_upload_refuses_small_chunks_and_may_be_lost(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = start(&jobs, NULL, NULL);
    const struct bigquery_insert_job_request insert_job = {.project_id = P};
    struct bigquery_upload_request chunk = {TEXT("upload-1"), 0, TEXT(A), false};
    assert_int_equal(testkit_call(kit, &bigquery_start_upload_method, &insert_job), PORT_OK);
    assert_int_equal(testkit_call(kit, &bigquery_upload_method, &chunk), PORT_INVALID_ARGUMENT);
    struct testkit_pin *lost = testkit_pin(kit, "bigquery.upload_session", "lost");
    chunk.is_last = true;
    assert_int_equal(testkit_call(kit, &bigquery_upload_method, &chunk), PORT_NOT_FOUND);
    lost->value = 0;
    assert_int_equal(testkit_call(kit, &bigquery_upload_method, &chunk), PORT_NOT_FOUND);
    jobs_close(&jobs);
}

/* Goal: a client that exits without waiting is judged by what its job does. */
static void a_job_that_is_to_fail_still_does_at_the_end_of_a_served_run(void **state)
{
    (void)state;
    for (uint32_t fails = 0; fails < 2; fails++) {
        struct jobs_kit jobs;
        struct jobs_load load;
        struct testkit *kit = start(&jobs, "bigquery.job_fault", fails ? "fails_late" : "none");
        testkit_option(kit, "jobs_end_at_heal", 1);
        jobs_put(&jobs, "f", JOBS_COLUMN_ID, "a");
        jobs_load_of(&load, "gs://staging/f");
        assert_int_equal(jobs_insert_load(&jobs, "j", &load), PORT_OK);
        testkit_heal(kit);
        jobs_pass(&jobs, 1);
        assert_int_equal(testkit_pending(kit), 0);
        assert_int_equal(jobs_count(&jobs, "t"), 1 - fails);
        jobs_close(&jobs);
    }
}

/* --- reading back and cleaning up -------------------------------------------------------------- */

static enum port_code query(struct testkit *kit, const char *statement)
{
    const struct bigquery_query_request request = {
        .project_id = P, .query = TEXT(statement), .has_use_legacy_sql = true, .max_results = 1};
    return testkit_call(kit, &bigquery_query_method, &request);
}

static void a_select_keeps_its_result(void **state)
{
    (void)state;
    static const char *const others[] = {"SELECT 1 + 1",
                                         "SELECT * FROM d.t WHERE id",
                                         "SELECT * FROM d.t, d.t",
                                         "SELECT COUNT(id) FROM d.t",
                                         "SELECT MAX(id) FROM d.t",
                                         "SELECT * FROM `d.t"};
    struct jobs_kit jobs;
    struct testkit *kit = start(&jobs, NULL, NULL);
    assert_int_equal(insert(kit, PLAIN, "", A " " B), PORT_OK);
    assert_int_equal(query(kit, "select *\nfrom `p`.d.t;"), PORT_OK);
    assert_joined(((const struct bigquery_query_response *)kit->payload)->rows, "{'id':'a'}");
    assert_int_equal(insert(kit, PLAIN, "", A), PORT_OK);
    const struct bigquery_get_query_results_request rest = {P, TEXT("bqjob_1"), {0}, 1, 0, 0};
    assert_int_equal(testkit_call(kit, &bigquery_get_query_results_method, &rest), PORT_OK);
    assert_joined(((const struct bigquery_query_response *)kit->payload)->rows, "{'id':'b'}");
    assert_int_equal(query(kit, "SELECT COUNT(*) n FROM d.t"), PORT_OK);
    assert_joined(((const struct bigquery_query_response *)kit->payload)->rows, "{'n':'3'}");
    assert_int_equal(testkit_count(kit, WORLD_CREATED, TESTKIT_ANY_CODE), 3);
    assert_int_equal(query(kit, "SELECT x FROM d.t"), PORT_INVALID_ARGUMENT);
    assert_int_equal(query(kit, "SELECT * FROM d.u"), PORT_NOT_FOUND);
    for (size_t i = 0; i < ARRAY_COUNT(others); i++) {
        assert_int_equal(query(kit, others[i]), PORT_UNIMPLEMENTED);
    }
    jobs_close(&jobs);
}

static void deleting_a_dataset_journals_the_rows_that_it_destroys(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = start(&jobs, NULL, NULL);
    struct bigquery_delete_dataset_request delete = {P, D, false};
    const struct bigquery_list_request list = {P, D, 0, 0};
    assert_int_equal(insert(kit, PLAIN, "", A " " B), PORT_OK);
    assert_int_equal(testkit_call(kit, &bigquery_delete_dataset_method, &delete),
                     PORT_INVALID_ARGUMENT);
    assert_int_equal(testkit_call(kit, &bigquery_list_tables_method, &list), PORT_OK);
    assert_int_equal(((const struct bigquery_listing *)kit->payload)->total_items, 1);
    delete.delete_contents = true;
    assert_int_equal(testkit_call(kit, &bigquery_delete_dataset_method, &delete), PORT_OK);
    assert_int_equal(testkit_count(kit, WORLD_HIDDEN, TESTKIT_ANY_CODE), 2);
    assert_int_equal(testkit_call(kit, &bigquery_list_tables_method, &list), PORT_NOT_FOUND);
    assert_int_equal(insert(kit, PLAIN, "", A), PORT_NOT_FOUND);
    jobs_close(&jobs);
}

static void a_patch_of_a_dataset_keeps_what_it_does_not_name(void **state)
{
    (void)state;
    struct jobs_kit jobs;
    struct testkit *kit = start(&jobs, NULL, NULL);
    const struct bigquery_label team = {TEXT("team"), TEXT("shop")};
    const struct bigquery_label stage = {TEXT("stage"), TEXT("test")};
    const void *const labels[] = {&team, &stage};
    const struct bigquery_dataset whole = {.description = TEXT("orders"), .labels = {labels, 2}};
    const struct bigquery_dataset empty = {0};
    const struct {
        struct bigquery_patch_dataset_request request;
        uint32_t label_count;
        const char *description;
    } steps[] = {
        {{P, D, &whole, .replaces_all = true}, 2, "orders"},
        {{P, D, &empty, .removed_labels = {&team.key, 1}}, 1, "orders"},
        {{P, D, &empty, .replaced = {&BYTES_LITERAL("description"), 1}}, 1, ""},
        {{P, D, &empty, .replaces_all = true}, 0, ""},
    };
    for (size_t i = 0; i < ARRAY_COUNT(steps); i++) {
        assert_int_equal(testkit_call(kit, &bigquery_patch_dataset_method, &steps[i].request),
                         PORT_OK);
        const struct bigquery_dataset *result = kit->payload;
        assert_int_equal(result->labels.count, steps[i].label_count);
        assert_true(bytes_equal(result->description, TEXT(steps[i].description)));
    }
    jobs_close(&jobs);
}

TEST_MAIN(bigquery_rest,
          TEST_CLAUSES("BQI-01 BQI-02 BQI-03",
                       an_invalid_row_stops_the_others_unless_it_is_skipped),
          TEST_CLAUSES("BQI-04", a_successful_call_may_leave_valid_rows_out),
          TEST_CLAUSES("BQI-07", a_call_may_meet_a_rate_limit_or_quota),
          TEST(short_rows_of_a_wide_table_are_bounded),
          TEST_CLAUSES("BQW-53", an_insert_id_may_count_for_a_minute),
          TEST_CLAUSES("BQI-05 BQI-06", a_request_has_limits_and_may_name_a_template),
          TEST_CLAUSES("BQJ-12 BQJ-39", bad_json_records_fail_a_load_beyond_its_allowance),
          TEST_CLAUSES("BQJ-40", csv_options_decide_what_a_bad_record_is),
          TEST_CLAUSES("BQJ-41 BQJ-42", a_file_may_bring_its_own_schema),
          TEST_CLAUSES("BQJ-37", an_avro_string_may_become_an_interval),
          TEST_CLAUSES("BQJ-45 BQJ-46", an_upload_refuses_small_chunks_and_may_be_lost),
          TEST_CLAUSES("BQJ-43", an_upload_goes_on_from_what_arrived),
          TEST(a_job_that_is_to_fail_still_does_at_the_end_of_a_served_run),
          TEST_CLAUSES("BQJ-44", a_select_keeps_its_result),
          TEST_CLAUSES("BQT-10", a_patch_of_a_dataset_keeps_what_it_does_not_name),
          TEST_CLAUSES("BQT-09", deleting_a_dataset_journals_the_rows_that_it_destroys))
