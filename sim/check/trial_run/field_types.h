/* Runs without faults in which a Kafka Connect task gets a field of each of Connect's types. */
#ifndef SIM_CHECK_TRIAL_RUN_FIELD_TYPES_H
#define SIM_CHECK_TRIAL_RUN_FIELD_TYPES_H

#include "sim/check/stages/stage.h"

/* A row that is silently dropped or changed is a finding. A task may refuse a type openly, by failing or with
 * a dead letter, which a caution then says. Call it after a trial run has passed. */
MUST_USE enum status field_types_try(struct stages *stages);

#endif
