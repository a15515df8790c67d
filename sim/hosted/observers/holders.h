/* Asks a host of Flink's tasks which operator's state last had a lost record, or the file or
 * transaction that it was written to. The answer only adds to the trace. */
#ifndef SIM_HOSTED_OBSERVERS_HOLDERS_H
#define SIM_HOSTED_OBSERVERS_HOLDERS_H

#include "sim/hosted/attempts/driver.h"

/* Does nothing unless the run is traced, and its job finished without a record. */
void holders_ask(struct hosted *hosted, const struct result *result);

/* The sentence becomes the text of the position after the journal's last. */
void holders_hear(struct hosted *hosted, json_t *reply);

#endif
