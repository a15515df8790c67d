#include "sim/project/init/programs.h"

#include "sim/os/files.h"
#include "sim/project/init/jvm_build.h"

#include <string.h>
#include <sys/stat.h>

static struct project_program *add(struct project *project,
                                   struct program_list *programs,
                                   struct project_program program,
                                   const char *target)
{
    program.module = project_module(project, program.path, JVM_MANIFESTS);
    program.words = ARGV(target);
    return program_list_add(project->texts, programs, program);
}

static void
in_python(struct project *project, const struct source *source, struct program_list *programs)
{
    if (source_mentions(source, "sinkproof") && source_has(source, "^(import|from) sinkproof") &&
        source_has(source, "^class " IDENTIFIER "\\(.*Sink[],)[]")) {
        (void)add(project,
                  programs,
                  (struct project_program){.kind = PROGRAM_PYTHON_SINK, .path = source->path},
                  source->path);
    }
}

/* The largest jar that Maven or Gradle has built in a module, since that one has the connectors. */
static const char *built_jar_or_null(struct text_pool *texts, const char *module)
{
    static const char *const folders[] = {"target", "build/libs"};
    const char *largest = NULL;
    off_t size = -1;
    for (size_t i = 0; i < ARRAY_COUNT(folders); i++) {
        const char *const *names = NULL;
        const size_t count =
            folder_names(texts, text_format(texts, "%s%s", module, folders[i]), &names);
        for (size_t k = 0; k < count; k++) {
            const char *path = text_format(texts, "%s%s/%s", module, folders[i], names[k]);
            struct stat status;
            if (path_ends_in(path, ".jar") && stat(path, &status) == 0 && status.st_size > size) {
                largest = path;
                size = status.st_size;
            }
        }
    }
    return largest;
}

static void add_job(struct project *project,
                    const char *path,
                    const char *main_class,
                    struct program_list *programs)
{
    const char *module = project_module(project, path, JVM_MANIFESTS);
    const struct jvm_build build = jvm_build_read(project, module);
    const char *jar = built_jar_or_null(project->texts, module);
    (void)add(project,
              programs,
              (struct project_program){.kind = PROGRAM_FLINK_JOB,
                                       .path = path,
                                       .origin = build.manifest,
                                       .main_class_or_null = main_class,
                                       .flink_or_null = build.flink_or_null,
                                       .build_or_null = jar == NULL ? build.jar_command : NULL},
              jar != NULL ? jar : path_join(project->texts, module, build.jar));
}

static void
in_java(struct project *project, const struct source *source, struct program_list *programs)
{
    if (!source_mentions(source, "UnderTest|StreamExecutionEnvironment|TableEnvironment")) {
        return;
    }
    const char *package = source_find(source, "^package +([A-Za-z0-9_.]+)");
    const char *under_test = source_find(source,
                                         "^public +[a-z ]*class +(" IDENTIFIER ")" SPACE
                                         "+implements" SPACE "+(Sink|Stream)UnderTest");
    const bool is_job = strstr(source->path, "src/test/") == NULL &&
                        source_has(source, "static +void +main *\\(") &&
                        source_mentions(source, "StreamExecutionEnvironment|TableEnvironment");
    const char *class = under_test != NULL || !is_job
                            ? under_test
                            : source_find(source, "^public +[a-z ]*class +(" IDENTIFIER ")");
    if (class == NULL) {
        return;
    }
    class = package == NULL ? class : text_format(source->texts, "%s.%s", package, class);
    if (under_test != NULL) {
        (void)add(project,
                  programs,
                  (struct project_program){.kind = PROGRAM_FLINK_SINK, .path = source->path},
                  class);
    } else {
        add_job(project, source->path, class, programs);
    }
}

/* Only a sink has topics to read. */
static void
in_settings(struct project *project, const struct source *source, struct program_list *programs)
{
    if (source_mentions(source, "connector.class|KafkaConnector") &&
        source_has(source, "connector\\.class|kind: *KafkaConnector") &&
        source_has(source, "(^|[\" ])topics(\\.regex)?\"? *[:=]")) {
        (void)add(project,
                  programs,
                  (struct project_program){.kind = PROGRAM_CONNECTOR, .path = source->path},
                  source->path);
    }
}

/* The class that describes a Flink sink lies among the tests. */
static bool is_wanted(struct project *project, const char *path)
{
    return strstr(path, "src/test/") != NULL || !path_is_test(project->texts, path);
}

static bool declares_table(const struct source *source)
{
    return source_has(source, "'(connector|CONNECTOR)' *=");
}

static bool inserts(const struct source *source)
{
    return source_has(source, "([Ii]nsert|INSERT)" SPACE "+([Ii]nto|INTO|[Oo]verwrite|OVERWRITE)");
}

/* A folder is one job if one of its files inserts into tables that it does not declare. */
static void in_sql_folder(struct project *project,
                          const char *const *paths,
                          size_t count,
                          struct program_list *programs)
{
    struct program_list jobs = {0};
    bool is_one_job = false;
    for (size_t i = 0; i < count; i++) {
        const struct source source = project_source(
            project,
            path_ends_in(paths[i], ".sql") && is_wanted(project, paths[i]) ? paths[i] : "");
        if (source.text[0] != '\0' && declares_table(&source)) {
            (void)add(project,
                      &jobs,
                      (struct project_program){.kind = PROGRAM_SQL, .path = paths[i]},
                      paths[i]);
        } else {
            is_one_job |= source.text[0] != '\0' && inserts(&source);
        }
    }
    if (is_one_job && jobs.first != NULL) {
        const char *folder = path_folder(project->texts, paths[0]);
        const char *target = folder[0] == '\0' ? "." : path_join(project->texts, folder, ".");
        (void)add(project,
                  programs,
                  (struct project_program){.kind = PROGRAM_SQL, .path = target},
                  target);
    }
    for (const struct project_program *at = is_one_job ? NULL : jobs.first; at != NULL;
         at = at->next) {
        (void)program_list_add(project->texts, programs, *at);
    }
}

void programs_find(struct project *project, struct program_list *programs)
{
    static const struct {
        const char *endings;
        void (*look)(struct project *project,
                     const struct source *source,
                     struct program_list *programs);
    } languages[] = {
        {".py", in_python}, {".java", in_java}, {".json .properties .yaml .yml", in_settings}};
    const char *const *first = project->paths; /* of the current folder */
    for (const char *const *path = project->paths; *path != NULL; path++) {
        for (size_t i = 0; i < ARRAY_COUNT(languages); i++) {
            if (path_ends_in(*path, languages[i].endings) && is_wanted(project, *path)) {
                const struct source source = project_source(project, *path);
                languages[i].look(project, &source, programs);
            }
        }
        if (path[1] == NULL ||
            strcmp(path_folder(project->texts, path[1]), path_folder(project->texts, *path)) != 0) {
            in_sql_folder(project, first, (size_t)(path + 1 - first), programs);
            first = path + 1;
        }
    }
}
