/* The processes of a whole program share one clock. The root is the process that sinkproof started.
 * Each descendant is a member, which reports to the root as the root reports to sinkproof.
 *
 * One process runs at a time. When the root has nothing to do, it gives each member a turn, in order
 * of birth. The program is idle after a round in which nobody ran. Members end with the root. */
#ifndef SIM_GUEST_SHIM_FAMILY_H
#define SIM_GUEST_SHIM_FAMILY_H

#include "sim/guest/shim/clock_protocol.h"

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

enum {
    FAMILY_MEMBERS_MAX = 256,
    FAMILY_SETTING_SIZE = 64 + 20 * FAMILY_MEMBERS_MAX
};

/* Take this process's place. `setting` is the value of SHIM_PROGRAM_VARIABLE. Returns the descriptor
 * to which `parent` has moved. */
int family_start(int parent, const char *setting);
/* Close the family's descriptors, except the one to the parent. */
void family_stop(void);
bool family_exists(void);

/* Reserve a place for a process that is about to begin. Returns its socket to the root. */
int family_reserve(void);
/* Say which process has that place; 0 if it could not be started. */
void family_announce(int socket, pid_t id);
/* In the child of a fork, take that place. */
void family_join(int socket);

/* Write NAME=VALUE of SHIM_PROGRAM_VARIABLE, for this process after an exec or for a new member. */
void family_describe(bool is_same_process, char setting[FAMILY_SETTING_SIZE]);
/* Set the flags of the root's descriptors, around an exec. */
void family_set_descriptor_flags(int flags);
/* Say whether a descriptor is the family's. Programs that close all of theirs must keep it. */
bool family_owns(int fd);

void family_note_signal(void);

/* Send a shim_dial or a shim_greeting, and replace it with sinkproof's answer. The caller holds the turn,
 * so no other thread uses the socket meanwhile. A process without a family calls this too. */
void family_ask(int parent, void *question, size_t size);

/* The rest is called with the scheduler's lock held. */

/* In the root, give each member a turn and add its report to `idle`. Returns whether any ran. */
bool family_run_members(struct shim_time time, struct shim_idle *idle);
/* Report to the parent, and wait for the next turn. A process without a family calls this too. */
struct shim_time family_report(int parent, struct shim_idle idle, bool has_run);

#endif
