/* Translates Flink's parallelism, checkpointing and restart settings into scenario fields. */
#ifndef SCENARIOS_READ_FLINK_SETTINGS_H
#define SCENARIOS_READ_FLINK_SETTINGS_H

#include "scenarios/read/flink/config_file.h"
#include "sim/os/text.h"

struct flink_settings {
    struct bytes overlay; /* JSON, for scenario_options.overlay */
    const char *report;   /* a line per setting that was used, and per related one that was not */
    bool has_interval;    /* of checkpoints */
};

/* Both return NULL, or the place and cause of an error. Results live in texts. */
const char *
flink_settings_read(struct text_pool *texts, const char *path, struct flink_settings *settings);
const char *flink_settings_parse(struct text_pool *texts,
                                 struct bytes text,
                                 bool allow_legacy,
                                 struct flink_settings *settings);

/* Only read the file, for a job that runs on Flink itself. */
const char *
flink_entries_read(struct text_pool *texts, const char *path, const struct flink_entry **last);

/* Translate the SET statements of a SQL job that is being checked. It need not have any. A value that
 * cannot be used is only reported, so that the other settings still apply. */
void flink_settings_of_entries(struct text_pool *texts,
                               const struct flink_entry *last_or_null,
                               struct flink_settings *settings);

#endif
