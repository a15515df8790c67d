/* The services of a hosted sink's run, and which of their resources are judged. */
#ifndef SCENARIOS_READ_CONTRACTS_DESTINATIONS_H
#define SCENARIOS_READ_CONTRACTS_DESTINATIONS_H

#include "scenarios/read/contracts/type.h"
#include "scenarios/read/load/scenario_build.h"

/* Add a model of every other service, create the dead-letter topic, and tell the judge where rows belong.
 * Call it when the run recognises its rows. ERR_OK, or the reader's error. */
MUST_USE enum err hosted_destinations_attach(struct build *build,
                                             const struct hosted_type *type,
                                             struct hosted_field key);

/* Whether nothing lets the sink give up a row that the service calls invalid. */
bool hosted_keeps_rejected_rows(const struct hosted_type *type);

#endif
