/* The messages and methods of broker.def as C declarations, and the service's constants. */
#ifndef SINKS_PORT_BROKER_H
#define SINKS_PORT_BROKER_H

#include "sinks/port/port.h"

#include <stdbool.h>
#include <stdint.h>

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_structs.def"
#include "sinks/port/broker.def"
#include "sinks/port/as_end.def"
/* clang-format on */

/* Kafka's error codes, in port_cause.reason. The retriable ones come with ABORTED. */
enum broker_error {
    BROKER_NONE = 0,
#define BROKER_ERROR(name, number, code) BROKER_##name = (number),
#include "sinks/port/broker_errors.def"
#undef BROKER_ERROR
};

/* "PRODUCER_FENCED"; NULL for a number that is not one of the errors above. */
const char *broker_error_name(uint32_t reason);

/* The topic whose subscribers act on every record, such as by sending an email. */
#define BROKER_NOTIFICATION_TOPIC "notifications"

extern const struct port_service broker_service;

#endif
