/* The field and method tables of sinks/port/kafka.def. */
#include "sinks/port/kafka.h"

#include "sinks/base/check.h"
#include "sinks/base/digest.h"

#include <stddef.h>

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_tables.def"
#include "sinks/port/kafka.def"
#include "sinks/port/as_end.def"

static const struct port_method *const methods[] = {
#include "sinks/port/as_methods.def"
#include "sinks/port/kafka.def"
#include "sinks/port/as_end.def"
};
/* clang-format on */

const struct port_service kafka_service = {"kafka", methods, (uint16_t)ARRAY_COUNT(methods)};

uint64_t kafka_topic_id(struct bytes name)
{
    return digest_bytes(name);
}
