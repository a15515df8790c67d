#include "scenarios/read/contracts/fixed_options.h"

#include "sim/os/words.h"

#include <string.h>

static const struct {
    const char *model;
    const char *by_contract;
    const char
        *for_worker; /* they act only as the model starts, or the trial run would need them too */
} fixed[] = {
    {"bigquery",
     "table new_tables_read",
     "table_exists table_rows primary_key key_columns max_staleness contract_label_value "
     "column_default "
     "owner owner_before"},
    {"bigtable", "tables families", "table_state families marker_family marker_max_age"},
    {"cloudtasks", "queue", "queue_settings"},
    {"kafka", "compacted judges_timestamps", "partitions"},
    {"postgres", "tables", ""},
    {"pubsub", "topic", "topics_exist"},
    {"spanner", "database", "ddl"},
    {"storage", "destinations", "destinations"},
};

const char *fixed_options_reason(const struct model_type *model, const char *key, bool has_contract)
{
    for (size_t i = 0; i < ARRAY_COUNT(fixed); i++) {
        if (strcmp(fixed[i].model, model->name) == 0 &&
            words_contain(has_contract ? fixed[i].by_contract : fixed[i].for_worker,
                          bytes_of_text(key))) {
            return has_contract ? "the sink's contract decides it"
                                : "a worker's resources are made as it first uses them; see "
                                  "--schema, --setup and workload.splits";
        }
    }
    return NULL;
}
