/* The records of --records. The file is read once, and each scenario takes a window of it. */
#ifndef SIM_CHECK_GENERATOR_USER_RECORDS_H
#define SIM_CHECK_GENERATOR_USER_RECORDS_H

#include "scenarios/read/load/record_file.h"
#include "sim/check/generator/ruleset.h"

/* All zero when there is no file. */
struct user_records {
    bool ignores_unknown; /* set before init */
    struct bytes schema_text;
    struct record_file file;
    const struct bigquery_table_schema *schema_or_null;
    uint64_t bytes_max;  /* of one record's key and value */
    uint32_t window_max; /* records in one scenario */
    struct scenario_store memory;
};

/* Read the file, if the settings name one, and pin what it decides: keys and splits. False with a
 * line on standard error. Call user_records_fini in any case. */
MUST_USE bool user_records_init(struct user_records *records, struct settings *settings);
void user_records_fini(struct user_records *records);

/* Add the rules that choose a window of about workload.records records. */
void user_records_add_rules(const struct user_records *records, struct ruleset *rules);

/* Put a scenario's window of the records, and the schema, into its JSON, which then needs no file. */
void user_records_embed(const struct user_records *records, json_t *scenario);

/* Of all records, wherever they came from. */
uint64_t user_records_digest(const struct user_records *records);

#endif
