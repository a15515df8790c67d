#include "sim/guest/shim/debuggers.h"

#include "sim/guest/shim/scheduler.h"

#include <dlfcn.h>
#include <execinfo.h>
#include <link.h>
#include <stdlib.h>
#include <string.h>

enum {
    FRAMES_MAX = 32,
    PAUSE_MS = 20
};

/* The first starts the inspector's thread. In the second, the main thread waits for the client. */
static const char *const node_functions[] = {
    "_ZN4node9inspector5Agent13StartIoThreadEv",
    "_ZN4node9inspector19MainThreadInterface20WaitForFrontendEventEv",
};

static struct {
    struct {
        uintptr_t start;
        uintptr_t size;
    } ranges[sizeof node_functions / sizeof *node_functions];
    size_t count;
} code;

static void add_range(uintptr_t start, uintptr_t size)
{
    if (code.count < sizeof code.ranges / sizeof *code.ranges) {
        code.ranges[code.count].start = start;
        code.ranges[code.count++].size = size;
    }
}

static int locate_java_agent(struct dl_phdr_info *info, size_t size, void *context)
{
    (void)size;
    (void)context;
    for (int i = 0; i < info->dlpi_phnum && strstr(info->dlpi_name, "/libjdwp.so") != NULL; i++) {
        if (info->dlpi_phdr[i].p_type == PT_LOAD && (info->dlpi_phdr[i].p_flags & PF_X) != 0) {
            add_range(info->dlpi_addr + info->dlpi_phdr[i].p_vaddr, info->dlpi_phdr[i].p_memsz);
        }
    }
    return 0;
}

/* Every Node has these functions, and a backtrace at each wait is slow. So this is only for the process that
 * sinkproof has given the script for debuggers. */
static void locate_node_inspector(void)
{
    const char *options = getenv("NODE_OPTIONS"); /* NOLINT(concurrency-mt-unsafe): one thread */
    for (size_t i = 0; i < sizeof node_functions / sizeof *node_functions && options != NULL &&
                       strstr(options, "/debugger.cjs") != NULL;
         i++) {
        void *function = dlsym(RTLD_DEFAULT, node_functions[i]);
        void *symbol = NULL;
        if (function != NULL && dladdr1(function, &(Dl_info){0}, &symbol, RTLD_DL_SYMENT) != 0 &&
            symbol != NULL) {
            add_range((uintptr_t)function, ((const ElfW(Sym) *)symbol)->st_size);
        }
    }
}

void debuggers_locate(void)
{
    dl_iterate_phdr(locate_java_agent, NULL);
    locate_node_inspector();
    /* The first backtrace loads the unwinder, which must not happen under the scheduler's lock. */
    (void)debuggers_hold_caller();
}

bool debuggers_hold_caller(void)
{
    void *frames[FRAMES_MAX];
    const int count = code.count == 0 ? 0 : backtrace(frames, FRAMES_MAX);
    for (int i = 0; i < count; i++) {
        for (size_t j = 0; j < code.count; j++) {
            if ((uintptr_t)frames[i] - code.ranges[j].start < code.ranges[j].size) {
                return true;
            }
        }
    }
    return false;
}

bool debuggers_pause_java(void *jni, void *type)
{
    (void)jni;
    (void)type;
    const bool was_stopped = self->was_stopped;
    self->was_stopped = false;
    REAL(poll)(NULL, 0, PAUSE_MS);
    return was_stopped;
}
