#include "sinks/hosts/shim/java_server.h"

#include "sinks/hosts/shim/clock_protocol.h"
#include "sinks/hosts/shim/cloning.h"
#include "sinks/hosts/shim/inheritance.h"
#include "sinks/hosts/shim/process.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

static int control = -1;

static void say(int32_t word)
{
    REAL(send)(control, &word, sizeof word, MSG_NOSIGNAL);
}

void java_server_start(void)
{
    const char *setting = inheritance_take(SHIM_FORK_SERVER_VARIABLE "=");
    if (setting != NULL) {
        control = (int)strtol(strchr(setting, '=') + 1, NULL, 10);
        say(SHIM_SERVER_LOADING);
    }
}

bool java_server_is_wanted(void *jni, void *type)
{
    (void)jni;
    (void)type;
    return control >= 0;
}

/* Returns the socket of the next attempt's clock. */
static int await_order(void)
{
    process_stand_still();
    int clock = -1;
    _Alignas(struct cmsghdr) char space[CMSG_SPACE(sizeof clock)] = {0};
    struct msghdr message = {.msg_iov = &(struct iovec){&(char){0}, 1},
                             .msg_iovlen = 1,
                             .msg_control = space,
                             .msg_controllen = sizeof space};
    if (REAL(recvmsg)(control, &message, MSG_DONTWAIT) != 1 || message.msg_controllen == 0) {
        _exit(EXIT_FAILURE);
    }
    memcpy(&clock, space + CMSG_LEN(0), sizeof clock);
    return clock;
}

void java_server_serve(void *jni, void *type)
{
    (void)jni;
    (void)type;
    char directory[PATH_MAX];
    if (getcwd(directory, sizeof directory) == NULL || !cloning_prepare()) {
        _exit(EXIT_FAILURE);
    }
    sinkproof_shim_release_children();
    say(SHIM_SERVER_READY);
    int clock = await_order();
    for (pid_t attempt = cloning_copy(); attempt != 0; attempt = cloning_copy()) {
        say(attempt);
        REAL(close)(clock);
        clock = await_order();
    }
    REAL(close)(control);
    /* That path now leads to the attempt's own files. */
    if (setpgid(0, 0) != 0 || chdir(directory) != 0) {
        abort();
    }
    process_attach_copy(clock);
}
