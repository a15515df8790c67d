/* A program that init has found, and what it guessed about it. */
#ifndef SIM_PROJECT_INIT_PROGRAM_H
#define SIM_PROJECT_INIT_PROGRAM_H

#include "scenarios/read/project/config.h"
#include "sim/os/text.h"
#include "sim/project/init/code.h"

enum program_kind {
    PROGRAM_NONE = 0,
    PROGRAM_WORKER,
    PROGRAM_SQL,
    PROGRAM_FLINK_SINK,
    PROGRAM_FLINK_JOB,
    PROGRAM_CONNECTOR,
    PROGRAM_PYTHON_SINK,
};

struct project_program {
    enum program_kind kind;
    const char *path;         /* of the file that shows it; for a worker, where it starts */
    const char *module;       /* the folder of its package, pom.xml or go.mod */
    const char *const *words; /* its command or its targets */
    const char *main_class_or_null;
    const char *flink_or_null; /* the version that a Flink job is built for */

    /* Of a worker. */
    const struct language *language;
    struct code code;   /* of its module */
    const char *folder; /* in which its command runs */
    const char *origin; /* the file or the reason that gave the command */
    bool is_declared;   /* a manifest or a registration names it; it is not merely a main program */
    const char *declared_or_null; /* the command, as the launch that starts it has it */
    const char *name_or_null;     /* that this launch has */
    bool starts_module; /* a framework starts all code of its module, without any import */
    const char *function_or_null; /* that a framework calls with each message */
    const char *reader_or_null;   /* the file in which it gets its messages */
    const char *build_or_null;    /* a command that must run first, in the module */
    const struct project_variable *variables;
    const char *notes_or_null; /* lines for the user */
    const char *doubt_or_null; /* why it gets no check */

    struct project_program *next;
};

/* Zeroed, a list is empty. */
struct program_list {
    struct project_program *first;
    struct project_program *last;
};

/* Adds a copy with its own words, and returns it. */
struct project_program *program_list_add(struct text_pool *texts,
                                         struct program_list *list,
                                         struct project_program program);

void program_note(struct text_pool *texts, struct project_program *program, const char *line);

/* As source_has and source_mentions, for a text that is no file. */
bool text_has(struct text_pool *texts, const char *text, const char *pattern);
bool text_mentions(const char *text, const char *parts);

/* Lists of words end with NULL. */
#define ARGV(...) ((const char *const[]){__VA_ARGS__, NULL})
#define ARGV_NONE ((const char *const[]){NULL})

size_t argv_count(const char *const *words);
const char **argv_copy(struct text_pool *texts, const char *const *words);
const char *const *
argv_join(struct text_pool *texts, const char *const *first, const char *const *second);
/* A worker's command, as it runs from the project's folder. */
const char *const *program_command(struct text_pool *texts, const struct project_program *program);
/* As a shell would need them. */
const char *argv_line(struct text_pool *texts, const char *const *words);

/* Returns a list in which the variable has that value. The old list is unchanged. */
const struct project_variable *variables_with(struct text_pool *texts,
                                              const struct project_variable *variables,
                                              const char *name,
                                              const char *value);
/* The values of `stronger` replace those of `weaker`. */
const struct project_variable *variables_join(struct text_pool *texts,
                                              const struct project_variable *weaker,
                                              const struct project_variable *stronger);
/* NULL if there is no such variable. */
const char *variables_value(const struct project_variable *variables, const char *name);

#endif
