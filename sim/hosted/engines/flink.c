/* A Flink sink or pipeline, named by the Java class that describes it, or a file of Flink SQL. */
#include "sim/hosted/engines/jvm.h"
#include "sim/hosted/engines/sql.h"

static bool claims(const struct options *options, const char *name)
{
    return options->classpath != NULL || sql_is_file(name);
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
    for (const char *const *at = sql_properties(pool, options); *at != NULL; at++) {
        engine_add(&command->words, *at);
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
