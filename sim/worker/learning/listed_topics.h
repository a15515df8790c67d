/* Some clients of Kafka, such as kafka-go's Writer, look for their topic in the list of all topics. They never
 * name it to the broker, so it is not created for them. */
#ifndef SIM_WORKER_LEARNING_LISTED_TOPICS_H
#define SIM_WORKER_LEARNING_LISTED_TOPICS_H

#include "sim/worker/learning/state.h"

/* After a trial in which the worker listed the topics and missed one: let every word exist as a topic that
 * its flags, command, variables or output have. True if the trial should be repeated. */
bool listed_topics_offer(struct learning *learning);

#endif
