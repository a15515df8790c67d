#include "sim/project/init/pom.h"

#include "sim/os/buffer.h"
#include "sim/os/words.h"

#include <expat.h>
#include <string.h>

#define SUBSTITUTIONS_MAX 20u
#define PARENTS_MAX       8u
/* A module inherits neither of these from the lines of its parents. */
#define OWN_DEFAULTS "/project/name=${artifactId}\n/project/version=${parent.version}\n"
#define DEFAULTS                                                                                   \
    "/project/basedir=.\n/project/build/directory=target\n"                                        \
    "/project/build/finalName=${artifactId}-${version}\n"

struct parsing {
    struct buffer path;
    struct buffer text; /* since the last tag */
    struct buffer lines;
};

static void start_element(void *context, const char *name, const char **attributes)
{
    (void)attributes;
    struct parsing *parsing = context;
    buffer_append(&parsing->path, BYTES_LITERAL("/"));
    buffer_append(&parsing->path, bytes_of_text(name));
    parsing->text.size = 0;
}

static void end_element(void *context, const char *name)
{
    struct parsing *parsing = context;
    struct bytes text = words_trim(buffer_bytes(&parsing->text));
    buffer_append(&parsing->lines, buffer_bytes(&parsing->path));
    buffer_append(&parsing->lines, BYTES_LITERAL("="));
    buffer_append(&parsing->lines, words_split(&text, '\n'));
    buffer_append(&parsing->lines, BYTES_LITERAL("\n"));
    parsing->path.size -= strlen("/") + strlen(name);
    parsing->text.size = 0;
}

static void add_text(void *context, const char *text, int size)
{
    struct parsing *parsing = context;
    buffer_append(&parsing->text, (struct bytes){(const uint8_t *)text, (size_t)size});
}

static struct source lines_of(struct project *project, const char *module)
{
    struct source file = project_source_in(project, module, "pom.xml");
    struct parsing parsing = {0};
    XML_Parser parser = XML_ParserCreate("UTF-8"); /* it is decoded, whatever it declares */
    CHECK(parser != NULL);
    /* Maven also takes HTML's entities, such as &oslash;. This makes expat skip them; it reads no DTD. */
    (void)XML_UseForeignDTD(parser, XML_TRUE);
    XML_SetUserData(parser, &parsing);
    XML_SetElementHandler(parser, start_element, end_element);
    XML_SetCharacterDataHandler(parser, add_text);
    const int size = (int)strlen(file.text);
    if (size > 0 && XML_Parse(parser, file.text, size, XML_TRUE) != XML_STATUS_OK) {
        const unsigned long line = XML_GetCurrentLineNumber(parser);
        const char *why = XML_ErrorString(XML_GetErrorCode(parser));
        project_note_problem(project,
                             text_format(file.texts, "%s: line %lu: %s", file.path, line, why));
        parsing.lines.size = 0;
    }
    file.text = text_copy(file.texts, buffer_bytes(&parsing.lines));
    XML_ParserFree(parser);
    buffer_fini(&parsing.path);
    buffer_fini(&parsing.text);
    buffer_fini(&parsing.lines);
    return file;
}

struct pom pom_read(struct project *project, const char *module)
{
    struct text_pool *texts = project->texts;
    const struct source own = lines_of(project, module);
    struct source last = own;
    const char *all = text_format(texts, "%s" OWN_DEFAULTS, own.text);
    for (uint32_t i = 0;
         i < PARENTS_MAX && module[0] != '\0' && source_mentions(&last, "/project/parent=");
         i++) {
        module = project_module(project, path_join(texts, module, "../"), "pom.xml");
        last = lines_of(project, module);
        all = text_format(texts, "%s%s", all, last.text);
    }
    return (struct pom){own, {texts, own.path, text_format(texts, "%s" DEFAULTS, all)}};
}

/* Empty if no line has that key. */
static const char *text_of(struct text_pool *texts, const char *lines, const char *key)
{
    const char *line = strstr(lines, text_format(texts, "/%s=", key));
    const char *text = line == NULL ? "" : line + strlen(key) + strlen("/=");
    return text_format(texts, "%.*s", (int)strcspn(text, "\n"), text);
}

static const char *property_of(const struct source *all, struct bytes name)
{
    const char *key = text_format(all->texts, "project/properties/%s", text_copy(all->texts, name));
    const char *value = text_of(all->texts, all->text, key);
    (void)(words_skip(&name, "project.") || words_skip(&name, "pom."));
    char *path = text_format(all->texts, "project/%s", text_copy(all->texts, name));
    for (char *dot = strchr(path, '.'); dot != NULL; dot = strchr(dot, '.')) {
        *dot = '/';
    }
    return value[0] != '\0' ? value : text_of(all->texts, all->text, path);
}

const char *pom_value(const struct pom *pom, const char *lines, const char *keys)
{
    struct text_pool *texts = pom->all.texts;
    const char *text = "";
    for (struct bytes rest = bytes_of_text(keys); rest.size > 0 && text[0] == '\0';) {
        text = text_of(texts, lines, text_copy(texts, words_split(&rest, ' ')));
        for (uint32_t i = 0; i < SUBSTITUTIONS_MAX && strstr(text, "${") != NULL; i++) {
            const int start = (int)(strstr(text, "${") - text);
            struct bytes after = bytes_of_text(text + start + strlen("${"));
            const char *value = property_of(&pom->all, words_split(&after, '}'));
            text = text_format(texts, "%.*s%s%s", start, text, value, text_copy(texts, after));
        }
    }
    return text[0] == '\0' ? NULL : text;
}

const char *pom_item(const struct pom *pom, const char *list, const char *artifact)
{
    struct source rest = pom->all;
    const char *name = text_format(rest.texts, "/project/%s/artifactId=%s", list, artifact);
    const char *line = strstr(rest.text, name);
    const char *end = text_format(rest.texts, "/project/%s=\n", list);
    while (line != NULL && strstr(rest.text, end) < line) {
        rest.text = strstr(rest.text, end) + strlen(end);
    }
    const char *first =
        line == NULL ? NULL : strstr(rest.text, text_format(rest.texts, "/project/%s/", list));
    return line == NULL ? ""
                        : text_format(rest.texts, "%.*s", (int)(strstr(line, end) - first), first);
}
