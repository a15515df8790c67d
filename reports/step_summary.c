#include "reports/step_summary.h"

#include "sim/os/escape.h"
#include "sinks/base/check.h"

#include <stdlib.h>

/* GitHub refuses a step's summary above 1 MiB, and an escaped character takes up to six bytes. */
#define TEXT_SIZE_MAX ((size_t)160 * 1024)
#define CLAIMS_MAX    20u

/* --- checks and sweeps ------------------------------------------------------------------------- */

static void write_heading(FILE *file, const struct report_run *runs, size_t count)
{
    size_t good = 0;
    for (size_t i = 0; i < count; i++) {
        good += runs[i].as_expected ? 1 : 0;
    }
    if (count == 1 && runs->scope_or_null != NULL) {
        (void)fprintf(file, "## %s ", good == 1 ? "✅" : "❌");
        escape_markdown(file, report_title(runs));
        (void)fprintf(file, ": %s\n", report_verdict_words(runs));
    } else {
        (void)fprintf(file, "## sinkproof: %zu of %zu scenarios as expected\n", good, count);
    }
}

bool report_step_summary_runs(FILE *file,
                              const struct report_run *runs,
                              size_t count,
                              const struct report_baseline *baseline_or_null,
                              struct report_view view)
{
    CHECK(view.style == REPORT_PLAIN);
    char *text = NULL;
    size_t size = 0;
    FILE *terminal = open_memstream(&text, &size);
    CHECK(terminal != NULL);
    for (const struct report_run *run = runs; run < runs + count; run++) {
        if (run->scope_or_null != NULL) {
            report_text_check(terminal, run, view);
        } else {
            report_text_run(terminal, run, view.style);
        }
    }
    if (baseline_or_null != NULL) {
        report_text_baseline(terminal, baseline_or_null);
    }
    CHECK(fclose(terminal) == 0);
    size_t shown = size < TEXT_SIZE_MAX ? size : TEXT_SIZE_MAX;
    while (shown > 0 && text[shown - 1] != '\n') {
        shown--;
    }
    text[shown] = '\0';
    write_heading(file, runs, count);
    (void)fputs("\n<pre>\n", file);
    escape_xml_content(file, text);
    (void)fputs(shown < size ? "</pre>\n\nThe log has the rest.\n\n" : "</pre>\n\n", file);
    free(text);
    return ferror(file) == 0;
}

/* --- the matrix -------------------------------------------------------------------------------- */

static void write_claim(FILE *file, const struct report_claim *claim)
{
    (void)fputs("\n<details><summary>", file);
    escape_xml_content(file, claim->id);
    (void)fputs(": ", file);
    escape_xml_content(file, claim->sink);
    (void)fputs(": ", file);
    escape_xml_content(file, claim->property);
    (void)fputs("</summary>\n\n<pre>\n", file);
    (void)fprintf(file,
                  "  %s, expected %s\n  condition: ",
                  report_verdict_name(claim->verdict),
                  report_verdict_name(claim->expected));
    escape_xml_content(file, claim->condition);
    (void)fputs("\n  why: ", file);
    escape_xml_content(file, claim->why);
    if (claim->has_witness) {
        (void)fputs("\n  witness: ", file);
        escape_xml_content(file, claim->witness_message);
        (void)fputc('\n', file);
        escape_xml_content(file, claim->witness_tape);
    }
    (void)fputs("\n</pre>\n</details>\n", file);
}

bool report_step_summary_claims(FILE *file, const struct report_claim *claims, size_t count)
{
    size_t good = 0;
    size_t shown = 0;
    for (size_t i = 0; i < count; i++) {
        good += claims[i].as_expected ? 1 : 0;
    }
    (void)fprintf(file, "## sinkproof: %zu of %zu claims as expected\n", good, count);
    for (size_t i = 0; i < count; i++) {
        if (!claims[i].as_expected && shown < CLAIMS_MAX) {
            write_claim(file, &claims[i]);
            shown++;
        }
    }
    if (count - good > shown) {
        (void)fprintf(file, "\nand %zu more\n", count - good - shown);
    }
    return ferror(file) == 0;
}
