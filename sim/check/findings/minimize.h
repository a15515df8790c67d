/* Shrinks the scenario and the tape of a failure together.
 *
 * The findings share 45 seconds for shrinking, and each gets at least 15; `--shrink-for` sets
 * another limit. Saved and accepted findings are not shrunk. A run that took more than five seconds
 * is shrunk only with that flag, or by the `shrink` command that the check prints.
 *
 * A Java, SQL, Connect or Python sink makes many runs in one process, so a violation is a finding
 * only if it repeats in a fresh process. If none does, the status is 3. */
#ifndef SIM_CHECK_FINDINGS_MINIMIZE_H
#define SIM_CHECK_FINDINGS_MINIMIZE_H

#include "sim/check/check.h"
#include "sim/sweep/summary.h"

struct minimal {
    struct pick *recipe;
    uint64_t dropped; /* of the settings of a probe, as in struct tuning */
    struct tape tape;
    struct summary_finding finding; /* as this scenario and tape show it */
    const char *value;              /* of a sample row, that the failure needs; or "" */
    bool is_cut_short;              /* by the time limit */
    uint32_t deviations_found;      /* on the tape before shrinking */
};

/* Fill *minimal, in the session's pool, with the simplest run found that has the same cause.
 * `count` findings share the time for that. STATUS_OK; or, with a line on standard error, STATUS_NONDETERMINISM if the finding's seed does not
 * fail again, and STATUS_INTERNAL. */
MUST_USE enum status minimize(struct check *check,
                              const struct summary_finding *finding,
                              uint32_t count,
                              struct minimal *minimal);

/* Whether a report names a setting. */
bool minimize_is_telling(const struct setting *setting);

/* The process of a hosted sink needs about 100 runs to warm up, so a worker of the sweep shrinks what
 * the sweep found. Between these two calls, it can leave results that `minimize` then returns. */
void minimize_reserve(struct check *check);
void minimize_release(struct check *check);

/* In that worker. Each of the `count` findings has an index of its own, counted from 0. */
void minimize_early(struct check *check,
                    const struct summary_finding *finding,
                    uint32_t index,
                    uint32_t count);

#endif
