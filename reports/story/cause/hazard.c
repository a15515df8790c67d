#include "reports/story/cause/hazard.h"

const struct hazard_type hazard_types[HAZARD_COUNT] = {
    [HAZARD_NONE] = {"", ""},
    [HAZARD_ENDLESS_COMMIT] =
        {"/librdkafka-endless-commit",
         "librdkafka retries a commit for ever after a cut connection, if a round trip to the "
         "broker is longer than retry.backoff.ms"},
    [HAZARD_STALE_COORDINATOR] =
        {"/librdkafka-stale-coordinator",
         "librdkafka never sends the offsets of a transaction, once a cut connection has made it"
         " bootstrap again"},
    [HAZARD_IGNORED_OFFSET] =
        {"/librdkafka-ignored-offset",
         "librdkafka ignores the committed offset at a rebalance, while a transaction has an "
         "offset of the group"},
    [HAZARD_STUCK_TRANSACTION_FLAG] =
        {"/spanner-nested-transaction",
         "after one failed CreateSession, google-cloud-spanner for Python refuses every "
         "transaction of that thread as nested"},
    [HAZARD_UNTIMED_LOOKUP] =
        {"/bigquery-untimed-lookup",
         "load_table_from_json of google-cloud-bigquery for Python looks the table up without a "
         "timeout, even if it is given one"},
    [HAZARD_RETRY_AFTER_CLOSE] =
        {"/bigquery-retry-after-close",
         "google-cloud-bigquerystorage for Java never completes an append that gets a retryable "
         "error after its StreamWriter was closed"},
};
