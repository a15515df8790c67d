#include "scenarios/read/services/service.h"

/* A contract names a kind of server instead; see hosted.h. */
const struct service_descriptor service_server = {
    .wiring_or_null = &wiring_server,
    .served_or_null = &served_server,
};
