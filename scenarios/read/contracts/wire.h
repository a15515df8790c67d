/* Ties a hosted sink into a scenario: its rows, its destination, and how stored records are recognised. */
#ifndef SCENARIOS_READ_CONTRACTS_WIRE_H
#define SCENARIOS_READ_CONTRACTS_WIRE_H

#include "scenarios/read/contracts/type.h"
#include "scenarios/read/load/scenario_build.h"

/* The last step of building a scenario, in place of the service's wiring. The value of each record
 * becomes its JSON row. ERR_OK, or the reader's error. */
MUST_USE enum err hosted_wire(struct build *build, struct wiring_windows *windows);

/* The key of a sink's rows, given the field of --key, which may be empty. */
struct hosted_field hosted_key(const struct hosted_type *type, const char *field);

#endif
