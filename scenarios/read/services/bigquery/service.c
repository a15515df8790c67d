#include "scenarios/read/services/service.h"

const struct service_descriptor service_bigquery = {
    .wiring_or_null = &wiring_bigquery,
    .served_or_null = &served_bigquery,
    .hosted_or_null = &hosted_bigquery,
};
