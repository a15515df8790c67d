/* What the shards of a check covered together, from their JSON results. */
#ifndef SIM_CHECK_VERDICT_MERGED_SCOPE_H
#define SIM_CHECK_VERDICT_MERGED_SCOPE_H

#include "reports/records.h"
#include "sim/sweep/json_input.h"
#include "sim/sweep/summary.h"

/* Zeroed, it has no shard. It refers to the inputs, which must stay open. */
struct merged_scope {
    struct report_scope scope;
    const char *const *oracles; /* that judged a run of some shard */
    size_t oracle_count;
    uint32_t shards;
    uint32_t shards_with_code;
    uint32_t shards_with_checklist;
    json_t *assumptions_or_null; /* the first stored list, to which the others are added */
    json_t *code_or_null;        /* the first shard's, to which the others are added */
};

/* Add one record of evidence. The sizes of its runs go to `part`. Errors are in input->failed. */
void merged_scope_add(struct merged_scope *merged,
                      struct json_input *input,
                      json_t *evidence,
                      struct summary *part);

/* Set the scope of `run`, unless a shard has none: results of `run`, and those
 * of releases before 0.4. */
void merged_scope_finish(struct merged_scope *merged,
                         struct text_pool *texts,
                         const struct summary *whole,
                         struct report_run *run);

#endif
