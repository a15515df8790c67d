#include "scenarios/src/commands/check/upgrades.h"

#include "scenarios/src/base/interrupt.h"
#include "scenarios/src/run/hosted/sides.h"
#include "scenarios/src/run/sweep/reproducer.h"
#include "scenarios/src/run/sweep/summary.h"

#include <inttypes.h>
#include <string.h>

static uint64_t runs_with(const struct generator *generator, const char *subject)
{
    const struct board_counts *counts = &hosted_board(generator->session->hosted_or_null)->upgrades;
    for (uint32_t i = 0; i < counts->count; i++) {
        if (strcmp(counts->items[i].subject, subject) == 0) {
            return counts->items[i].count;
        }
    }
    return 0;
}

void upgrades_require_state(struct generator *generator, struct report_run *run)
{
    if (sides_exist(generator->session->hosted_or_null) && run->verdict == REPORT_HOLDS &&
        runs_with(generator, SIDES_STATE) == 0) {
        summary_doubt(run,
                      &generator->session->texts,
                      "the upgrade, since no state or committable crossed it in any run");
    }
}

static bool fails(struct hosted *hosted, struct reproducer *reproducer, enum sides_course course)
{
    const struct run_request request =
        reproducer_tape_request(&reproducer_scenario(reproducer)->tape);
    sides_set_course(hosted, course);
    const struct result *result = reproducer_run(reproducer, &request);
    sides_set_course(hosted, SIDES_OLD_TO_NEW);
    return result->finding_count > 0 || result->verdict == RUN_LIMIT;
}

static const char *blame(struct hosted *hosted, struct reproducer *reproducer, bool is_loud)
{
    const bool old_fails = fails(hosted, reproducer, SIDES_OLD_TO_OLD);
    const bool new_fails = fails(hosted, reproducer, SIDES_NEW_TO_NEW);
    if (old_fails && new_fails) {
        return "not caused by the upgrade: this run does not pass with either side alone";
    }
    if (old_fails || new_fails) {
        return old_fails ? "not caused by the upgrade: this run does not pass from old to old"
                         : "not caused by the upgrade: this run does not pass from new to new";
    }
    return is_loud ? "caused by the upgrade, which fails loudly: the job cannot go on from the "
                     "other side's state. This run passes from old to old and from new to new"
                   : "caused by the upgrade, which does its harm silently: the job goes on. This "
                     "run passes from old to old and from new to new";
}

void upgrades_blame(struct generator *generator,
                    const struct scenario *scenario,
                    struct report_run *one)
{
    struct hosted *hosted = generator->session->hosted_or_null;
    struct reproducer *reproducer =
        sides_exist(hosted) && one->violation_count > 0 && !interrupt_is_pending()
            ? reproducer_create(scenario)
            : NULL;
    if (reproducer == NULL) {
        return;
    }
    struct text_pool *texts = &generator->session->texts;
    const struct run_request request = reproducer_tape_request(&scenario->tape);
    const bool is_loud = reproducer_run(reproducer, &request)->end == RUN_END_FAILED;
    const char **note = text_memory(texts, 1, sizeof(*note));
    *note = blame(hosted, reproducer, is_loud);
    reproducer_destroy(reproducer);
    struct report_violation *violation = text_memory(texts, 1, sizeof(*violation));
    *violation = one->violations[0];
    violation->notes = note;
    violation->note_count = 1;
    one->violations = violation;
    one->violation_count = 1;
}

void upgrades_join_notes(struct text_pool *texts,
                         const struct report_violation *blamed,
                         struct report_violation *violation)
{
    const char **notes =
        text_memory(texts, blamed->note_count + violation->note_count + 1, sizeof(*notes));
    for (size_t i = 0; i < blamed->note_count + violation->note_count; i++) {
        notes[i] =
            i < blamed->note_count ? blamed->notes[i] : violation->notes[i - blamed->note_count];
    }
    violation->notes = notes;
    violation->note_count += blamed->note_count;
}

void upgrades_print(const struct generator *generator, FILE *file)
{
    const struct hosted *hosted = generator->session->hosted_or_null;
    if (!sides_exist(hosted)) {
        return;
    }
    (void)fprintf(file,
                  "  upgraded:   in %" PRIu64 " runs, %" PRIu64 " of them at a savepoint; state "
                  "crossed in %" PRIu64 ", pending committables in %" PRIu64 "\n",
                  runs_with(generator, SIDES_UPGRADED),
                  runs_with(generator, SIDES_SAVEPOINT),
                  runs_with(generator, SIDES_STATE),
                  runs_with(generator, SIDES_COMMITTABLES));
    if (generator->session->options->given[OPTION_ROLLBACK]) {
        (void)fprintf(
            file, "  rolled back: in %" PRIu64 " runs\n", runs_with(generator, SIDES_ROLLED_BACK));
    }
    if (sides_caution(hosted) != NULL) {
        (void)fprintf(file, "  caution:    %s\n", sides_caution(hosted));
    }
}
