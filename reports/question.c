#include "reports/question.h"

#include <stdio.h>
#include <string.h>

#define LINE_SIZE 2048u

static void put(const char *label, const char *text_or_null, void *context, failure_line *take)
{
    if (text_or_null == NULL) {
        return;
    }
    char line[LINE_SIZE];
    if ((size_t)snprintf(line, sizeof line, "%s%s", label, text_or_null) >= sizeof line) {
        memcpy(line + sizeof line - sizeof "...", "...", sizeof "...");
    }
    for (char *at = line; *at != '\0'; at++) {
        *at = (char)((unsigned char)*at < ' ' || *at == 0x7f ? ' ' : *at);
    }
    take(context, FAILURE_PART_PLAIN, line);
}

void question_lines(const struct report_question *question, void *context, failure_line *take)
{
    put("  ", question->text, context, take);
    put("    question: ", question->id, context, take);
    put("    expected: ", question->expected, context, take);
    put("    stored:   ", question->stored, context, take);
    put("    remedy: ", question->remedy, context, take);
}

void question_withhold_verdict(struct report_run *run)
{
    if (run->questions != NULL && run->verdict == REPORT_HOLDS) {
        run->verdict = REPORT_INCONCLUSIVE;
        run->as_expected = false;
    }
}

bool question_is_all_that_lacks(const struct report_run *run)
{
    return run->questions != NULL && run->verdict == REPORT_INCONCLUSIVE &&
           run->shortfall_count == 0 && run->limited == 0;
}
