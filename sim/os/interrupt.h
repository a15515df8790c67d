/* SIGINT and SIGTERM during a long search: stop making runs, report and save what was found, and
 * then end by that signal. Another signal a few seconds later ends the process at once. */
#ifndef SIM_OS_INTERRUPT_H
#define SIM_OS_INTERRUPT_H

#include <stdbool.h>

/* For a command whose runs may be slow; call before it starts a child. From now on the process and
 * its descendants end within 5 s of a signal, and at once before interrupt_catch. */
void interrupt_bound(void);

/* For a server that blocks the signals and reads them in its loop: end if a computation leaves one
 * unread for too long. Call before it starts a child. */
void interrupt_bound_unread(void);

/* Call before workers are started, which then see the interrupt too. */
void interrupt_catch(void);

bool interrupt_is_pending(void);

/* Whether a run in progress has had its time to finish, and should be abandoned. */
bool interrupt_is_overdue(void);

/* Keep a line about a result, which is printed if there is no time for the report. The first stays. */
void interrupt_keep_result(const char *line);

/* Likewise the lines of a finding. All of these are printed, and then the line above is not. */
void interrupt_keep_finding(const char *lines);
void interrupt_forget_findings(void);

/* End the process by the signal that was caught, if any. */
void interrupt_finish(void);

#endif
