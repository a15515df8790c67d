/* --offline: no request of the command can reach anything but this server. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_NET_OFFLINE_H
#define SCENARIOS_SRC_COMMANDS_SERVE_NET_OFFLINE_H

#include <stdbool.h>

/* Move this process into a network namespace that has only loopback, and switch off the credential
 * look-up, metadata probes and metrics export of Google's client libraries in its environment.
 * `names` are further host names of loopback, separated by spaces. Returns NULL, or the step that
 * failed, with errno set. */
const char *offline_enter(const char *names);

/* After offline_enter: make a folder from a template for mkdtemp. Its files are in memory, are seen
 * only inside the namespace, and vanish with it. False, with errno set, if that fails. */
bool offline_make_folder(char *path);
void offline_remove_folder(const char *path);

#endif
