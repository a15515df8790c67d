#include "scenarios/read/services/service.h"

const struct service_descriptor service_generic = {
    .wiring_or_null = &wiring_generic,
};

const struct service_descriptor service_table = {
    .wiring_or_null = &wiring_table,
};

const struct service_descriptor service_keyed = {
    .wiring_or_null = &wiring_keyed,
};
