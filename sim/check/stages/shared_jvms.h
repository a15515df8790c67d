/* Whether a search may stand that has run in the JVMs of earlier checks (sim/process/child/spares.h).
 *
 * An earlier check can leave state behind that hides a bug of this one, such as the default locale. So a shared
 * JVM may search, but only a new one may acquit. */
#ifndef SIM_CHECK_STAGES_SHARED_JVMS_H
#define SIM_CHECK_STAGES_SHARED_JVMS_H

#include "sim/check/stages/stage.h"

/* Before the sink starts. With --repeat 0 nothing could confirm a shared JVM, so the check gets new ones. */
void shared_jvms_prepare(const struct options *options);

/* After the search: repeat its samples in a new JVM. If one disagrees, or there is none, say so, end the shared JVMs and return
 * false. The search must then begin again. */
bool shared_jvms_are_confirmed(struct stages *stages);

#endif
