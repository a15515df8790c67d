/* timely-output: a record that a checkpoint covers becomes readable within budgets.stall, without
 * waiting for the end of input or for a transaction to time out.
 *
 * The time counts from the covering checkpoint, or from the last fault, error or restart if that is
 * later. Judged when a checkpoint completes, and when a record becomes readable.
 *
 * A job without checkpoints is judged if its input is unbounded. The engine then ends the input only after the
 * bound, so a record that arrives after that end would have gone on waiting. While the engine itself leaves out
 * checkpoints (endless.h), the time does not count.
 *
 * Not to be flagged: skipped, dropped and optional records; a job that takes no checkpoints any more, or
 * has failed for good, which liveness judges. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

struct timely_output {
    nanos *covered_at;  /* by record, plus 1; 0: it is not waited for */
    record_id *waiting; /* in the order in which they were first covered */
    uint32_t first;
    uint32_t end;
    nanos disturbed_until;
    nanos completed_at; /* of the last checkpoint, until the next begins; otherwise 0 */
    nanos accepted_at;  /* the last record */
};

static void init(void *state, struct judge *judge)
{
    struct timely_output *output = state;
    const size_t count = judge->log->record_count + (size_t)1;
    output->covered_at = arena_take_zeroed(judge->arena, count * sizeof(nanos));
    output->waiting = arena_take_zeroed(judge->arena, count * sizeof(record_id));
}

static void judge_wait(const struct timely_output *output,
                       struct judge *judge,
                       record_id record,
                       const struct journal_entry *entry,
                       uint32_t position)
{
    const nanos covered_at = output->covered_at[record] - 1;
    const nanos from = covered_at > output->disturbed_until ? covered_at : output->disturbed_until;
    const nanos waited = nanos_sub(entry->time, from);
    if (waited > judge->facts->output_bound && judge->ledger->triggered == 0) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_STALLED_READERS,
                                           .position = position,
                                           .record = record},
                        "{record} was not readable for %" PRIu64
                        " s without any fault, and arrived only when the job was drained",
                        waited / NANOS_PER_S);
    } else if (waited > judge->facts->output_bound) {
        judge_violation(
            judge,
            (struct violation){
                .class = FINDING_STALLED_READERS, .position = position, .record = record},
            "{record} was covered by checkpoint %" PRIu32 ", but not readable for %" PRIu64
            " s without any fault (see the contract's output delay, or budgets.stall)",
            ledger_record(judge->ledger, record)->covered_by,
            waited / NANOS_PER_S);
    }
}

static void on_checkpoint(struct timely_output *output,
                          struct judge *judge,
                          const struct journal_entry *entry,
                          uint32_t position)
{
    const struct ledger *ledger = judge->ledger;
    for (uint32_t i = 0; i < ledger->batch_count; i++) {
        const record_id record = ledger->batch[i];
        const struct ledger_record *known = ledger_record(ledger, record);
        if (known->covered_by == entry->checkpoint && !known->is_optional &&
            known->outcome != OUTCOME_SKIPPED && known->outcome != OUTCOME_DROPPED &&
            ledger_effects(ledger, record) == 0) {
            CHECK(output->end < judge->log->record_count);
            output->covered_at[record] = entry->time + 1;
            output->waiting[output->end++] = record;
        }
    }
    while (output->first < output->end &&
           ledger_effects(ledger, output->waiting[output->first]) > 0) {
        output->first++;
    }
    if (output->first < output->end) {
        judge_wait(output, judge, output->waiting[output->first], entry, position);
    }
}

/* A bounded input ends with its last record, so no time has passed then. */
static void on_input_end(struct timely_output *output, const struct judge *judge, nanos now)
{
    if (judge->ledger->triggered > 0 || now - output->accepted_at <= judge->facts->output_bound) {
        return;
    }
    for (record_id record = 1; record <= judge->log->record_count; record++) {
        if (ledger_record(judge->ledger, record)->outcome <= OUTCOME_HANDED) {
            return; /* the source is only idle */
        }
    }
    for (record_id record = 1; record <= judge->log->record_count; record++) {
        if (ledger_effects(judge->ledger, record) == 0) {
            output->covered_at[record] = output->accepted_at + 1;
        }
    }
}

/* The bound exceeds budgets.stall by four checkpoint intervals. */
static void on_trigger(struct timely_output *output, const struct judge *judge, nanos now)
{
    const nanos usual = judge->facts->output_bound - judge->facts->stall_bound;
    if (output->completed_at != 0 && now - output->completed_at > usual && judge->world->served &&
        now > output->disturbed_until) {
        output->disturbed_until = now;
    }
    output->completed_at = 0;
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct timely_output *output = state;
    if (entry->kind == HOST_CHECKPOINT_COMPLETED) {
        output->completed_at = entry->time;
        on_checkpoint(output, judge, entry, position);
    } else if (entry->kind == HOST_CHECKPOINT_TRIGGERED) {
        on_trigger(output, judge, entry->time);
    } else if (entry->kind == HOST_ACCEPTED) {
        output->accepted_at = entry->time;
    } else if (entry->kind == HOST_INPUT_ENDED) {
        on_input_end(output, judge, entry->time);
    } else if (entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED ||
               entry->kind == WORLD_VISIBLE) {
        if (entry->record != 0 && output->covered_at[entry->record] != 0 &&
            ledger_effects(judge->ledger, entry->record) > 0) {
            judge_wait(output, judge, entry->record, entry, position);
            output->covered_at[entry->record] = 0;
        }
    } else if (entry->kind == HOST_JOB_FAILED) {
        output->disturbed_until = UINT64_MAX; /* no code of the sink runs any more */
    } else if (entry->kind != WIRE_ANSWERED || entry->code != PORT_OK) {
        const nanos until = nanos_add(entry->time, entry->kind == HOST_INJECTED ? entry->a : 0);
        output->disturbed_until = until > output->disturbed_until ? until : output->disturbed_until;
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    (void)log;
    return facts->output_bound == 0 ? "the scenario sets no budgets.stall" : NULL;
}

static const char *const mutants[] = {"m-tx-02", NULL};
static const uint16_t marks[] = {MARK_JUDGE_RECORD_COVERED, MARK_NONE};

const struct oracle_type oracle_timely_output = {
    .name = "timely-output",
    .sentence = "without faults, a checkpointed record becomes readable within the stated bound",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_OTHER,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_CHECKPOINTS | EVIDENCE_TIMING,
    .obstacle = obstacle,
    .kinds = KINDS(HOST_CHECKPOINT_COMPLETED,
                   HOST_CHECKPOINT_TRIGGERED,
                   HOST_ACCEPTED,
                   HOST_INPUT_ENDED,
                   HOST_INJECTED,
                   HOST_JOB_FAILED,
                   HOST_JOB_STARTED,
                   HOST_REGION_STARTED,
                   WIRE_ANSWERED,
                   WORLD_CREATED,
                   WORLD_REPLACED,
                   WORLD_VISIBLE),
    .state_size = sizeof(struct timely_output),
    .init = init,
    .on_entry = on_entry,
};
