/* The messages and methods of kafka.def as C declarations, and the service's constants. */
#ifndef SINKS_PORT_KAFKA_H
#define SINKS_PORT_KAFKA_H

#include "sinks/port/broker.h"

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_structs.def"
#include "sinks/port/kafka.def"
#include "sinks/port/as_end.def"
/* clang-format on */

enum kafka_batch_kind {
    KAFKA_BATCH_PLAIN = 0,
    KAFKA_BATCH_TRANSACTIONAL,
    KAFKA_BATCH_ABORT_MARKER,
    KAFKA_BATCH_COMMIT_MARKER,
};

#define KAFKA_LATEST   (-1)
#define KAFKA_EARLIEST (-2)

extern const struct port_service kafka_service;

#endif
