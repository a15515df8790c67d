#include "sim/sweep/result_page.h"

#include "reports/html_result.h"
#include "sim/os/escape.h"
#include "sim/os/files.h"
#include "sim/sweep/excerpt.h"
#include "sim/sweep/output.h"

#include <string.h>

/* Another name than FILE.html is a folder, as for `matrix`. Missing folders are made. */
const char *result_page_named(struct text_pool *texts, const char *given)
{
    const char *ending = strrchr(given, '.');
    const bool is_file =
        ending != NULL && (strcmp(ending, ".html") == 0 || strcmp(ending, ".htm") == 0);
    const char *path = is_file ? given : text_format(texts, "%s/index.html", given);
    const char *slash = strrchr(path, '/');
    if (slash != NULL && slash > path) {
        const enum err error = folder_make(text_format(texts, "%.*s", (int)(slash - path), path));
        (void)error; /* writing the file then fails */
    }
    return path;
}

const char *result_page_path(struct session *session)
{
    const char *given = session->options->html;
    return given == NULL ? NULL : result_page_named(&session->texts, given);
}

const char *result_page_link(struct text_pool *texts, const char *path)
{
    const char *whole = path_whole(texts, path);
    const size_t size = strlen("%00") * (strlen(whole) + 2);
    char *uri = text_memory(texts, size, 1);
    escape_uri_path(whole, uri, size);
    return text_format(texts, "file://%s", uri);
}

enum status result_page_check(struct session *session)
{
    return output_check_of("--html", result_page_path(session));
}

static bool write_page(const void *run, FILE *file)
{
    return report_html_result(file, run, excerpt_lines);
}

enum status result_page_write(struct session *session, const struct report_run *run)
{
    const char *path = result_page_path(session);
    const enum status status = output_whole("--html", path, run, write_page);
    bool has_diagram = run->violation_count > 0;
    for (size_t i = 0; i < run->question_count; i++) {
        has_diagram |= run->questions[i].failing_or_null != NULL;
    }
    if (path != NULL && status == STATUS_OK && has_diagram) {
        (void)printf("  diagram: %s\n", result_page_link(&session->texts, path));
    }
    return status;
}
