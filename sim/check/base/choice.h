/* Decides whether a check with --base runs at all.
 *
 * The checks of one connector share most of their code. So if several Java, SQL or Connect checks
 * or whole jobs can reach a changed class, each begins with its first seeds on the new build alone:
 *
 * - If they run neither a changed class nor a class that uses one, it ends after four seeds.
 * - If they pass, and run only lines of the changed files that earlier checks have searched, it ends
 *   after 32 seeds, or after up to 100 of its own `seeds`.
 * - If they fail, open a changed file or run another line of one, it makes its whole search.
 *
 * The checks run in the order of sinkproof.yaml, so put the broadest first. One without the
 * checklist does not count as a search. An accepted finding counts as a failure only if a changed
 * method has run. A whole job ends early if other checks have searched each changed file that it
 * reaches. With `--stop-at any`, the first finding ends them all. */
#ifndef SIM_CHECK_BASE_CHOICE_H
#define SIM_CHECK_BASE_CHOICE_H

#include "sim/check/base/ledger.h"
#include "sim/os/status.h"

/* `check --base`, from the options as the parser leaves them. Without a ledger in them, it is the only check. */
MUST_USE enum status choice_run(struct options *options, options_adjuster *adjust);

/* Report a check that ends after its first runs, or without any. It may still be the
 * one that asks about lines which no check has run. */
MUST_USE enum status
choice_report_idle(const struct options *options, const char *name, const char *why);

#endif
