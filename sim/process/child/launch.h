/* How the child of a hosted sink is started. */
#ifndef SIM_PROCESS_CHILD_LAUNCH_H
#define SIM_PROCESS_CHILD_LAUNCH_H

#include "models/wire/tls.h"
#include "sim/os/temporary_folder.h"
#include "sim/os/text.h"
#include "sim/process/child/engine.h"

#define LAUNCH_JAR_FILE "sinkproof-flink.jar"

struct debugger;
struct sides;

struct launch {
    const struct hosted_engine *engine;
    bool has_coverage; /* the host records which lines of the sink run */
    const char *shim;
    const char *const *words;     /* the program's path and its arguments; ends with NULL */
    const char *const *variables; /* NAME=VALUE, or NAME to remove it; ends with NULL */
    struct tls *tls_or_null;      /* see launch_release */
    /* Holds the folder of each child, so that a killed worker leaves none. */
    struct temporary_folder folders;
    const char *
        shared; /* that folder, or the one of the spares, which holds it; a child sees it as it is */
    const char *const *volumes;    /* whole paths; NULL last */
    struct sides *sides_or_null;   /* of an upgrade, which starts a second child; see sides.h */
    struct spares *spares_or_null; /* see spares.h */
    const char *load_line;         /* for one of those */
    uint32_t jobs;                 /* each needs one */
    bool shares_tls;
    struct debugger *debugger_or_null; /* for the children that start from now on */
};

/* Choose the namespaces for a sink, before its first launch_prepare. */
void launch_choose_namespaces(const struct options *options);

/* For options->sink. Returns NULL, or what is missing. */
const char *launch_prepare(struct text_pool *pool,
                           const struct options *options,
                           const struct hosted_engine *engine,
                           struct launch *launch);

/* Without namespaces, a child starts in the real working directory, which it may not write. A copy would cost
 * most sinks time for nothing, so later children get one only after the first has asked for it. */
void launch_ask_for_copy(const struct launch *launch);
bool launch_needs_copy(const struct launch *launch);

/* Remove its folder and certificates. */
void launch_release(struct launch *launch);

/* The path of the shim, or NULL. */
const char *launch_shim(struct text_pool *pool);

/* The wheel or folder of the Python package, for pip and PYTHONPATH, or NULL. */
const char *launch_python_package(struct text_pool *pool);

/* The folder of Kafka's jars that `make kafka-jars` fetches in a checkout, or NULL. */
const char *launch_kafka(struct text_pool *pool);

/* The folder of the tool that builds a Go worker again, or NULL. */
const char *launch_go_tool(struct text_pool *pool);

/* What a Node worker loads first, or NULL. */
const char *launch_node_script(struct text_pool *pool);
/* What it also loads if it is to stop for a debugger, or NULL. */
const char *launch_node_debugger(struct text_pool *pool);

/* The Java host, or NULL. */
const char *launch_jar(struct text_pool *pool);

#endif
