#include "sim/hosted/engines/fetched_jars.h"

#include "scenarios/read/text_file.h"
#include "sim/hosted/engines/connect.h"
#include "sim/hosted/engines/sql.h"
#include "sim/os/complain.h"
#include "sim/os/words.h"

#include <jansson.h>

#include <string.h>

#define FETCH_CLASS "io.sinkproof.jars.Fetch"

/* The job that is checked, or the one before an upgrade. */
struct side {
    const char *flag;
    const char *sink;
    const char *version_or_null;   /* NULL: nothing is fetched; fetch makes it a full version */
    const char *classpath_or_null; /* the user's; fetch appends to it */
    const char *versions;
};

static const char *member(struct text_pool *pool, json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text_format(pool, "%s", text != NULL ? text : "");
}

static bool is_whole_job(const struct options *options, const char *sink_or_null)
{
    const char *ending = sink_or_null == NULL ? NULL : strrchr(sink_or_null, '.');
    return options->given[OPTION_RUN] || (ending != NULL && strcmp(ending, ".jar") == 0);
}

static const char *fetch(struct text_pool *pool, const struct options *options, struct side *side)
{
    if (side->version_or_null == NULL) {
        side->versions = "from your class path";
        return NULL;
    }
    struct bytes given =
        bytes_of_text(side->classpath_or_null == NULL ? "" : side->classpath_or_null);
    if (words_skip(&given, "@") &&
        file_read_text(pool, (const char *)given.data, &given) != ERR_OK) {
        return text_format(
            pool, "%s: the file of the class path cannot be read", side->classpath_or_null);
    }
    const char *own = text_copy(pool, words_split(&given, '\n'));
    const char *engine = options->kafka != NULL              ? "kafka"
                         : is_whole_job(options, side->sink) ? "job"
                                                             : "flink";
    const char *const words[] = {FETCH_CLASS, engine, side->version_or_null, own, NULL};
    const char *problem = NULL;
    json_t *json = sql_ask(pool, options, side->sink, words, &problem);
    if (json_object_get(json, "problem") != NULL) {
        problem = text_format(pool,
                              "%s %s %s: %s",
                              side->sink,
                              side->flag,
                              side->version_or_null,
                              member(pool, json, "problem"));
    }
    json_t *notes = json_object_get(json, "notes");
    for (size_t i = 0; i < json_array_size(notes); i++) {
        complain("%s: %s", side->flag, json_string_value(json_array_get(notes, i)));
    }
    const char *more = member(pool, json, "classpath");
    side->classpath_or_null =
        text_format(pool, "%s%s%s", own, own[0] != '\0' && more[0] != '\0' ? ":" : "", more);
    side->version_or_null = member(pool, json, "version");
    side->versions = member(pool, json, "versions");
    json_decref(json);
    return problem;
}

static const char *misuse(const struct options *options, const char *sink_or_null)
{
    if (options->kafka != NULL && !connect_is_named(options, sink_or_null)) {
        return "--kafka: allowed only for a Kafka Connect sink";
    }
    if ((options->flink != NULL || options->upgrade_flink != NULL) && !sql_is_file(sink_or_null) &&
        !is_whole_job(options, sink_or_null)) {
        return "--flink and --upgrade-flink: allowed only for a SQL job, and --flink for a job's "
               "jar";
    }
    return options->flink != NULL && options->flink_home != NULL
               ? "--flink: not allowed with --flink-home, which has its own Flink; --flink-config "
                 "reads a cluster's settings"
               : NULL;
}

static const char *flag_of(struct text_pool *pool, const char *flag, const char *value_or_null)
{
    return value_or_null == NULL
               ? ""
               : text_format(pool, " %s %s", flag, text_shell_word(pool, value_or_null));
}

const char *
fetched_jars_add(struct text_pool *pool, struct options *options, const char *sink_or_null)
{
    if (options->flink == NULL && options->upgrade_flink == NULL && options->kafka == NULL) {
        return NULL;
    }
    const bool is_upgrade = options->upgrade_from != NULL || options->upgrade_flink != NULL ||
                            options->upgrade_classpath != NULL;
    struct side new = {
        .flag = options->kafka != NULL ? "--kafka" : "--flink",
        .sink = sink_or_null,
        .version_or_null = options->kafka != NULL ? options->kafka : options->flink,
        .classpath_or_null = options->classpath,
    };
    /* Without --flink, --classpath has the new Flink, which the old side must not get. */
    struct side old = {
        .flag = "--upgrade-flink",
        .sink = options->upgrade_from != NULL ? options->upgrade_from : sink_or_null,
        .version_or_null = options->upgrade_flink != NULL ? options->upgrade_flink
                           : is_upgrade                   ? options->flink
                                                          : NULL,
        .classpath_or_null = options->upgrade_classpath != NULL || options->flink == NULL
                                 ? options->upgrade_classpath
                                 : options->classpath,
    };
    const char *problem = misuse(options, sink_or_null);
    problem = problem != NULL ? problem : fetch(pool, options, &new);
    problem = problem != NULL ? problem : fetch(pool, options, &old);
    if (problem != NULL) {
        return problem;
    }
    struct fetched_jars *jars = text_memory(pool, 1, sizeof(*jars));
    jars->versions =
        is_upgrade ? text_format(pool, "%s; before the upgrade: %s", new.versions, old.versions)
                   : new.versions;
    jars->flags = text_format(pool,
                              "%s%s%s%s",
                              flag_of(pool, new.flag, new.version_or_null),
                              flag_of(pool, "--classpath", options->classpath),
                              flag_of(pool, old.flag, old.version_or_null),
                              flag_of(pool, "--upgrade-classpath", options->upgrade_classpath));
    options->fetched_or_null = jars;
    options->classpath = new.classpath_or_null;
    options->upgrade_classpath = is_upgrade ? old.classpath_or_null : NULL;
    (void)fprintf(stderr, "Jars: %s\n", jars->versions);
    return NULL;
}
