#include "sim/run/run_log.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

void run_log_add(const char *name,
                 const struct choice_options *choice,
                 const struct result *result,
                 uint64_t spent_ms)
{
    const char *path = getenv("SINKPROOF_RUN_LOG"); /* NOLINT(concurrency-mt-unsafe): one thread */
    FILE *file = path == NULL ? NULL : fopen(path, "a");
    if (file == NULL) {
        return;
    }
    (void)fprintf(file,
                  "%" PRIu64 "\t%" PRIu64 "\t%016" PRIx64 "\t",
                  spent_ms,
                  (uint64_t)result->events,
                  result->digest);
    if (choice->mode == CHOICE_SEEDED) {
        (void)fprintf(file, "seed %" PRIu64 " of ", choice->seed);
    }
    (void)fprintf(file, "%s\n", name);
    (void)fclose(file);
}
