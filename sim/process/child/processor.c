#define _GNU_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): affinity */
#include "sim/process/child/processor.h"

#include <dirent.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

_Static_assert(sizeof(cpu_set_t) == PROCESSOR_SET_WORDS * sizeof(uint64_t), "a set fits");

/* A thread that passes the turn blocks right away. If the woken one preempted it, it would have to run
 * once more only to block. New threads inherit the policy. */
static void wake_without_preempting(pid_t thread)
{
    if (sched_getscheduler(thread) == SCHED_OTHER) {
        (void)sched_setscheduler(thread, SCHED_BATCH, &(struct sched_param){0});
    }
}

static void move_threads(pid_t process, const cpu_set_t *set)
{
    char path[sizeof("/proc/-2147483648/task")];
    (void)snprintf(path, sizeof(path), "/proc/%d/task", (int)process);
    DIR *threads = opendir(path);
    if (threads == NULL) {
        return;
    }
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
    for (const struct dirent *entry = NULL; (entry = readdir(threads)) != NULL;) {
        const pid_t thread = (pid_t)strtol(entry->d_name, NULL, 10);
        if (thread > 0) {
            (void)sched_setaffinity(thread, sizeof(*set), set);
            wake_without_preempting(thread);
        }
    }
    (void)closedir(threads);
}

void processor_share(struct processor *processor, pid_t child)
{
    cpu_set_t set;
    /* A process that wakes up is put on an idle processor, so that workers spread out. */
    (void)nanosleep(&(struct timespec){.tv_nsec = 1}, NULL);
    const int number = sched_getcpu();
    if (child <= 0 || number < 0 || sched_getaffinity(0, sizeof(set), &set) != 0) {
        return;
    }
    memcpy(processor->allowed, &set, sizeof(set));
    CPU_ZERO(&set);
    CPU_SET((size_t)number, &set);
    processor->is_shared = sched_setaffinity(0, sizeof(set), &set) == 0;
    if (processor->is_shared && (child != processor->child || number != processor->number)) {
        wake_without_preempting(0);
        move_threads(child, &set);
        processor->child = child;
        processor->number = number;
    }
}

void processor_release(struct processor *processor)
{
    if (processor->is_shared) {
        cpu_set_t set;
        memcpy(&set, processor->allowed, sizeof(set));
        (void)sched_setaffinity(0, sizeof(set), &set);
        processor->is_shared = false;
    }
}
