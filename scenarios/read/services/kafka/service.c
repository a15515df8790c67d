#include "scenarios/read/services/service.h"

const struct service_descriptor service_kafka = {
    .wiring_or_null = &wiring_kafka,
    .served_or_null = &served_kafka,
    .hosted_or_null = &hosted_kafka,
};
