/* BigQuery: what the options of a sink and of the model imply. Rows are made in bigquery_rows.c. */
#include "models/bigquery/bigquery.h"
#include "scenarios/read/services/bigquery/rows.h"
#include "sinks/base/digest.h"
#include "sinks/bigquery/at_least_once/at_least_once.h"
#include "sinks/bigquery/exactly_once/exactly_once.h"
#include "sinks/bigquery/file_loads/file_loads_options.h"
#include "sinks/bigquery/options.h"
#include "sinks/port/bigquery.h"
#include "sinks/retry.h"

/* A connection that dies without a word is heard of after the link's own deadline at the latest. */
#define SILENCE SECONDS(60)

/* Files that a commit deletes at once (section 8 of the sink's specification). */
#define DELETIONS_AT_ONCE 100u

static struct bytes destinations(const struct wiring_input *input)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const struct sink_option_table model = wiring_model_options(input);
    return wiring_option_text(input->by_split ? &model : &sink, "table");
}

/* How long an append may be on its way until its connection is final: it is heard of after the link's own
 * deadline or not at all, sent again so often or for so long, with the longest pauses between (3.3). */
static nanos connection_of(const struct sink_option_table *table)
{
    const nanos response = wiring_option(table, "response_timeout", 0);
    const nanos once = nanos_add(
        SILENCE, nanos_scale(wiring_option(table, "retry_max_backoff", 0), (struct ratio){5, 4}));
    const nanos all = nanos_mul(once, wiring_option(table, "retry_max_attempts", 5));
    const nanos longest = nanos_add(wiring_option(table, "max_retry_duration", 0), once);
    return response <= SILENCE ? response : all < longest ? all : longest;
}

/* A sink that changes tables waits until the write API has heard of it, thirty times half a minute and a
 * quarter more (section 2.1 of its specification). */
static nanos schema_wait_of(const struct sink_option_table *table)
{
    const bool changes = wiring_option(table, "allow_new_fields", 0) != 0 ||
                         wiring_option(table, "allow_field_relaxation", 0) != 0;
    return changes ? nanos_mul(MS(37500), 30) : 0;
}

/* A sink that sees to the contract of its tables does so before their first rows: a new table is read, made, read,
 * looked at, set, read, looked at and labelled, and each of these calls has a schedule (section 5.4). */
#define CONTRACT_CALLS 8u

static bool has_contract(const struct sink_option_table *table)
{
    return wiring_option(table, "change_data_capture", 0) != 0 &&
           wiring_option(table, "table_contract", BIGQUERY_CONTRACT_UNCHECKED) !=
               BIGQUERY_CONTRACT_UNCHECKED;
}

static nanos contract_wait_of(const struct sink_option_table *table)
{
    const nanos once = nanos_add(
        wiring_option(table, "request_timeout", 0),
        nanos_scale(wiring_option(table, "recovery_max_backoff", 0), (struct ratio){5, 4}));
    const uint64_t attempts = wiring_option(table, "recovery_max_attempts", 10);
    return has_contract(table) ? nanos_mul(once, CONTRACT_CALLS * attempts) : 0;
}

/* The attempts of a repair, each until its connection is final, and the pauses between them. */
static nanos residence_of(const struct sink_option_table *table)
{
    const uint64_t attempts = wiring_option(table, "recovery_max_attempts", 10);
    const nanos pause =
        nanos_scale(wiring_option(table, "recovery_max_backoff", 0), (struct ratio){5, 4});
    const nanos repair =
        nanos_add(nanos_mul(connection_of(table), attempts), nanos_mul(pause, attempts - 1));
    return nanos_add(nanos_add(repair, schema_wait_of(table)), contract_wait_of(table));
}

/* A table that is there at the start is not to be touched where it is only to be verified, or where another is
 * at work on it. */
static bool keeps_contracts(const struct sink_option_table *sink,
                            const struct sink_option_table *model)
{
    const bool verifies = wiring_option(sink, "table_contract", BIGQUERY_CONTRACT_UNCHECKED) ==
                          BIGQUERY_CONTRACT_VERIFY_ONLY;
    const bool is_there = wiring_option(model, "table_exists", 1) != 0;
    const struct bytes label = wiring_option_text(model, "contract_label_value");
    const struct bytes pending = BYTES_LITERAL("pending_");
    const bool is_anothers =
        label.size > pending.size && bytes_equal((struct bytes){label.data, pending.size}, pending);
    return !has_contract(sink) || (is_there && (verifies || is_anothers));
}

/* What a table must be set to when it is called verified. */
static uint64_t declared_by(const struct sink_option_table *sink)
{
    const nanos staleness = wiring_option(sink, "max_staleness", 0);
    uint8_t text[2 * BIGQUERY_TABLE_NAME_MAX]; /* longer than any key */
    struct byte_writer writer;
    if (staleness == 0) {
        return 0;
    }
    byte_writer_init(&writer, text, sizeof(text));
    bigquery_put_setting(wiring_option_text(sink, "primary_key"), staleness / SECONDS(1), &writer);
    return digest_bytes(byte_writer_view(&writer));
}

