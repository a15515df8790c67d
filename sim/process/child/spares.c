#include "sim/process/child/spares.h"

#include "sim/os/ending.h"
#include "sim/os/workers.h"

#include <jansson.h>

#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

#define SLOTS_MAX  128u /* further workers start their own */
#define MEMORY_MAX (UINT64_C(1) << 30)

enum slot_state {
    SLOT_EMPTY = 0,
    SLOT_WAITING,
    SLOT_LENT,
};

struct slot {
    atomic_int state;
    const char *entry;
    bool is_reserved;
    bool is_starting;
    struct guest guest; /* without buffers */
};

/* In memory that the workers share. */
struct spares {
    pid_t owner;
    uint32_t jobs;
    struct temporary_folder folders;
    struct slot slots[SLOTS_MAX];
};

struct spares *spares_create(void)
{
    struct spares *spares = workers_memory(sizeof(*spares));
    if (spares != NULL && temporary_folder_make(&spares->folders, NULL) != 0) {
        workers_memory_free(spares, sizeof(*spares));
        return NULL;
    }
    if (spares != NULL) {
        spares->owner = getpid();
        ending_add_folder(spares->folders.path);
    }
    return spares;
}

static void empty(struct slot *slot)
{
    guest_stop(&slot->guest);
    atomic_store(&slot->state, SLOT_EMPTY);
}

void spares_destroy(struct spares *spares_or_null)
{
    if (spares_or_null == NULL) {
        return;
    }
    for (uint32_t i = 0; i < SLOTS_MAX; i++) {
        empty(&spares_or_null->slots[i]);
    }
    temporary_folder_remove(&spares_or_null->folders);
    workers_memory_free(spares_or_null, sizeof(*spares_or_null));
}

/* Only these two flags differ between the checks of a job. */
void spares_join(struct text_pool *pool, const struct options *options, struct launch *launch)
{
    if (options->spares_or_null == NULL) {
        return;
    }
    json_t *load = json_pack("{s:s,s:s*,s:s*}",
                             "op",
                             "load",
                             "table",
                             options->table,
                             "endpoint-option",
                             options->endpoint_option);
    char *line = json_dumps(load, JSON_COMPACT);
    launch->spares_or_null = options->spares_or_null;
    launch->spares_or_null->jobs = options->jobs;
    /* Without a line, a flag is not UTF-8, so it names no table and no option. */
    launch->load_line =
        text_format(pool, "%s\n", line != NULL ? line : "{\"op\":\"load\",\"table\":\"?\"}");
    free(line);
    json_decref(load);
}

/* The main class, which is a constant of the engine. The job's name follows it. */
static const char *entry_of(const struct launch *launch)
{
    size_t count = 0;
    while (launch->words[count] != NULL) {
        count++;
    }
    return launch->words[count - 2];
}

/* The temporary files of a JVM must outlive the check that starts it. */
static struct launch lasting(const struct launch *launch)
{
    struct launch own = *launch;
    own.folders = launch->spares_or_null->folders;
    return own;
}

void spares_stock(const struct launch *launch, bool is_reserved)
{
    struct spares *spares = launch->spares_or_null;
    if (spares == NULL) {
        return;
    }
    const struct launch own = lasting(launch);
    uint32_t count = 0;
    for (struct slot *slot = spares->slots; slot < spares->slots + SLOTS_MAX; slot++) {
        if (atomic_load(&slot->state) == SLOT_LENT) {
            empty(slot); /* its worker was killed, or could not use it any more */
        }
        if (atomic_load(&slot->state) == SLOT_WAITING && slot->entry == entry_of(launch)) {
            slot->is_reserved = is_reserved;
            count++;
        }
    }
    for (struct slot *slot = spares->slots; slot < spares->slots + SLOTS_MAX; slot++) {
        if (count >= spares->jobs || atomic_load(&slot->state) != SLOT_EMPTY) {
            continue;
        }
        count++;
        if (guest_spawn(&slot->guest, &own) != NULL) {
            empty(slot);
            continue;
        }
        slot->entry = entry_of(launch);
        slot->is_reserved = is_reserved;
        slot->is_starting = true;
        atomic_store(&slot->state, SLOT_WAITING);
    }
}

static bool claim(struct slot *slot, const char *entry, bool is_owner)
{
    int waiting = SLOT_WAITING;
    return slot->entry == entry && !(is_owner && slot->is_reserved) &&
           atomic_compare_exchange_strong(&slot->state, &waiting, SLOT_LENT);
}

/* A worker leaves the slot as it is, so that the owner can end the JVM if the worker does not. */
static const char *borrow(struct guest *child, const struct launch *launch, nanos hang_after)
{
    struct spares *spares = launch->spares_or_null;
    const bool is_owner = spares->owner == getpid();
    for (struct slot *slot = spares->slots; slot < spares->slots + SLOTS_MAX; slot++) {
        if (!claim(slot, entry_of(launch), is_owner)) {
            continue;
        }
        guest_borrow(child, &slot->guest, hang_after);
        if (is_owner) {
            slot->guest = (struct guest){0};
            atomic_store(&slot->state, SLOT_EMPTY);
        }
        return slot->is_starting ? guest_await_start(child) : NULL;
    }
    const struct launch own = lasting(launch);
    return guest_start(child, &own, hang_after);
}

const char *spares_take(struct guest *child, const struct launch *launch, nanos hang_after)
{
    if (launch->spares_or_null == NULL) {
        return guest_start(child, launch, hang_after);
    }
    const char *problem = borrow(child, launch, hang_after);
    return problem != NULL ? problem : guest_load(child, bytes_of_text(launch->load_line));
}

/* The owner can put any JVM into an empty slot, and a worker only the one that it has borrowed. */
static struct slot *slot_for(struct spares *spares, const struct guest *child)
{
    for (struct slot *slot = spares->slots; slot < spares->slots + SLOTS_MAX; slot++) {
        const int state = atomic_load(&slot->state);
        if (spares->owner == getpid()
                ? state == SLOT_EMPTY
                : state == SLOT_LENT && slot->guest.tree.root == child->tree.root) {
            return slot;
        }
    }
    return NULL;
}

void spares_give_back(struct guest *child, const struct launch *launch)
{
    struct spares *spares = launch->spares_or_null;
    const bool is_usable = spares != NULL && guest_is_own(child) && guest_is_silent(child) &&
                           child->time.monotonic < SHIM_NEVER / 16 &&
                           guest_memory(child) < MEMORY_MAX;
    struct slot *slot = is_usable ? slot_for(spares, child) : NULL;
    if (slot == NULL) {
        guest_stop(child);
        return;
    }
    guest_return(child, &slot->guest, spares->owner);
    slot->entry = entry_of(launch);
    slot->is_reserved = slot->is_reserved && spares->owner != getpid();
    slot->is_starting = false;
    atomic_store(&slot->state, SLOT_WAITING);
}
