/* The relay, which stands in the place of a model for every real server. */
#ifndef SCENARIOS_READ_SERVICES_SERVER_MODEL_H
#define SCENARIOS_READ_SERVICES_SERVER_MODEL_H

#include "sim/core/model.h"

/* The option `ddl` of a run whose sink must create its destinations. */
#define RELAY_NO_TABLES "-- no tables"

extern const struct model_type relay_model;

bool relay_model_has_lock_waits(const void *state);

#endif
