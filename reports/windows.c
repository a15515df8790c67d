#include "reports/windows.h"

#include "reports/html.h"
#include "reports/pass.h"
#include "sim/os/escape.h"

static void print_lines(FILE *file, const struct report_windows *windows_or_null, bool is_brief)
{
    for (size_t i = 0; windows_or_null != NULL && i < windows_or_null->line_count; i++) {
        const struct report_window_line *line = &windows_or_null->lines[i];
        if (is_brief && line->is_detail) {
            continue;
        }
        if (line->label[0] != '\0') {
            report_pass_line(file, line->label, "%s", line->text);
        } else {
            (void)fprintf(file, "%*s", (int)sizeof "  not tested:", "");
            (void)escape_terminal(file, line->text, SIZE_MAX);
            (void)fputc('\n', file);
        }
    }
}

void report_windows_text(FILE *file, const struct report_windows *windows_or_null)
{
    print_lines(file, windows_or_null, false);
}

void report_windows_brief(FILE *file, const struct report_windows *windows_or_null)
{
    print_lines(file, windows_or_null, true);
}

void report_windows_html(FILE *file, const struct report_windows *windows_or_null)
{
    if (windows_or_null == NULL) {
        return;
    }
    (void)fputs("<section class=\"story\">\n<h2>Recovery windows</h2>\n", file);
    if (windows_or_null->svg_or_null != NULL) {
        (void)fputs(windows_or_null->svg_or_null, file);
    }
    (void)fputs("<dl class=\"facts\">\n", file);
    for (size_t i = 0; i < windows_or_null->line_count; i++) {
        (void)fputs("<dt>", file);
        html_text(file, windows_or_null->lines[i].label);
        (void)fputs("</dt><dd>", file);
        html_text(file, windows_or_null->lines[i].text);
        (void)fputs("</dd>\n", file);
    }
    (void)fputs("</dl>\n</section>\n", file);
}

bool report_windows_page(FILE *file, const char *title, const struct report_windows *windows)
{
    (void)fputs("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
                "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>",
                file);
    html_text(file, title);
    (void)fputs("</title>\n", file);
    html_style(file);
    (void)fputs("</head>\n<body class=\"result\">\n<header class=\"top\"><p "
                "class=\"brand\">sinkproof</p>\n<h1>",
                file);
    html_text(file, title);
    (void)fputs("</h1></header>\n<main>\n", file);
    report_windows_html(file, windows);
    (void)fputs("</main>\n</body>\n</html>\n", file);
    return ferror(file) == 0;
}
