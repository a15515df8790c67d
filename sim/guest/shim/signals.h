/* Signals of a whole program. A handler runs only while its thread has the turn: a signal that
 * reaches a waiting thread is deferred, wakes that thread, and interrupts its call as in Linux.
 * In a host's process, handlers run at once and interrupt nothing. */
#ifndef SIM_GUEST_SHIM_SIGNALS_H
#define SIM_GUEST_SHIM_SIGNALS_H

#include <stdbool.h>
#include <stdint.h>

/* See "Interruption of system calls" in signal(7). */
enum restart {
    RESTART_NEVER = 0,
    RESTART_IF_ASKED, /* with SA_RESTART */
};

/* Run the handlers that were deferred for the calling thread. */
void signals_deliver(void);

/* Say whether the caller's last wait ran a handler that ends its call, and if so set errno. */
bool signals_interrupt(enum restart restart);

/* Forget the alarm, in the child of a fork. */
void signals_reset(void);

/* With the scheduler's lock held. The deadline is SHIM_NEVER if no alarm is set. */
int64_t signals_alarm_deadline(void);
void signals_ring_alarm(void);

#endif
