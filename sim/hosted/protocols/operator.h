/* A writer or committer of a hosted sink, as the engine sees it. */
#ifndef SIM_HOSTED_PROTOCOLS_OPERATOR_H
#define SIM_HOSTED_PROTOCOLS_OPERATOR_H

#include "sim/hosted/attempts/driver.h"

extern const struct sink_half operator_writer;
extern const struct sink_half operator_committer;
/* For a version that hosted_type_read has accepted. */
const struct engine_protocol *operator_protocol_of(uint32_t version);

#endif
