#include "sim/worker/learning/lines.h"

#include <stdio.h>

void lines_say(const char *label, const char *text)
{
    (void)fprintf(stderr, "  %-11s  %s\n", label, text);
}

void lines_keep_caution(const struct learning *learning, const char *label, const char *text)
{
    struct hosted_type *type = &learning->worker->hosted->type;
    type->cautions = text_format(learning->texts, "%s%s: %s\n", type->cautions, label, text);
}

void lines_caution(const struct learning *learning, const char *label, const char *text)
{
    lines_say(label, text);
    lines_keep_caution(learning, label, text);
}
