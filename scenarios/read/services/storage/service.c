#include "scenarios/read/services/service.h"

const struct service_descriptor service_storage = {
    .wiring_or_null = &wiring_storage,
    .served_or_null = &served_storage,
    .hosted_or_null = &hosted_storage,
};
