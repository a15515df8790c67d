/* The environment that passes the shim on to another program. */
#ifndef SIM_GUEST_SHIM_INHERITANCE_H
#define SIM_GUEST_SHIM_INHERITANCE_H

#include <stdbool.h>

/* Take a variable out of this process's environment. Returns its NAME=VALUE, or NULL. */
char *inheritance_take(const char *prefix);

/* Take and remember what each program must get. If `stays_preloaded`, the programs that the C library
 * starts by itself, as in `system`, load the shim too. */
void inheritance_start(bool stays_preloaded);

/* The given environment with the shim, with what SHIM_KEPT_VARIABLE lists, and with `added`, which ends
 * with NULL. It is one block from malloc, or NULL. */
char **inheritance_make(char *const *given_or_null, char *const *added);

#endif
