/* Sources whose samples cause nothing by themselves, as those of rules or of a table of customers. Results depend
 * on when such a row arrives, and sources keep no order with each other. So these samples are taken out of the
 * input, and become first rows (sim/core/engine/feed_sources.h). */
#ifndef SIM_WORKER_LEARNING_CONTROL_STREAMS_H
#define SIM_WORKER_LEARNING_CONTROL_STREAMS_H

#include "sim/worker/learning/state.h"

/* Take the sources in whose samples the user has put no place for a marker, if others have one. */
void control_streams_declare(struct learning *learning);

/* Call after a trial. True if further sources are control streams, so that the trial must be repeated. */
bool control_streams_find(struct learning *learning);

#endif
