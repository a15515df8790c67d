#include "sim/check/findings/known_bugs.h"

#include "reports/story/facts/preconditions.h"
#include "scenarios/read/text_file.h"
#include "sim/os/files.h"
#include "sim/os/words.h"

#include <fnmatch.h>
#include <string.h>

const struct known_bug known_bugs[] = {
#include "sim/check/findings/known_bugs.def"
};
const size_t known_bug_count = ARRAY_COUNT(known_bugs);

/* A distribution has the jars of many connectors, and a table uses one. */
static bool is_unused(const char *jar, const struct sql_table *table_or_null)
{
    static const char *const connectors[] = {"kafka", "jdbc", "iceberg", "paimon", "bigquery"};
    bool is = false;
    for (size_t i = 0; table_or_null != NULL && i < ARRAY_COUNT(connectors); i++) {
        is |= strstr(jar, connectors[i]) != NULL &&
              strstr(table_or_null->connector, connectors[i]) == NULL;
    }
    return is;
}

static const char *
jars_of(struct text_pool *texts, const char *option, const struct sql_table *table_or_null)
{
    struct bytes rest = bytes_of_text(option);
    if (words_skip(&rest, "@") && file_read_text(texts, option + 1, &rest) != ERR_OK) {
        return "";
    }
    const char *jars = "";
    for (rest = words_trim(rest); rest.size > 0;) {
        char *path = text_copy(texts, words_split(&rest, ':'));
        char *name = strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
        const char *const *names = (const char *const[]){name};
        size_t count = 1;
        if (strcmp(name, "*") == 0) {
            *name = '.';
            count = folder_names(texts, path, &names);
        }
        for (size_t i = 0; i < count; i++) {
            if (!is_unused(names[i], table_or_null)) {
                jars = text_format(texts, "%s %s", jars, names[i]);
            }
        }
    }
    return jars;
}

/* A plugin is a jar, or a folder with jars in it or in its lib. */
static const char *plugin_jars_of(struct text_pool *texts, const char *plugin_path)
{
    const char *jars = "";
    for (struct bytes rest = bytes_of_text(plugin_path); rest.size > 0;) {
        const char *top = text_copy(texts, words_split(&rest, ','));
        const char *path = text_format(texts, "%s:%s/*", top, top);
        const char *const *names = NULL;
        for (size_t i = folder_names(texts, top, &names); i > 0; i--) {
            const char *plugin = text_format(texts, "%s/%s", top, names[i - 1]);
            path = text_format(texts, "%s:%s/*:%s/lib/*", path, plugin, plugin);
        }
        jars = text_format(texts, "%s%s", jars, jars_of(texts, path, NULL));
    }
    return jars;
}

struct known_subject known_subject_of(struct text_pool *texts,
                                      const struct options *options,
                                      const struct hosted_type *type_or_null)
{
    const struct sql_table *table_or_null = type_or_null == NULL ? NULL : type_or_null->sql_or_null;
    const char *classes =
        options->classpath != NULL ? jars_of(texts, options->classpath, table_or_null) : "";
    const char *plugins =
        options->plugin_path != NULL ? plugin_jars_of(texts, options->plugin_path) : "";
    return (struct known_subject){
        .jars = text_format(texts, "%s%s", classes, plugins),
        .model = type_or_null == NULL ? "" : type_or_null->served->model->name,
        .sql = table_or_null == NULL
                   ? ""
                   : text_format(
                         texts, "'%s' %s", table_or_null->connector, table_or_null->option_names),
    };
}

