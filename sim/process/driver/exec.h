/* Makes the first process of a tree. */
#ifndef SIM_PROCESS_DRIVER_EXEC_H
#define SIM_PROCESS_DRIVER_EXEC_H

#include "sim/process/driver/process_tree.h"

/* Returns 0 once the program has been executed, or an errno. `clock` is its end of that socket, or -1. */
int exec_child(const struct process_launch *launch, int clock, pid_t *child);

#endif
