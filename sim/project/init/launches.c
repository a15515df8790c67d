#include "sim/project/init/launches.h"

#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/project/init/dockerfile.h"
#include "sim/project/init/environment.h"
#include "sim/project/init/shell.h"

#include <string.h>

/* Scripts may call each other without end. */
#define STEPS_MAX 2000u
/* Programs that run the command which follows their own flags. */
#define WRAPPERS                                                                                   \
    "exec env nohup tini dumb-init cross-env npx ddtrace-run opentelemetry-instrument time"
/* Commands of a script that a check can do without: they print, wait for servers, or build the program. */
#define IDLE_COMMANDS                                                                              \
    "^(set|echo|printf|sleep|ls|pwd|chmod|tsc|rimraf|[^ ]*wait-?for[^ ]*|(npm|yarn|pnpm)( run)? "  \
    "(build|compile|install|ci)|nest build)( |$)"

struct reading {
    struct project *project;
    struct launch *first;
    struct launch **last;
    const char *unread_or_null; /* a Compose file, which may change what an image runs */
};

static struct launch *insert(struct project *project, struct launch **place, struct launch launch)
{
    struct launch *added = text_memory(project->texts, 1, sizeof(*added));
    *added = launch;
    added->words = argv_copy(project->texts, launch.words);
    added->folders = argv_copy(project->texts, launch.folders);
    added->builds = launch.builds != NULL ? launch.builds : "";
    added->next = *place;
    *place = added;
    return added;
}

static void add(struct reading *reading, struct launch launch)
{
    if (launch.words[0] != NULL) {
        const bool is_line = argv_count(launch.words) == 3 && strcmp(launch.words[1], "-c") == 0;
        launch.declared =
            is_line ? text_copy(reading->project->texts, words_trim(bytes_of_text(launch.words[2])))
                    : argv_line(reading->project->texts, launch.words);
        reading->last = &insert(reading->project, reading->last, launch)->next;
    }
}

const char *launch_locate(struct project *project,
                          const struct launch *launch,
                          const char *path,
                          const char **folder)
{
    struct text_pool *texts = project->texts;
    const char *end = path_join(texts, "", path);
    for (; end[0] != '\0'; end += strcspn(end, "/"), end += strspn(end, "/")) {
        for (const char *const *at = launch->folders; *at != NULL; at++) {
            const struct source source = project_source_in(project, *at, end);
            if (source.text[0] != '\0') {
                *folder = *at;
                return source.path;
            }
        }
    }
    /* It may lie deeper, in a folder that the image has under another name. */
    end = text_format(texts, "/%s", path_join(texts, "", path[0] == '/' ? path_name(path) : path));
    for (const char *const *at = launch->folders; *at != NULL; at++) {
        for (const char *const *file = project->paths; *file != NULL; file++) {
            const size_t size = strlen(*file);
            if (path_is_in(*file, *at) && size > strlen(end) &&
                strcmp(*file + size - strlen(end), end) == 0) {
                *folder = text_format(texts, "%.*s/", (int)(size - strlen(end)), *file);
                return *file;
            }
        }
    }
    return NULL;
}

/* --- what the files declare -------------------------------------------------------------------- */

/* Without a Compose file, the context of the build may be the Dockerfile's folder or any around it. */
static const char *const *
folders_of(struct project *project, const struct dockerfile *image, const char *context)
{
    struct text_pool *texts = project->texts;
    const char *own = context;
    const char *const *around = argv_copy(texts, ARGV(own));
    while (context[0] != '\0') {
        context = path_join(texts, context, "../");
        around = argv_join(texts, around, ARGV(context));
    }
    const char *const *folders = argv_copy(texts, ARGV(own));
    for (const char *const *copied = image->copied; *copied != NULL; copied++) {
        for (const char *const *base = around; *base != NULL; base++) {
            const char *path = path_join(texts, *base, *copied);
            const char *folder =
                folder_is_readable(path) ? path_join(texts, path, "/") : path_folder(texts, path);
            if (folder[0] != '\0' && strcmp(folder, *base) != 0) {
                folders = argv_join(texts, folders, ARGV(folder));
            }
        }
    }
    /* The root of a project says less than a folder that is copied from it. */
    return argv_join(texts, folders + (own[0] == '\0' ? 1 : 0), around);
}

static const struct document_node *member(const struct document_node *mapping_or_null,
                                          const char *key)
{
    const struct document_node *at =
        mapping_or_null != NULL && mapping_or_null->kind == DOCUMENT_MAPPING
            ? mapping_or_null->first
            : NULL;
    while (at != NULL && strcmp(at->key, key) != 0) {
        at = at->next;
    }
    return at;
}

static const struct document_node *first_of(const struct document_node *node_or_null)
{
    return node_or_null == NULL ? NULL : node_or_null->first;
}

