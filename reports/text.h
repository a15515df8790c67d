/* Reports as text for a terminal. */
#ifndef REPORTS_TEXT_H
#define REPORTS_TEXT_H

#include "reports/records.h"

#include <stdio.h>

/* Colour is for a terminal whose user did not say no to it. */
enum report_style {
    REPORT_PLAIN = 0,
    REPORT_COLOUR,
};

/* One line per sweep, with failures and what is missing below it. */
void report_text_run(FILE *file, const struct report_run *run, enum report_style style);

enum report_detail {
    REPORT_DETAIL_BRIEF = 0, /* `show` has the rest of each finding */
    REPORT_DETAIL_SCREEN,
    REPORT_DETAIL_WHOLE, /* with the others, a pass is a summary */
};

/* That of a check, by --verbose and the variable SINKPROOF_REPORT. */
enum report_detail report_detail_of(bool is_verbose);

struct report_view {
    enum report_style style;
    enum report_detail detail;
    const char *const *
        code_or_null; /* by violation, then by question: the text of its line to look at, or NULL */
    bool omits_fixed_lines; /* of a pass; see reports/pass.h */
};

/* The same for a check, whose run has a scope. */
void report_text_check(FILE *file, const struct report_run *run, struct report_view view);

/* The same for runs of `serve` against a guarantee. */
void report_text_served(FILE *file,
                        const struct report_run *run,
                        const char *guarantee,
                        enum report_style style);

/* The same for an exploration, with its certificate: what was made within which bound. */
void report_text_explored(FILE *file,
                          const struct report_explored *explored,
                          enum report_style style);
void report_text_claims(FILE *file, const struct report_claim *claims, size_t count);
/* The kill matrix: mutants down, the oracles that killed any of them across. */
void report_text_mutants(FILE *file, const struct report_mutant *mutants, size_t count);
/* What became of a kept tape: one line, and below it what changed; and the sum of many. */
void report_text_entry(FILE *file, const struct report_entry *entry);
void report_text_entries(FILE *file, const struct report_entry *entries, size_t count);
/* Why a run fails, on a screen. */
void report_text_explanation(FILE *file, const struct report_explanation *explanation);
/* What of an earlier run is new, still there and fixed. */
void report_text_baseline(FILE *file, const struct report_baseline *baseline);
/* How many of its failures are still there, and how many are fixed. */
void report_baseline_counts(const struct report_baseline *baseline,
                            uint64_t *there,
                            uint64_t *fixed);
void report_text_metrics(FILE *file, const struct report_metric *metrics, size_t count);

/* Which behaviour marks were reached. Returns whether all were that are wanted. */
bool report_text_survey(FILE *file, const struct report_survey *survey);

/* Whether a share of runs rose by more than four standard errors (two-proportion z-test). */
bool report_baseline_share_rose(uint64_t before,
                                uint64_t runs_before,
                                uint64_t now,
                                uint64_t runs_now);

/* The matrix with one line per sink, and the claims that are not as expected. */
void report_text_sinks(FILE *file, const struct report_claim *claims, size_t count);

#endif
