/* The tasks that a handler of Cloud Tasks creates for itself: a delayed retry, a continuation or a fan-out.
 *
 * Such a task is no effect of its message, but a further delivery of it. So the message is acknowledged
 * only when all its tasks are done. The model keeps the task's name, as it does for any other. */
#ifndef SIM_WORKER_OWN_TASKS_H
#define SIM_WORKER_OWN_TASKS_H

#include "sim/worker/push_queue.h"

/* From now on, the queue gets the tasks for the handler, which listens at this port. */
void own_tasks_attach(struct push_queue *queue, uint16_t port);

#endif
