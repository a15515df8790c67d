/* The checklists of shards, from their JSON results, as one. */
#ifndef SIM_CHECK_CHECKLIST_MERGED_H
#define SIM_CHECK_CHECKLIST_MERGED_H

#include "reports/checklist.h"
#include "sim/sweep/json_input.h"

/* The table so far with that of one more shard, in the input's pool. Errors are in input->failed. */
const struct report_checklist *merged_checklist(const struct report_checklist *before_or_null,
                                                struct json_input *input,
                                                json_t *checklist);

#endif
