/* The user, network and PID namespaces in which the user's programs run. They last as long as the command,
 * because its forks share JVMs and servers. Each process tree also has a mount namespace (confinement.h).
 *
 * sinkproof itself stays outside, so that it can reach a server that the user names, and no program can signal
 * it. The first process of the PID namespace holds them, and makes the sockets that sinkproof needs inside. When
 * the last process of sinkproof has ended, it ends too, and the kernel kills whatever is left. */
#ifndef SIM_PROCESS_LAUNCHER_NAMESPACES_H
#define SIM_PROCESS_LAUNCHER_NAMESPACES_H

#include <stddef.h>
#include <sys/types.h>

enum namespaces_kind {
    NAMESPACES_UNCHOSEN = 0,
    NAMESPACES_NONE, /* only the shim guards */
    NAMESPACES_WITH_OWN_NETWORK,
    NAMESPACES_ON_MACHINE_NETWORK, /* which the user has asked for, as with `serve --host` */
    /* After offline_enter. A program gets the network that sinkproof is in at its start. */
    NAMESPACES_OFFLINE,
};

#define NAMESPACES_DESCRIPTOR_COUNT 2U

/* Choose them for all later starts of this process and its forks. If the system denies them, or has no overlays
 * where they are optional, there are none. Until this is called, the choice is NAMESPACES_WITH_OWN_NETWORK. */
void namespaces_choose(enum namespaces_kind kind);

bool namespaces_exist(void);

/* It changes whenever other ones are chosen. */
unsigned namespaces_serial(void);

/* False where a container masks parts of /proc, so that no other can be mounted. */
bool namespaces_can_mount_proc(void);

/* Those that a fork must keep open in order to use them. */
void namespaces_descriptors(int descriptors[NAMESPACES_DESCRIPTOR_COUNT]);

/* A TCP socket in their network, which is closed on exec; or -1. */
int namespaces_socket(int family);

struct namespaces_entry {
    bool joins_network;
    bool joins_process_ids;
};

/* Like fork, but the child is inside. Its parent gets the id that it has outside. */
pid_t namespaces_fork(struct namespaces_entry entry);

#endif
