#include "sim/worker/start_cache.h"

#include "sim/os/files.h"
#include "sim/os/process.h"
#include "sim/process/child/engine.h"
#include "sim/process/child/launch.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define JAVA_FLAGS       "java-flags"
#define IMPORTS_GROWING  "imports.new"
#define IMPORTS_COMPLETE "imports"

static const char *path_of(struct text_pool *pool, const char *folder, const char *name)
{
    return text_format(pool, "%s/%s", folder, name);
}

static off_t size_of(const char *path)
{
    struct stat status;
    return stat(path, &status) == 0 ? status.st_size : 0;
}

const char *start_cache_java_flag(struct text_pool *pool, const char *folder)
{
    return text_format(pool, "\"-XX:VMOptionsFile=%s/" JAVA_FLAGS "\"", folder);
}

void start_cache_open(struct start_cache *cache,
                      struct text_pool *pool,
                      struct worker_command *command)
{
    if (cache->was_opened || command->shim_or_null == NULL) {
        return;
    }
    cache->was_opened = true;
    const char *folder = path_of(pool, command->folder, "start");
    const char *flags = text_format(
        pool,
        "\"-XX:DumpLoadedClassList=%s/%%p.classes\" \"-Dsinkproof.archive.folder=%s\"\n",
        folder,
        folder);
    if (engine_variable("SINKPROOF_NO_START_CACHE")[0] != '\0' || folder_make(folder) != ERR_OK ||
        file_write(path_of(pool, folder, JAVA_FLAGS), bytes_of_text(flags)) != ERR_OK ||
        file_write(path_of(pool, folder, IMPORTS_GROWING), bytes_of_text("")) != ERR_OK) {
        return;
    }
    cache->folder_or_null = folder;
    if (command->target.is_forked) {
        cache->origins = (struct origins){.command = command, .owner = getpid()};
        command->origins_or_null = &cache->origins;
    }
    size_t count = 0;
    while (command->variables[count] != NULL) {
        count++;
    }
    const char **all = text_memory(pool, count + 2, sizeof(*all));
    memcpy(all, command->variables, count * sizeof(*all));
    all[count] = text_format(pool, START_CACHE_VARIABLE "=%s", folder);
    command->variables = all;
}

/* A command may start several JVMs. Returns the path, without an ending, of the files of the one that
 * loaded most classes; or NULL. */
static const char *largest_jvm(struct text_pool *pool, const char *folder)
{
    const char *const *names = NULL;
    const size_t count = folder_names(pool, folder, &names);
    const char *largest = NULL;
    off_t size_max = 0;
    for (size_t i = 0; i < count; i++) {
        const char *stem =
            text_format(pool, "%s/%.*s", folder, (int)strcspn(names[i], "."), names[i]);
        const off_t size = size_of(text_format(pool, "%s.classes", stem));
        if (size > size_max) {
            size_max = size;
            largest = stem;
        }
    }
    return largest;
}

/* The worker's own JDK must write the archive. */
static void make_archive(struct text_pool *pool, const char *stem, const char *flags)
{
    struct bytes home = {0};
    const char *jar = launch_jar(pool);
    if (jar == NULL || file_read(pool, text_format(pool, "%s.home", stem), &home) != ERR_OK) {
        return;
    }
    const char *const words[] = {"env",
                                 "-i",
                                 "LC_ALL=C.UTF-8",
                                 path_of(pool, text_copy(pool, home), "bin/java"),
                                 "-XX:TieredStopAtLevel=1",
                                 "-XX:+UseSerialGC",
                                 "-XX:-UsePerfData",
                                 "-cp",
                                 jar,
                                 "io.sinkproof.jvm.ArchiveDump",
                                 stem,
                                 flags,
                                 NULL};
    (void)process_run(words, text_format(pool, "%s.log", stem));
}

/* An archive takes as long to write as several JVMs take to start, and saves a fork nothing. */
static bool complete_java(struct start_cache *cache, struct text_pool *pool, const char *folder)
{
    const char *stem = largest_jvm(pool, folder);
    const char *flags = path_of(pool, folder, JAVA_FLAGS);
    if (stem == NULL || rename(text_format(pool, "%s.flags", stem), flags) != 0) {
        (void)!file_write(flags, bytes_of_text("\n"));
        return false;
    }
    const struct worker_command *forked = cache->origins.command;
    if (access(text_format(pool, "%s.jars", stem), F_OK) == 0 &&
        !(forked != NULL && forked->target.is_java && origins_start(&cache->origins))) {
        make_archive(pool, stem, flags);
    }
    return true;
}

bool start_cache_complete(struct start_cache *cache)
{
    const char *folder = cache->folder_or_null;
    if (folder == NULL || cache->needs_other_run) {
        return false;
    }
    struct text_pool pool = {0};
    cache->folder_or_null = NULL;
    const struct worker_command *forked = cache->origins.command;
    const bool can_share =
        complete_java(cache, &pool, folder) || (forked != NULL && forked->target.is_python);
    cache->origins.phase = can_share ? ORIGINS_COLD : ORIGINS_WAITING;
    const char *imports = path_of(&pool, folder, IMPORTS_COMPLETE);
    const bool has_imports =
        rename(path_of(&pool, folder, IMPORTS_GROWING), imports) == 0 && size_of(imports) > 0;
    text_pool_fini(&pool);
    return has_imports || can_share;
}
