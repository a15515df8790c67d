/* The stage of `check` that measures recovery windows. */
#ifndef SIM_CHECK_WINDOWS_STAGE_H
#define SIM_CHECK_WINDOWS_STAGE_H

#include "sim/check/windows/windows.h"

/* Set *windows if the stage is to run: in the first shard of a default check, or of one with --survive
 * or --recovery-window. */
MUST_USE enum status windows_stage_open(struct stages *stages, struct windows **windows);

/* Measure the next window, and count its failures. */
MUST_USE enum status windows_stage_continue(struct windows *windows);

/* Add the windows to the scope. Without evidence for --survive, the run gets no verdict. */
void windows_conclude(struct windows *windows, struct report_run *run, struct report_scope *scope);

#endif
