/* Runs the `decode` function of a Java or Python sink. It has a process of its own, so that decoding
 * cannot change what the sink does. That process starts when the first payload needs it. */
#ifndef SIM_HOSTED_DESTINATIONS_DECODER_H
#define SIM_HOSTED_DESTINATIONS_DECODER_H

#include "scenarios/read/records/terms.h"
#include "sim/process/child/launch.h"

/* Both do nothing unless the terms declare a decoder. What the launch points to is borrowed. */
void decoder_attach(struct record_terms *terms, const struct launch *launch, nanos hang_after);
void decoder_detach(struct record_terms *terms);

#endif
