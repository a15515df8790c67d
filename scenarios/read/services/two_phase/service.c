#include "scenarios/read/services/service.h"

const struct service_descriptor service_broker = {
    .wiring_or_null = &wiring_broker,
};

const struct service_descriptor service_database = {
    .wiring_or_null = &wiring_database,
};
