#include "sim/worker/go_program.h"

#include "sim/os/process.h"
#include "sim/os/words.h"
#include "sim/process/child/launch.h"
#include "sim/process/child/program.h"

#include <string.h>

#define BUILT "built "

/* Returns NULL, or why it cannot be built. */
static const char *rebuild(struct text_pool *pool, enum go_probes probes, const char **program)
{
    static const char *const probe_flags[] = {[GO_PROBES_NONE] = "-probes=none",
                                              [GO_PROBES_LINES] = "-probes=lines",
                                              [GO_PROBES_STOPS] = "-probes=stops"};
    const char *tool = launch_go_tool(pool);
    if (tool == NULL || program_on_path(pool, "go") == NULL) {
        return tool == NULL ? "sinkproof's files for Go are missing" : "Go is not installed";
    }
    const char *const words[] = {"env",
                                 "GOPROXY=off",
                                 "go",
                                 "run",
                                 text_format(pool, "%s/main.go", tool),
                                 text_format(pool, "%s/build.go", tool),
                                 text_format(pool, "%s/proof.go", tool),
                                 text_format(pool, "%s/overlay.go", tool),
                                 text_format(pool, "%s/instrument.go", tool),
                                 probe_flags[probes],
                                 text_format(pool, "%s/_added", tool),
                                 *program,
                                 NULL};
    struct bytes output = {0};
    if (process_read(words, pool, &output) != 0) {
        return "the installed Go cannot run sinkproof's tool that builds it again";
    }
    struct bytes rest = output;
    const char *reply = text_copy(pool, words_split(&rest, '\n'));
    if (strncmp(reply, BUILT, strlen(BUILT)) != 0) {
        return words_printable(pool, bytes_of_text(reply));
    }
    *program = reply + strlen(BUILT);
    return NULL;
}

struct go_command
go_program_rebuild(struct text_pool *pool, const char *const *words, enum go_probes probes)
{
    size_t count = 0;
    while (words[count] != NULL) {
        count++;
    }
    const char **replaced =
        memcpy(text_memory(pool, count + 1, sizeof *words), words, count * sizeof *words);
    struct go_command command = {.words = replaced};
    for (size_t i = 0; i < count; i++) {
        /* An argument without a folder, such as "go" or "kubectl", may be any other word. */
        const char *program =
            i == 0 || strchr(words[i], '/') != NULL ? program_on_path(pool, words[i]) : NULL;
        if (program == NULL || program_kind_of_file(pool, program) != PROGRAM_GO) {
            continue;
        }
        const char *refusal = rebuild(pool, probes, &program);
        if (refusal != NULL) {
            return (struct go_command){words, .refusal_or_null = refusal};
        }
        replaced[i] = program;
        command.is_rebuilt = true;
    }
    return command;
}
