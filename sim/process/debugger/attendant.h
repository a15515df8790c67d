/* An attendant connects one process of the user's with a debugger. It is a fork of sinkproof, so it can talk to
 * the terminal while sinkproof waits for the program. The program keeps its confinement: the only route is a
 * folder, which ATTENDANT_VARIABLE names, and for an IDE one port that leads inwards (port_relay.h).
 *
 *   file     made by     meaning
 *   -------  ----------  --------------------------------------------------------------------------------
 *   watch    sinkproof   This process is the one to stop. It has a port on which its runtime may listen for
 *                        a debugger, and the word "ide" or "terminal".
 *   due      sinkproof   Stop at the next line of the program's own code.
 *   held     the program It has renamed `due`, and waits for a debugger as long as this file exists.
 *   events   sinkproof   A FIFO for the program's messages; see enum attendant_event.
 *   input    sinkproof   A FIFO with the lines that the user types for pdb.
 *
 * The other sides are debugger.py, Stops.java, debugger.cjs and runtime/sinkproof/stops.go in sim/guest. The
 * shim keeps the clock still meanwhile (sim/guest/shim/debuggers.h). */
#ifndef SIM_PROCESS_DEBUGGER_ATTENDANT_H
#define SIM_PROCESS_DEBUGGER_ATTENDANT_H

#include "sim/process/debugger/debugger.h"
#include "sim/process/launcher/confinement.h"

#include <sys/types.h>

#define ATTENDANT_VARIABLE "SINKPROOF_DEBUG"

/* The first byte of a message. A NUL ends it. */
enum attendant_event : char {
    ATTENDANT_NO_EVENT = 0,
    ATTENDANT_TEXT = 'T', /* for the terminal */
    ATTENDANT_READ = 'R', /* pdb wants one line of `input` */
    ATTENDANT_STOP = 'S', /* the fields of struct front_end_stop, separated by tabs */
};

/* Zeroed, there is none. */
struct attendant {
    /* read */
    struct debugger *debugger_or_null;
    bool is_watching; /* its process is the one to stop */
    /* private */
    pid_t id;
    struct text_pool texts;
    const char *folder;
    uint16_t port;
    bool is_armed;
};

struct attendant_settings {
    struct debugger *debugger;
    const struct confinement *confinement; /* of the program */
    const char *shim;
    bool is_watching;
};

/* The folder for a program. It exists only while the program has an attendant. */
const char *attendant_folder(struct text_pool *pool, const struct confinement *confinement);

/* Call before the process starts, from the network that it will have. */
void attendant_start(struct attendant *attendant, struct attendant_settings settings);

/* Add what the program needs in order to stop. The script is debugger.cjs, if the program may be Node. */
void attendant_add_variables(const struct attendant *attendant,
                             const char *node_script_or_null,
                             struct environment *environment);

/* Call before the process runs, with the number of steps that the journal has. */
void attendant_see_steps(struct attendant *attendant, uint32_t step_count);

/* Call when the process has ended. It ends the debugger too. */
void attendant_stop(struct attendant *attendant);

#endif
