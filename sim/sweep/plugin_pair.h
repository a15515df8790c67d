/* The two sides of an upgrade of a sink in C, as one sink. Each of its writers and committers is one of the side that
 * the job has reached when it starts (sim/core/engine/upgrade.h). The engine keeps their state as bytes. */
#ifndef SIM_SWEEP_PLUGIN_PAIR_H
#define SIM_SWEEP_PLUGIN_PAIR_H

#include "reports/records.h"
#include "scenarios/read/options.h"
#include "scenarios/read/plugin/plugin.h"
#include "sim/hosted/exchange/sides.h"

struct plugin_pair;

/* Load --upgrade-from beside the new side, which is borrowed. NULL after a line on standard error. */
struct plugin_pair *plugin_pair_create(const struct options *options, const struct sink_type *new);
void plugin_pair_destroy(struct plugin_pair *pair_or_null);

const struct sink_type *plugin_pair_type(const struct plugin_pair *pair);

/* For the later runs of this process. */
void plugin_pair_set_course(struct plugin_pair *pair, enum sides_course course);

/* What has crossed in the runs of all processes so far. */
struct report_upgrade plugin_pair_counts(const struct plugin_pair *pair);

#endif
