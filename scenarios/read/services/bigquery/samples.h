/* Sample rows with the edge values of a table's columns. */
#ifndef SCENARIOS_READ_SERVICES_BIGQUERY_SAMPLES_H
#define SCENARIOS_READ_SERVICES_BIGQUERY_SAMPLES_H

#include "scenarios/read/contracts/service.h"

/* As sample_or_null of struct hosted_service. */
struct bytes bigquery_sample_row(struct text_pool *pool,
                                 const char *schema,
                                 const char *destination,
                                 uint32_t index);

#endif
