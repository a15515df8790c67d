/* --offline: no request of the command can reach anything but this server. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_NET_OFFLINE_H
#define SCENARIOS_SRC_COMMANDS_SERVE_NET_OFFLINE_H

/* Move this process into a network namespace that has only loopback, and switch off the credential
 * look-up, metadata probes and metrics export of Google's client libraries in its environment.
 * Returns NULL, or the step that failed, with errno set. */
const char *offline_enter(void);

#endif
