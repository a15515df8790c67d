#include "sim/hosted/observers/code_share.h"

#include "sim/os/buffer.h"

#include <stdlib.h>
#include <string.h>

struct placed_line {
    const char *file;
    struct code_line line;
};

/* Of equal places, one that has run comes first. */
static int compare_places(const void *a, const void *b)
{
    const struct placed_line *left = a;
    const struct placed_line *right = b;
    const int by_file = strcmp(left->file, right->file);
    if (by_file != 0) {
        return by_file;
    }
    if (left->line.number != right->line.number) {
        return left->line.number < right->line.number ? -1 : 1;
    }
    if (left->line.has_run != right->line.has_run) {
        return left->line.has_run ? -1 : 1;
    }
    return strcmp(right->line.handler, left->line.handler);
}

static int compare_lines_left(const void *a, const void *b)
{
    const struct report_code_share *left = a;
    const struct report_code_share *right = b;
    const uint32_t of_left = left->lines - left->lines_run;
    const uint32_t of_right = right->lines - right->lines_run;
    return of_left == of_right ? strcmp(left->file, right->file) : of_left > of_right ? -1 : 1;
}

static void count_line(struct report_code_share *share, struct code_line line)
{
    const bool is_handler = line.handler[0] != '\0';
    share->lines++;
    share->lines_run += line.has_run;
    share->handlers += is_handler;
    share->handlers_run += is_handler && line.has_run;
}

void code_share_report(struct text_pool *texts, const struct code *code, struct report_scope *scope)
{
    struct buffer all = {0};
    for (const struct code_method *at = code->methods; at < code->methods + code->count; at++) {
        for (size_t i = 0; i < at->line_count; i++) {
            *BUFFER_ADD(&all, struct placed_line) = (struct placed_line){at->file, at->lines[i]};
        }
    }
    const uint32_t count = BUFFER_COUNT(&all, struct placed_line);
    if (count == 0) {
        return;
    }
    struct placed_line *lines = BUFFER_AT(&all, struct placed_line, 0);
    qsort(lines, count, sizeof(*lines), compare_places);
    struct report_code_share *files = text_memory(texts, code->count, sizeof(*files));
    size_t file_count = 0;
    scope->code_run = (struct report_code_share){0};
    for (uint32_t i = 0; i < count; i++) {
        const bool is_new_file = i == 0 || strcmp(lines[i].file, lines[i - 1].file) != 0;
        if (is_new_file) {
            files[file_count++].file = lines[i].file;
        }
        if (is_new_file || lines[i].line.number != lines[i - 1].line.number) {
            count_line(&files[file_count - 1], lines[i].line);
            count_line(&scope->code_run, lines[i].line);
        }
    }
    buffer_fini(&all);
    qsort(files, file_count, sizeof(*files), compare_lines_left);
    scope->code_files = files;
    scope->code_file_count = file_count;
}
