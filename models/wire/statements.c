#include "models/wire/statements.h"

#include "sinks/port/bigquery.h"
#include "sinks/port/spanner.h"

static struct bytes text_of(const struct port_message *request, const void *payload)
{
    if (request == &bigquery_query_request_message) {
        return ((const struct bigquery_query_request *)payload)->query;
    }
    if (request == &spanner_execute_sql_request_message) {
        return ((const struct spanner_execute_sql_request *)payload)->sql;
    }
    if (request == &bigquery_insert_job_request_message) {
        const struct bigquery_job *job = ((const struct bigquery_insert_job_request *)payload)->job;
        if (job != NULL && job->configuration != NULL && job->configuration->query != NULL) {
            return job->configuration->query->query;
        }
    }
    if (request == &spanner_execute_batch_dml_request_message) {
        const struct spanner_execute_batch_dml_request *batch = payload;
        if (batch->statements.count > 0) {
            return ((const struct spanner_statement *)batch->statements.items[0])->sql;
        }
    }
    return (struct bytes){0};
}

struct sql_shape statement_of_request(const struct port_method *method, const void *payload)
{
    return sql_shape_of(text_of(method->request, payload), '`');
}
