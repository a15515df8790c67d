#include "sim/os/out_folder.h"

#include "sim/os/files.h"
#include "sim/os/words.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define IGNORED_ENDINGS ".trace .tape .command .history .log .html .classpath .new"

/* Left by a file_writer whose process is dead: NAME.PID.new. */
static bool is_abandoned(const char *name, const char *ending)
{
    const char *number = ending;
    while (number > name && number[-1] != '.') {
        number--;
    }
    char *end = NULL;
    const long process = strtol(number, &end, 10);
    return strcmp(ending, ".new") == 0 && end == ending && process > 0 &&
           kill((pid_t)process, 0) != 0 && errno == ESRCH;
}

/* It ignores itself, since each check writes it again. */
static struct bytes ignore_file(struct text_pool *texts)
{
    const char *text = "# Written by sinkproof. A replay needs only the .json files.\n"
                       "/.gitignore\n.findings/\n/windows/\n/explore/\n/fuzz/\n";
    for (struct bytes rest = BYTES_LITERAL(IGNORED_ENDINGS); rest.size > 0;) {
        text = text_format(texts, "%s*%s\n", text, text_copy(texts, words_split(&rest, ' ')));
    }
    return bytes_of_text(text);
}

enum err out_folder_make(const char *path)
{
    if (folder_make(path) != ERR_OK) {
        return ERR_SYSTEM;
    }
    struct text_pool texts = {0};
    const char *const *names = NULL;
    const size_t count = folder_names(&texts, path, &names);
    const bool is_default = strstr(path, OUT_FOLDER_DEFAULT) != NULL;
    bool is_ours = true; /* --out may name a folder of the user's, even "." */
    for (size_t i = 0; i < count; i++) {
        const char *ending = strrchr(names[i], '.') == NULL ? "" : strrchr(names[i], '.');
        is_ours &= words_contain(IGNORED_ENDINGS " .json", bytes_of_text(ending)) ||
                   words_contain("windows explore fuzz", bytes_of_text(names[i]));
        if (ending[0] != '\0' && is_abandoned(names[i], ending)) {
            (void)unlink(text_format(&texts, "%s/%s", path, names[i]));
        }
    }
    const char *file = text_format(&texts, "%s/.gitignore", path);
    if ((is_default || is_ours) && !file_exists(file)) {
        (void)!file_write(file, ignore_file(&texts)); /* a full disk is reported for the failure */
    }
    text_pool_fini(&texts);
    return ERR_OK;
}
