/* What of an earlier run's failures is still there. */
#include "reports/findings.h"
#include "reports/text.h"
#include "sim/os/escape.h"

#include <inttypes.h>

void report_baseline_counts(const struct report_baseline *baseline,
                            uint64_t *there,
                            uint64_t *fixed)
{
    *there = 0;
    for (size_t i = 0; i < baseline->old_count; i++) {
        *there += baseline->old[i].is_there ? 1 : 0;
    }
    *fixed = baseline->old_count - *there;
}

bool report_baseline_share_rose(uint64_t before,
                                uint64_t runs_before,
                                uint64_t now,
                                uint64_t runs_now)
{
    if (runs_before == 0 || runs_now == 0) {
        return false;
    }
    const double rise = (double)now / (double)runs_now - (double)before / (double)runs_before;
    const double share = (double)(before + now) / (double)(runs_before + runs_now);
    const double variance = share * (1 - share) * (1 / (double)runs_before + 1 / (double)runs_now);
    return rise > 0 && rise * rise > 4 * 4 * variance;
}

void report_text_baseline(FILE *file, const struct report_baseline *baseline)
{
    uint64_t there = 0;
    uint64_t fixed = 0;
    report_baseline_counts(baseline, &there, &fixed);
    (void)fprintf(file,
                  "baseline %s: %" PRIu64 " new, %" PRIu64 " still there, %" PRIu64 " fixed\n",
                  baseline->file,
                  baseline->new_count,
                  there,
                  fixed);
    if (baseline->lacks_causes) {
        (void)fprintf(file, "  not tested: %s\n", REPORT_BASELINE_LIMIT);
    }
    for (size_t i = 0; i < baseline->worse_count; i++) {
        (void)fprintf(file, "  worse: %s\n", baseline->worse[i]);
    }
    for (size_t i = 0; i < baseline->old_count; i++) {
        const struct report_old_failure *old = &baseline->old[i];
        if (old->cause_or_null != NULL) {
            (void)fprintf(file, "  %s: ", old->is_there ? "still there" : "fixed");
            (void)escape_terminal(file, old->cause_or_null, SIZE_MAX);
            (void)fprintf(file, ": %s\n", old->why);
            continue;
        }
        (void)fprintf(file,
                      "  %s: %s, profile %s, %s%s%s: %s\n",
                      old->is_there ? "still there" : "fixed",
                      old->scenario,
                      old->profile,
                      old->oracle[0] == '\0' ? "verdict" : old->oracle,
                      old->subject[0] == '\0' ? "" : ", ",
                      old->subject,
                      old->why);
    }
    if (baseline->not_run > 0) {
        (void)fprintf(
            file, "  not run now: %" PRIu64 " of its scenarios and profiles\n", baseline->not_run);
    }
}
