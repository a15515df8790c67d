/* What a module's pom.xml or build.gradle declares. */
#ifndef SIM_PROJECT_INIT_JVM_BUILD_H
#define SIM_PROJECT_INIT_JVM_BUILD_H

#include "scenarios/read/project/sources.h"

#define JVM_MANIFESTS "pom.xml build.gradle build.gradle.kts"

/* Its paths begin at the module's folder, where its commands run too. */
struct jvm_build {
    const char *manifest; /* this path is the project's */
    const char *jar;
    bool jar_runs;   /* it holds its dependencies, and names its main class */
    bool is_quarkus; /* it needs no main class */
    const char *main_class_or_null;
    const char *class_path;
    bool has_class_path; /* Gradle makes that one only with its application plugin */
    const char *jar_command;
    const char *class_path_command;
    const char *flink_or_null; /* the version */
};

struct jvm_build jvm_build_read(struct project *project, const char *module);

#endif
