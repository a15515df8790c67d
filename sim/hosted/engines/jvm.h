/* What the engines on a JVM share. */
#ifndef SIM_HOSTED_ENGINES_JVM_H
#define SIM_HOSTED_ENGINES_JVM_H

#include "sim/process/child/engine.h"

#define JVM_FOLDER_FLAG "-Djava.io.tmpdir="

/* Find java, and check that the host's jar is there. Returns NULL, or what is missing. */
const char *jvm_find(struct text_pool *pool, const char **java);

/* Begin the command: java, its flags, the agents, and a class path of the host's jar and --classpath,
 * if that was given. Properties and the main class may follow. Returns NULL, or what is missing. */
const char *
jvm_prepare(struct text_pool *pool, const struct options *options, struct engine_command *command);

#endif
