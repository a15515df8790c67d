/* What `sinkproof debug` asks of one run: where its program is to stop, and for which debugger. */
#ifndef SIM_PROCESS_DEBUGGER_DEBUGGER_H
#define SIM_PROCESS_DEBUGGER_DEBUGGER_H

#include <stdint.h>

/* The program stops at the first line of its own code that runs after a step of the journal. */
struct debugger_stop {
    uint32_t step;
    bool is_at_start; /* of the process, and not after the step */
    /* These two name the process of a worker. A sink has only one. */
    uint16_t lane;
    uint16_t attempt;
};

struct debugger {
    struct debugger_stop stop;
    uint16_t port;            /* on which an IDE attaches; 0: a debugger opens in the terminal */
    int listener;             /* of that port, in the machine's network */
    const char *java_sources; /* folders, separated by colons */
    bool has_stopped;         /* read, after the process has ended */
};

#endif
