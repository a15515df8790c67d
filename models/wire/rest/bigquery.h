/* BigQuery's REST calls for datasets, tables, table data, jobs and queries.
 * https://docs.cloud.google.com/bigquery/docs/reference/rest */
#ifndef MODELS_WIRE_REST_BIGQUERY_H
#define MODELS_WIRE_REST_BIGQUERY_H

#include "models/wire/served.h"

struct rest_call bigquery_rest_request(struct text_pool *scratch,
                                       const struct http_request *request);
struct http_response bigquery_rest_reply(struct text_pool *scratch,
                                         const struct port_answer *answer,
                                         const struct rpc_status *status,
                                         uint64_t context);

/* The context of a call that reads a page: the index of its first item, and two flags. */
#define BIGQUERY_PAGE_START       ((UINT64_C(1) << 60) - 1)
#define BIGQUERY_NO_ROWS          (UINT64_C(1) << 61)
#define BIGQUERY_INT64_TIMESTAMPS (UINT64_C(1) << 63)

/* What the API calls the reason of an error, such as "backendError". */
const char *bigquery_reason_word(uint32_t number);

#endif