/* Pauses of a repair behind the failures from the first on up to the last, each at its longest. */
static nanos pauses_of(const struct sink_option_table *table, uint32_t first, uint32_t last)
{
    const struct retry_schedule schedule = {
        wiring_option(table, "recovery_initial_backoff", MS(500)),
        wiring_option(table, "recovery_max_backoff", SECONDS(10)),
        UINT32_MAX,
    };
    nanos total = 0;
    for (uint32_t failures = first; retry_schedule_is_valid(&schedule) && failures <= last;
         failures++) {
        total = nanos_add(total, retry_backoff(&schedule, failures).max);
    }
    return total;
}

/* An append that failed goes again at once, and from then on behind a pause. On a stream of its own that failure
 * is the first of the repair's (section 4.5), on a default stream it comes before them (section 5.4). A call
 * that failed goes again behind a pause (section 2.1). */
static void add_budgets(const struct sink_option_table *table,
                        bool is_default_stream,
                        struct wiring_windows *windows)
{
    const uint32_t attempts = (uint32_t)wiring_option(table, "recovery_max_attempts", 10);
    const uint32_t lost = attempts - 1;
    windows->data_outage =
        nanos_add(nanos_mul(windows->last_attempt, is_default_stream ? attempts : lost),
                  pauses_of(table, is_default_stream ? 1 : 2, lost));
    windows->data_budget = nanos_add(windows->data_outage, windows->last_attempt);
    if (!is_default_stream || has_contract(table)) {
        windows->call_outage =
            nanos_add(nanos_mul(windows->request_timeout, lost), pauses_of(table, 1, lost));
        windows->call_budget = nanos_add(windows->call_outage, windows->request_timeout);
        windows->writer_calls = is_default_stream ? CONTRACT_CALLS : 1;
    }
}

/* Commits follow the recovery schedule exactly. An append is retried by its connection and again by
 * each recovery attempt, which it shares with the calls around it, so those have only a bound. */
static void add_retries(const struct sink_option_table *table, struct wiring_windows *windows)
{
    const struct judge_retry recovery = {
        wiring_option(table, "recovery_initial_backoff", 0),
        wiring_option(table, "recovery_max_backoff", 0),
        (uint32_t)wiring_option(table, "recovery_max_attempts", 0)};
    if (recovery.attempts_max == 0) {
        return;
    }
    const uint32_t recoveries =
        recovery.attempts_max + (schema_wait_of(table) > 0 ? bigquery_propagation.attempts_max : 0);
    const uint64_t appends = wiring_option(table, "retry_max_attempts", 0) * (recoveries + 1);
    const nanos backoff = recovery.initial < bigquery_propagation.initial
                              ? recovery.initial
                              : bigquery_propagation.initial;
    windows->retry[0] = recovery;
    windows->retry_methods = UINT64_C(1) << bigquery_flush_rows_method.id;
    windows->retry_bounds[0] = (struct judge_retry_bound){
        .methods = UINT64_C(1) << bigquery_create_write_stream_method.id |
                   UINT64_C(1) << bigquery_insert_table_method.id,
        .attempts_max = recoveries,
        .backoff_min = nanos_scale(backoff, (struct ratio){3, 4}),
    };
    windows->retry_bounds[1] = (struct judge_retry_bound){
        .methods = UINT64_C(1) << bigquery_append_rows_method.id,
        .attempts_max = appends < UINT32_MAX ? (uint32_t)appends : UINT32_MAX,
        .is_pipelined = true,
    };
}

/* A load that replaces a table replaces its columns as well (BQJ-10); what the sink makes for itself is not what
 * its configuration speaks of. */
static uint32_t forbidden_by(const struct sink_option_table *sink,
                             const struct sink_option_table *model)
{
    const uint32_t labels = UINT32_C(1) << CONFIGURED_CLAIMED | UINT32_C(1) << CONFIGURED_DECLARED;
    const bool keeps = keeps_contracts(sink, model);
    const bool creates = wiring_option(sink, "create_disposition", BIGQUERY_CREATE_IF_NEEDED) ==
                         BIGQUERY_CREATE_IF_NEEDED;
    const uint64_t write = wiring_option(sink, "write_disposition", FILE_LOADS_WRITE_APPEND);
    const bool appends = write == FILE_LOADS_WRITE_APPEND;
    const bool replaces = !appends && write != FILE_LOADS_WRITE_EMPTY;
    const bool changes = wiring_option(sink, "allow_new_fields", 0) != 0 ||
                         wiring_option(sink, "allow_field_relaxation", 0) != 0 ||
                         write == FILE_LOADS_WRITE_TRUNCATE;
    return UINT32_C(1) << CONFIGURED_REMOVED | (creates ? 0 : UINT32_C(1) << CONFIGURED_CREATED) |
           (changes || !keeps ? 0 : UINT32_C(1) << CONFIGURED_CHANGED) | (keeps ? labels : 0) |
           (appends ? 0 : UINT32_C(1) << CONFIGURED_EXTENDED) |
           (replaces ? 0 : UINT32_C(1) << CONFIGURED_EMPTIED);
}

