/* The `create` function of each served service, defined in its folder's create.c. */
#ifndef SCENARIOS_READ_SERVICES_CREATIONS_H
#define SCENARIOS_READ_SERVICES_CREATIONS_H

#include "scenarios/read/services/service.h"

service_creator bigquery_creation;
service_creator bigtable_creation;
service_creator cloudtasks_creation;
service_creator pubsub_creation;
service_creator spanner_creation;

#endif
