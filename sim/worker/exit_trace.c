#include "sim/worker/exit_trace.h"

#include "sim/os/words.h"

#include <string.h>

#define TRACEBACK    "Traceback ("
#define OUTPUT_SHOWN 4096u

/* Python's other threads often fail after the main one, because their clients are being closed. */
static struct bytes of_main_thread(const char *log)
{
    struct bytes found = {0};
    for (const char *at = strstr(log, TRACEBACK); at != NULL; at = strstr(at + 1, TRACEBACK)) {
        const struct bytes whole = bytes_of_text(at);
        struct bytes rest = whole;
        (void)words_split(&rest, '\n');
        struct bytes line = words_split(&rest, '\n');
        if (words_find(line, BYTES_LITERAL(", in <module>"), 0) < line.size ||
            words_find(line, BYTES_LITERAL(", in _run_module_as_main"), 0) < line.size) {
            while (words_skip(&line, " ")) {
                line = words_split(&rest, '\n');
            }
            found = (struct bytes){whole.data, whole.size - rest.size};
        }
    }
    return found;
}

struct bytes exit_trace_of(struct text_pool *texts, const char *log)
{
    static const char *const openings[] = {TRACEBACK, "Exception in thread \""};
    const struct bytes main_thread = of_main_thread(log);
    if (main_thread.size > 0) {
        return main_thread;
    }
    const char *start = NULL;
    for (size_t i = 0; i < ARRAY_COUNT(openings); i++) {
        for (const char *at = strstr(log, openings[i]); at != NULL;
             at = strstr(at + 1, openings[i])) {
            start = i > 0 && strstr(at, "\" ") != NULL ? strstr(at, "\" ") + 2 : at;
        }
    }
    start = start != NULL ? start : strstr(log, "  File \"");
    struct bytes tail = bytes_of_text(log);
    while (tail.size > OUTPUT_SHOWN) {
        (void)words_split(&tail, '\n');
    }
    return bytes_of_text(
        start != NULL ? start : text_format(texts, "last log lines:\n%s", text_copy(texts, tail)));
}

bool exit_trace_is_crash_of_jvm(const char *log)
{
    return strstr(log, "# A fatal error has been detected by the Java Runtime Environment") != NULL;
}
