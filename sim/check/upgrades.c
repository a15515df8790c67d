#include "sim/check/upgrades.h"

#include "reports/upgrade.h"
#include "sim/hosted/exchange/sides.h"
#include "sim/os/interrupt.h"
#include "sim/run/reproducer.h"
#include "sim/sweep/summary.h"

#include <string.h>

#define SEEDS_OF_SIDE 48u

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

const struct report_upgrade *upgrades_counts(const struct generator *generator)
{
    struct session *session = generator->session;
    if (!sides_exist(session->hosted_or_null)) {
        return NULL;
    }
    struct report_upgrade *counts = text_memory(&session->texts, 1, sizeof(*counts));
    *counts = (struct report_upgrade){
        .upgraded = runs_with(generator, SIDES_UPGRADED),
        .at_savepoint = runs_with(generator, SIDES_SAVEPOINT),
        .state = runs_with(generator, SIDES_STATE),
        .committables = runs_with(generator, SIDES_COMMITTABLES),
        .pending = runs_with(generator, SIDES_PENDING),
        .rolled_back = runs_with(generator, SIDES_ROLLED_BACK),
        .state_back = runs_with(generator, SIDES_STATE_BACK),
        .rolls_back = session->options->given[OPTION_ROLLBACK],
    };
    return counts;
}

void upgrades_require_state(struct generator *generator, struct report_run *run)
{
    const struct report_upgrade *counts = upgrades_counts(generator);
    if (counts == NULL || run->verdict != REPORT_HOLDS) {
        return;
    }
    const char *doubt =
        report_upgrade_doubt(counts, sides_must_stage(generator->session->hosted_or_null));
    if (doubt != NULL) {
        summary_doubt(run, &generator->session->texts, doubt);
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

/* One side makes other requests than both together, so the tape may pass only because its choices
 * then fall elsewhere. So other seeds of the same scenario must not show the cause either. */
static bool has_cause(struct hosted *hosted,
                      struct reproducer *reproducer,
                      enum sides_course course,
                      const char *id)
{
    bool has = false;
    sides_set_course(hosted, course);
    for (uint64_t seed = 1; seed <= SEEDS_OF_SIDE && !has && !interrupt_is_pending(); seed++) {
        const struct run_request request =
            reproducer_seed_request(reproducer_scenario(reproducer), seed);
        has = reproducer_run_for_causes(reproducer, &request)->finding_count > 0 &&
              causes_get(reproducer_causes(reproducer, &request), id) != NULL;
    }
    sides_set_course(hosted, SIDES_OLD_TO_NEW);
    return has;
}

static enum report_blame
blame(struct hosted *hosted, struct reproducer *reproducer, const char *id_or_null)
{
    const struct run_request request =
        reproducer_tape_request(&reproducer_scenario(reproducer)->tape);
    const bool is_loud = reproducer_run(reproducer, &request)->end == RUN_END_FAILED;
    bool old_fails = !sides_have_changed(hosted) || fails(hosted, reproducer, SIDES_OLD_TO_OLD);
    bool new_fails = fails(hosted, reproducer, SIDES_NEW_TO_NEW);
    if (!old_fails && !new_fails && id_or_null != NULL) {
        new_fails = has_cause(hosted, reproducer, SIDES_NEW_TO_NEW, id_or_null);
        old_fails = !new_fails && has_cause(hosted, reproducer, SIDES_OLD_TO_OLD, id_or_null);
    }
    if (old_fails) {
        return new_fails ? REPORT_BLAME_BOTH : REPORT_BLAME_OLD;
    }
    return new_fails ? REPORT_BLAME_NEW : is_loud ? REPORT_BLAME_LOUD : REPORT_BLAME_SILENT;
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
    struct report_violation *violation = text_memory(texts, 1, sizeof(*violation));
    *violation = one->violations[0];
    violation->blame = blame(hosted, reproducer, violation->cause_or_null);
    reproducer_destroy(reproducer);
    const char **note = text_memory(texts, 1, sizeof(*note));
    *note = report_blame_sentence(violation->blame);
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
