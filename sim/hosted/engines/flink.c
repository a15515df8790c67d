/* A Flink sink or pipeline, named by the Java class that describes it, or a file of Flink SQL. */
#include "sim/hosted/engines/jvm.h"
#include "sim/hosted/engines/sql.h"

#include <string.h>

static bool claims(const struct options *options, const char *name)
{
    return options->classpath != NULL || sql_is_file(name);
}

/* The package of a class decides what counts as the sink's own code, so only its classes share a JVM. */
static const char *spare_flag(struct text_pool *pool, const char *name)
{
    const char *end = sql_is_file(name) ? NULL : strrchr(name, '.');
    return text_format(pool, "-Dsinkproof.spare=%.*s", end == NULL ? 0 : (int)(end - name), name);
}

static const char *
prepare(struct text_pool *pool, const struct options *options, struct engine_command *command)
{
    const char *problem = jvm_prepare(pool, options, command);
    if (problem != NULL) {
        return problem;
    }
    if (options->classpath == NULL) {
        return "a SQL job needs Flink's jars: add --flink VERSION, as in --flink 2.2, to fetch "
               "them with Maven; or give --flink-home DIR, or --classpath 'lib/*'";
    }
    if (sql_is_file(options->sink)) {
        engine_add(&command->variables, SQL_LOCALE);
    }
    if (options->spares_or_null != NULL) {
        engine_add(&command->words, spare_flag(pool, options->sink));
        command->load_or_null = json_pack("[o]", json_string_nocheck(options->sink));
    }
    for (const char *const *at = sql_properties(pool, options); *at != NULL; at++) {
        if (command->load_or_null != NULL &&
            strncmp(*at, SQL_PROPERTY, strlen(SQL_PROPERTY)) == 0) {
            (void)json_array_append_new(command->load_or_null, json_string_nocheck(*at));
        } else {
            engine_add(&command->words, *at);
        }
    }
    engine_add(&command->words, engine_flink.entries.host);
    engine_add(&command->words, options->sink);
    return NULL;
}

const struct hosted_engine engine_flink = {
    .claims = claims,
    .prepare = prepare,
    .entries = {"io.sinkproof.flink.Main",
                "io.sinkproof.flink.Decoder",
                "io.sinkproof.flink.Reader"},
    .folder_flag_or_null = JVM_FOLDER_FLAG,
    .signs_slowly = true,
};