static const char *text_of(const struct document_node *node_or_null, const char *otherwise)
{
    return node_or_null != NULL && node_or_null->kind == DOCUMENT_SCALAR ? node_or_null->text
                                                                         : otherwise;
}

/* NULL if the file cannot be read. */
static const struct document_node *document_at(struct project *project, const char *path)
{
    struct document file = {.texts = project->texts, .path = path};
    const struct document_node *all =
        document_parse(&file, bytes_of_text(project_source(project, path).text));
    if (file.problem_or_null != NULL) {
        project_note_problem(project, file.problem_or_null);
    }
    return file.problem_or_null == NULL ? all->first : NULL;
}

static const char *const *words_of(struct text_pool *texts,
                                   const struct document_node *node_or_null,
                                   const char *const *otherwise)
{
    if (node_or_null == NULL || node_or_null->kind == DOCUMENT_NULL) {
        return otherwise;
    }
    const char *const *words =
        shell_next(&(struct shell){.texts = texts, .text = node_or_null->text});
    words = words != NULL ? words : argv_copy(texts, ARGV_NONE);
    for (const struct document_node *at = node_or_null->first; at != NULL; at = at->next) {
        words = argv_join(texts, words, ARGV(shell_expand(texts, NULL, at->text)));
    }
    return words;
}

static const struct project_variable *with_environment(struct text_pool *texts,
                                                       const struct project_variable *variables,
                                                       const struct document_node *node_or_null)
{
    for (const struct document_node *at = first_of(node_or_null); at != NULL; at = at->next) {
        const char *value = shell_expand(texts, NULL, at->text);
        (void)shell_assign(texts,
                           node_or_null->kind == DOCUMENT_LIST
                               ? value
                               : text_format(texts, "%s=%s", at->key, value),
                           &variables);
    }
    return variables;
}

/* .env itself is not read, because it holds the secrets of whoever runs the project. */
static void read_env_files(struct project *project,
                           const struct document_node *files_or_null,
                           const char *folder,
                           struct launch *launch)
{
    const bool is_list = files_or_null != NULL && files_or_null->kind == DOCUMENT_LIST;
    const char *unread = "";
    for (const struct document_node *at = is_list ? files_or_null->first : files_or_null;
         at != NULL;
         at = is_list ? at->next : NULL) {
        const struct source file =
            project_source_in(project, folder, text_of(at, text_of(member(at, "path"), "")));
        if (file.text[0] == '\0' || strcmp(path_name(file.path), ".env") == 0) {
            unread = text_format(project->texts, "%s %s", unread, file.path);
        } else {
            environment_read(&file, &launch->variables, &unread);
        }
    }
    if (unread[0] != '\0') {
        launch->note_or_null = text_format(
            project->texts,
            "Of its env_file, these are missing or may be secret, and were not copied:%s",
            unread);
    }
}

/* A service of a Compose file may replace parts of the image's command. */
static void add_image(struct reading *reading,
                      const char *path,
                      struct launch launch,
                      const struct document_node *service_or_null,
                      const char *service_folder)
{
    struct text_pool *texts = reading->project->texts;
    const struct document_node *build = member(service_or_null, "build");
    const struct dockerfile image =
        dockerfile_parse(texts,
                         project_source(reading->project, path).text,
                         shell_expand(texts, NULL, text_of(member(build, "target"), "")),
                         with_environment(texts, NULL, member(build, "args")));
    const struct document_node *entry_point = member(service_or_null, "entrypoint");
    launch.words = argv_join(texts,
                             words_of(texts, entry_point, image.entry_point),
                             words_of(texts,
                                      member(service_or_null, "command"),
                                      entry_point == NULL ? image.command : ARGV_NONE));
    launch.variables = image.variables;
    read_env_files(reading->project, member(service_or_null, "env_file"), service_folder, &launch);
    launch.variables =
        with_environment(texts, launch.variables, member(service_or_null, "environment"));
    launch.doubt_or_null = member(service_or_null, "extends") != NULL
                               ? "its service extends another"
                               : image.doubt_or_null;
    if (service_or_null == NULL && reading->unread_or_null != NULL &&
        path_is_in(path, path_folder(texts, reading->unread_or_null))) {
        launch.doubt_or_null =
            text_format(texts, "%s may change it, but was not read", reading->unread_or_null);
    }
    launch.folders = folders_of(reading->project, &image, launch.folders[0]);
    launch.builds = image.runs;
    add(reading, launch);
}

