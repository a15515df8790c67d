/* Parses a Flink configuration file, the Kubernetes operator's FlinkDeployment, a ConfigMap or a
 * Compose file into flat keys such as "execution.checkpointing.interval". */
#ifndef SCENARIOS_READ_FLINK_CONFIG_FILE_H
#define SCENARIOS_READ_FLINK_CONFIG_FILE_H

#include "sim/os/text.h"

struct flink_entry {
    const struct flink_entry *previous;
    const char *key;
    const char *value_or_null; /* NULL for a list */
    size_t line;
    const char *place_or_null; /* for messages, instead of the line */
    size_t conflict_line;      /* where another container or job gets another value; 0: nowhere */
    bool is_reset;             /* it removes the key */
    bool is_after_job;         /* so it has no effect */
};

const struct flink_entry *
flink_entry_add(struct text_pool *texts, const struct flink_entry *last, struct flink_entry entry);

/* The entry that is in force for a key, or NULL. The last one wins, as in flink-conf.yaml. */
const struct flink_entry *flink_entry_find(const struct flink_entry *last, const char *key);

/* The entry, with a conflict if the other one has a conflict or another value. */
struct flink_entry flink_entry_against(struct flink_entry entry,
                                       const struct flink_entry *other_or_null);

/* Parse UTF-8 text with nested or dotted keys. *last is the file's last entry, or NULL if it has
 * none. With allow_legacy, text that is not YAML is read as Flink reads flink-conf.yaml: one
 * "key: value" per line. Returns NULL, or the place and cause of an error. */
const char *flink_config_parse(struct text_pool *texts,
                               struct bytes text,
                               bool allow_legacy,
                               const struct flink_entry **last);

#endif
