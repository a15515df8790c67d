/* BigQuery's REST calls for datasets, tables, table data and the queries about table options.
 * https://docs.cloud.google.com/bigquery/docs/reference/rest */
#ifndef SCENARIOS_SRC_SETUP_SERVICES_BIGQUERY_REST_H
#define SCENARIOS_SRC_SETUP_SERVICES_BIGQUERY_REST_H

#include "scenarios/src/setup/services/served.h"

struct rest_call bigquery_rest_request(struct text_pool *scratch,
                                       const struct http_request *request);
json_t *bigquery_rest_response(const struct port_answer *answer,
                               const struct rpc_status *status,
                               uint64_t context,
                               uint32_t *http_status);

#endif
