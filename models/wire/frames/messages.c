/* The tables of messages.def. */
#include "models/wire/frames/messages.h"

#include "sinks/base/check.h"

#include <stddef.h>

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_tables.def"
#include "models/wire/frames/messages.def"
#include "sinks/port/as_end.def"

static const struct port_method *const methods[] = {
#include "sinks/port/as_methods.def"
#include "models/wire/frames/messages.def"
#include "sinks/port/as_end.def"
};
/* clang-format on */

const struct port_service relay_service = {"server", methods, (uint16_t)ARRAY_COUNT(methods)};
