#include "sim/check/upgrades.h"

#include "reports/upgrade.h"
#include "scenarios/read/contracts/descriptor.h"
#include "sim/os/interrupt.h"
#include "sim/run/reproducer.h"
#include "sim/sweep/plugin_pair.h"
#include "sim/sweep/summary.h"

#include <string.h>

#define SEEDS_OF_SIDE 48u
#define SEEDS_SHARE   4u /* of the default budget, at most */

static bool is_upgrade(const struct session *session)
{
    return session->pair_or_null != NULL || sides_exist(session->hosted_or_null);
}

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
    if (!is_upgrade(session)) {
        return NULL;
    }
    struct report_upgrade *counts = text_memory(&session->texts, 1, sizeof(*counts));
    if (session->pair_or_null != NULL) {
        *counts = plugin_pair_counts(session->pair_or_null);
        return counts;
    }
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
    const struct hosted *hosted = generator->session->hosted_or_null;
    const char *doubt = report_upgrade_doubt(counts, hosted != NULL && sides_must_stage(hosted));
    if (doubt != NULL) {
        summary_doubt(run, &generator->session->texts, doubt);
    }
}

void upgrades_set_course(struct session *session, enum sides_course course)
{
    if (session->pair_or_null != NULL) {
        plugin_pair_set_course(session->pair_or_null, course);
    } else {
        sides_set_course(session->hosted_or_null, course);
    }
}

/* Returns how the tape's run ends; RUN_END_FAILED if it takes its process with it. */
static enum run_end replay(struct session *session,
                           struct reproducer *reproducer,
                           enum sides_course course,
                           bool *fails)
{
    const struct run_request request =
        reproducer_tape_request(&reproducer_scenario(reproducer)->tape);
    int detail = 0;
    upgrades_set_course(session, course);
    const bool is_lost =
        reproducer_run_guarded(reproducer, &request, session->options->hang_after, &detail) !=
        REPRODUCER_DONE;
    upgrades_set_course(session, SIDES_OLD_TO_NEW);
    const struct result *result = reproducer_result(reproducer);
    *fails = is_lost || result->finding_count > 0 || result->verdict == RUN_LIMIT;
    return is_lost ? RUN_END_FAILED : (enum run_end)result->end;
}

static bool shows_cause(struct reproducer *reproducer,
                        struct run_request request,
                        struct cause_key key,
                        nanos hang_after)
{
    int detail = 0;
    request.keep_trace = true;
    if (reproducer_run_guarded(reproducer, &request, hang_after, &detail) != REPRODUCER_DONE ||
        reproducer_result(reproducer)->finding_count == 0) {
        return false;
    }
    const struct causes *causes = reproducer_causes(reproducer, &request);
    bool shows = false;
    for (const struct cause *at = causes->list; at < causes->list + causes->count; at++) {
        shows |= strcmp(at->id, key.id) == 0 && triggers_cover(at->triggers.text, key.triggers);
    }
    return shows;
}

bool upgrades_has_cause(struct reproducer *reproducer, struct cause_key key, nanos hang_after)
{
    const struct scenario *scenario = reproducer_scenario(reproducer);
    const uint32_t budget = engine_descriptor_of(scenario->config.job.sink)->seeds_default;
    reproducer_keep_details(reproducer);
    bool has = shows_cause(reproducer, reproducer_tape_request(&scenario->tape), key, hang_after);
    for (uint64_t seed = 1;
         seed <= SEEDS_OF_SIDE && seed <= budget / SEEDS_SHARE && !has && !interrupt_is_pending();
         seed++) {
        has = shows_cause(reproducer, reproducer_seed_request(scenario, seed), key, hang_after);
    }
    return has;
}

static bool has_cause(struct session *session,
                      struct reproducer *reproducer,
                      enum sides_course course,
                      const char *id)
{
    upgrades_set_course(session, course);
    const bool has =
        upgrades_has_cause(reproducer, (struct cause_key){id, ""}, session->options->hang_after);
    upgrades_set_course(session, SIDES_OLD_TO_NEW);
    return has;
}

static enum report_blame
blame(struct session *session, struct reproducer *reproducer, const char *id_or_null)
{
    bool old_fails = true;
    bool new_fails = true;
    const bool is_loud =
        replay(session, reproducer, SIDES_OLD_TO_NEW, &(bool){false}) == RUN_END_FAILED;
    if (session->pair_or_null != NULL || sides_have_changed(session->hosted_or_null)) {
        (void)replay(session, reproducer, SIDES_OLD_TO_OLD, &old_fails);
    }
    (void)replay(session, reproducer, SIDES_NEW_TO_NEW, &new_fails);
    if (!old_fails && !new_fails && id_or_null != NULL) {
        new_fails = has_cause(session, reproducer, SIDES_NEW_TO_NEW, id_or_null);
        old_fails = !new_fails && has_cause(session, reproducer, SIDES_OLD_TO_OLD, id_or_null);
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
    struct reproducer *reproducer =
        is_upgrade(generator->session) && one->violation_count > 0 && !interrupt_is_pending()
            ? reproducer_create(scenario)
            : NULL;
    if (reproducer == NULL) {
        return;
    }
    struct text_pool *texts = &generator->session->texts;
    struct report_violation *violation = text_memory(texts, 1, sizeof(*violation));
    *violation = one->violations[0];
    violation->blame = blame(generator->session, reproducer, violation->cause_or_null);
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
