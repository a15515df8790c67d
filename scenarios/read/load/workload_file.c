/* Turns the records of a user's file into the source's log. What the file does not say (poison
 * shares; for rows also splits, event times and perhaps keys) comes from a generated workload of
 * the same length, so these settings mean the same with and without a file. */
#include "scenarios/read/load/record_file.h"
#include "scenarios/read/load/record_index.h"
#include "scenarios/read/load/scenario_reader.h"
#include "scenarios/read/load/workload.h"
#include "sinks/base/digest.h"

#include <inttypes.h>

/* Order the records by their own splits, in file order within each. */
static enum err place_records(struct reader *reader,
                              const struct record_file *file,
                              struct source_record *records,
                              struct source_log *log)
{
    uint32_t *starts = scenario_take(reader->memory, (log->split_count + 1) * sizeof *starts);
    uint32_t *placed = scenario_take(reader->memory, log->split_count * sizeof *placed);
    if (starts == NULL || placed == NULL) {
        return reader_out_of_memory(reader);
    }
    for (uint32_t i = 0; i < file->count; i++) {
        starts[file->records[i].split + 1]++;
    }
    for (uint32_t split = 0; split < log->split_count; split++) {
        starts[split + 1] += starts[split];
    }
    for (uint32_t i = 0; i < file->count; i++) {
        const uint32_t split = file->records[i].split;
        struct sink_record *record = &records[starts[split] + placed[split]].record;
        *record = file->records[i];
        record->position = placed[split]++;
    }
    log->split_starts = starts;
    return ERR_OK;
}

static enum err place_rows(struct reader *reader,
                           const struct record_file *file,
                           const struct workload_options *options,
                           struct source_record *records)
{
    struct record_index keys = {0};
    const enum err err = record_index_init(reader, file->count, &keys);
    for (uint32_t i = 0; err == ERR_OK && i < file->count; i++) {
        struct sink_record *record = &records[i].record;
        record->value = file->records[i].value;
        if (file->has_keys) {
            record->key = file->records[i].key;
            const bool is_new = record_index_add(&keys, digest_bytes(record->key), i + 1);
            record->change = workload_change_of(options, i, !is_new);
        }
    }
    return err;
}

/* The changes of a key stay in one split and in order, as in a partition of Kafka. */
static enum err place_changes(struct reader *reader,
                              const struct record_file *file,
                              const struct workload_options *options,
                              struct source_record *records,
                              struct source_log *log)
{
    struct sink_record *changes = scenario_take(reader->memory, file->count * sizeof *changes);
    if (changes == NULL) {
        return reader_out_of_memory(reader);
    }
    for (uint32_t i = 0; i < file->count; i++) {
        changes[i] = file->records[i];
        changes[i].split = (uint32_t)(digest_bytes(changes[i].key) % log->split_count);
        changes[i].event_time = i * options->interval;
    }
    log->first_position = 0;
    return place_records(
        reader, &(struct record_file){.records = changes, .count = file->count}, records, log);
}

/* Records with equal values cannot be told apart at the service: the oracles must know, and all of
 * them must be poisoned or none. */
static enum err
note_equal_values(struct reader *reader, struct source_record *records, struct source_log *log)
{
    struct record_index values = {0};
    const enum err err = record_index_init(reader, log->record_count, &values);
    log->equal_payloads = false;
    for (uint32_t i = 0; err == ERR_OK && i < log->record_count; i++) {
        records[i].digest = digest_bytes(records[i].record.value);
        if (!record_index_add(&values, records[i].digest, i + 1)) {
            const record_id first = record_index_find(&values, records[i].digest);
            records[i].traits = records[first - 1].traits;
            log->equal_payloads = true;
        }
    }
    return err;
}

enum err workload_of_file(struct reader *reader,
                          const struct record_file *file,
                          const struct workload_options *options,
                          struct source_log *log)
{
    if (file->split_count > options->split_count) {
        return reader_say(reader,
                          ERR_INVALID,
                          "",
                          "line %" PRIu32 ": split: %" PRIu32 "; allowed: 0 to %" PRIu32
                          " (workload.splits)",
                          file->split_line,
                          file->split_count - 1,
                          options->split_count - 1);
    }
    struct workload_options generated = *options;
    generated.record_count = file->count;
    generated.payload_size = WORKLOAD_PAYLOAD_MIN;
    generated.equal_payloads = true; /* the values are replaced, so keep them all small */
    generated.repeats = (struct ratio){0, 1};
    enum err err = workload_generate(reader, &generated, log);
    if (err != ERR_OK) {
        return err;
    }
    struct source_record *records = scenario_take(reader->memory, file->count * sizeof *records);
    if (records == NULL) {
        return reader_out_of_memory(reader);
    }
    memcpy(records, log->records, file->count * sizeof *records);
    log->records = records;
    log->json_rows = file->is_rows;
    err = file->is_changelog ? place_changes(reader, file, options, records, log)
          : file->is_rows    ? place_rows(reader, file, options, records)
                             : place_records(reader, file, records, log);
    return err == ERR_OK ? note_equal_values(reader, records, log) : err;
}
