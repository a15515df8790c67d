/* Whether a plugin was built with the host's tables of a service. Only then can each read the
 * structs of the other. */
#ifndef SCENARIOS_READ_PLUGIN_PLUGIN_TABLES_H
#define SCENARIOS_READ_PLUGIN_PLUGIN_TABLES_H

#include "sinks/port/port.h"

/* The name of the first service, method or message that differs, or NULL. */
const char *plugin_tables_difference(const struct port_service *plugin,
                                     const struct port_service *host);

#endif
