/* Decides whether a check with --base runs at all. */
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
