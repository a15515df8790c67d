/* What a fork server does about the descriptors that its copies would share. */
#ifndef SIM_GUEST_SHIM_OPEN_FILES_H
#define SIM_GUEST_SHIM_OPEN_FILES_H

#include <stdbool.h>

/* Give each file that is open for reading a position of its own. Copies that run at the same time would
 * otherwise read each other's parts of a jar. */
bool open_files_separate(void);

/* Close all sockets, pipes and event descriptors, but for `kept` and the shim's own. Their numbers stay
 * taken, because objects that are yet to be collected will close them. */
void open_files_disconnect(int kept);

#endif
