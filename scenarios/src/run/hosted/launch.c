#include "scenarios/src/run/hosted/launch.h"

#include "scenarios/src/base/files.h"
#include "scenarios/src/base/words.h"
#include "scenarios/src/run/command.h"
#include "scenarios/src/run/hosted/hosted.h"
#include "scenarios/src/run/hosted/java_flags.h"
#include "scenarios/src/run/hosted/program.h"
#include "scenarios/src/run/hosted/quirks.h"
#include "scenarios/src/run/hosted/sql.h"
#include "sinks/hosts/shim/google_hosts.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define WORDS_MAX  128u
#define SHIM_FILE  "libsinkproof_shim.so"
#define WHEEL_FILE "python/sinkproof-" SINKPROOF_VERSION "-py3-none-any.whl"
#define JAR_FILE   "sinkproof-flink.jar"

struct list {
    const char **items;
    size_t count;
};

static void add(struct list *list, const char *item)
{
    CHECK(list->count + 1 < WORDS_MAX);
    list->items[list->count++] = item;
}

static const char *variable(const char *name)
{
    const char *value = getenv(name); /* NOLINT(concurrency-mt-unsafe): one thread */
    return value == NULL ? "" : value;
}

static bool is_python_file(const char *name)
{
    const char *ending = strstr(name, ".py:");
    const size_t size = strlen(name);
    return ending != NULL ||
           (size > strlen(".py") && strcmp(name + size - strlen(".py"), ".py") == 0);
}

bool hosted_is_named(const struct options *options, const char *name)
{
    return options->classpath != NULL || is_python_file(name) || sql_is_file(name);
}

/* PREFIX/lib/sinkproof for a binary in PREFIX/bin, or NULL. */
static const char *installed_folder(struct text_pool *pool)
{
    const char *program = program_path(pool);
    char *prefix = text_copy(pool, bytes_of_text(program == NULL ? "" : program));
    for (int i = 0; i < 2 && strrchr(prefix, '/') != NULL; i++) {
        *strrchr(prefix, '/') = '\0';
    }
    const char *folder = text_format(pool, "%s/lib/sinkproof", prefix);
    return file_exists(folder) ? folder : NULL;
}

static const char *hosts_folder(struct text_pool *pool)
{
    const char *installed = installed_folder(pool);
    const char *source = source_folder(pool);
    return installed != NULL || source == NULL ? installed
                                               : text_format(pool, "%s/build/hosts", source);
}

static const char *artifact(struct text_pool *pool, const char *name)
{
    const char *folder = hosts_folder(pool);
    const char *path = folder == NULL ? NULL : text_format(pool, "%s/%s", folder, name);
    return path != NULL && file_exists(path) ? path : NULL;
}

const char *launch_shim(struct text_pool *pool)
{
    return artifact(pool, SHIM_FILE);
}

const char *launch_jar(struct text_pool *pool)
{
    return artifact(pool, JAR_FILE);
}

const char *launch_python_package(struct text_pool *pool)
{
    const char *source = source_folder(pool);
    const char *installed = installed_folder(pool);
    const char *wheel = installed == NULL ? NULL : artifact(pool, WHEEL_FILE);
    return wheel != NULL || source == NULL ? wheel
                                           : text_format(pool, "%s/sinks/hosts/python", source);
}

