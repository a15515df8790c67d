/* The type objects of the Spanner sinks, and the validation of their options. */
#include "sinks/spanner/spanner_sinks.h"

#include "sinks/option_check.h"
#include "sinks/spanner/client.h"

static const char *const operation_names[] = {
    "as_serialized", "insert", "update", "insert_or_update", "replace", "delete", NULL};
static const char *const ledger_names[] = {"none", "stable_ids", "random_ids", NULL};
static const char *const second_names[] = {"none", "ledger", "outbox", NULL};

/* clang-format off */
#define ROW(name, ...) {__VA_ARGS__},
static const struct sink_option batch_write_options[] = {
    SPANNER_COMMON_OPTIONS(ROW) SPANNER_ORDERING_OPTION(ROW) SPANNER_OPERATION_OPTION(ROW)};
static const struct sink_option table_options[] = {
    SPANNER_COMMON_OPTIONS(ROW) SPANNER_ORDERING_OPTION(ROW) SPANNER_TABLE_OPTION(ROW)};
static const struct sink_option ledger_options[] = {
    SPANNER_COMMON_OPTIONS(ROW) SPANNER_LEDGER_OPTIONS(ROW)};
static const struct sink_option transactions_options[] = {
    SPANNER_COMMON_OPTIONS(ROW) SPANNER_LEDGER_OPTIONS(ROW) SPANNER_DESIGN_OPTIONS(ROW)};
/* clang-format on */

static const char *const phases[] = {[SPANNER_PHASE_RETRIED] = "batch_retried"};

static const char *const metrics[] = {
    [SPANNER_METRIC_WRITTEN] = "mutations_written",
    [SPANNER_METRIC_REJECTED] = "mutations_rejected",
    [SPANNER_METRIC_DEDUPLICATED] = "records_found_in_ledger",
};

static const struct sink_timing timings[] = {
    {.name = "retry_budget",
     .clause = "SP-31",
     .left = {{.fact = SINK_TIMING_CHECKPOINT_TIMEOUT}},
     .right = {{.fact = SINK_TIMING_WAVE}},
     .or_equal = true,
     .sentence = "A barrier waits until every batch is written or has used up its attempts."},
};

static enum err check(const struct sink_type *type,
                      const struct sink_option_value *values,
                      const char *problem_or_null,
                      struct byte_writer *message)
{
    if (problem_or_null != NULL) {
        byte_writer_text(message, problem_or_null);
        return ERR_INVALID;
    }
    const uint32_t retry = SPANNER_OPTION_RETRY_INITIAL;
    const bool valid = option_check_ranges(type->options, values, type->option_count, message) &&
                       option_check_schedule(&type->options[retry], &values[retry], message);
    return valid ? ERR_OK : ERR_INVALID;
}

static enum err validate_batch_write(const struct sink_option_value *values,
                                     const struct sink_job *job,
                                     struct byte_writer *message)
{
    (void)job;
    return check(&spanner_batch_write_sink, values, NULL, message);
}

static enum err validate_table(const struct sink_option_value *values,
                               const struct sink_job *job,
                               struct byte_writer *message)
{
    const char *problem = "a dropped change would leave its row wrong; allowed policy: fail";
    return check(
        &spanner_table_sink, values, job->policy != SINK_POLICY_FAIL ? problem : NULL, message);
}

static const char *ledger_problem(const struct sink_option_value *values)
{
    if (values[SPANNER_OPTION_LEDGER_SCOPE].text.size > SPANNER_SCOPE_MAX) {
        return "ledger_scope is too long; allowed: up to 62 bytes";
    }
    return values[SPANNER_OPTION_LEDGER_TABLE].text.size == 0 ? "ledger_table is empty" : NULL;
}

static enum err validate_ledger(const struct sink_option_value *values,
                                const struct sink_job *job,
                                struct byte_writer *message)
{
    (void)job;
    return check(&spanner_ledger_sink, values, ledger_problem(values), message);
}

static enum err validate_transactions(const struct sink_option_value *values,
                                      const struct sink_job *job,
                                      struct byte_writer *message)
{
    (void)job;
    const uint64_t second = values[SPANNER_OPTION_SECOND].number;
    const char *problem = ledger_problem(values);
    if (second == SPANNER_SECOND_LEDGER &&
        values[SPANNER_OPTION_LEDGER].number == SPANNER_NO_LEDGER) {
        problem = "second_transaction is ledger, but ledger is none";
    } else if (second == SPANNER_SECOND_OUTBOX &&
               values[SPANNER_OPTION_OUTBOX_TABLE].text.size == 0) {
        problem = "second_transaction is outbox, but outbox_table is empty";
    }
    return check(&spanner_transactions_sink, values, problem, message);
}

#define SPANNER_SINK(mode)                                                                         \
    .abi_version = SINK_ABI_VERSION, .type_size = sizeof(struct sink_type),                        \
    .event_size = sizeof(struct sink_event), .effect_size = sizeof(struct sink_effect),            \
    .kind = SINK_KIND_SINK, .service = &spanner_service, .options = mode##_options,                \
    .option_count = ARRAY_COUNT(mode##_options), .timings = timings,                               \
    .timing_count = ARRAY_COUNT(timings), .phases = phases, .phase_count = ARRAY_COUNT(phases),    \
    .metrics = metrics, .metric_count = ARRAY_COUNT(metrics), .writer = &spanner_##mode##_half,    \
    .validate = validate_##mode

const struct sink_type spanner_batch_write_sink = {
    .name = "spanner-batch-write",
    .sentence = "Writes each record as a mutation group of its own with BatchWrite.",
    .guarantee = SINK_AT_LEAST_ONCE,
    SPANNER_SINK(batch_write),
};

const struct sink_type spanner_table_sink = {
    .name = "spanner-table",
    .sentence = "Maps a changelog to upserts and deletes, as the Table API does, with BatchWrite.",
    .guarantee = SINK_AT_LEAST_ONCE,
    SPANNER_SINK(table),
};

const struct sink_type spanner_ledger_sink = {
    .name = "spanner-ledger",
    .sentence = "Applies each mutation once, in a transaction with a ledger row for its event id.",
    .guarantee = SINK_EFFECTIVELY_ONCE,
    SPANNER_SINK(ledger),
};

const struct sink_type spanner_transactions_sink = {
    .name = "spanner-transactions",
    .sentence =
        "Writes in read-write transactions, in the weaker designs that spanner-ledger avoids.",
    .guarantee = SINK_AT_LEAST_ONCE,
    SPANNER_SINK(transactions),
};
