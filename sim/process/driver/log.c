#include "sim/process/driver/log.h"

#include "sim/os/masking.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define LOG_LINE_SIZE 100
#define LOG_TAIL_SIZE 4096

int process_log_open(void)
{
    FILE *file = tmpfile();
    const int log = file == NULL ? -1 : fcntl(fileno(file), F_DUPFD_CLOEXEC, 0);
    if (file != NULL) {
        (void)fclose(file);
    }
    (void)fcntl(log, F_SETFL, O_APPEND);
    return log;
}

const char *process_log_read(int log, struct text_pool *pool, uint32_t line_count)
{
    struct stat status = {0};
    const off_t wanted = (off_t)line_count * LOG_LINE_SIZE;
    const off_t tail = wanted > LOG_TAIL_SIZE ? wanted : LOG_TAIL_SIZE;
    char *text = text_memory(pool, (size_t)tail + 2, 1);
    (void)fstat(log, &status);
    const off_t from = status.st_size > tail ? status.st_size - tail : 0;
    ssize_t size = pread(log, text, (size_t)tail, from);
    if (size <= 0) {
        return "";
    }
    const size_t left = masking_output((uint8_t *)text, (size_t)size);
    memset(text + left, 0, (size_t)size - left);
    size = (ssize_t)left;
    if (text[size - 1] != '\n') {
        text[size++] = '\n';
    }
    const char *first = from == 0 ? text : text + size; /* a line that was cut is left out */
    uint32_t found = 0;
    for (ssize_t at = size - 2; at >= 0 && found < line_count; at--) {
        found += text[at] == '\n';
        first = text[at] == '\n' && (from > 0 || found == line_count) ? text + at + 1 : first;
    }
    return first;
}