static const char *
prepare_java(struct text_pool *pool, const struct options *options, struct list *words)
{
    const char *home = variable("JAVA_HOME");
    const char *java =
        program_on_path(pool, home[0] == '\0' ? "java" : text_format(pool, "%s/bin/java", home));
    const char *jar = launch_jar(pool);
    if (java == NULL) {
        return home[0] == '\0'
                   ? "there is no java on PATH; install a JDK 17 or later, or set JAVA_HOME"
                   : text_format(pool, "there is no bin/java in JAVA_HOME (%s)", home);
    }
    if (jar == NULL) {
        return "the Java host (" JAR_FILE ") is missing; in a checkout, run make java-host";
    }
    if (options->classpath == NULL) {
        return "a SQL file needs --classpath, with Flink's jars and the connector's, as in 'lib/*'";
    }
    struct bytes classpath = bytes_of_text(options->classpath);
    if (words_skip(&classpath, "@") &&
        file_read_text(pool, options->classpath + 1, &classpath) != ERR_OK) {
        return text_format(pool, "--classpath %s: the file cannot be read", options->classpath);
    }
    add(words, java);
    for (size_t i = 0; i < java_flag_count; i++) {
        add(words, java_flags[i]);
    }
    if (options->given[OPTION_DEBUG_PORT]) {
        add(words,
            text_format(
                pool,
                "-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:%" PRIu64,
                options->debug_port));
    }
    add(words, text_format(pool, "-agentpath:%s", launch_shim(pool)));
    add(words, text_format(pool, "-javaagent:%s", jar));
    for (const char *const *at = sql_properties(pool, options); *at != NULL; at++) {
        add(words, *at);
    }
    add(words, "-cp");
    add(words, text_format(pool, "%s:%s", jar, text_copy(pool, words_split(&classpath, '\n'))));
    add(words, "io.sinkproof.flink.Main");
    add(words, options->sink);
    return NULL;
}

static const char *prepare_python(struct text_pool *pool,
                                  const struct options *options,
                                  struct list *words,
                                  struct list *variables)
{
    const char *named = variable("SINKPROOF_PYTHON");
    const char *python = program_on_path(pool, named[0] == '\0' ? "python3" : named);
    const char *package = launch_python_package(pool);
    if (python == NULL) {
        return named[0] == '\0'
                   ? "there is no python3 on PATH; SINKPROOF_PYTHON names another interpreter"
                   : text_format(pool, "SINKPROOF_PYTHON (%s) is no program", named);
    }
    if (package == NULL) {
        return "the Python host is missing from this installation";
    }
    const char *others = variable("PYTHONPATH");
    add(variables,
        text_format(pool, "PYTHONPATH=%s%s%s", package, others[0] == '\0' ? "" : ":", others));
    add(variables, "PYTHONHASHSEED=0");
    add(variables, "PYTHONUNBUFFERED=1");
    if (options->given[OPTION_DEBUG_PORT]) {
        add(variables, text_format(pool, "SINKPROOF_DEBUG_PORT=%" PRIu64, options->debug_port));
    }
    add(words, python);
    add(words, "-m");
    add(words, "sinkproof.host");
    add(words, options->sink);
    return NULL;
}

static const char *
prepare_tls(struct text_pool *pool, struct launch *launch, struct list *variables)
{
    const char *problem = tls_create(NULL, &launch->tls_or_null);
    if (problem != NULL) {
        return text_format(pool, "--tls: %s", problem);
    }
    for (const char *const *at = tls_variables(launch->tls_or_null); *at != NULL; at++) {
        add(variables, *at);
    }
    add(variables, SHIM_TLS_VARIABLE "=" SHIM_TLS_OPERATOR_PORTS);
    return NULL;
}

const char *
launch_prepare(struct text_pool *pool, const struct options *options, struct launch *launch)
{
    struct list words = {text_memory(pool, WORDS_MAX, sizeof(char *)), 0};
    struct list variables = {text_memory(pool, WORDS_MAX, sizeof(char *)), 0};
    *launch = (struct launch){.is_python = is_python_file(options->sink),
                              .shim = launch_shim(pool),
                              .words = words.items,
                              .variables = variables.items};
    if (launch->shim == NULL) {
        return "the shim (" SHIM_FILE ") is missing; in a checkout, run make";
    }
    if (temporary_folder_make(&launch->folders, NULL) != 0) {
        return "no temporary folder can be made; TMPDIR names another place for it";
    }
    launch->has_coverage =
        !options->given[OPTION_NO_COVERAGE] && !options->given[OPTION_DEBUG_PORT];
    add(&variables, launch->has_coverage ? "SINKPROOF_COVERAGE=1" : "SINKPROOF_COVERAGE");
    for (size_t i = 0; i < quirks_variable_count; i++) {
        add(&variables, quirks_variables[i]);
    }
    const char *problem = options->given[OPTION_TLS] ? prepare_tls(pool, launch, &variables) : NULL;
    if (problem != NULL) {
        return problem;
    }
    problem = launch->is_python ? prepare_python(pool, options, &words, &variables)
                                : prepare_java(pool, options, &words);
    return problem != NULL ? problem : program_refusal(pool, words.items[0]);
}
