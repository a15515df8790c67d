/* init finds programs and their samples in a project with any text, or finds none.
 * The input has files, with a form feed after each. A file's first line is its name. */
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/project/init/programs.h"
#include "sim/project/init/samples.h"
#include "sim/project/init/workers.h"
#include "sim/tests/fuzz/target.h"
#include "sinks/base/check.h"

#include <stdlib.h>
#include <unistd.h>

/* Other names are skipped, so that no input writes outside the folder. */
#define NAMES                                                                                      \
    "Dockerfile Procfile compose.yaml app.yaml .env start.sh pom.xml build.gradle Main.java "      \
    "package.json tsconfig.json index.js index.ts go.mod main.go pyproject.toml main.py "          \
    "worker.py job.sql sink.properties message.json rows.jsonl"

static void read_project(struct text_pool *texts)
{
    struct project project;
    struct program_list programs = {0};
    struct program_list doubtful = {0};
    project_init(&project, texts);
    programs_find(&project, &programs);
    workers_find(&project, &programs, &doubtful);
    for (const struct project_program *each = programs.first; each != NULL; each = each->next) {
        CHECK(each->path != NULL && each->words != NULL);
        CHECK(samples_find(&project, each).lines != NULL);
    }
    for (const struct project_program *each = doubtful.first; each != NULL; each = each->next) {
        CHECK(each->doubt_or_null != NULL);
    }
    project_fini(&project);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct text_pool texts = {0};
    const char *home = path_whole(&texts, ".");
    char folder[] = "/tmp/sinkproof-fuzz-XXXXXX";
    CHECK(mkdtemp(folder) != NULL && chdir(folder) == 0);
    for (struct bytes rest = {data, size}; rest.size > 0;) {
        struct bytes file = words_split(&rest, '\f');
        const struct bytes name = words_split(&file, '\n');
        if (words_contain(NAMES, name)) {
            CHECK(file_write(text_copy(&texts, name), file) == ERR_OK);
        }
    }
    read_project(&texts);
    for (struct bytes rest = BYTES_LITERAL(NAMES); rest.size > 0;) {
        (void)unlink(text_copy(&texts, words_split(&rest, ' ')));
    }
    CHECK(chdir(home) == 0 && rmdir(folder) == 0);
    text_pool_fini(&texts);
    return 0;
}