static void read_compose(struct reading *reading, const char *path)
{
    struct text_pool *texts = reading->project->texts;
    const struct document_node *root = document_at(reading->project, path);
    const struct document_node *services = member(root, "services");
    reading->unread_or_null = root == NULL ? path : reading->unread_or_null;
    for (const struct document_node *at = first_of(services); at != NULL; at = at->next) {
        const struct document_node *build = member(at, "build");
        if (build != NULL) {
            const char *given = text_of(build, text_of(member(build, "context"), "."));
            const char *context =
                path_join(texts, path_folder(texts, path), text_format(texts, "%s/", given));
            const char *file =
                path_join(texts, context, text_of(member(build, "dockerfile"), "Dockerfile"));
            const char *origin = text_format(texts, "%s and %s", path, file);
            const struct launch launch = {
                .origin = origin, .name_or_null = at->key, .folders = ARGV(context)};
            add_image(reading, file, launch, at, path_folder(texts, path));
        }
    }
}

static void read_dockerfile(struct reading *reading, const char *path)
{
    const char *folder = path_folder(reading->project->texts, path);
    const struct launch launch = {
        .origin = path, .name_or_null = path_name(path), .folders = ARGV(folder)};
    add_image(reading, path, launch, NULL, "");
}

/* A launch that runs in the folder of the file that declares it. */
static void add_beside(struct reading *reading, const char *path, struct launch launch)
{
    launch.origin = path;
    launch.folders = ARGV(path_folder(reading->project->texts, path));
    add(reading, launch);
}

static void read_procfile(struct reading *reading, const char *path)
{
    struct text_pool *texts = reading->project->texts;
    for (struct bytes rest = bytes_of_text(project_source(reading->project, path).text);
         rest.size > 0;) {
        struct bytes line = words_split(&rest, '\n');
        struct bytes type = words_trim(words_split(&line, ':'));
        if (!words_equal(type, "release") && !words_skip(&type, "#")) {
            const char *const *words = ARGV("sh", "-c", text_copy(texts, line));
            add_beside(reading,
                       path,
                       (struct launch){.name_or_null = text_copy(texts, type), .words = words});
        }
    }
}

static void read_app_engine(struct reading *reading, const char *path)
{
    const struct document_node *app = document_at(reading->project, path);
    struct launch launch = {.words = ARGV("sh", "-c", text_of(member(app, "entrypoint"), ""))};
    launch.variables =
        with_environment(reading->project->texts, NULL, member(app, "env_variables"));
    add_beside(reading, path, launch);
}

/* The first script that starts a program counts, so those for production come first. */
static void read_package(struct reading *reading, const char *path)
{
    static const char *const names[] = {
        "^(start:prod|start:production|prod)$",
        "^start$",
        "^(start[:-]?)?([Ww]orker|[Cc]onsume|[Ss]ubscribe|[Ll]isten)[a-z]*$",
        "^(serve|dev|start:dev)$"};
    const struct document_node *scripts = member(document_at(reading->project, path), "scripts");
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        for (const struct document_node *at = first_of(scripts); at != NULL; at = at->next) {
            if (text_has(reading->project->texts, at->key, names[i])) {
                const char *const *words = ARGV("npm", "run", at->key);
                add_beside(reading, path, (struct launch){.name_or_null = at->key, .words = words});
            }
        }
    }
}

/* --- following a launch to its program --------------------------------------------------------- */

/* Puts the commands of a script after the launch that runs it. */
static void insert_script(struct project *project,
                          struct launch *launch,
                          const char *script,
                          const char *const *arguments)
{
    struct text_pool *texts = project->texts;
    struct shell shell = {texts, script, launch->variables, arguments, false};
    size_t count = 0;
    struct launch inner = *launch;
    inner.script_or_null = NULL;
    struct launch **place = &launch->next;
    for (inner.words = shell_next(&shell); inner.words != NULL; inner.words = shell_next(&shell)) {
        const bool exports = strcmp(inner.words[0], "export") == 0;
        const char *const *word = inner.words + (exports ? 1 : 0);
        const struct project_variable *assigned = NULL;
        while (*word != NULL && shell_assign(texts, *word, &assigned)) {
            word++;
        }
        if (*word == NULL) {
            shell.variables = variables_join(texts, shell.variables, assigned);
            inner.variables = variables_join(texts, inner.variables, exports ? assigned : NULL);
        } else if (!text_has(texts, argv_line(texts, word), IDLE_COMMANDS) ||
                   strstr(argv_line(texts, word), " -- ") != NULL) {
            place = &insert(project, place, inner)->next;
            count++;
        }
    }
    const bool does_more = launch->whole_or_null == NULL && (count > 1 || shell.is_complex);
    for (struct launch *at = launch->next; does_more && count > 0; count--, at = at->next) {
        at->whole_or_null = launch;
    }
}

