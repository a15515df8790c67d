#include "sim/check/verdict/subject_file.h"

#include "sim/sweep/run_reports.h"
#include "sim/worker/flags.h"

#include <sys/stat.h>

static const char *local_file(struct text_pool *texts, const char *word_or_null)
{
    struct stat status;
    if (word_or_null == NULL || stat(word_or_null, &status) != 0 || !S_ISREG(status.st_mode)) {
        return "";
    }
    const char *path = run_reports_path(texts, word_or_null);
    return path[0] == '/' ? "" : path;
}

const char *subject_file_of(struct session *session)
{
    struct text_pool *texts = &session->texts;
    const struct worker_flags *worker = session->options->worker_or_null;
    if (worker == NULL) {
        return session->hosted_or_null == NULL ? ""
                                               : local_file(texts, session->options->arguments[0]);
    }
    if (worker->job_or_null != NULL) {
        return local_file(texts, worker->job_or_null->file);
    }
    /* The first word is an interpreter or a compiled program, which no repository has. */
    for (const char *const *word = worker->words + 1; *word != NULL; word++) {
        if (local_file(texts, *word)[0] != '\0') {
            return local_file(texts, *word);
        }
    }
    return local_file(texts, worker->records);
}
