#include "scenarios/read/contracts/sites.h"

static const struct choice_outcome process_outcomes[] = {
    {"same", 1, FAULT_NONE, NULL},
    {"new", 1, FAULT_NONE, "FW12"},
};

static const char *const process_words[] = {
    "the job restarts in the same process",
    "the job restarts on another host, without the sink's static state and temporary files",
};

static const struct choice_outcome thread_outcomes[] = {
    {"first_ready", 28, FAULT_NONE, NULL},
    {"last_ready", 1, FAULT_ORDER, NULL},
    {"oldest", 1, FAULT_ORDER, NULL},
    {"youngest", 1, FAULT_ORDER, NULL},
    {"shuffled", 2, FAULT_ORDER, NULL},
    {"preempted", 5, FAULT_ORDER, NULL},
    {"woken_first", 2, FAULT_ORDER, NULL},
    {"delayed", 0, FAULT_ORDER, NULL}, /* only for the small jobs of the checklist */
};

static const char *const thread_words[] = {
    "threads run in the order in which they became ready",
    "the thread that became ready last runs first",
    "of the threads that are ready, the oldest runs first",
    "of the threads that are ready, the youngest runs first",
    "whenever a thread blocks, any ready thread may run next",
    "a thread is preempted in the sink's own code, and any ready thread may run next",
    "a thread that is woken overtakes the one that woke it, in the sink's own code",
    "a thread is preempted in the sink's own code, and at some points stands still for 1 ms",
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

static const struct choice_outcome event_outcomes[] = {
    {"delivered", 60, FAULT_NONE, NULL},
    {"lost", 1, FAULT_CRASH, "FW12"},
};

static const char *const event_words[] = {
    "an event of a coordinator reaches its task",
    "an event of a coordinator is lost, so its task fails over",
};

static const struct choice_outcome instance_outcomes[] = {
    {"one", 11, FAULT_NONE, NULL},
    {"two", 1, FAULT_NONE, NULL},
    {"two_sharing", 1, FAULT_NONE, NULL},
};

static const char *const instance_words[] = {
    "the job has one instance of the sink",
    "the job has a second instance of the sink, which gets no records",
    "the job has a second instance of the sink, which writes half the keys to the same destination",
};

static const struct choice_outcome finish_outcomes[] = {
    {"together", 4, FAULT_NONE, NULL},
    {"first_task_first", 1, FAULT_ORDER, NULL},
    {"first_task_only", 2, FAULT_NOTICE_LOST, "C9"},
};

static const char *const finish_words[] = {
    "the tasks of a slot finish together",
    "the first task finishes before the others hear of the final checkpoint",
    "only the first task hears of the final checkpoint, so the next one has it as finished",
};

static const struct choice_outcome finished_outcomes[] = {
    {"together", 1, FAULT_NONE, NULL},
    {"task_fails",
     1,
     FAULT_ORDER,
     "FW12"}, /* not a crash by its kind, since those are aimed elsewhere */
};

static const char *const finished_words[] = {
    "the other tasks hear of a checkpoint that has the first one as finished",
    "a task fails after a checkpoint that has the first one as finished",
};

static const struct choice_outcome local_outcomes[] = {
    {"works", 4, FAULT_NONE, NULL},
    {"fails", 1, FAULT_MEMORY, "FW12"},
};

static const char *const local_words[] = {
    "a file, key or serializer is opened",
    "a file, key or serializer cannot be opened",
};

static const struct choice_outcome clock_outcomes[] = {
    {"same", 1, FAULT_NONE, NULL},
    {"behind", 1, FAULT_CLOCK, "FW12"},
    {"ahead", 1, FAULT_CLOCK, "FW12"},
};

static const char *const clock_words[] = {
    "a committer has the clock of the writers",
    "a committer runs on a machine whose clock is behind by engine.clock_offset",
    "a committer runs on a machine whose clock is ahead by engine.clock_offset",
};

static const struct choice_outcome push_order_outcomes[] = {
    {"in_turn", 8, FAULT_NONE, NULL},
    {"overtaken", 1, FAULT_ORDER, "PS-05 CT-12"},
};

static const char *const push_order_words[] = {
    "a message is sent in its turn",
    "a message is sent 2 s late, so later ones overtake it",
};

static const struct choice_outcome push_copies_outcomes[] = {
    {"one", 15, FAULT_NONE, NULL},
    {"two_at_once", 1, FAULT_ORDER, "PS-10 CT-12"},
};

static const char *const push_copies_words[] = {
    "a message is sent once",
    "a message is sent twice at once",
};

static const struct choice_outcome registry_outcomes[] = {
    {"responds", 20, FAULT_NONE, NULL},
    {"status_503", 1, FAULT_REFUSED, "X-03"},
    {"slow_75s", 0, FAULT_LATENCY, NULL}, /* only for the checklist */
};

static const char *const registry_words[] = {
    "the schema registry responds",
    "the schema registry responds with status 503",
    "the schema registry responds after 75 s",
};

static const struct choice_outcome look_up_outcomes[] = {
    {"at_once", 1, FAULT_NONE, NULL},
    {"slow_75s", 0, FAULT_LATENCY, NULL}, /* only for the checklist */
};

static const char *const look_up_words[] = {
    "a look-up reaches its API at once",
    "a look-up takes 75 s",
};

const struct choice_site hosted_sites[HOSTED_SITE_COUNT] = {
    [HOSTED_SITE_PROCESS] =
        {0x0500,
         ARRAY_COUNT(process_outcomes),
         "host.process",
         process_outcomes,
         "whether a Java or Python sink restarts in a new process, even without a crash"},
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
    [HOSTED_SITE_EVENT] = {0x0511,
                           ARRAY_COUNT(event_outcomes),
                           "host.event",
                           event_outcomes,
                           "whether an event of an OperatorCoordinator reaches its task"},
    [HOSTED_SITE_INSTANCES] = {0x0512,
                               ARRAY_COUNT(instance_outcomes),
                               "host.instances",
                               instance_outcomes,
                               "how many instances of a Java sink the job has"},
    [HOSTED_SITE_FINISH] = {0x0513,
                            ARRAY_COUNT(finish_outcomes),
                            "host.finish",
                            finish_outcomes,
                            "in which order Flink's tasks finish after the end of input"},
    [HOSTED_SITE_FINISHED] = {0x0514,
                              ARRAY_COUNT(finished_outcomes),
                              "host.finished",
                              finished_outcomes,
                              "whether a checkpoint with a finished task is restored"},
    [HOSTED_SITE_LOCAL] = {0x0502,
                           ARRAY_COUNT(local_outcomes),
                           "host.local_step",
                           local_outcomes,
                           "whether the sink's own code can open a file, key or serializer"},
    [HOSTED_SITE_CLOCK] = {0x0503,
                           ARRAY_COUNT(clock_outcomes),
                           "host.committer_clock",
                           clock_outcomes,
                           "whether a committer's clock differs from that of the writers"},
    [HOSTED_SITE_PUSH_ORDER] = {0x0540,
                                ARRAY_COUNT(push_order_outcomes),
                                "worker.push_order",
                                push_order_outcomes,
                                "whether later pushes or tasks reach a worker before this one"},
    [HOSTED_SITE_PUSH_COPIES] = {0x0541,
                                 ARRAY_COUNT(push_copies_outcomes),
                                 "worker.push_copies",
                                 push_copies_outcomes,
                                 "how many requests at once deliver a push or task"},
    [HOSTED_SITE_REGISTRY] = {0x0542,
                              ARRAY_COUNT(registry_outcomes),
                              "worker.registry",
                              registry_outcomes,
                              "how the schema registry responds to a worker"},
    [HOSTED_SITE_LOOK_UP] = {0x0543,
                             ARRAY_COUNT(look_up_outcomes),
                             "worker.look_up",
                             look_up_outcomes,
                             "how long a call that only reads takes to reach its API"},
};

const char *const *const hosted_site_words[HOSTED_SITE_COUNT] = {process_words,
                                                                 thread_words,
                                                                 channel_words,
                                                                 event_words,
                                                                 instance_words,
                                                                 finish_words,
                                                                 finished_words,
                                                                 local_words,
                                                                 clock_words,
                                                                 push_order_words,
                                                                 push_copies_words,
                                                                 registry_words,
                                                                 look_up_words};
