/* Some seeds lower a connector's limits of count or size, so that rolling, pipelining and back pressure
 * meet faults in a small run.
 *
 * A small run rarely fills a batch or rolls a file, so that code would never meet a fault. One
 * ordinary run in four therefore lowers the options of a SQL connector or a Connect sink that are
 * named like limits, such as `batch.size` or `buffer-flush.max-rows`. A Java or Python sink
 * declares its limits as options.
 *
 * - `lower_counts`. A batch or file has at most: 3. Work in flight has at most: 4.
 * - `lower_sizes`. A batch or file has at most: 256 bytes. Work in flight has at most: 16 KiB.
 *
 * Retries, timeouts, limits on one record, and all sizes under `--records` stay as they are. If the
 * sink cannot work with the lower limits, no run uses them, and a pass says so. A finding that
 * needs them names each, with your own value. `--set lower_sizes=false` switches that kind off. */
#ifndef SIM_CHECK_GENERATOR_LIMIT_RULES_H
#define SIM_CHECK_GENERATOR_LIMIT_RULES_H

#include "scenarios/read/contracts/lowered_limits.h"
#include "sim/check/generator/generator.h"

/* The longest padding of a run with lowered sizes. A few such rows fill a lowered queue. */
#define LIMIT_RULES_PADDING_MAX 5000

/* Call after the rules that choose the input. */
void limit_rules_add(struct generator *generator);

/* The flag of a kind, if the seeds draw it; else NULL. */
struct setting *limit_rules_drawn(const struct generator *generator, enum limit_kind kind);

/* The limits of a kind, if a scenario with these values lowers them; else NULL. */
const char *limit_rules_lowered(const struct generator *generator,
                                enum limit_kind kind,
                                const struct setting_value *values);

/* A line for each kind that no seed lowers although the connector has it. */
const char *limit_rules_untested(const struct generator *generator);

#endif
