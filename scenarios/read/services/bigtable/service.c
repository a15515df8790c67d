#include "scenarios/read/services/service.h"

const struct service_descriptor service_bigtable = {
    .wiring_or_null = &wiring_bigtable,
    .served_or_null = &served_bigtable,
    .hosted_or_null = &hosted_bigtable,
};
