/* fuzz: a check whose runs libFuzzer chooses. */
#include "sim/sweep/command.h"

#include "sim/check/fuzz/libfuzzer.h"
#include "sim/os/complain.h"

enum status command_fuzz(const struct options *options)
{
    struct text_pool texts = {0};
    const bool has_program = libfuzzer_program(&texts) != NULL;
    text_pool_fini(&texts);
    if (!has_program) {
        complain("fuzz: this build has no libFuzzer; use the wheel or the Debian package, or "
                 "install libclang-rt-22-dev and build again");
        return STATUS_USAGE;
    }
    struct options own = *options;
    const bool has_budget = own.given[OPTION_FOR] || own.given[OPTION_MAX_RUNS];
    own.fuzzes = true;
    own.jobs = 1; /* libFuzzer waits for each result before it chooses the next input */
    own.duration = has_budget ? own.duration : MINUTES(5);
    own.stop_at = own.stop_at != NULL ? own.stop_at : "any";
    /* A finding ends the search, so its shrinking need not fit into a short --for. */
    own.shrink_for = own.given[OPTION_SHRINK_FOR] ? own.shrink_for : (int64_t)SECONDS(45);
    own.given[OPTION_SHRINK_FOR] = own.given[OPTION_STOP_AT] = own.given[OPTION_JOBS] = true;
    own.given[OPTION_FOR] = true; /* which switches the other stages off */
    return command_check(&own);
}
