/* The Pub/Sub and Spanner sinks for fuzz_state. The low bits of the head byte pick their options. */
#include "sim/tests/fuzz/state_sinks.h"
#include "sinks/pubsub/pubsub_sink.h"
#include "sinks/spanner/spanner_sinks.h"

static void set_pubsub(uint8_t head, struct sink_option_value *values)
{
    values[PUBSUB_OPTION_TOPIC].text = BYTES_LITERAL("projects/p/topics/events");
    values[PUBSUB_OPTION_ORDERING].number = head & 1;
    values[PUBSUB_OPTION_EVENT_ID].number = (head >> 2 & 3u) % 3;
    values[PUBSUB_OPTION_BATCH_MESSAGES].number = 2;
    values[PUBSUB_OPTION_IN_FLIGHT_MESSAGES].number = 5;
    values[PUBSUB_OPTION_PUBLISHERS].number = 2;
    values[PUBSUB_OPTION_RECOVERY_ATTEMPTS].number = 2;
}

static void set_spanner(struct sink_option_value *values)
{
    values[SPANNER_OPTION_DATABASE].text = BYTES_LITERAL("projects/p/instances/i/databases/d");
    values[SPANNER_OPTION_BATCH_MUTATIONS].number = 3;
    values[SPANNER_OPTION_RETRY_ATTEMPTS].number = 3;
}

static void set_table(uint8_t head, struct sink_option_value *values)
{
    set_spanner(values);
    values[SPANNER_OPTION_PER_KEY].number = head & 1;
}

static void set_batch_write(uint8_t head, struct sink_option_value *values)
{
    set_table(head, values);
    values[SPANNER_OPTION_OPERATION].number = (head >> 1 & 7u) % (SPANNER_DELETE + 1);
}

static void set_ledger(uint8_t head, struct sink_option_value *values)
{
    set_spanner(values);
    values[SPANNER_OPTION_TRANSACTIONS].number = 2;
    values[SPANNER_OPTION_OUTBOX_TABLE].text = bytes_of_text((head & 1) != 0 ? "outbox" : "");
}

static void set_transactions(uint8_t head, struct sink_option_value *values)
{
    set_ledger(head, values);
    values[SPANNER_OPTION_LEDGER].number = (head >> 1 & 3u) % 3;
    values[SPANNER_OPTION_SECOND].number = (head >> 3 & 3u) % 3;
    values[SPANNER_OPTION_AT_BARRIER].number = head >> 5 & 1;
}

const struct state_sink state_pubsub = {.type = &pubsub_at_least_once, .set_options = set_pubsub};
const struct state_sink state_spanner_batch_write = {.type = &spanner_batch_write_sink,
                                                     .set_options = set_batch_write};
const struct state_sink state_spanner_table = {.type = &spanner_table_sink,
                                               .set_options = set_table};
const struct state_sink state_spanner_ledger = {.type = &spanner_ledger_sink,
                                                .set_options = set_ledger};
const struct state_sink state_spanner_transactions = {.type = &spanner_transactions_sink,
                                                      .set_options = set_transactions};
