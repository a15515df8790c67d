#include "scenarios/read/services/service.h"

const struct service_descriptor service_postgres = {
    .wiring_or_null = &wiring_postgres,
    .served_or_null = &served_postgres,
    .hosted_or_null = &hosted_postgres,
};
