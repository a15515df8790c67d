/* What differs between the systems that run a hosted sink: how the child is started, and how events
 * and replies are encoded. engines/ has one file for each. What a host can do is known only from its
 * first line, and is in struct hosted_abilities. Other code asks for those, never for the kind. */
#ifndef SIM_PROCESS_CHILD_ENGINE_H
#define SIM_PROCESS_CHILD_ENGINE_H

#include "scenarios/read/options.h"
#include "sim/os/buffer.h"
#include "sim/os/text.h"
#include "sinks/sink.h"

#include <jansson.h>

struct hosted_operator;

/* The child's command, while it is put together. */
struct engine_command {
    struct buffer words;     /* const char *: the program's path and its arguments */
    struct buffer variables; /* const char *: NAME=VALUE, or NAME to remove it */
    json_t *load_or_null;    /* if its JVM can be a spare: the words that differ between checks */
};

/* The classes or modules that a child can be started with. */
struct engine_entries {
    const char *host;
    const char *decoder;
    const char *reader;
};

struct hosted_engine {
    /* Whether a sink of this name is the engine's. */
    bool (*claims)(const struct options *options, const char *name);
    /* Put together the command for options->sink. Returns NULL, or what is missing. */
    const char *(*prepare)(struct text_pool *pool,
                           const struct options *options,
                           struct engine_command *command);
    /* The size of the file's path at the start of a sink's name. NULL: all of the name. */
    size_t (*path_size_or_null)(const char *name);
    struct engine_entries entries;
    const char *folder_flag_or_null; /* goes before the temporary folder, if TMPDIR is ignored */
    nanos age;                       /* of the child's clock, when its first run begins */
    bool uses_snake_case;            /* in the names of calls and declarations */
    bool signs_slowly;               /* as a JVM does, whose quick compiler has no RSA intrinsics */
};

/* What a version of the protocol adds to version 1, which protocols/sink_calls.c speaks. Each may be NULL. */
struct engine_protocol {
    /* Send the command for an event. False if it is to be sent as in version 1. */
    bool (*tell)(struct hosted_operator *op,
                 const struct sink_event *event,
                 struct sink_effects *effects);
    /* Add keys to a command. `call` is an enum operator_call. */
    void (*extend)(const struct hosted_operator *op, uint32_t call, json_t *command);
    /* Act on a reply that version 1 does not have. The step has no effects yet. False if the step
     * must end here, so that a crash can follow. */
    bool (*hear)(struct hosted_operator *op, json_t *reply);
};

extern const struct hosted_engine engine_flink;
extern const struct hosted_engine engine_python;

/* "prepareCommit(x)" or "givesUpAfter" as the engine's language spells it. Arguments stay. */
const char *
engine_spell(struct text_pool *pool, const struct hosted_engine *engine, const char *name);

/* For the engines. */
void engine_add(struct buffer *list, const char *item);
const char *engine_variable(const char *name); /* of the environment; empty if it is not set */

#endif