static bool follow_shell(struct project *project, struct launch *launch)
{
    const char *const *words = launch->words;
    const bool is_shell = words_contain("sh bash ash dash", bytes_of_text(path_name(words[0])));
    for (words += is_shell ? 1 : 0; is_shell && words[0] != NULL && words[0][0] == '-'; words++) {
        if (strchr(words[0], 'c') != NULL && words[1] != NULL) {
            insert_script(project, launch, words[1], ARGV_NONE);
            return true;
        }
    }
    const char *folder = NULL;
    const char *path = words[0] == NULL || path_ends_in(words[0], ".py .js .ts")
                           ? NULL
                           : launch_locate(project, launch, words[0], &folder);
    const struct source script = project_source(project, path != NULL ? path : "");
    if (path != NULL && (is_shell || path_ends_in(path, ".sh") || source_has(&script, "^#!.*sh"))) {
        const char *shell = is_shell                           ? launch->words[0]
                            : source_has(&script, "^#!.*bash") ? "bash"
                                                               : "sh";
        launch->words = argv_join(project->texts, ARGV(shell), words);
        launch->script_or_null = path;
        insert_script(project, launch, script.text, words + 1);
        return true;
    }
    return is_shell;
}

static bool follow_package_manager(struct project *project, struct launch *launch)
{
    struct text_pool *texts = project->texts;
    const char *const *words = launch->words;
    const char *folder = NULL;
    if (!words_contain("npm yarn pnpm bun", bytes_of_text(path_name(words[0])))) {
        return false;
    }
    for (words++; words[0] != NULL &&
                  (words[0][0] == '-' || words_contain("run run-script", bytes_of_text(words[0])));
         words++) {
    }
    const char *path = launch_locate(project, launch, "package.json", &folder);
    const struct document_node *scripts =
        path == NULL || words[0] == NULL ? NULL : member(document_at(project, path), "scripts");
    const char *name = words[0];
    if (scripts == NULL || member(scripts, name) == NULL) {
        return false;
    }
    words += words[1] != NULL && strcmp(words[1], "--") == 0 ? 2 : 1;
    launch->folders = argv_join(texts, ARGV(folder), launch->folders);
    const char *before = text_of(member(scripts, text_format(texts, "pre%s", name)), "");
    const char *script = text_format(
        texts, "%s\n%s %s", before, member(scripts, name)->text, argv_line(texts, words));
    insert_script(project, launch, script, ARGV_NONE);
    return true;
}

/* The words of the command that these words only wrap; else the same words. */
static const char *const *unwrapped(struct text_pool *texts, struct launch *launch)
{
    const char *const *words = launch->words;
    const struct source program = {texts, "", path_name(words[0])};
    const bool is_runner = words_contain("uv poetry pipenv pdm", bytes_of_text(program.text)) &&
                           words[1] != NULL && strcmp(words[1], "run") == 0;
    if (shell_assign(texts, words[0], &launch->variables)) {
        return words + 1;
    }
    if (is_runner || words_contain(WRAPPERS, bytes_of_text(program.text))) {
        for (words += is_runner ? 2 : 1; words[0] != NULL && words[0][0] == '-'; words++) {
        }
        return words;
    }
    for (const char *const *word = words; *word != NULL; word++) {
        if (strcmp(*word, "--") == 0 && source_mentions(&program, "wait|dotenv")) {
            return word + 1;
        }
    }
    return words;
}

struct launch *launches_read(struct project *project)
{
    static const struct {
        const char *name;
        void (*read)(struct reading *reading, const char *path);
    } kinds[] = {
        {"^(docker-)?compose.*\\.ya?ml$", read_compose},
        {"^(Dockerfile|dockerfile|Containerfile)$", read_dockerfile},
        {"^[Dd]ockerfile[._-]|\\.[Dd]ockerfile$", read_dockerfile},
        {"^Procfile$", read_procfile},
        {"^app\\.yaml$", read_app_engine},
        {"^package\\.json$", read_package},
    };
    struct reading reading = {.project = project};
    reading.last = &reading.first;
    for (size_t i = 0; i < ARRAY_COUNT(kinds); i++) {
        for (const char *const *path = project->paths; *path != NULL; path++) {
            const struct source name = {project->texts, *path, path_name(*path)};
            if (source_mentions(&name, "compose|file|app.yaml|package.json") &&
                source_has(&name, kinds[i].name) && !path_is_test(project->texts, *path)) {
                kinds[i].read(&reading, *path);
            }
        }
    }
    struct launch **place = &reading.first;
    for (uint32_t step = 0; *place != NULL && step < STEPS_MAX; step++) {
        struct launch *launch = *place;
        const char *const *words = unwrapped(project->texts, launch);
        if (words != launch->words && words[0] != NULL) {
            launch->words = words;
        } else if (words[0] == NULL || follow_package_manager(project, launch) ||
                   follow_shell(project, launch)) {
            *place = launch->next;
        } else {
            place = &launch->next;
        }
    }
    return reading.first;
}
