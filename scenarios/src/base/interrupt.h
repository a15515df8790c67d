/* SIGINT and SIGTERM during a long search: stop making runs, report and save what was found, and
 * then end by that signal. Another signal a few seconds later ends the process at once. */
#ifndef SCENARIOS_SRC_BASE_INTERRUPT_H
#define SCENARIOS_SRC_BASE_INTERRUPT_H

#include <stdbool.h>

/* Call before workers are started, which then see the interrupt too. */
void interrupt_catch(void);

bool interrupt_is_pending(void);

/* End the process by the signal that was caught, if any. */
void interrupt_finish(void);

#endif
