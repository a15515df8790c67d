#include "reports/story/cause/hazard.h"

const struct hazard_type hazard_types[HAZARD_COUNT] = {
    [HAZARD_NONE] = {"", "", "", 0},
    [HAZARD_ENDLESS_COMMIT] =
        {"/librdkafka-endless-commit",
         "librdkafka retries a commit for ever after a cut connection, if a round trip to the "
         "broker "
         "is longer than retry.backoff.ms",
         "set retry.backoff.ms to 1000, so that only a round trip of a second does this; if the "
         "broker is always near, declare that with --set link.latency=5ms",
         NEEDS(UNFINISHED) | NEEDS(DISTURBED)},
    [HAZARD_STALE_COORDINATOR] =
        {"/librdkafka-stale-coordinator",
         "librdkafka never sends the offsets of a transaction, once a cut connection has made it "
         "bootstrap again",
         "set the producer's metadata.recovery.strategy to none, or exit if "
         "send_offsets_to_transaction takes too long",
         NEEDS(UNFINISHED) | NEEDS(DISTURBED)},
    [HAZARD_IGNORED_OFFSET] =
        {"/librdkafka-ignored-offset",
         "librdkafka ignores the committed offset at a rebalance, while a transaction has an "
         "offset "
         "of the group",
         "in the callback for an assignment, assign the offsets that committed() returns",
         NEEDS(REDELIVERED)},
    [HAZARD_STUCK_TRANSACTION_FLAG] = {"/spanner-nested-transaction",
                                       "after one failed CreateSession, google-cloud-spanner for "
                                       "Python refuses every transaction "
                                       "of that thread as nested",
                                       "exit when run_in_transaction raises this RuntimeError",
                                       NEEDS(DISTURBED)},
    [HAZARD_UNTIMED_LOOKUP] =
        {"/bigquery-untimed-lookup",
         "load_table_from_json of google-cloud-bigquery for Python looks the table up without a "
         "timeout, even if it is given one",
         "pass job_config=LoadJobConfig(autodetect=False), or one with a schema, so that the table "
         "is not looked up",
         NEEDS(UNANSWERED)},
    [HAZARD_RETRY_AFTER_CLOSE] =
        {"/bigquery-retry-after-close",
         "google-cloud-bigquerystorage for Java never completes an append that gets a retryable "
         "error after its StreamWriter was closed",
         "wait for all appends before closing the StreamWriter",
         NEEDS(DISTURBED)},
};