/* Whether any of the names matches any of the patterns. */
static bool matches_any(struct text_pool *texts, const char *patterns, const char *names)
{
    for (struct bytes rest = bytes_of_text(patterns); rest.size > 0;) {
        const char *pattern = text_copy(texts, words_split(&rest, ' '));
        for (struct bytes more = bytes_of_text(names); more.size > 0;) {
            if (fnmatch(pattern, text_copy(texts, words_split(&more, ' ')), 0) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Whether a text has each of some words, or for A|B either. */
static bool has_all(struct text_pool *texts, const char *text_or_null, const char *words_or_null)
{
    bool has = true;
    for (struct bytes rest = bytes_of_text(words_or_null != NULL ? words_or_null : "");
         has && rest.size > 0;) {
        has = false;
        for (struct bytes either = words_split(&rest, ' ');
             text_or_null != NULL && either.size > 0;) {
            has |= strstr(text_or_null, text_copy(texts, words_split(&either, '|'))) != NULL;
        }
    }
    return has;
}

static const char *
joined(struct text_pool *texts, const char *text, const char *const *lines, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        text = text_format(texts, "%s\n%s", text, lines[i] != NULL ? lines[i] : "");
    }
    return text;
}

/* What the sink itself has said, and what its code and calls are named. */
static const char *names_of(struct text_pool *texts, const struct report_violation *violation)
{
    const char *const own[] = {violation->names_or_null,
                               violation->summary.logged,
                               violation->source_or_null != NULL ? violation->source_or_null->words
                                                                 : NULL};
    const char *names = joined(texts, violation->cause_or_null, own, ARRAY_COUNT(own));
    names = joined(texts, names, violation->exception, violation->exception_count);
    return joined(texts, names, violation->stack, violation->stack_count);
}

static bool has_frame(const char *const *lines, size_t count, const char *package)
{
    bool has = false;
    for (size_t i = 0; i < count; i++) {
        has |= strstr(lines[i], package) != NULL;
    }
    return has;
}

/* A jar on the class path proves nothing. The connector must have made the call that did the harm, or be on
 * its stack. Where no call is to blame, as for a leak, it must at least have run. Without line coverage
 * nothing is known to have run, but a SQL table names its connector. */
static bool shows_code(struct text_pool *texts,
                       const char *package,
                       const struct known_subject *subject,
                       const struct report_violation *violation)
{
    char *folder = text_format(texts, "%s", package);
    for (char *dot = strchr(folder, '.'); dot != NULL; dot = strchr(dot, '.')) {
        *dot = '/';
    }
    const char *files = violation->source_or_null != NULL  ? violation->source_or_null->file
                        : violation->files_or_null != NULL ? violation->files_or_null
                                                           : "";
    return strstr(files, folder) != NULL || (files[0] == '\0' && subject->sql[0] != '\0') ||
           has_frame(violation->exception, violation->exception_count, package) ||
           has_frame(violation->stack, violation->stack_count, package);
}

bool known_bug_matches(const struct known_bug *bug,
                       const struct known_subject *subject,
                       const struct report_violation *violation)
{
    struct text_pool texts = {0};
    const bool matches = bug->jars != NULL && violation->cause_or_null != NULL &&
                         matches_any(&texts, bug->findings, violation->cause_or_null) &&
                         matches_any(&texts, bug->jars, subject->jars) &&
                         matches_any(&texts, bug->models, subject->model) &&
                         shows_code(&texts, bug->code, subject, violation) &&
                         (!bug->needs_upgrade || violation->has_upgrade) &&
                         has_all(&texts, violation->names_or_null, bug->events) &&
                         has_all(&texts, subject->sql, bug->sql) &&
                         has_all(&texts, violation->settings_or_null, bug->settings) &&
                         has_all(&texts, names_of(&texts, violation), bug->names) &&
                         has_all(&texts,
                                 joined(&texts, "", violation->oracles, violation->oracle_count),
                                 bug->oracles);
    text_pool_fini(&texts);
    return matches;
}

const struct known_bug *known_bug_find(const struct known_subject *subject,
                                       const struct report_violation *violation)
{
    for (size_t i = 0; i < known_bug_count; i++) {
        if (known_bug_matches(&known_bugs[i], subject, violation)) {
            return &known_bugs[i];
        }
    }
    return NULL;
}

static const char *without_markup(char *text)
{
    size_t size = 0;
    for (const char *at = text; *at != '\0'; at++) {
        if (*at != '`') {
            text[size++] = *at;
        }
    }
    text[size] = '\0';
    return text;
}

void known_bug_annotate(struct text_pool *texts,
                        const struct known_bug *bug,
                        struct report_violation *violation)
{
    const char *name =
        without_markup(text_format(texts, "%s %s: %s", bug->software, bug->versions, bug->what));
    const char **lines = text_memory(texts, 3, sizeof *lines);
    lines[0] = text_format(texts, "this looks like a known bug of %s", name);
    lines[1] = without_markup(
        text_format(texts,
                    "it needs %s (%s%s)",
                    bug->needs,
                    bug->confirmed_or_null != NULL ? "" : "unconfirmed; ",
                    bug->link_or_null != NULL ? bug->link_or_null : "sinkproof list known-bugs"));
    lines[2] = without_markup(
        text_format(texts,
                    "to avoid it: %s",
                    bug->avoid_or_null != NULL ? bug->avoid_or_null : "no way is known"));
    violation->known = lines;
    violation->known_count = 3;
    violation->accept_or_null = text_format(texts, "%s  %s", violation->cause_or_null, name);
}

static void print_row(FILE *file, const struct known_bug *bug)
{
    if (bug->link_or_null != NULL) {
        (void)fprintf(file, "| %s [%s](%s)", bug->software, bug->versions, bug->link_or_null);
    } else {
        (void)fprintf(file, "| %s %s", bug->software, bug->versions);
    }
    (void)fprintf(file,
                  " | %s | %s | %s | `%s` | ",
                  bug->what,
                  bug->needs,
                  bug->avoid_or_null != NULL ? bug->avoid_or_null : "",
                  bug->command);
    if (bug->assumes_or_null != NULL) {
        (void)fprintf(file, "[only if %s](%s) |\n", bug->assumes_or_null, bug->program_or_null);
    } else if (bug->confirmed_or_null != NULL && bug->program_or_null != NULL) {
        (void)fprintf(file, "[%s](%s) |\n", bug->confirmed_or_null, bug->program_or_null);
    } else {
        (void)fprintf(file,
                      "%s |\n",
                      bug->confirmed_or_null != NULL ? bug->confirmed_or_null : "unconfirmed");
    }
}

void known_bugs_print(FILE *file)
{
    (void)fputs(
        "| Software | Bug | It needs | To avoid it | Found by | Confirmed outside our models |\n"
        "|---|---|---|---|---|---|\n",
        file);
    for (size_t i = 0; i < known_bug_count; i++) {
        print_row(file, &known_bugs[i]);
    }
}
