#include "sim/process/child/launch.h"

#include "sim/guest/shim/google_hosts.h"
#include "sim/os/ending.h"
#include "sim/os/files.h"
#include "sim/os/interrupt.h"
#include "sim/os/version.h"
#include "sim/process/child/program.h"
#include "sim/process/child/quirks.h"
#include "sim/process/child/spares.h"
#include "sim/process/launcher/namespaces.h"

#include <stdlib.h>
#include <string.h>

#define SHIM_FILE  "libsinkproof_shim.so"
#define NODE_FILE  "worker.cjs"
#define WHEEL_FILE "python/sinkproof-" SINKPROOF_VERSION "-py3-none-any.whl"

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
    return artifact(pool, LAUNCH_JAR_FILE);
}

/* What needs no build is used where it lies in a checkout. */
static const char *unbuilt(struct text_pool *pool, const char *folder, const char *name)
{
    const char *source = source_folder(pool);
    return installed_folder(pool) != NULL || source == NULL
               ? artifact(pool, name)
               : text_format(pool, "%s/%s/%s", source, folder, name);
}

const char *launch_node_script(struct text_pool *pool)
{
    return unbuilt(pool, "sim/guest/node", NODE_FILE);
}

const char *launch_node_debugger(struct text_pool *pool)
{
    return unbuilt(pool, "sim/guest/node", "debugger.cjs");
}

const char *launch_go_tool(struct text_pool *pool)
{
    return unbuilt(pool, "sim/guest", "go");
}

const char *launch_kafka(struct text_pool *pool)
{
    return artifact(pool, "kafka");
}

const char *launch_python_package(struct text_pool *pool)
{
    const char *source = source_folder(pool);
    const char *installed = installed_folder(pool);
    const char *wheel = installed == NULL ? NULL : artifact(pool, WHEEL_FILE);
    return wheel != NULL || source == NULL ? wheel
                                           : text_format(pool, "%s/sim/guest/python", source);
}

static const char *
prepare_tls(struct text_pool *pool, struct launch *launch, struct buffer *variables)
{
    launch->shares_tls = launch->spares_or_null != NULL;
    struct tls **tls =
        launch->shares_tls ? spares_tls(launch->spares_or_null) : &launch->tls_or_null;
    const enum tls_key_bits bits = launch->engine->signs_slowly ? TLS_KEY_SHORT : TLS_KEY_USUAL;
    const char *outer = launch->shares_tls ? launch->shared : launch->folders.path;
    struct temporary_folder keys = {0}; /* it goes with the outer one */
    const char *problem = *tls != NULL ? NULL
                          : temporary_folder_make(&keys, outer) == 0
                              ? tls_create(keys.path, bits, tls)
                              : "no temporary folder can be made";
    if (problem != NULL) {
        return text_format(pool, "--tls: %s", problem);
    }
    launch->tls_or_null = *tls;
    for (const char *const *at = tls_variables(launch->tls_or_null); *at != NULL; at++) {
        engine_add(variables, *at);
    }
    engine_add(variables, SHIM_TLS_VARIABLE "=" SHIM_TLS_OPERATOR_PORTS);
    return NULL;
}

static const char *const *list_of(struct text_pool *pool, struct buffer *items)
{
    engine_add(items, NULL);
    void *list = memcpy(text_memory(pool, items->size, 1), items->data, items->size);
    buffer_fini(items);
    return list;
}

/* Takes over the words. The folder tells a JVM that another check has begun. */
static const char *load_line_of(struct text_pool *pool, const struct launch *launch, json_t *words)
{
    json_t *load = json_pack("{s:s,s:o,s:o}",
                             "op",
                             "load",
                             "check",
                             json_string_nocheck(launch->folders.path),
                             "words",
                             words);
    char *line = json_dumps(load, JSON_COMPACT);
    const char *copy = line == NULL ? NULL : text_format(pool, "%s\n", line);
    free(line);
    json_decref(load);
    return copy;
}

void launch_choose_namespaces(const struct options *options)
{
    namespaces_choose(options->given[OPTION_NO_NAMESPACES] ? NAMESPACES_NONE
                                                           : NAMESPACES_WITH_OWN_NETWORK);
}

static const char *
take_volumes(struct text_pool *pool, const struct options *options, struct launch *launch)
{
    const char **volumes = text_memory(pool, options->volume_count + 1, sizeof(*volumes));
    launch->volumes = volumes;
    for (size_t i = 0; i < options->volume_count; i++) {
        volumes[i] = options->volumes[i];
        const char *problem =
            options->upgrade_from != NULL || options->upgrade_classpath != NULL
                ? "the two sides of an upgrade cannot share a volume"
                : private_files_resolve_volume(pool, namespaces_exist(), &volumes[i]);
        if (problem != NULL) {
            return text_format(pool, "--volume \"%s\": %s", options->volumes[i], problem);
        }
    }
    return NULL;
}

const char *launch_prepare(struct text_pool *pool,
                           const struct options *options,
                           const struct hosted_engine *engine,
                           struct launch *launch)
{
    *launch = (struct launch){.engine = engine, .shim = launch_shim(pool), .jobs = options->jobs};
    CHECK(launch->engine != NULL);
    if (launch->shim == NULL) {
        return "the shim (" SHIM_FILE ") is missing; in a checkout, run make";
    }
    interrupt_bound();
    const char *outer =
        options->spares_or_null == NULL ? NULL : spares_folder(options->spares_or_null);
    if (temporary_folder_make(&launch->folders, outer) != 0) {
        return "no temporary folder can be made; TMPDIR names another place for it";
    }
    ending_add_folder(launch->folders.path);
    launch->shared = text_format(pool, "%s", outer != NULL ? outer : launch->folders.path);
    launch->has_coverage = !options->given[OPTION_NO_COVERAGE];
    struct engine_command command = {0};
    engine_add(&command.variables,
               launch->has_coverage ? "SINKPROOF_COVERAGE=1" : "SINKPROOF_COVERAGE");
    for (size_t i = 0; i < quirks_variable_count; i++) {
        engine_add(&command.variables, quirks_variables[i]);
    }
    const char *problem = launch->engine->prepare(pool, options, &command);
    if (command.load_or_null != NULL) {
        launch->spares_or_null = options->spares_or_null;
        launch->load_line = load_line_of(pool, launch, command.load_or_null);
        problem = launch->load_line == NULL ? "a flag or a path is not UTF-8" : problem;
    }
    if (problem == NULL && options->given[OPTION_TLS]) {
        problem = prepare_tls(pool, launch, &command.variables);
    }
    problem = problem != NULL ? problem : take_volumes(pool, options, launch);
    launch->words = list_of(pool, &command.words);
    launch->variables = list_of(pool, &command.variables);
    return problem != NULL ? problem : program_refusal(pool, launch->words[0]);
}

/* All forks of a check must learn of it, so it is a file. */
static const char *copy_mark(struct text_pool *pool, const struct launch *launch)
{
    return text_format(pool, "%s/needs-copy", launch->shared);
}

void launch_ask_for_copy(const struct launch *launch)
{
    struct text_pool texts = {0};
    (void)!file_write(copy_mark(&texts, launch), BYTES_LITERAL(""));
    text_pool_fini(&texts);
}

bool launch_needs_copy(const struct launch *launch)
{
    struct text_pool texts = {0};
    const bool needs = launch->volumes[0] != NULL || file_exists(copy_mark(&texts, launch));
    text_pool_fini(&texts);
    return needs;
}

void launch_release(struct launch *launch)
{
    temporary_folder_remove(&launch->folders);
    tls_destroy(launch->shares_tls ? NULL : launch->tls_or_null);
}
