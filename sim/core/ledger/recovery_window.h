/* A sink that declares a recovery window may stop the job for good once its staged rows are older
 * than that, provided that they stay in its state. */
#ifndef SIM_CORE_LEDGER_RECOVERY_WINDOW_H
#define SIM_CORE_LEDGER_RECOVERY_WINDOW_H

#include "sim/core/ledger/oracle.h"

/* The time since a writer first got the oldest record that a restore could send; 0 without one. */
nanos recovery_window_age(const struct judge *judge);

/* The age of the oldest timestamp among the records that the latest attempt has got. */
nanos recovery_window_event_age(const struct judge *judge);

/* Whether the latest checkpoint can still lead to a record that is not at the destination. State is
 * opaque, so any that could hold it counts, unless what writers stage at the service has expired. */
bool recovery_window_keeps(const struct judge *judge, record_id record);

#endif
