/* A job of Flink SQL as a sink. The Java host reads it, and gets the flags that describe its table. */
#ifndef SIM_HOSTED_ENGINES_SQL_H
#define SIM_HOSTED_ENGINES_SQL_H

#include "scenarios/read/options.h"
#include "sim/os/text.h"

#include <jansson.h>

/* Java decodes its arguments and the names of files by the locale. */
#define SQL_LOCALE "LC_ALL=C.UTF-8"

/* The start of each flag that tells the host about the job. */
#define SQL_PROPERTY "-Dsinkproof.sql."

/* Whether a name is that of a job: a file, a folder, or several of them with commas between. */
bool sql_is_file(const char *name_or_null);

/* These three return NULL, or what is wrong. The first makes one name of check's arguments. The second adds
 * the jars of --flink-home or FLINK_HOME to the class path. The third does both, as far as they apply. */
const char *sql_join_files(struct text_pool *pool, struct options *options);
const char *sql_find_distribution(struct text_pool *pool, struct options *options);
const char *sql_adjust(struct text_pool *pool, struct options *options, bool is_check);

struct sql_sink {
    const char *table; /* for --table */
    const char *place;
    const char *connector;
    bool discards;
    bool needs_tls;              /* its connector may have no option for an endpoint */
    const char *problem_or_null; /* why it cannot be checked, whatever the class path has */
};

struct sql_listing {
    const struct sql_sink *sinks;
    size_t sink_count;
    const char *const *problems; /* of whole files */
    size_t problem_count;
};

/* Run a class of the host, without the user's jars and outside the shim. `program` has its name, its
 * arguments before the job, and NULL. Returns the JSON that it prints, or NULL and a problem. */
json_t *sql_ask(struct text_pool *pool,
                const struct options *options,
                const char *job,
                const char *const *program,
                const char **problem);

/* Have a JVM without Flink list the sinks that --table allows. Without sinks, there is a problem. */
struct sql_listing sql_list(struct text_pool *pool, const struct options *options, const char *job);

/* The flags as arguments of the JVM. The list ends with NULL, and is empty for any other sink. */
const char *const *sql_properties(struct text_pool *pool, const struct options *options);

/* The flags for a command that repeats a run, each after a space. Empty for any other sink. */
const char *sql_selection(struct text_pool *pool, const struct options *options);

/* Of those, the values of --define that are no secrets. */
const char *sql_definitions(struct text_pool *pool, const struct options *options);

/* The first flag that was given and that a command with these options takes only for a SQL file. */
const char *sql_misplaced_flag(const struct options *options, const enum option_id *allowed);

#endif
