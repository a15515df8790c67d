/* Runs the script on standard input against the model named by the argument, and prints one result
 * per line. "reset" starts again with an empty model. */
#include "models/two_phase/script_testkit.h"

#include <stdio.h>
#include <string.h>

int main(int argc, char **argv)
{
    const struct model_type *const models[] = {&broker_model, &files_model, &database_model};
    const struct model_type *model = NULL;
    for (size_t i = 0; argc == 2 && i < ARRAY_COUNT(models); i++) {
        model = strcmp(argv[1], models[i]->name) == 0 ? models[i] : model;
    }
    if (model == NULL) {
        (void)fputs("usage: model_driver broker|files|database\n", stderr);
        return 2;
    }
    struct script script;
    script_open(&script, model);
    char line[1024];
    while (fgets(line, sizeof(line), stdin) != NULL) {
        line[strcspn(line, "\n")] = '\0';
        if (strcmp(line, "reset") == 0) {
            testkit_close(script.kit);
            script_open(&script, model);
            (void)puts("OK");
        } else {
            (void)puts(script_run(&script, bytes_of_text(line)));
        }
        (void)fflush(stdout);
    }
    testkit_close(script.kit);
    return 0;
}
