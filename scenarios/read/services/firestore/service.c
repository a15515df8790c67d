#include "scenarios/read/services/service.h"

const struct service_descriptor service_firestore = {
    .wiring_or_null = &wiring_firestore,
    .served_or_null = &served_firestore,
    .hosted_or_null = &hosted_firestore,
};
