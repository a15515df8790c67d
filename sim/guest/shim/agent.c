/* The shim is also a JVMTI agent (-agentpath), for the one event at which a new Java thread can wait
 * for its first turn. Anywhere else before its first Java code it would hold up safepoints.
 *
 * The shim builds without a JDK, so the few entries it uses are given by their positions, which the
 * JNI and JVMTI specifications fix. */
#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/java_server.h"
#include "sim/guest/shim/threads.h"

#include <stdint.h>
#include <string.h>

enum {
    JVMTI_VERSION_1_0 = 0x30010000,
    JVMTI_ENABLE = 1,
    JVMTI_EVENT_THREAD_START = 52,
    /* Indices from 0; the JVMTI specification counts positions from 1. */
    JNI_GET_ENV = 6,
    JVMTI_SET_EVENT_NOTIFICATION_MODE = 1,
    JVMTI_GET_THREAD_INFO = 8,
    JVMTI_DEALLOCATE = 46,
    JVMTI_SET_EVENT_CALLBACKS = 121,
    JVMTI_GET_SYSTEM_PROPERTY = 130,
    JVMTI_SET_SYSTEM_PROPERTY = 131,
};

struct interface {
    any_function *const *functions;
};

struct thread_info {
    char *name;
    int32_t priority;
    uint8_t is_daemon;
    void *group;
    void *class_loader;
};

struct callbacks {
    any_function *vm_init;
    any_function *vm_death;
    void (*thread_start)(struct interface *jvmti, void *jni, void *thread);
};

typedef int get_env_function(struct interface *, struct interface **, int32_t);
typedef int set_mode_function(struct interface *, int, int, void *, ...);
typedef int get_info_function(struct interface *, void *, struct thread_info *);
typedef int deallocate_function(struct interface *, void *);
typedef int set_callbacks_function(struct interface *, const struct callbacks *, int32_t);
typedef int get_property_function(struct interface *, const char *, char **);
typedef int set_property_function(struct interface *, const char *, const char *);

/* ClassArchive.java gives the reason. No flag can do this, because the command's own flags come last, and
 * it may start other JVMs with other class paths. */
static void use_class_path_of_archive(struct interface *jvmti)
{
    get_property_function *get =
        (get_property_function *)jvmti->functions[JVMTI_GET_SYSTEM_PROPERTY];
    set_property_function *set =
        (set_property_function *)jvmti->functions[JVMTI_SET_SYSTEM_PROPERTY];
    deallocate_function *deallocate = (deallocate_function *)jvmti->functions[JVMTI_DEALLOCATE];
    char *given = NULL;
    char *archived = NULL;
    char *present = NULL;
    if (get(jvmti, "sinkproof.archive.given", &given) == 0 &&
        get(jvmti, "sinkproof.archive.path", &archived) == 0 &&
        get(jvmti, "java.class.path", &present) == 0 && strcmp(given, present) == 0) {
        (void)set(jvmti, "java.class.path", archived);
    }
    (void)deallocate(jvmti, given);
    (void)deallocate(jvmti, archived);
    (void)deallocate(jvmti, present);
}

static void on_thread_start(struct interface *jvmti, void *jni, void *thread)
{
    (void)jni;
    struct thread_info info = {0};
    if (((get_info_function *)jvmti->functions[JVMTI_GET_THREAD_INFO])(jvmti, thread, &info) != 0) {
        threads_note_name(""); /* early in start-up: the reference handler and the finalizer */
        return;
    }
    threads_note_name(info.name);
    ((deallocate_function *)jvmti->functions[JVMTI_DEALLOCATE])(jvmti, info.name);
}

EXPORTED int
agent_load(struct interface *vm, char *options, void *reserved) __asm__("Agent_OnLoad");

int agent_load(struct interface *vm, char *options, void *reserved)
{
    (void)options;
    (void)reserved;
    static const struct callbacks callbacks = {.thread_start = on_thread_start};
    struct interface *jvmti = NULL;
    if (((get_env_function *)vm->functions[JNI_GET_ENV])(vm, &jvmti, JVMTI_VERSION_1_0) != 0) {
        return 1;
    }
    use_class_path_of_archive(jvmti);
    java_server_start();
    set_callbacks_function *set_callbacks =
        (set_callbacks_function *)jvmti->functions[JVMTI_SET_EVENT_CALLBACKS];
    set_mode_function *set_mode =
        (set_mode_function *)jvmti->functions[JVMTI_SET_EVENT_NOTIFICATION_MODE];
    return set_callbacks(jvmti, &callbacks, sizeof callbacks) != 0 ||
           set_mode(jvmti, JVMTI_ENABLE, JVMTI_EVENT_THREAD_START, NULL) != 0;
}
