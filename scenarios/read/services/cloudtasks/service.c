#include "scenarios/read/services/service.h"

const struct service_descriptor service_cloudtasks = {
    .wiring_or_null = &wiring_cloudtasks,
    .served_or_null = &served_cloudtasks,
    .hosted_or_null = &hosted_cloudtasks,
};
