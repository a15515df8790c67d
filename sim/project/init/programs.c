#include "sim/project/init/programs.h"

#include "sim/project/init/jvm_build.h"

#include <string.h>

#define DECLARES_TABLE "'(connector|CONNECTOR)' *="
#define INSERTS        "([Ii]nsert|INSERT)" SPACE "+([Ii]nto|INTO|[Oo]verwrite|OVERWRITE)"
#define OF_FILE(its_kind, its_path)                                                                \
    ((struct project_program){.kind = (its_kind), .path = (its_path)})

static void
add(struct project *project, struct program_list *programs, struct project_program program)
{
    program.module = project_module(project, program.path, JVM_MANIFESTS);
    program.words = program.words != NULL ? program.words : ARGV(program.path);
    (void)program_list_add(project->texts, programs, program);
}

static void
in_python(struct project *project, const struct source *source, struct program_list *programs)
{
    if (source_mentions(source, "sinkproof") && source_has(source, "^(import|from) sinkproof") &&
        source_has(source, "^class " IDENTIFIER "\\(.*Sink[],)[]")) {
        add(project, programs, OF_FILE(PROGRAM_PYTHON_SINK, source->path));
    }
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
    struct project_program program = OF_FILE(PROGRAM_FLINK_SINK, source->path);
    const char *target = class;
    if (under_test == NULL) {
        const char *module = project_module(project, source->path, JVM_MANIFESTS);
        const struct jvm_build build = jvm_build_read(project, module);
        target = path_join(project->texts, module, build.jar);
        program.kind = PROGRAM_FLINK_JOB;
        program.origin = build.manifest;
        program.main_class_or_null = class;
        program.flink_or_null = build.flink_or_null;
        program.build_or_null = project_has(project, module, build.jar) ? NULL : build.jar_command;
    }
    program.words = ARGV(target);
    add(project, programs, program);
}

/* Only a sink has topics to read. */
static void
in_settings(struct project *project, const struct source *source, struct program_list *programs)
{
    if (source_mentions(source, "connector.class|KafkaConnector") &&
        source_has(source, "connector\\.class|kind: *KafkaConnector") &&
        source_has(source, "(^|[\" ])topics(\\.regex)?\"? *[:=]")) {
        add(project, programs, OF_FILE(PROGRAM_CONNECTOR, source->path));
    }
}

/* The class that describes a Flink sink lies among the tests. */
static bool is_wanted(struct project *project, const char *path)
{
    return strstr(path, "src/test/") != NULL || !path_is_test(project->texts, path);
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
        if (source.text[0] != '\0' && source_has(&source, DECLARES_TABLE)) {
            add(project, &jobs, OF_FILE(PROGRAM_SQL, paths[i]));
        } else {
            is_one_job |= source.text[0] != '\0' && source_has(&source, INSERTS);
        }
    }
    if (is_one_job && jobs.first != NULL) {
        const char *folder = path_folder(project->texts, paths[0]);
        const char *target = folder[0] == '\0' ? "." : path_join(project->texts, folder, ".");
        add(project, programs, OF_FILE(PROGRAM_SQL, target));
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
