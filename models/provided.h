/* A worker's queues and tables are created as it first names them, by requests of the run itself. They stand
 * for resources that were there at the start, so a model's options for those apply to them too. */
#ifndef MODELS_PROVIDED_H
#define MODELS_PROVIDED_H

#include "sim/core/model.h"

static inline bool provided_by_run(const struct model_request *request)
{
    return request->sender == lane_make(LANE_RUN, 0);
}

#endif
