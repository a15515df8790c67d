/* The descriptor of Bigtable. It reads a sink's options by their keys, so that it fits plugins too. */
#include "models/bigtable/bigtable.h"
#include "scenarios/read/services/bigtable/rows.h"
#include "sinks/bigtable/bigtable_sinks.h"
#include "sinks/retry.h"

#define METHOD(name) (UINT64_C(1) << bigtable_##name##_method.id)

#define TIMEOUT_DEFAULT    SECONDS(60)
#define ATTEMPTS_DEFAULT   10u
#define PREFLIGHT_ATTEMPTS 5u

static struct bytes destinations(const struct wiring_input *input)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const struct bytes fixed = wiring_option_text(&sink, "table");
    return input->by_split || fixed.size == 0 ? input->model_options[BT_OPTION_TABLES].text : fixed;
}

static void set_retries(const struct sink_option_table *sink, struct wiring_windows *windows)
{
    const struct retry_schedule schedule = {
        wiring_option(sink, "retry_initial_backoff", MS(10)),
        wiring_option(sink, "retry_max_backoff", SECONDS(10)),
        (uint32_t)wiring_option(sink, "retry_max_attempts", ATTEMPTS_DEFAULT),
    };
    const nanos total = wiring_option(sink, "retry_total_timeout", TIME_NEVER);
    const nanos timeout = windows->request_timeout;
    nanos last_sent = 0;
    for (uint32_t failures = 1;
         retry_schedule_is_valid(&schedule) && retry_is_allowed(&schedule, failures);
         failures++) {
        const nanos next =
            nanos_add(last_sent, nanos_add(timeout, retry_backoff(&schedule, failures).max));
        if (next >= total) {
            break;
        }
        last_sent = next;
    }
    const nanos repair =
        nanos_mul(nanos_add(timeout, nanos_mul(wiring_option(sink, "recovery_max_backoff", 0), 2)),
                  wiring_option(sink, "recovery_max_attempts", 0));
    windows->data_outage = last_sent;
    windows->data_budget =
        nanos_add(last_sent, timeout) < total ? nanos_add(last_sent, timeout) : total;
    windows->residence = nanos_add(nanos_add(last_sent, timeout), repair);
    /* A batch shrinks from attempt to attempt, so only a bound can be judged. */
    windows->retry_bounds[0] =
        (struct judge_retry_bound){METHOD(mutate_rows),
                                   (uint32_t)wiring_option(sink, "retry_max_attempts", 0),
                                   wiring_option(sink, "retry_initial_backoff", 0) / 4 * 3,
                                   false};
}

static void set_single_attempt(const struct wiring_input *input, struct wiring_windows *windows)
{
    windows->residence = windows->request_timeout;
    /* A marker makes a retry harmless, and two equal records look like one that is retried. */
    if (input->sink->guarantee == SINK_AT_LEAST_ONCE && !input->log->equal_payloads) {
        windows->retry[0] = (struct judge_retry){MS(1), MS(1), 1};
        windows->retry[1] = windows->retry[0];
        windows->retry_methods = METHOD(check_and_mutate_row) | METHOD(read_modify_write_row);
    }
    if (input->sink->committer_or_null != NULL) {
        const nanos attempt = nanos_add(windows->request_timeout, SECONDS(1));
        windows->opening_calls = 2;
        windows->key_interval = NANOS_PER_S / input->model_options[BT_OPTION_HOT_ROW_RATE].number;
        windows->data_budget = windows->request_timeout;
        windows->residence = nanos_mul(attempt, 2 * PREFLIGHT_ATTEMPTS + 1);
    }
}

static void windows_of(const struct wiring_input *input, struct wiring_windows *windows)
{
    const struct sink_option_table sink = wiring_sink_options(input);
    const uint64_t requests = wiring_option(
        &sink, "max_in_flight_requests", wiring_option(&sink, "operator_capacity", 0));
    const nanos marker_age = input->model_options[BT_OPTION_MARKER_MAX_AGE].number;
    const bool may_create = wiring_option(&sink, "create_disposition", 1) != 0;
    *windows = (struct wiring_windows){
        .request_timeout = wiring_option(&sink, "request_timeout", TIMEOUT_DEFAULT),
        .concurrency_max = (uint32_t)wiring_option(&sink, "max_in_flight_entries", requests),
        .send_within = wiring_option(&sink, "batch_delay", 0),
        .protection_window = marker_age,
        .release_max = nanos_add(marker_age, input->model_options[BT_OPTION_GC_DELAY].number),
        .control_methods = METHOD(get_table) | METHOD(get_app_profile),
        .forbidden = 1u << CONFIGURED_CHANGED | 1u << CONFIGURED_REMOVED |
                     1u << CONFIGURED_EMPTIED | (may_create ? 0 : 1u << CONFIGURED_CREATED),
        /* Another sink's committables need not be named after their markers. */
        .own_identities = input->sink != &bigtable_exactly_once,
    };
    if (requests > 0 && wiring_option(&sink, "retry_max_attempts", 0) == 0) {
        set_single_attempt(input, windows);
    } else {
        set_retries(&sink, windows);
    }
}

static const struct print_label labels[] = {
    {"table_name", "table"},
    {"row_key", "row"},
    {"family_name", "family"},
    {"column_qualifier", "column"},
    {"raw_value", "column"},
    {"timestamp_micros", "ts"},
    {"raw_timestamp_micros", "ts"},
    {"family_name_regex_filter", "if_family"},
    {"column_qualifier_regex_filter", "if_column"},
    {"value_regex_filter", "if_value"},
    {"app_profile_id", NULL},
    {"value_type", NULL},
    {NULL, NULL},
};

static const char *const record_fields[] = {"input", "rules", "delete_from_column", NULL};

static enum print_meaning meaning_of(const struct port_message *message, const void *value)
{
    const struct bigtable_mutate_rows_response *response = value;
    for (uint32_t i = 0;
         message == &bigtable_mutate_rows_response_message && i < response->entries.count;
         i++) {
        const struct bigtable_entry_result *entry = response->entries.items[i];
        if (entry->status != NULL && entry->status->code != PORT_OK) {
            return PRINT_FAILS;
        }
    }
    return PRINT_PLAIN;
}

static const struct wiring_print print = {
    .labels = labels, .meaning = meaning_of, .record_fields = record_fields};

const struct wiring wiring_bigtable = {
    .print = &print,
    .service = &bigtable_service,
    .rules = bigtable_rules,
    .serialize = bigtable_rows_serialize,
    .keep = bigtable_rows_keep,
    .form_count = BIGTABLE_FORM_COUNT,
    .effects_name_destinations = true,
    .destinations = destinations,
    .windows = windows_of,
    .describe = bigtable_rows_describe,
};
