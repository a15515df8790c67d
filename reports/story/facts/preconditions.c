#include "reports/story/facts/preconditions.h"

#include "reports/story/facts/key_history.h"
#include "sim/core/link/failure.h"

static bool has_close_changes(const struct traced_run *run, record_id record)
{
    if (record == 0 || run->transcript_or_null == NULL ||
        record > run->transcript_or_null->log->record_count) {
        return false;
    }
    const uint32_t count = run->world->journal->count;
    const struct key_history history = key_history_of(run, record, count);
    const struct source_record *records = run->transcript_or_null->log->records;
    uint32_t next = 0; /* of its effects */
    record_id held = 0;
    for (uint32_t at = 0; at < count; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        if (next < history.count && history.effects[next].position == at) {
            held = 0;
            next++;
        } else if (entry->kind == HOST_RECORD &&
                   records[entry->record - 1].record.change != SINK_UPDATE_BEFORE &&
                   bytes_equal(records[entry->record - 1].record.key,
                               records[record - 1].record.key)) {
            if (held != 0 && held != entry->record) {
                return true;
            }
            held = entry->record;
        }
    }
    return false;
}

const char *preconditions_met(const struct traced_run *run, record_id record)
{
    const struct world *world = run->world;
    bool has_failed = false;
    bool has_restarted = false;
    bool has_rescaled = false;
    bool has_rebalanced = world->kind_counts[HOST_EXPELLED] > 0;
    uint64_t subtasks = 0;
    for (uint32_t at = 0; at < world->journal->count; at++) {
        const struct journal_entry *entry = trace_entry(run, at);
        has_failed |= entry->kind == WIRE_CANCELLED || trace_is_error(run, at) ||
                      failure_met(world, entry) != NULL;
        has_restarted |= (entry->kind == HOST_JOB_STARTED || entry->kind == HOST_REGION_STARTED) &&
                         entry->attempt > 1;
        has_rebalanced |= entry->kind == HOST_CALL && entry->code == HOST_CALL_REVOKE;
        if (entry->kind == HOST_JOB_STARTED) {
            has_rescaled |= subtasks != 0 && entry->a != subtasks;
            subtasks = entry->a;
        }
    }
    return text_format(run->texts,
                       "%s%s%s%s%s%s%s\n",
                       has_failed ? AFTER_FAILURE : "",
                       has_restarted ? AFTER_RESTART : "",
                       has_rescaled ? AFTER_RESCALE : "",
                       world->kind_counts[HOST_ZOMBIE] > 0 ? AFTER_ZOMBIE : "",
                       has_rebalanced ? AFTER_REBALANCE : "",
                       world->kind_counts[HOST_INPUT_ENDED] > 0 ? AFTER_END_OF_INPUT : "",
                       has_close_changes(run, record) ? AFTER_CLOSE_CHANGES : "");
}
