/* The two-phase commit sinks, for the state fuzzer. */
#include "sim/tests/fuzz/seal.h"
#include "sim/tests/fuzz/state_sinks.h"
#include "sinks/generic/two_phase/broker.h"
#include "sinks/generic/two_phase/database.h"
#include "sinks/generic/two_phase/files.h"

static void set_writing(uint8_t head, struct sink_option_value *values)
{
    values[TWO_PHASE_MAX_BATCH_RECORDS].number = 1 + (head & 1u);
    values[TWO_PHASE_MAX_BUFFERED_RECORDS].number = 4;
    values[TWO_PHASE_RETRY_MAX_ATTEMPTS].number = 3;
}

static void set_transactions(uint8_t head, struct sink_option_value *values)
{
    set_writing(head, values);
    values[TWO_PHASE_SKIP_LOST].number = head >> 1 & 1u;
}

static bool read_transaction(struct bytes committable, struct bytes *identity)
{
    struct two_phase_transaction transaction = {0};
    const enum err err = two_phase_transaction_decode(committable, &transaction);
    *identity = transaction.name;
    return err == ERR_OK;
}

static bool read_id(struct bytes piece)
{
    struct two_phase_id id;
    return two_phase_id_decode(piece, &id) == ERR_OK;
}

#define FUZZED(sink, set)                                                                          \
    const struct state_sink state_##sink = {.type = &(sink),                                       \
                                            .set_options = (set),                                  \
                                            .read = read_transaction,                              \
                                            .read_piece = read_id,                                 \
                                            .seal = seal_last}

FUZZED(broker_two_phase, set_transactions);
FUZZED(broker_consume_produce, set_transactions);
FUZZED(files_two_phase, set_transactions);
FUZZED(files_manifest, set_transactions);
FUZZED(database_two_phase, set_transactions);
FUZZED(database_upsert, set_writing);
