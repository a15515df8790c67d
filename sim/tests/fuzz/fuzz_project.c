/* Any text can be read as a script, a Dockerfile and a file of variables. */
#include "sim/project/init/dockerfile.h"
#include "sim/project/init/environment.h"
#include "sim/project/init/shell.h"
#include "sim/tests/fuzz/target.h"
#include "sinks/base/check.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool texts = {0};
    const char *text = text_copy(&texts, (struct bytes){data, size});
    const struct dockerfile image = dockerfile_parse(&texts, text, "", NULL);
    struct shell shell = {&texts, text, image.variables, image.command, false};
    for (const char *const *words = shell_next(&shell); words != NULL; words = shell_next(&shell)) {
        CHECK(words[0] != NULL);
    }
    const struct project_variable *variables = NULL;
    environment_read(&(struct source){&texts, "", text}, &variables, &(const char *){""});
    text_pool_fini(&texts);
    return 0;
}
