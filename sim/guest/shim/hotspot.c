#include "sim/guest/shim/hotspot.h"

#include "sim/guest/shim/debuggers.h"

#include <link.h>
#include <string.h>

struct library {
    const char *name;
    uintptr_t code_start;
    uintptr_t code_size;
};

static struct library jvm = {.name = "/libjvm.so"};
static _Thread_local bool is_vm_thread;

static int locate(struct dl_phdr_info *info, size_t size, void *context)
{
    (void)size;
    struct library *library = context;
    if (strstr(info->dlpi_name, library->name) == NULL) {
        return 0;
    }
    for (int i = 0; i < info->dlpi_phnum; i++) {
        if (info->dlpi_phdr[i].p_type == PT_LOAD && (info->dlpi_phdr[i].p_flags & PF_X) != 0) {
            library->code_start = info->dlpi_addr + info->dlpi_phdr[i].p_vaddr;
            library->code_size = info->dlpi_phdr[i].p_memsz;
        }
    }
    return 1;
}

static bool contains(const struct library *library, uintptr_t address)
{
    return address - library->code_start < library->code_size;
}

bool hotspot_starts_thread(void *(*start)(void *))
{
    if (!hotspot_is_running()) {
        struct library found = jvm;
        dl_iterate_phdr(locate, &found);
        if (!contains(&found, (uintptr_t)start)) {
            return false;
        }
        jvm = found;
        debuggers_locate(); /* agents are loaded before the first thread starts */
    }
    return contains(&jvm, (uintptr_t)start);
}

bool hotspot_is_running(void)
{
    return jvm.code_size > 0;
}

static bool starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

enum role hotspot_role_of(const char *thread_name)
{
    /* Prefixes, because Linux keeps only 15 characters of a name. */
    static const char *const runtime_names[] = {"VM Thread",
                                                "VM Periodic",
                                                "C1 Compiler",
                                                "C2 Compiler",
                                                "GC Thread#",
                                                "G1 ",
                                                "Sweeper thread",
                                                "Service Thread",
                                                "Monitor Deflati",
                                                "Common-Cleaner",
                                                "ArchiveWorker"};
    is_vm_thread = strcmp(thread_name, "VM Thread") == 0;
    for (size_t i = 0; i < sizeof runtime_names / sizeof *runtime_names; i++) {
        if (starts_with(thread_name, runtime_names[i])) {
            return ROLE_RUNTIME;
        }
    }
    return starts_with(thread_name, "JDWP ") ? ROLE_DEBUGGER : ROLE_APPLICATION;
}

bool hotspot_follows_collections(const char *thread_name)
{
    return starts_with(thread_name, "Reference Handl");
}

/* The pauses take 10 ms. The thread's only other timed wait is for a second. */
bool hotspot_is_exit_pause(int64_t deadline)
{
    return is_vm_thread && deadline - scheduler_now() < 100 * MILLISECOND;
}
