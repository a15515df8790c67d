#include "scenarios/read/services/service.h"

const struct service_descriptor service_files = {
    .wiring_or_null = &wiring_files,
    .served_or_null = &served_files,
    .hosted_or_null = &hosted_files,
};
