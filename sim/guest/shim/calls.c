#include "sim/guest/shim/calls.h"

#include <dlfcn.h>
#include <string.h>

static const char *const names[CALL_COUNT] = {
#define CALL(result, name, parameters) #name,
#include "sim/guest/shim/calls.def"
#undef CALL
};

static any_function *functions[CALL_COUNT];

static any_function *look_up(const char *name)
{
    /* Before glibc 2.36, dlsym returns the obsolete version of the condition variables. */
    const int is_versioned = strncmp(name, "pthread_cond_", strlen("pthread_cond_")) == 0;
    void *address = is_versioned ? dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2") : NULL;
    if (address == NULL) {
        address = dlsym(RTLD_NEXT, name);
    }
    any_function *function = NULL;
    memcpy(&function, &address, sizeof function);
    return function;
}

any_function *calls_real(enum call call)
{
    /* The constructors of other libraries may run before the shim's. */
    if (functions[call] == NULL) {
        functions[call] = look_up(names[call]);
    }
    return functions[call];
}

void calls_resolve(void)
{
    for (int call = 0; call < CALL_COUNT; call++) {
        functions[call] = look_up(names[call]);
    }
}
