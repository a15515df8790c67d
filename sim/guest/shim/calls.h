/* For each function NAME of calls.def, shim_NAME is the replacement, exported as NAME, and REAL(NAME)
 * is the C library's. Code in the shim never calls such a function by its plain name. */
#ifndef SIM_GUEST_SHIM_CALLS_H
#define SIM_GUEST_SHIM_CALLS_H

#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/resource.h>
#include <sys/select.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

#define EXPORTED __attribute__((visibility("default")))

#define CALL(result, name, parameters)                                                             \
    typedef result name##_function parameters;                                                     \
    EXPORTED name##_function shim_##name __asm__(#name);
#include "sim/guest/shim/calls.def"
#undef CALL

enum call {
#define CALL(result, name, parameters) CALL_##name,
#include "sim/guest/shim/calls.def"
#undef CALL
    CALL_COUNT
};

typedef void any_function(void);

#define REAL(name) ((name##_function *)calls_real(CALL_##name))

any_function *calls_real(enum call call);

/* Look up every function now, because the dynamic linker's lock is not safe to take later. */
void calls_resolve(void);

static inline pid_t real_pid(void)
{
    return (pid_t)REAL(syscall)(SYS_getpid);
}

/* For struct iovec and struct msghdr, which have no const variant. */
static inline void *without_const(const void *pointer)
{
    const union {
        const void *in;
        void *out;
    } cast = {pointer};
    return cast.out;
}

#endif
