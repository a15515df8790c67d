#include "scenarios/read/services/service.h"

const struct service_descriptor service_spanner = {
    .wiring_or_null = &wiring_spanner,
    .served_or_null = &served_spanner,
    .hosted_or_null = &hosted_spanner,
};
