/* The options of every JVM that runs a hosted sink. */
#ifndef SIM_HOSTED_ENGINES_JAVA_FLAGS_H
#define SIM_HOSTED_ENGINES_JAVA_FLAGS_H

#include <stddef.h>

extern const char *const java_flags[];
extern const size_t java_flag_count;

#endif
