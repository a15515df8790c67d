/* The conditions of Kafka that a sink's own requests can break. */
#ifndef SCENARIOS_READ_SERVICES_KAFKA_BREACHES_H
#define SCENARIOS_READ_SERVICES_KAFKA_BREACHES_H

#include "scenarios/read/contracts/service.h"

/* As breach_or_null of struct hosted_service. */
struct hosted_breach kafka_breach(struct text_pool *pool,
                                  const struct port_envelope *request,
                                  const struct hosted_job *job);

#endif
