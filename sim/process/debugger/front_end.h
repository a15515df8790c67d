/* The debugger that the user works with, once a program has stopped.
 *
 *   runtime  in the terminal            for an IDE
 *   -------  -------------------------  ----------------------------------
 *   python   pdb, inside the program    debugpy, inside the program
 *   java     jdb                        the JVM's JDWP agent
 *   node     node inspect               Node's inspector
 *   go       dlv attach                 dlv attach --headless
 *
 * A debugger is a foreign program, so the launcher confines it too, in the network of the program. */
#ifndef SIM_PROCESS_DEBUGGER_FRONT_END_H
#define SIM_PROCESS_DEBUGGER_FRONT_END_H

#include "sim/process/debugger/debugger.h"

struct front_end {
    const struct debugger *debugger;
    const char *shared; /* as in struct confinement_settings */
    const char *folder; /* inside that one */
    const char *held;   /* the file whose removal lets the program go on without a debugger */
    const char *shim;
    uint16_t port; /* on which the program's runtime listens, as it knows it */
};

/* What the program has told. */
struct front_end_stop {
    const char *runtime;
    const char *place;  /* FILE:LINE */
    const char *target; /* java: jdb's command for a breakpoint there; go: the process id */
    const char *home;   /* java: the folder of the JDK; node: the executable */
};

/* Tell the user of the stop. If that takes a debugger in another process, run it until it ends. */
void front_end_run(const struct front_end *front_end, const struct front_end_stop *stop);

#endif
