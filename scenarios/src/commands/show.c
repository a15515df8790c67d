/* show: print scenarios with everything they inherit. schema: print the JSON Schema of scenarios. */
#include "scenarios/src/run/command.h"
#include "scenarios/src/run/session.h"
#include "scenarios/src/setup/load/scenario_file.h"
#include "scenarios/src/setup/load/scenario_schema.h"

#include <stdio.h>

static enum status print_and_release(json_t *json)
{
    const bool printed = json_dumpf(json, stdout, JSON_INDENT(2)) == 0 && putchar('\n') != EOF;
    json_decref(json);
    if (!printed) {
        complain("cannot write to standard output");
    }
    return printed ? STATUS_OK : STATUS_INTERNAL;
}

/* Settings are not validated here: this is how one finds out why a scenario is invalid. */
enum status command_show(const struct options *options)
{
    enum status status = STATUS_OK;
    for (size_t i = 0; status == STATUS_OK && i < options->argument_count; i++) {
        struct scenario_resolved resolved;
        struct scenario_fault fault;
        if (scenario_resolve(options->arguments[i], &resolved, &fault) != ERR_OK) {
            complain("%s", fault.message);
            return STATUS_USAGE;
        }
        status = print_and_release(resolved.settings);
    }
    return status;
}

enum status command_schema(const struct options *options)
{
    (void)options;
    return print_and_release(scenario_schema());
}
