#include "sim/guest/shim/interpreter.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/scheduler.h"

#include <dlfcn.h>
#include <link.h>
#include <stdlib.h>

enum {
    READS_AT_FIRST = 256, /* of one thread, at one instant */
    READS_AT_MOST = 32768,
    WALL_STEP = 1000,
    LEADS = 997
};

static uintptr_t code_start;
static uintptr_t code_size;
static int64_t last_wall_read; /* on the monotonic clock */
static uint64_t leads;
static _Thread_local int64_t instant;
static _Thread_local uint32_t reads; /* at that instant */
static _Thread_local uint32_t reads_max;
static bool is_node;
static bool is_fork_server; /* whose clock must not get ahead of its attempts */

static int locate(struct dl_phdr_info *info, size_t size, void *function)
{
    (void)size;
    for (int i = 0; i < info->dlpi_phnum; i++) {
        const uintptr_t start = info->dlpi_addr + info->dlpi_phdr[i].p_vaddr;
        if (info->dlpi_phdr[i].p_type == PT_LOAD &&
            (uintptr_t)function - start < info->dlpi_phdr[i].p_memsz) {
            code_start = start;
            code_size = info->dlpi_phdr[i].p_memsz;
        }
    }
    return 0;
}

void interpreter_start(void)
{
    static bool has_looked; /* the dynamic linker is not safe to call after a fork */
    if (!has_looked) {
        has_looked = true;
        dl_iterate_phdr(locate, dlsym(RTLD_DEFAULT, "Py_Initialize"));
        is_node = dlsym(RTLD_DEFAULT, "napi_module_register") != NULL;
    }
    is_fork_server = getenv(SHIM_FORK_SERVER_VARIABLE) != NULL;
    shim_getrandom(&leads, sizeof leads, 0);
    last_wall_read = instant = 0;
}

void interpreter_note_events(void)
{
    if (is_node) {
        scheduler_spin(SPIN_POLL);
    }
}

/* Taking a lock reads the clock too, so plain work also sleeps here. Doubling keeps that rare. */
static void note_read(void)
{
    if (instant != scheduler_now()) {
        reads = 0;
        reads_max = READS_AT_FIRST;
    }
    if (++reads == reads_max) {
        scheduler_sleep(scheduler_now() + MILLISECOND);
        reads = 0;
        reads_max *= reads_max < READS_AT_MOST ? 2 : 1;
    }
    instant = scheduler_now();
}

int64_t interpreter_read_clock(const void *caller, clockid_t clock)
{
    if ((uintptr_t)caller - code_start >= code_size || is_fork_server) {
        return 0;
    }
    note_read();
    if (clock != CLOCK_REALTIME) {
        return 0;
    }
    /* Each process leads by its own amount, so that two instances do not read the same value either. */
    const int64_t own = scheduler_now() + (int64_t)(leads % LEADS) * WALL_STEP;
    last_wall_read = own > last_wall_read + WALL_STEP ? own : last_wall_read + WALL_STEP;
    return last_wall_read - scheduler_now();
}
