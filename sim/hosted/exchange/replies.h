/* Reads the host's lines. Those of an operator become items of its queue. */
#ifndef SIM_HOSTED_EXCHANGE_REPLIES_H
#define SIM_HOSTED_EXCHANGE_REPLIES_H

#include "sim/hosted/attempts/driver.h"

void replies_hear(struct hosted *hosted);

/* Returns an enum sink_signal. */
uint8_t replies_signal(struct hosted_operator *op, json_t *name);

#endif
