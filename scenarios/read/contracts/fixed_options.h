/* The options of models that cannot take effect for a hosted sink or a worker. */
#ifndef SCENARIOS_READ_CONTRACTS_FIXED_OPTIONS_H
#define SCENARIOS_READ_CONTRACTS_FIXED_OPTIONS_H

#include "sim/core/model.h"

/* Why a user may not set the option, as a sentence; NULL if it takes effect. */
const char *
fixed_options_reason(const struct model_type *model, const char *key, bool has_contract);

#endif
