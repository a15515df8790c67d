/* Parts of the records of runs, read back from JSON. What is not good is told, and is in
 * input->failed. */
#ifndef SIM_SWEEP_RUN_RECORDS_H
#define SIM_SWEEP_RUN_RECORDS_H

#include "reports/records.h"
#include "sim/sweep/json_input.h"
#include "sim/sweep/summary.h"

enum report_verdict run_record_verdict(struct json_input *input, json_t *object, const char *key);

/* The kind of subject by its text, as summary_subject writes it. */
uint8_t run_record_subject_kind(const char *subject);

/* The ranges of source lines under a key, or NULL if the key is absent. */
const struct report_source *
run_record_sources(struct json_input *input, json_t *object, const char *key, size_t *count);

/* A violation and what its details say beside it. */
void run_record_violation(struct json_input *input,
                          json_t *object,
                          json_t *detail,
                          struct report_violation *violation);

/* The id, severity and runs of a violation's cause, which results up to 0.4.0 lack. */
void run_record_cause(struct json_input *input, json_t *object, struct report_violation *violation);

/* Add the accepted findings of a shard to those of the others, and its counts to its summary. */
void run_record_accepted(struct json_input *input,
                         json_t *object,
                         struct summary *summary,
                         struct report_run *run);

/* Add the open questions of a shard that the run lacks. */
void run_record_questions(struct json_input *input, json_t *object, struct report_run *run);

/* Add to *summary in how many runs each fault kind of the list fired. A bit for each kind listed. */
uint32_t run_record_kinds(struct json_input *input, json_t *list, struct summary *summary);

/* What the shards of a sweep or an exploration have in common. Zeroed, none has been seen. */
struct run_shards {
    bool *seen; /* by index */
    uint32_t seen_count;
    struct report_count *marks; /* their sums */
    size_t mark_count;
};

/* Count a shard, and set run->shard_count. False if it does not fit the others. */
bool run_record_shard(struct json_input *input,
                      json_t *evidence,
                      struct run_shards *shards,
                      struct report_run *run);
void run_record_marks(struct json_input *input, json_t *evidence, struct run_shards *shards);

/* Take over what a shard says about the scope of its verdict. Shards of other inputs fail. */
void run_record_scope(struct json_input *input,
                      json_t *evidence,
                      struct summary *summary,
                      struct summary_demand *demand,
                      struct report_run *run);

/* Add the numbers of runs that broke each oracle. */
void run_record_violating(struct json_input *input,
                          json_t *evidence,
                          uint64_t counts[SUMMARY_ORACLE_COUNT]);

#endif
