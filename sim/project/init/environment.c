#include "sim/project/init/environment.h"

#include "sim/os/words.h"
#include "sim/project/init/language.h"
#include "sim/project/init/shell.h"

#include <string.h>

/* These describe the image or its build, or would lead a client away from the models. */
#define OF_THE_IMAGE                                                                               \
    "^(PATH|HOME|LANG|LANGUAGE|LC_ALL|DEBIAN_FRONTEND|CGO_ENABLED|JAVA_(HOME|VERSION)|"            \
    "PYTHON(PATH|HOME|_VERSION)|PIP.*|UV_.*|POETRY_.*|NPM_.*|GO[A-Z0-9]*(PATH|OS|ARCH|MODULE|"     \
    "PROXY|FLAGS)|"                                                                                \
    "GOOGLE_APPLICATION_CREDENTIALS|.*_EMULATOR_HOST|.*_(PROXY|proxy))$"

void environment_read(const struct source *file,
                      const struct project_variable **variables,
                      const char **secrets)
{
    struct text_pool *texts = file->texts;
    const bool is_example = path_ends_in(file->path, "example sample template");
    for (struct bytes rest = bytes_of_text(file->text); rest.size > 0;) {
        struct source line = {texts, "", text_copy(texts, words_split(&rest, '\n'))};
        (void)source_take(&line, "^ *export +");
        const char *name = source_take(&line, "^ *(" IDENTIFIER ") *= *");
        if (name == NULL) {
            continue;
        }
        if (!is_example && text_has(texts, name, "PASS|SECRET|TOKEN|KEY|CREDENTIAL|DSN|_UR[LI]$")) {
            *secrets = text_format(texts, "%s %s", *secrets, name);
            continue;
        }
        /* Without quotes, a value ends only at a comment, whatever a shell would make of it. */
        const char *const *words =
            shell_next(&(struct shell){.texts = texts, .text = line.text, .variables = *variables});
        const struct bytes value = bytes_of_text(line.text);
        const char *plain = text_copy(
            texts,
            words_trim((struct bytes){value.data, words_find(value, BYTES_LITERAL(" #"), 0)}));
        const bool is_quoted = words != NULL && (line.text[0] == '"' || line.text[0] == '\'');
        *variables = variables_with(
            texts, *variables, name, is_quoted ? words[0] : shell_expand(texts, *variables, plain));
    }
}

void environment_leave_image(struct text_pool *texts, struct project_program *program)
{
    const struct project_variable *all = program->variables;
    const char *left_out = "";
    program->variables = NULL;
    for (const struct project_variable *at = all; at != NULL; at = at->next) {
        if (variables_value(all, at->name) != at->value || at->value[0] == '\0') {
            continue; /* a newer value hides it, or it comes from outside */
        }
        if (text_has(texts, at->name, OF_THE_IMAGE) ||
            (at->value[0] == '/' && path_ends_in(at->name, "HOME DIR ENV ROOT"))) {
            left_out = text_format(texts, " %s%s", at->name, left_out);
        } else {
            program->variables = variables_with(texts, program->variables, at->name, at->value);
        }
    }
    if (left_out[0] != '\0') {
        program_note(texts,
                     program,
                     text_format(texts,
                                 "These variables do not apply to a check, and were left out:%s",
                                 left_out));
    }
}

static void add_under(struct text_pool *texts,
                      struct project_program *program,
                      const struct project_variable *variables,
                      const char *origin)
{
    const struct project_variable *own = program->variables;
    program->variables = variables;
    environment_leave_image(texts, program);
    if (program->variables != NULL) {
        program_note(
            texts, program, text_format(texts, "It also gets the variables of %s.", origin));
    }
    program->variables = variables_join(texts, program->variables, own);
}

void environment_add_others(struct project *project,
                            const struct launch *launches,
                            struct project_program *program)
{
    const struct launch *image = program->declared_or_null == NULL ? launches : NULL;
    while (image != NULL &&
           (image->is_understood || image->variables == NULL ||
            strcmp(project_module(project, image->folders[0], program->language->manifests),
                   program->module) != 0)) {
        image = image->next;
    }
    if (image != NULL) {
        add_under(project->texts, program, image->variables, image->origin);
    }
    for (const char *const *name = ARGV(".env.example", ".env.sample", ".env.template");
         *name != NULL;
         name++) {
        const struct source example =
            project_source_in(project, project_module(project, program->path, *name), *name);
        const struct project_variable *variables = NULL;
        environment_read(&example, &variables, &(const char *){""});
        add_under(project->texts, program, variables, example.path);
    }
}
