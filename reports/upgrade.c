#include "reports/upgrade.h"

#include <inttypes.h>
#include <string.h>

#define BOTH_PASS  "This run passes from old to old and from new to new"
#define NOT_CAUSED "not caused by the upgrade: this scenario does not pass "

static const struct {
    const char *name;
    const char *sentence;
} blames[REPORT_BLAME_COUNT] = {
    [REPORT_BLAME_SILENT] = {"upgrade-silent",
                             "caused by the upgrade, which does its harm silently: the job goes "
                             "on. " BOTH_PASS},
    [REPORT_BLAME_LOUD] = {"upgrade-loud",
                           "caused by the upgrade, which fails loudly: the job cannot go on from "
                           "the other side's state. " BOTH_PASS},
    [REPORT_BLAME_OLD] = {"old-side", NOT_CAUSED "from old to old"},
    [REPORT_BLAME_NEW] = {"new-side", NOT_CAUSED "from new to new"},
    [REPORT_BLAME_BOTH] = {"both-sides", NOT_CAUSED "with either side alone"},
};

const char *report_blame_name(enum report_blame blame)
{
    return blames[blame].name;
}

enum report_blame report_blame_named(const char *name_or_null)
{
    for (int i = REPORT_BLAME_NONE + 1; name_or_null != NULL && i < REPORT_BLAME_COUNT; i++) {
        if (strcmp(blames[i].name, name_or_null) == 0) {
            return (enum report_blame)i;
        }
    }
    return REPORT_BLAME_NONE;
}

const char *report_blame_sentence(enum report_blame blame)
{
    return blames[blame].sentence;
}

const char *report_upgrade_doubt(const struct report_upgrade *upgrade, bool must_stage)
{
    if (upgrade->upgraded == 0) {
        return "the upgrade, since no run reached it";
    }
    if (upgrade->state == 0) {
        return "the upgrade, since no state or committable crossed it in any run; for a sink "
               "without state, check each side by itself";
    }
    if (upgrade->pending == 0 && (must_stage || upgrade->committables > 0)) {
        return "the upgrade, since no pending committable crossed it in any run";
    }
    return upgrade->rolls_back && upgrade->rolled_back == 0
               ? "the rollback, since no run reached it"
               : NULL;
}

void report_upgrade_lines(FILE *file, const struct report_scope *scope_or_null)
{
    const struct report_upgrade *upgrade =
        scope_or_null == NULL ? NULL : scope_or_null->upgrade_or_null;
    if (upgrade == NULL) {
        return;
    }
    (void)fprintf(file,
                  "  upgraded:   in %" PRIu64 " runs, %" PRIu64 " of them at a savepoint; state "
                  "crossed in %" PRIu64 ", pending committables in %" PRIu64 "\n",
                  upgrade->upgraded,
                  upgrade->at_savepoint,
                  upgrade->state,
                  upgrade->pending);
    if (upgrade->rolls_back) {
        (void)fprintf(file,
                      "  rolled back: in %" PRIu64 " runs; state crossed in %" PRIu64 "\n",
                      upgrade->rolled_back,
                      upgrade->state_back);
    }
}
