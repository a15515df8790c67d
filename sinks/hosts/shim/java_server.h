/* The native half of ForkServer.java. The other side is hosted/worker/fork_server.c. */
#ifndef SINKS_HOSTS_SHIM_JAVA_SERVER_H
#define SINKS_HOSTS_SHIM_JAVA_SERVER_H

#include "sinks/hosts/shim/calls.h"

#include <stdbool.h>

/* Call before the JVM reads the environment, which it passes on to its children. */
void java_server_start(void);

EXPORTED bool
java_server_is_wanted(void *jni, void *type) __asm__("Java_io_sinkproof_jvm_ForkServer_isWanted");

/* Returns in each attempt. The server itself never returns. */
EXPORTED void java_server_serve(void *jni,
                                void *type) __asm__("Java_io_sinkproof_jvm_ForkServer_serve");

#endif
