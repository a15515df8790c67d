#include "sim/worker/learning/lines.h"

#include <stdio.h>
#include <string.h>

void lines_say(const char *label, const char *text)
{
    (void)fprintf(stderr, "  %-11s  %s\n", label, text);
}

void lines_detail(const struct learning *learning, const char *label, const char *text)
{
    if (learning->flags->shows_details) {
        lines_say(label, text);
    }
}

void lines_keep_limit(const struct learning *learning, const char *label, const char *text)
{
    struct hosted_type *type = &learning->worker->hosted->type;
    /* A pass prints these after "not tested", which says that already. */
    type->limits = strcmp(label, "not judged") == 0
                       ? text_format(learning->texts, "%s%s\n", type->limits, text)
                       : text_format(learning->texts, "%s%s: %s\n", type->limits, label, text);
}

void lines_limit(const struct learning *learning, const char *label, const char *text)
{
    lines_detail(learning, label, text);
    lines_keep_limit(learning, label, text);
}

void lines_ask(const struct learning *learning, struct report_question question)
{
    questions_add(learning->texts, &learning->worker->hosted->type.questions, question);
}
