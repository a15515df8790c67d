/* The descriptor of a service. Commands find all that they know of a service through it. */
#ifndef SCENARIOS_READ_SERVICES_SERVICE_H
#define SCENARIOS_READ_SERVICES_SERVICE_H

#include "models/wire/served.h"

struct wiring;
struct hosted_service;

struct service_descriptor {
    const struct wiring *wiring_or_null;         /* for scenarios and sinks in C: wiring.h */
    const struct served_service *served_or_null; /* its network API */
    const struct hosted_service
        *hosted_or_null; /* for Java and Python sinks: ../hosted/service.h */
};

/* A service defines only the parts that it has. */
#define SERVICE(name)                                                                              \
    extern const struct service_descriptor service_##name;                                         \
    extern const struct wiring wiring_##name;                                                      \
    extern const struct served_service served_##name;                                              \
    extern const struct hosted_service hosted_##name;
#include "scenarios/read/services/services.def"

extern const struct service_descriptor *const all_services[];
extern const size_t all_service_count;

/* The network APIs, by the indexes that histories store. */
enum {
#define SERVED(name) SERVED_INDEX_##name,
#include "scenarios/read/services/services.def"
    SERVED_COUNT,
};

extern const struct served_service *const served_services[SERVED_COUNT];

#define SERVED_TABLE ((struct served_table){served_services, SERVED_COUNT})

#endif
