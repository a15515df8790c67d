#include "sim/guest/shim/hotspot_tuning.h"

#include "sim/guest/shim/hotspot_tables.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

/* The flags have 32 or 64 bits. Only little-endian processors fork a JVM, so the first 32 will do. */
static struct flag {
    const char *name;
    enum compile_policy from; /* the first policy that lowers it */
    int32_t low;
    int32_t given;
    void *place_or_null;
} flags[] = {
    {.name = "Tier0InvokeNotifyFreqLog", .from = COMPILE_LATE_BUT_COUNT, .low = 1},
    {.name = "Tier0BackedgeNotifyFreqLog", .from = COMPILE_LATE_BUT_COUNT, .low = 4},
    {.name = "Tier3InvocationThreshold", .from = COMPILE_EARLY, .low = 4},
    {.name = "Tier3MinInvocationThreshold", .from = COMPILE_EARLY, .low = 2},
    {.name = "Tier3CompileThreshold", .from = COMPILE_EARLY, .low = 40},
    {.name = "Tier3BackEdgeThreshold", .from = COMPILE_EARLY, .low = 3000},
};

void hotspot_compile(enum compile_policy policy)
{
    for (struct flag *flag = flags; flag < flags + sizeof flags / sizeof *flags; flag++) {
        if (flag->place_or_null == NULL) {
            flag->place_or_null = hotspot_flag(flag->name);
            if (flag->place_or_null == NULL) {
                continue;
            }
            memcpy(&flag->given, flag->place_or_null, sizeof flag->given);
        }
        const int32_t value =
            policy >= flag->from && flag->low < flag->given ? flag->low : flag->given;
        memcpy(flag->place_or_null, &value, sizeof value);
    }
}

/* Later JDKs have merged some classes into their subclasses. */
static char *
inherited(const char *object_or_null, const char *base, const char *type, const char *field)
{
    char *value = hotspot_field(object_or_null, type, field);
    return value != NULL ? value : hotspot_field(object_or_null, base, field);
}

void hotspot_drop_free_pages(void)
{
    const bool *is_serial = hotspot_flag("UseSerialGC");
    if (is_serial == NULL || !*is_serial) {
        return;
    }
    const char *heap = hotspot_static("Universe", "_collectedHeap");
    const char *young = inherited(heap, "GenCollectedHeap", "SerialHeap", "_young_gen");
    const char *eden = hotspot_field(young, "DefNewGeneration", "_eden_space");
    char *top = hotspot_field(eden, "ContiguousSpace", "_top");
    const char *end = inherited(eden, "Space", "ContiguousSpace", "_end");
    const size_t page = (size_t)sysconf(_SC_PAGESIZE);
    if (top != NULL && end != NULL && end - top > (ptrdiff_t)page) {
        char *first = top + (page - (uintptr_t)top % page);
        const size_t size = (size_t)(end - first) / page * page;
        (void)madvise(first, size, MADV_DONTNEED);
        (void)madvise(first, size, MADV_HUGEPAGE);
    }
}
