/* What stands for a network namespace where none can be made: a table from the ports that a worker knows to
 * free ones on loopback. The shim applies it (sim/guest/shim/ports.h). Like a namespace, the current table
 * belongs to the process, and children inherit it. */
#ifndef SIM_OS_PORT_MAP_H
#define SIM_OS_PORT_MAP_H

#include <stdbool.h>
#include <stdint.h>

/* From now on, use tables in this folder. */
void port_map_begin(const char *folder);
bool port_map_is_used(void);

/* See offline_make_network and offline_use_network. */
int port_map_make(void);
bool port_map_use(int table);

/* Let workers reach a port of this process under another number. */
bool port_map_publish(uint16_t known, uint16_t real);

/* The port to connect to; 0 if no process has it. Without tables, that is the given one. */
uint16_t port_map_real(uint16_t known);

/* The lowest port above `after` that another process has; 0 if there is none. */
uint16_t port_map_next_of_others(uint16_t after);

#endif
