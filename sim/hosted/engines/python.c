/* A sink in Python, named FILE.py or FILE.py:NAME. */
#include "sim/process/child/engine.h"
#include "sim/process/child/launch.h"
#include "sim/process/child/program.h"
#include "sim/process/child/quirks.h"

#include <string.h>

static bool claims(const struct options *options, const char *name)
{
    (void)options;
    const size_t size = strlen(name);
    return strstr(name, ".py:") != NULL ||
           (size > strlen(".py") && strcmp(name + size - strlen(".py"), ".py") == 0);
}

static size_t path_size(const char *name)
{
    const char *ending = strstr(name, ".py:");
    return ending == NULL ? strlen(name) : (size_t)(ending - name) + strlen(".py");
}

static const char *
prepare(struct text_pool *pool, const struct options *options, struct engine_command *command)
{
    const char *named = engine_variable("SINKPROOF_PYTHON");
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
    const char *others = engine_variable("PYTHONPATH");
    engine_add(
        &command->variables,
        text_format(pool, "PYTHONPATH=%s%s%s", package, others[0] == '\0' ? "" : ":", others));
    engine_add(&command->variables, "PYTHONHASHSEED=0");
    engine_add(&command->variables, "PYTHONUNBUFFERED=1");
    engine_add(&command->words, python);
    engine_add(&command->words, "-m");
    engine_add(&command->words, engine_python.entries.host);
    engine_add(&command->words, options->sink);
    return NULL;
}

const struct hosted_engine engine_python = {
    .claims = claims,
    .prepare = prepare,
    .path_size_or_null = path_size,
    .entries = {"sinkproof.host", "sinkproof.host.decoder", "sinkproof.host.reader"},
    .age = QUIRKS_PYTHON_AGE,
    .uses_snake_case = true,
};
