/* Parses a Flink configuration file, or the Kubernetes operator's FlinkDeployment, into flat keys such as
 * "execution.checkpointing.interval". */
#ifndef SCENARIOS_SRC_SETUP_FLINK_CONFIG_FILE_H
#define SCENARIOS_SRC_SETUP_FLINK_CONFIG_FILE_H

#include "scenarios/src/base/text.h"

struct flink_entry {
    const struct flink_entry *previous;
    const char *key;
    const char *value_or_null; /* NULL for a list */
    size_t line;
};

/* Parse UTF-8 text with nested or dotted keys. *last is the file's last entry, or NULL if it has
 * none. With allow_legacy, text that is not YAML is read as Flink reads flink-conf.yaml: one
 * "key: value" per line. Returns NULL, or the place and cause of an error. */
const char *flink_config_parse(struct text_pool *texts,
                               struct bytes text,
                               bool allow_legacy,
                               const struct flink_entry **last);

#endif
