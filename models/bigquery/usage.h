/* How much of BigQuery's quotas a run has used. */
#ifndef MODELS_BIGQUERY_USAGE_H
#define MODELS_BIGQUERY_USAGE_H

#include "sim/core/model.h"

enum bigquery_quota {
    BIGQUERY_QUOTA_TABLE_CHANGES = 0, /* of the busiest destination */
    BIGQUERY_QUOTA_LOADS,
    BIGQUERY_QUOTA_COPIES,
    BIGQUERY_QUOTA_STREAMS,
    BIGQUERY_QUOTA_COUNT,
};

struct bigquery_usage {
    struct bigquery_use {
        const char *what; /* static, in the plural */
        uint64_t used;
        uint64_t allowed;
        nanos period;
    } quotas[BIGQUERY_QUOTA_COUNT];
};

/* The run must have a model of BigQuery and its whole journal, and be shorter than a day. */
struct bigquery_usage bigquery_usage_of(const struct world *world);

#endif
