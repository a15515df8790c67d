/* What the shim knows about the HotSpot JVM. */
#ifndef SIM_GUEST_SHIM_HOTSPOT_H
#define SIM_GUEST_SHIM_HOTSPOT_H

#include "sim/guest/shim/scheduler.h"

/* Say whether a new thread with this start routine is one of HotSpot's. */
bool hotspot_starts_thread(void *(*start)(void *));

/* Say whether HotSpot has started a thread in this process. */
bool hotspot_is_running(void);

/* Return the role of the calling thread, which has this name. */
enum role hotspot_role_of(const char *thread_name);

/* Say whether a thread of this name is woken by garbage collections. */
bool hotspot_follows_collections(const char *thread_name);

/* Say whether the caller's wait until `deadline` is one of the pauses with which the JVM exits. They
 * must end while the clock stands still. */
bool hotspot_is_exit_pause(int64_t deadline);

#endif