/* Of each table and of its job, and once of the dataset, unless it is configured where jobs run. */
static uint32_t lookups_of(const struct sink_option_table *sink, uint32_t tables)
{
    return 3 * tables - (wiring_option_text(sink, "location").size > 0 ? 1 : 0);
}

/* A sink that loads what it staged: its files must be there until their last load, and a job's id is free again,
 * if ever, when the job is forgotten (BQJ-03, GCS-12). */
static void windows_of_loads(const struct wiring_input *input, struct wiring_windows *windows)
{
    const struct sink_option_table table = wiring_sink_options(input);
    const struct sink_option_table model = wiring_model_options(input);
    const struct sink_option_table storage = {input->further[0].type->options,
                                              input->further[0].type->option_count,
                                              input->further[0].options};
    const nanos lifetime = wiring_option(&storage, "object_lifetime", 0);
    const nanos job = nanos_add(wiring_option(&model, "job_time", 0),
                                wiring_option(&table, "poll_max_backoff", 0));
    const uint64_t at_once = wiring_option(&table, "max_jobs_at_once", 1);
    const nanos retention = wiring_option(&model, "job_retention", 0);
    const nanos timeout = wiring_option(&table, "request_timeout", SECONDS(20));
    const uint32_t tables = input->by_split ? wiring_word_count(destinations(input)) : 1;
    *windows = (struct wiring_windows){
        .request_timeout = timeout,
        .residence = timeout,
        .last_attempt = timeout,
        .recovery_window = lifetime == 0 ? retention : lifetime,
        .release_max = retention,
        .chunk_bytes = wiring_option(&table, "upload_chunk_bytes", 0),
        .own_identities = true, /* those of jobs */
        .writer_waits = true,
        .forbidden = forbidden_by(&table, &model),
        .concurrency_max = DELETIONS_AT_ONCE + tables - 1, /* a writer uploads a file per table */
        .commit_lookups = lookups_of(&table, tables),
        .record_work = nanos_mul(job, 2) / (at_once > 0 ? at_once : 1), /* a load and a copy */
        .resources = {.on_demand = true, .cleans_up = true},
    };
}

static void windows_of(const struct wiring_input *input, struct wiring_windows *windows)
{
    if (input->sink->further_service_count > 0) {
        windows_of_loads(input, windows);
        return;
    }
    const struct sink_option_table table = wiring_sink_options(input);
    const struct sink_option_table model = wiring_model_options(input);
    const bool is_default_stream =
        input->sink->committer_or_null == NULL && input->sink != &bigquery_committed;
    const uint32_t tables = input->by_split ? wiring_word_count(destinations(input)) : 1;
    *windows = (struct wiring_windows){
        .request_timeout = wiring_option(&table, "request_timeout", SECONDS(20)),
        .residence = residence_of(&table),
        .send_within = wiring_option(&table, "flush_interval", 0),
        .last_attempt = connection_of(&table),
        .recovery_window = wiring_option(&model, "buffered_ttl", 0),
        .release_max = wiring_option(&model, "buffered_ttl", 0),
        .writer_waits = true,
        .forbidden = forbidden_by(&table, &model),
        .declared = declared_by(&table),
        .concurrency_max = (uint32_t)wiring_option(&table, "max_in_flight_appends", 100) * tables,
        .resources_made_max = tables,
        .writer_connects = true,
        .resources = {.on_demand = true,
                      .idle_timeout = wiring_option(&table, "destination_idle_timeout", 0)},
        .record_bytes_max = wiring_option(&table, "max_row_bytes", 0),
    };
    add_budgets(&table, is_default_stream, windows);
    add_retries(&table, windows);
}

static const char *warning(const struct wiring_input *input)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const bool is_unordered = wiring_option(&sink, "change_data_capture", 0) != 0 &&
                              wiring_option(&sink, "change_sequence", BIGQUERY_SEQUENCE_POSITION) ==
                                  BIGQUERY_SEQUENCE_NONE;
    return is_unordered ? "with change_sequence=none an older change of a key can win; "
                          "flink-connector-gcp refuses this since 1.3.0"
                        : NULL;
}

const struct wiring wiring_bigquery = {
    .service = &bigquery_service,
    .rules = bigquery_rules,
    .print = &print_bigquery,
    .serialize = bigquery_rows_serialize,
    .keep = bigquery_rows_keep,
    .form_count = BIGQUERY_ROWS_FORMS,
    .check_table = bigquery_rows_check_table,
    .warning = warning,
    .effects_name_destinations = true,
    .destinations = destinations,
    .windows = windows_of,
    .describe = bigquery_rows_describe,
};
