#include "sim/worker/forks/origins.h"

#include "sim/os/interrupt.h"
#include "sim/os/port_map.h"
#include "sim/process/driver/log.h"
#include "sim/process/driver/subprocess.h"
#include "sim/worker/forks/requests.h"

#include <stdio.h>
#include <unistd.h>

static bool goes_on(void *context)
{
    (void)context;
    return !interrupt_is_overdue();
}

static struct process_patience patience_of(const struct origins *origins)
{
    return (struct process_patience){spawn_limit(origins->command), goes_on, NULL};
}

void origins_fini(struct origins *origins)
{
    if (origins->was_started && origins->owner == getpid()) {
        origins_drop_rehearsed(origins);
        fork_server_stop(&origins->servers[ORIGIN_COLD]);
        spawn_fini(&origins->spawn);
        origins->was_started = false;
    }
}

bool origins_start(struct origins *origins)
{
    struct fork_server *cold = &origins->servers[ORIGIN_COLD];
    if (!origins->was_started && origins->owner == getpid() && !port_map_is_used()) {
        origins->was_started = true;
        spawn_init(&origins->spawn, origins->command);
        origins->spawn.may_change_namespaces = true;
        if (spawn_open_files(&origins->spawn) == NULL) {
            (void)fork_server_start(cold, &origins->spawn, patience_of(origins));
        }
    }
    return cold->control > 0;
}

enum origin_kind origins_choose(struct origins *origins)
{
    const bool wants_cold = origins->wants_cold_start;
    origins->wants_cold_start = false;
    return origins->phase == ORIGINS_COMPARING || (origins->phase == ORIGINS_REHEARSED &&
                                                   origins->owner != getpid() && !wants_cold)
               ? ORIGIN_REHEARSED
               : ORIGIN_COLD;
}

void origins_drop_rehearsed(struct origins *origins)
{
    fork_server_stop(&origins->servers[ORIGIN_REHEARSED]);
    origins->phase = ORIGINS_COLD;
}

/* --- rehearsals -------------------------------------------------------------------------------- */

static void ask(const struct fork_server *server, enum shim_request_kind kind)
{
    if (attempt_is_live(server->tree.state)) {
        (void)fork_server_send(server->control, kind, NULL, 0);
    }
}

/* True if it has said that its attempt has exited. */
static bool take_words(struct origins *origins)
{
    const struct fork_server *server = &origins->servers[ORIGIN_REHEARSED];
    bool has_exited = false;
    for (int32_t word = fork_server_hear(server); word != 0; word = fork_server_hear(server)) {
        has_exited |= word == SHIM_REHEARSAL_EXITED;
        if (word == SHIM_REHEARSAL_HAS_NO_MAIN || word == SHIM_REHEARSAL_SHARES_OWN_CLASS ||
            word == SHIM_REHEARSAL_HAS_VIRTUAL_THREADS) {
            origins->refusal = (enum shim_rehearsal_word)word;
            /* The next attempt empties the log. */
            struct text_pool texts = {0};
            const char *line = process_log_read(origins->log, &texts, 1);
            (void)snprintf(origins->last_line, sizeof origins->last_line, "%s", line);
            text_pool_fini(&texts);
        }
    }
    return has_exited;
}

static void give_up(struct origins *origins, const char *why)
{
    origins->end_or_null = origins->end_or_null != NULL ? origins->end_or_null : why;
    process_tree_kill(&origins->servers[ORIGIN_REHEARSED].tree);
}

/* No time passes between two attempts. */
static void await_next_start(struct origins *origins)
{
    struct process_tree *tree = &origins->servers[ORIGIN_REHEARSED].tree;
    const enum process_stop stop = process_tree_await(tree, patience_of(origins));
    if (stop == PROCESS_EXITED) {
        give_up(origins, "the JVM that rehearses it ended between two attempts");
    } else if (stop != PROCESS_IDLE) {
        give_up(
            origins,
            "the JVM that rehearses it was busy for longer than --hang-after between two attempts");
    } else if (tree->idle.next_deadline != SHIM_AT_START) {
        give_up(
            origins,
            "the JVM that rehearses it waits for a lock that a thread of a killed attempt holds");
    }
    (void)take_words(origins);
}

bool origins_begin_rehearsal(struct origins *origins, const struct spawn *spawn)
{
    struct fork_server *server = &origins->servers[ORIGIN_REHEARSED];
    const struct fork_server *cold = &origins->servers[ORIGIN_COLD];
    origins->log = spawn->log;
    if (server->control == 0) {
        const struct fork_server_branch branch = fork_server_request_branch(cold->control, spawn);
        *server = (struct fork_server){.time = cold->time, .control = branch.control};
        if (branch.control > 0 && fork_server_request_rehearsals(branch, &server->tree)) {
            await_next_start(origins);
        }
    }
    return attempt_is_live(server->tree.state);
}

bool origins_rehearsal_has_exited(struct origins *origins)
{
    return take_words(origins);
}

static bool has_children(const struct process_tree *tree)
{
    struct buffer ids = {0};
    subprocess_list_tree(tree->root, &ids);
    const bool has = BUFFER_COUNT(&ids, pid_t) > 1;
    buffer_fini(&ids);
    return has;
}

void origins_end_rehearsal(struct origins *origins)
{
    struct fork_server *server = &origins->servers[ORIGIN_REHEARSED];
    server->tree.hooks = (struct process_hooks){0};
    server->time.asks_to_dial = 0;
    if (attempt_is_live(server->tree.state) && has_children(&server->tree)) {
        give_up(origins, "it leaves a child process, which a fork of its JVM would share");
    } else if (server->time.monotonic >= SHIM_MONOTONIC_START) {
        give_up(origins, "its rehearsals take more than a hundred days of virtual time");
    }
    ask(server, SHIM_REQUEST_END);
    process_tree_resume(&server->tree, server->time);
    await_next_start(origins);
}

void origins_stop_compiling(struct origins *origins)
{
    ask(&origins->servers[ORIGIN_REHEARSED], SHIM_REQUEST_SETTLE);
}

bool origins_end_rehearsals(struct origins *origins)
{
    struct fork_server *server = &origins->servers[ORIGIN_REHEARSED];
    if (!attempt_is_live(server->tree.state)) {
        return false;
    }
    ask(server, SHIM_REQUEST_END);
    return process_tree_run(&server->tree, server->time, patience_of(origins)) == PROCESS_IDLE &&
           fork_server_hear(server) == SHIM_SERVER_READY;
}
