#include "scenarios/read/services/service.h"

const struct service_descriptor *const all_services[] = {
#define SERVICE(name) &service_##name,
#include "scenarios/read/services/services.def"
};
const size_t all_service_count = ARRAY_COUNT(all_services);

const struct served_service *const served_services[SERVED_COUNT] = {
#define SERVED(name) &served_##name,
#include "scenarios/read/services/services.def"
};
