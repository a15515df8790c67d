/* Kafka as the destination of a hosted sink. Topics exist from their first use. */
#include "scenarios/src/setup/hosted/service.h"
#include "sinks/port/kafka.h"

#include <inttypes.h>

static const struct wiring_rule rules[] = {
    /* Flink's KafkaSink asks for a timeout of one hour, which a default broker refuses. */
    {.set = "model.partitions=1..4 model.marker_lag=-|1ms..1s model.transaction_max_timeout=20d"},
    /* Generated rows may have 2 MB. The user's own meet the limit of a default broker. */
    {.when = "workload.file=''", .set = "model.message_max=33554432"},
    /* Only a final error gets past the producer's own retries and reaches the sink. It is not
     * INVALID_RECORD, after which a sink may drop the row. */
    {.set = "faults.terminal_errors=-*5|true"},
    {.when = "$plan=requests", .set = "faults.terminal_errors=-|true*3"},
    {.scope = "transaction-timeout",
     .condition = "the job commits each transaction before its transaction.timeout.ms has passed "
                  "(here, a shorter one counts as one hour)",
     .when = "committer!=none",
     .set = "engine.downtimes-=after_release model.transaction_timeout_floor=1h",
     .without = "engine.downtimes=short,after_release"},
    {.scope = "ordered-inits",
     .condition = "a delayed or replaced producer does not initialize a transactional id after its "
                  "successor has",
     .when = "committer!=none",
     .set = "model.orders_inits=true",
     .without = "model.orders_inits=-"},
    {.scope = "acknowledged-kept",
     .condition = "the cluster keeps every batch that it has acknowledged, which takes acks=all"},
    {0},
};

/* By then the coordinator has aborted every transaction. One hour is KafkaSink's default. */
static enum err prepare(struct reader *reader, struct hosted_model *model)
{
    (void)reader;
    hosted_model_option(model, "compacted")->number = model->changelog_key.size > 0;
    model->release_max =
        nanos_add(wiring_option(&model->sink_options, "transaction_timeout", HOURS(1)),
                  hosted_model_option(model, "timeout_scan_interval")->number);
    return ERR_OK;
}

/* A transaction is open for a checkpoint interval, and committed after that. */
static struct hosted_breach
breach(struct text_pool *pool, const struct port_envelope *request, nanos checkpoint_interval)
{
    if (request->method == &kafka_produce_method) {
        const struct kafka_produce_request *produce = request->payload;
        if (produce->acks == 0 || produce->acks == 1) {
            return (struct hosted_breach){
                "acknowledged-kept",
                text_format(pool, "the producer sent acks=%" PRId32, produce->acks)};
        }
    } else if (request->method == &kafka_init_method) {
        const struct broker_init_request *init = request->payload;
        if (!init->without_transactions && init->timeout_ms > 0 &&
            init->timeout_ms <= checkpoint_interval / NANOS_PER_MS) {
            return (struct hosted_breach){"transaction-timeout",
                                          text_format(pool,
                                                      "transaction.timeout.ms is %" PRIu64
                                                      ", not above the checkpoint interval",
                                                      init->timeout_ms)};
        }
    }
    return (struct hosted_breach){0};
}

const struct hosted_service hosted_kafka = {
    .destination_form = "TOPIC",
    .rules = rules,
    .undrawn_options_or_null = "transaction_timeout",
    .rejects_rows = true,
    .has_rows_by_key = true,
    .keeps_order = true,
    .prepare = prepare,
    .breach_or_null = breach,
};
