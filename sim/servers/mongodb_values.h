/* MongoDB makes ObjectIds and dates from its real clock. So that a run repeats, sinkproof reads them back as
 * serial numbers and as the run's own time. The worker still sees the real ones. */
#ifndef SIM_SERVERS_MONGODB_VALUES_H
#define SIM_SERVERS_MONGODB_VALUES_H

#include "sim/os/text.h"
#include "sinks/base/units.h"

struct mongodb_values;

/* For one run. `example` is any ObjectId that the server has made. */
struct mongodb_values *mongodb_values_create(struct text_pool *pool, struct bytes example);

void mongodb_values_see_request(struct mongodb_values *values, struct bytes request, nanos wall);

struct bytes
mongodb_values_json(struct mongodb_values *values, struct text_pool *pool, struct bytes document);

#endif
