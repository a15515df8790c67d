#include "sim/worker/learning/sample_program.h"

#include "sim/os/offline.h"
#include "sim/process/child/program.h"
#include "sim/worker/one_off.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

/* On some file systems, every file may be executed. A pipe must stay unread. */
bool sample_program_exists(const char *path)
{
    struct stat status;
    char start[sizeof("\177ELF")] = "";
    if (stat(path, &status) != 0 || !S_ISREG(status.st_mode) || access(path, X_OK) != 0) {
        return false;
    }
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    const bool is_read = file >= 0 && read(file, start, sizeof(start) - 1) > 0;
    (void)close(file);
    return is_read && (strncmp(start, "#!", 2) == 0 || strcmp(start, "\177ELF") == 0);
}

/* A command's standard error shares the file of its output, so a shell keeps it out. After a failure the
 * command runs again without that, to show why. */
static const char *run(struct worker *worker, const char *path, struct bytes *output)
{
    struct text_pool *texts = &worker->hosted->texts;
    const char *program = strchr(path, '/') != NULL ? path : text_format(texts, "./%s", path);
    const char *const quiet[] = {"sh", "-c", "exec \"$0\" 2>/dev/null", program, NULL};
    const char *const plain[] = {program, NULL};
    if (offline_make_network() < 0) {
        return "no network namespace is to be had for it";
    }
    const char *const *first = program_is_foreign(texts, program) ? plain : quiet;
    const char *problem = one_off_run(worker, (struct one_off){.words = first}, output);
    const char *why = problem == NULL || first == plain
                          ? NULL
                          : one_off_run(worker, (struct one_off){.words = plain}, output);
    return why != NULL ? why : problem;
}

const char *sample_program_run(struct worker *worker, const char *path, struct text_file *text)
{
    struct text_pool *texts = &worker->hosted->texts;
    struct bytes output = {0};
    const char *problem =
        worker_history_is_live(&worker->history) ? run(worker, path, &output) : NULL;
    if (problem != NULL) {
        return problem;
    }
    if (text_file_decode(output, text) != ERR_OK) {
        return text_format(texts,
                           "its output: %s; print a binary sample as {\"@base64\": \"TEXT\"}",
                           text->problem);
    }
    const char *kept =
        worker_history_text(&worker->history, SIGHT_OUTPUT, texts, (const char *)text->data);
    const struct bytes copy = bytes_of_text(text_format(texts, "%s", kept == NULL ? "" : kept));
    text_file_fini(text);
    return copy.size > 0 && text_file_decode(copy, text) == ERR_OK ? NULL : "it printed no sample";
}
