#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): affinity */
#include "sim/os/processors.h"

#include "sim/os/words.h"

#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define KERNEL_FILE_MAX 16384u

/* The kernel's files have no size that could be asked for. A missing one is empty. */
static const char *read_kernel_file(struct text_pool *texts, const char *folder, const char *name)
{
    char *text = text_memory(texts, KERNEL_FILE_MAX + 1, 1);
    FILE *file = fopen(text_format(texts, "%s/%s", folder, name), "re");
    if (file != NULL) {
        /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): text has one byte more */
        text[fread(text, 1, KERNEL_FILE_MAX, file)] = '\0';
        (void)fclose(file);
    }
    return text;
}

/* cgroup v2 has "QUOTA PERIOD" in one file, and v1 has a file for each. No limit is "max" or -1. */
static uint32_t quota_of_group(struct text_pool *texts, const char *folder)
{
    const char *text = text_format(texts,
                                   "%s %s %s",
                                   read_kernel_file(texts, folder, "cpu.max"),
                                   read_kernel_file(texts, folder, "cpu.cfs_quota_us"),
                                   read_kernel_file(texts, folder, "cpu.cfs_period_us"));
    char *rest = NULL;
    const long long quota = strtoll(text, &rest, 10);
    const long long period = strtoll(rest, NULL, 10);
    return quota <= 0 || period <= 0 || quota / period >= UINT32_MAX
               ? UINT32_MAX
               : (uint32_t)((quota - 1) / period + 1);
}

static bool limits_cpu(struct bytes controllers)
{
    bool does = controllers.size == 0;
    while (controllers.size > 0) {
        does |= words_equal(words_split(&controllers, ','), "cpu");
    }
    return does;
}

uint32_t processors_quota(const char *root)
{
    struct text_pool texts = {0};
    uint32_t least = UINT32_MAX;
    struct bytes lines = bytes_of_text(read_kernel_file(&texts, root, "proc/self/cgroup"));
    while (lines.size > 0) {
        struct bytes line = words_split(&lines, '\n'); /* NUMBER:CONTROLLERS:PATH */
        (void)words_split(&line, ':');
        const struct bytes controllers = words_split(&line, ':');
        if (!limits_cpu(controllers)) {
            continue;
        }
        /* A parent's quota holds too, and a container may see its own group as the root. */
        char *path = text_copy(&texts, line);
        for (char *end = path + line.size; end != NULL; end = strrchr(path, '/')) {
            *end = '\0';
            const uint32_t quota = quota_of_group(&texts,
                                                  text_format(&texts,
                                                              "%s/sys/fs/cgroup%s%s",
                                                              root,
                                                              controllers.size > 0 ? "/cpu" : "",
                                                              path));
            least = quota < least ? quota : least;
        }
    }
    text_pool_fini(&texts);
    return least;
}

uint32_t processors_usable(void)
{
    cpu_set_t allowed;
    const long count = sched_getaffinity(0, sizeof(allowed), &allowed) == 0
                           ? CPU_COUNT(&allowed)
                           : sysconf(_SC_NPROCESSORS_ONLN);
    const uint32_t quota = processors_quota("");
    return count < 1 ? 1 : (uint32_t)count < quota ? (uint32_t)count : quota;
}
