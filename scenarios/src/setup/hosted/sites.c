#include "scenarios/src/setup/hosted/sites.h"

static const struct choice_outcome process_outcomes[] = {
    {"same", 1, FAULT_NONE, NULL},
    {"new", 1, FAULT_NONE, "FW12"},
};

static const char *const process_words[] = {
    "the job restarts in the same process",
    "the job restarts in a new process, without the sink's static state and temporary files",
};

static const struct choice_outcome thread_outcomes[] = {
    {"first_ready", 28, FAULT_NONE, NULL},
    {"last_ready", 1, FAULT_ORDER, NULL},
    {"oldest", 1, FAULT_ORDER, NULL},
    {"youngest", 1, FAULT_ORDER, NULL},
    {"shuffled", 2, FAULT_ORDER, NULL},
    {"preempted", 5, FAULT_ORDER, NULL},
};

static const char *const thread_words[] = {
    "threads run in the order in which they became ready",
    "the thread that became ready last runs first",
    "of the threads that are ready, the oldest runs first",
    "of the threads that are ready, the youngest runs first",
    "whenever a thread blocks, any ready thread may run next",
    "a thread is preempted in the sink's own code, and any ready thread may run next",
};

static const struct choice_outcome channel_outcomes[] = {
    {"at_once", 24, FAULT_NONE, NULL},
    {"after_others", 3, FAULT_ORDER, NULL},
    {"buffered", 2, FAULT_ORDER, NULL},
    {"late", 1, FAULT_ORDER, NULL},
};

static const char *const channel_words[] = {
    "what a task has emitted reaches the next task at once",
    "what a task has emitted reaches the next task after 1 ms",
    "what a task has emitted reaches the next task after 100 ms",
    "what a task has emitted reaches the next task after 700 ms",
};

const struct choice_site hosted_sites[HOSTED_SITE_COUNT] = {
    [HOSTED_SITE_PROCESS] = {0x0500,
                             ARRAY_COUNT(process_outcomes),
                             "host.process",
                             process_outcomes,
                             "whether a Java or Python sink restarts in a new process"},
    [HOSTED_SITE_THREADS] = {0x0501,
                             ARRAY_COUNT(thread_outcomes),
                             "host.threads",
                             thread_outcomes,
                             "which ready thread of a Java or Python sink runs first"},
    [HOSTED_SITE_CHANNEL] = {0x0510,
                             ARRAY_COUNT(channel_outcomes),
                             "host.channel",
                             channel_outcomes,
                             "how long a channel between two of Flink's tasks takes"},
};

const char *const *const hosted_site_words[HOSTED_SITE_COUNT] = {
    process_words, thread_words, channel_words};
