#include "scenarios/read/services/service.h"

const struct service_descriptor service_pubsub = {
    .wiring_or_null = &wiring_pubsub,
    .served_or_null = &served_pubsub,
    .hosted_or_null = &hosted_pubsub,
};
