#include "sim/worker/real_time.h"

#include "sim/os/buffer.h"
#include "sim/os/files.h"
#include "sim/os/interrupt.h"
#include "sim/os/words.h"

#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#define JOBS_PER_PROCESSOR 8u
#define JOBS_MAX           32u
#define MEMORY_OF_JOB      (UINT64_C(64) << 20) /* besides the worker's */
#define INSTANCES_PER_JOB  2u

#define SLICE     MS(100)
#define WAIT_MS   5
#define WAITS_MAX 1000u /* for one slice */

/* An empty text if it cannot be read. */
static const char *content_of(struct text_pool *pool, const char *path)
{
    struct bytes content = {0};
    return file_read(pool, path, &content) == ERR_OK ? text_copy(pool, content) : "";
}

/* A container's limit counts if it is lower. */
static uint64_t available_memory(void)
{
    static const char label[] = "MemAvailable:";
    static const char *const limits[] = {"/sys/fs/cgroup/memory.max",
                                         "/sys/fs/cgroup/memory/memory.limit_in_bytes"};
    struct text_pool pool = {0};
    const char *line = strstr(content_of(&pool, "/proc/meminfo"), label);
    uint64_t bytes = line == NULL ? 0 : strtoull(line + strlen(label), NULL, 10) << 10;
    for (size_t i = 0; i < ARRAY_COUNT(limits); i++) {
        const uint64_t limit = strtoull(content_of(&pool, limits[i]), NULL, 10);
        bytes = limit > 0 && limit < bytes ? limit : bytes;
    }
    text_pool_fini(&pool);
    return bytes;
}

uint32_t real_time_jobs(uint32_t processors)
{
    struct rusage children = {0};
    (void)getrusage(RUSAGE_CHILDREN, &children);
    const uint64_t of_job =
        MEMORY_OF_JOB + INSTANCES_PER_JOB * ((uint64_t)children.ru_maxrss << 10);
    const uint64_t fitting = available_memory() / 2 / of_job;
    const uint32_t wanted =
        processors < JOBS_MAX / JOBS_PER_PROCESSOR ? processors * JOBS_PER_PROCESSOR : JOBS_MAX;
    const uint32_t jobs = fitting < wanted ? (uint32_t)fitting : wanted;
    return jobs > processors ? jobs : processors;
}

/* --- a busy machine ---------------------------------------------------------------------------- */

struct activity {
    bool has_work; /* a thread runs, or waits for a processor or a disk */
    nanos used;
};

static nanos processor_time(pid_t process)
{
    clockid_t clock = 0;
    struct timespec used = {0};
    return clock_getcpuclockid(process, &clock) == 0 && clock_gettime(clock, &used) == 0
               ? (nanos)used.tv_sec * NANOS_PER_S + (nanos)used.tv_nsec
               : 0;
}

/* Returns whether one of its threads has work. */
static bool add_children(struct text_pool *pool, pid_t process, struct buffer *processes)
{
    const char *folder = text_format(pool, "/proc/%d/task", (int)process);
    const char *const *threads = NULL;
    const size_t count = folder_names(pool, folder, &threads);
    bool has_work = false;
    for (size_t i = 0; i < count; i++) {
        const char *state =
            strrchr(content_of(pool, text_format(pool, "%s/%s/stat", folder, threads[i])), ')');
        has_work |= state != NULL && (state[2] == 'R' || state[2] == 'D');
        struct bytes children = bytes_of_text(
            content_of(pool, text_format(pool, "%s/%s/children", folder, threads[i])));
        while (children.size > 0) {
            *BUFFER_ADD(processes, pid_t) =
                (pid_t)strtol(text_copy(pool, words_split(&children, ' ')), NULL, 10);
        }
    }
    return has_work;
}

static struct activity activity_of_descendants(void)
{
    struct text_pool pool = {0};
    struct buffer processes = {0};
    struct activity activity = {0};
    (void)add_children(&pool, getpid(), &processes);
    for (uint32_t i = 0; i < BUFFER_COUNT(&processes, pid_t); i++) {
        const pid_t process = *BUFFER_AT(&processes, pid_t, i);
        activity.has_work |= add_children(&pool, process, &processes);
        activity.used += processor_time(process);
    }
    buffer_fini(&processes);
    text_pool_fini(&pool);
    return activity;
}

void real_time_pass(struct real_time *time, nanos tick)
{
    (void)poll(NULL, 0, (int)(tick / NANOS_PER_MS));
    time->passed += tick;
    if (time->passed < SLICE) {
        return;
    }
    struct activity activity = activity_of_descendants();
    /* The sum falls when a process ends. */
    const nanos enough = (activity.used < time->used ? activity.used : time->used) + SLICE;
    for (uint32_t i = 0;
         i < WAITS_MAX && activity.has_work && activity.used < enough && !interrupt_is_pending();
         i++) {
        (void)poll(NULL, 0, WAIT_MS);
        activity = activity_of_descendants();
    }
    *time = (struct real_time){.used = activity.used};
}
