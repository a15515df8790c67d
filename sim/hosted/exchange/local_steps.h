/* Fails the steps that a sink takes on its own machine, such as opening a file or a serializer. They
 * count as the fault `memory`, which is the lack of a local resource.
 *
 * A step that the sink's own code takes on its operator's thread can fail with an I/O error:
 *
 * - Python: opening a file, creating a temporary file or folder, and loading a key file with
 *   `google.auth`
 * - Flink: opening a file, creating a temporary file, `GoogleCredentials.fromStream`, and the
 *   `open` of a serialization schema
 *
 * The sink may fail its task, but it must not drop a row or leak what it has already started. In
 * Flink, a resource that the operator's `close` closes can throw too. In `faults.kinds`, these
 * failures belong to the kind `memory`. */
#ifndef SIM_HOSTED_EXCHANGE_LOCAL_STEPS_H
#define SIM_HOSTED_EXCHANGE_LOCAL_STEPS_H

#include "sim/hosted/attempts/driver.h"

/* Have the host ask before each such step of an operator, if one may fail in this run. */
void local_steps_extend_open(const struct hosted_operator *op, json_t *command);

/* Answer the reply `local_step`. Its thread waits for that, even after a crash. */
void local_steps_hear(struct hosted_operator *op, json_t *reply);

#endif
