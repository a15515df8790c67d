/* Runs without faults in which one part of some records is odd; see scenarios/read/contracts/odd_records.h.
 *
 * The records around them must arrive. A sink may openly refuse an odd one, which gives a caution.
 *
 * Odd records. In runs without faults, every third record has an unusual key, value, header,
 * timestamp, field or array, as far as its engine has them; `sinkproof list fields` lists these
 * under `workload.odd`. The records around it must arrive, but one with an odd key or value may be
 * dropped or stored in any form. A sink that refuses such a record with a clear error is named
 * under `not tested`. An accident such as a null pointer is a finding if the key and value were
 * ordinary. Odd inputs that reach new lines are then combined with faults. `--records` or `--set
 * workload.odd=none` switches this off. */
#ifndef SIM_CHECK_INPUTS_ODD_PARTS_H
#define SIM_CHECK_INPUTS_ODD_PARTS_H

#include "sim/check/inputs/kept.h"
#include "sim/check/stages/stage.h"

#define ODD_PARTS_KEPT_MAX 4u

/* How many runs it makes. */
uint32_t odd_parts_count(const struct generator *generator);

/* Keeps the inputs that reach most new lines of the sink. */
MUST_USE enum status odd_parts_try(struct stages *stages, struct kept_inputs *kept);

#endif
