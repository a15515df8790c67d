#include "sim/check/base/comparison.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/type.h"
#include "sim/check/base/listing.h"
#include "sim/check/base/pilot.h"
#include "sim/check/base/reactions.h"
#include "sim/check/base/rows.h"
#include "sim/check/stages/stage.h"
#include "sim/check/subject.h"
#include "sim/os/interrupt.h"
#include "sim/sweep/line_coverage.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Node counts lines only by a debugger, which other checks do without. See sim/guest/node/worker.cjs. */
#define NODE_LINES_VARIABLE "SINKPROOF_LINES_ALWAYS"

#define SEEDS_TO_SEE_CODE 4u
#define NEIGHBOURS        200u
#define NEIGHBOUR_SHARE   2u /* of the default budget, at most */

/* Another check may be the one that the change is for. */
static bool may_be_elsewhere(const struct change_ledger *ledger)
{
    const enum base_kind kind = ledger->build.kind;
    return ledger->reaching_count > 1 && json_array_size(ledger->change.others) == 0 &&
           (kind == BASE_FLINK || kind == BASE_CONNECT || kind == BASE_JOB);
}

/* A seed after those of the pilot of steering.h is a neighbour, whoever asks for it. */
static bool steers(const struct options *options)
{
    return stages_include_seeds(options) && !options->given[OPTION_QUICK] &&
           (!options->given[OPTION_SEEDS] || options->seeds.last > STEERING_PILOT_SEEDS);
}

void comparison_open(struct comparison *comparison, const struct options *options)
{
    *comparison = (struct comparison){
        .ledger = options->ledger_or_null, .settings = "", .untried_settings = ""};
    comparison->peer_or_null = &comparison->peer;
    comparison->ledger->cells = &comparison->cells;
    if (comparison->ledger->build.kind == BASE_WORKER) {
        (void)setenv(NODE_LINES_VARIABLE, "1", 1); /* NOLINT(concurrency-mt-unsafe): one thread */
    }
    peer_start(&comparison->peer, options);
    if (!may_be_elsewhere(comparison->ledger)) {
        peer_ask_build(&comparison->peer,
                       steers(options)); /* both builds then start at the same time */
    }
}

void comparison_close(struct comparison *comparison)
{
    peer_stop(&comparison->peer);
    (void)unsetenv(NODE_LINES_VARIABLE); /* NOLINT(concurrency-mt-unsafe): one thread */
    buffer_fini(&comparison->cells.setbacks);
    comparison->ledger->cells = NULL;
    if (comparison->upgrade_or_null != NULL) {
        check_subject_close(comparison->upgrade_or_null);
    }
}

static uint32_t at_most(uint32_t value, uint32_t limit)
{
    return value < limit ? value : limit;
}

/* A seed that passes in the same way on both builds has shown all that it can. If none differs, there are no
 * neighbours, and further plain seeds get their share. */
static void choose_seeds(struct comparison *comparison,
                         struct generator *generator,
                         const uint64_t *open,
                         uint32_t open_count)
{
    const uint32_t budget = engine_descriptor_of(generator->settings.sink)->seeds_default;
    const bool has_neighbours = comparison->differing.count > 0;
    const uint32_t plain = at_most((has_neighbours ? 1 : 2) * pilot_plain_seeds(generator), budget);
    const uint32_t neighbours = has_neighbours ? at_most(NEIGHBOURS, budget / NEIGHBOUR_SHARE) : 0;
    uint64_t *seeds = text_memory(&generator->session->texts, plain + neighbours, sizeof *seeds);
    uint32_t count = open_count;
    memcpy(seeds, open, open_count * sizeof *seeds);
    for (uint32_t seed = comparison->compared + 1; seed <= plain; seed++) {
        seeds[count++] = seed;
    }
    for (uint32_t i = 1; i <= neighbours; i++) {
        seeds[count++] = STEERING_PILOT_SEEDS + i;
    }
    CHECK(count <= plain + neighbours);
    comparison->chosen = (struct seed_list){seeds, count};
}

static void
steer(struct comparison *comparison, struct generator *generator, json_t *ours, json_t *theirs)
{
    struct session *session = generator->session;
    comparison->compared = (uint32_t)json_array_size(ours);
    uint64_t *open = text_memory(&session->texts, comparison->compared + 1, sizeof *open);
    uint64_t *differing = text_memory(&session->texts, comparison->compared + 1, sizeof *differing);
    uint32_t open_count = 0;
    for (uint32_t i = 0; i < comparison->compared; i++) {
        const char *digest = json_string_value(json_array_get(ours, i));
        const char *other = json_string_value(json_array_get(theirs, i));
        const bool passes = digest[0] == PILOT_PASSED;
        const bool differs = other == NULL || passes != (other[0] == PILOT_PASSED) ||
                             strcmp(digest + 1, other + 1) != 0;
        if (differs) {
            differing[comparison->differing.count++] = i + 1;
        }
        if (differs || !passes) {
            open[open_count++] = i + 1;
        }
    }
    comparison->differing.items = differing;
    generator_favour(generator, differing, comparison->differing.count);
    /* The whole budget of a sink in C takes seconds. */
    if (engine_descriptor_of(generator->settings.sink)->is_hosted &&
        stages_include_all(session->options) && comparison->compared > 0) {
        choose_seeds(comparison, generator, open, open_count);
    }
}

/* A sink that no longer refuses the mode claims to be exactly-once in it. */
static void follow_guard(struct generator *generator, json_t *base)
{
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    struct condition *condition =
        ruleset_condition(&generator->rules, BYTES_LITERAL("exactly-once-barriers"));
    if (json_is_true(json_object_get(base, "guards_mode")) && condition != NULL &&
        type->tasks.refusals_or_null[HOSTED_MODE_AT_LEAST_ONCE] == NULL) {
        complain("the base refuses checkpoints in AT_LEAST_ONCE mode and this build does not, so "
                 "it is checked with them");
        condition->is_lifted = true;
        generator_forget(generator);
    }
}

/* A run that does not pass needs the whole check, which explains it. So does one with an accepted finding, if changed
 * code has run, because a new bug may have that id, and one that has opened a changed file. */
static enum change_part part_after(struct comparison *comparison,
                                   struct generator *generator,
                                   uint32_t seeds,
                                   json_t *digests)
{
    struct session *session = generator->session;
    pilot_continue(generator, comparison->accepted, seeds, digests);
    const struct code code = line_coverage_since_reset(session->hosted_or_null, &session->texts);
    listing_update(comparison->ledger, &code);
    const enum change_part part = change_ledger_take_part(comparison->ledger, &code);
    bool passes = seeds > 0 && json_array_size(digests) >= seeds &&
                  json_array_size(comparison->ledger->change.others) == 0;
    for (size_t i = 0; i < json_array_size(digests); i++) {
        const char mark = json_string_value(json_array_get(digests, i))[0];
        passes &= mark == PILOT_PASSED || (mark == PILOT_ACCEPTED &&
                                           !change_is_entered(&comparison->ledger->change, &code));
    }
    return passes ? part : CHANGE_PART_NEW;
}

/* Checks of one connector share most of their code, and one search of it suffices. */
static const char *
why_ends(struct comparison *comparison, struct generator *generator, json_t *digests)
{
    const struct options *options = generator->session->options;
    const uint32_t most = pilot_plain_seeds(generator);
    const uint32_t own = options->seeds.last < most ? (uint32_t)options->seeds.last : most;
    const uint32_t seeds =
        options->given[OPTION_SEEDS] && pilot_size(generator) > 0 ? own : pilot_size(generator);
    enum change_part part =
        part_after(comparison, generator, at_most(seeds, SEEDS_TO_SEE_CODE), digests);
    if (part == CHANGE_PART_NONE) {
        return "only in code that this check does not use";
    }
    comparison->ledger->has_searched = true;
    if (part == CHANGE_PART_KNOWN) {
        part = part_after(comparison, generator, seeds, digests);
    }
    return part == CHANGE_PART_NEW
               ? NULL
               : text_format(&generator->session->texts,
                             "its first %" PRIu32 " seeds run no line of the changed files that "
                             "earlier checks have not searched",
                             seeds);
}

void comparison_see_code(struct comparison *comparison, const struct code *code)
{
    struct change_ledger *ledger = comparison->ledger;
    listing_update(ledger, code);
    change_ledger_add_code(ledger, &comparison->first_code);
    change_ledger_add_code(ledger, code);
    change_ledger_add_code(ledger->removals_or_null, &comparison->base_code);
}

void comparison_take_findings(struct text_pool *texts,
                              const struct report_run *further,
                              bool needs_sound_base,
                              struct report_run *run)
{
    struct report_violation *all = text_memory(texts, further->violation_count + 1, sizeof *all);
    CHECK(run->violation_count == 0);
    for (size_t i = 0; i < further->violation_count; i++) {
        const struct report_violation *found = &further->violations[i];
        const bool is_of_both = found->change_or_null != NULL && found->change_or_null->is_in_base;
        if (found->blame != REPORT_BLAME_OLD && !(needs_sound_base && is_of_both)) {
            run->violating += found->runs;
            all[run->violation_count++] = *found;
        }
    }
    run->violations = all;
    run->runs += further->runs;
    run->counted += further->counted;
    if (run->violation_count > 0) {
        run->verdict = REPORT_FAILS;
        run->as_expected = false;
    }
}

/* A harmless change also moves a bug to other runs. So the count must grow by more than two standard deviations
 * of the difference between two such counts. */
static bool has_grown(uint64_t now, uint64_t before)
{
    return now > before && (now - before) * (now - before) > 4 * (now + before);
}

static void ask_about_accepted(const struct comparison *comparison,
                               struct generator *generator,
                               const struct report_run *run,
                               json_t *reply_or_null)
{
    struct text_pool *texts = &generator->session->texts;
    const uint64_t runs = (uint64_t)json_integer_value(json_object_get(reply_or_null, "runs"));
    for (size_t i = 0; i < run->accepted_count; i++) {
        const struct report_accepted *entry = &run->accepted[i];
        const uint64_t before = (uint64_t)json_integer_value(
            json_array_get(json_object_get(reply_or_null, "accepted"), i));
        if (!has_grown(entry->runs, runs == 0 ? 0 : before * run->runs / runs)) {
            continue;
        }
        const char *start = text_format(texts, "accepted-more-often/%s", entry->cause);
        questions_add(
            texts,
            &generator->questions,
            (struct report_question){
                .id = change_question_id(texts, start, comparison->ledger->change.digest),
                .text = text_format(texts,
                                    "The accepted finding %s occurs in %" PRIu64 " of %" PRIu64
                                    " runs, and with the base in %" PRIu64 " of %" PRIu64
                                    ". Is it still only the bug that you accepted?",
                                    entry->cause,
                                    entry->runs,
                                    run->runs,
                                    before,
                                    runs),
                .remedy = "take its line out of the accept file, and check again to see a run"});
    }
}

static void search_base(struct check *check, const struct code *code, const struct report_run *run)
{
    struct comparison *comparison = check->comparison_or_null;
    struct session *session = check->generator->session;
    const struct change_ledger *removals = comparison->ledger->removals_or_null;
    bool may_hide = false;
    for (size_t i = 0; i < run->accepted_count; i++) {
        may_hide |= has_grown(run->accepted[i].runs, 0);
    }
    const struct peer_search search = {
        .wanted = base_cells_wanted(&comparison->cells),
        .removals = removals->change.methods,
        .needs_removed_lines = change_ledger_lacks_line(removals),
        .accept_or_null = may_hide ? session->options->accept : NULL,
        .favoured = comparison->differing,
        .chosen = comparison->chosen,
    };
    if (may_hide || search.needs_removed_lines || json_object_size(search.wanted) > 0) {
        peer_ask_search(&comparison->peer, &search);
        json_t *reply = peer_reply(&comparison->peer);
        if (reply != NULL) {
            comparison->base_code = code_read(&session->texts, reply);
            comparison_see_code(comparison, code);
        }
        if (may_hide) {
            ask_about_accepted(comparison, check->generator, run, reply);
        }
        base_reactions_compare(check, json_object_get(reply, "reactions"));
        json_decref(reply);
    }
    json_decref(search.wanted);
}

/* The base has run, so this is not a check that it is too old for. */
static void ask_about_lost_base(struct comparison *comparison, struct generator *generator)
{
    struct text_pool *texts = &generator->session->texts;
    questions_add(
        texts,
        &generator->questions,
        (struct report_question){
            .id = change_question_id(
                texts, "base-not-compared/run", comparison->ledger->change.digest),
            .text = text_format(texts,
                                "The base failed before its behavior was compared: %s. Is it safe "
                                "to do without that comparison?",
                                peer_problem(&comparison->peer, texts))});
}

void comparison_compare_behaviour(struct check *check,
                                  const struct code *code,
                                  const struct report_run *run)
{
    struct comparison *comparison = check->comparison_or_null;
    const struct change_ledger *ledger = comparison->ledger;
    /* Only of a class path is it known that the base would make the same runs. */
    if (!base_build_is_told_by_runs(&ledger->build) && comparison->differing.count == 0 &&
        !change_is_entered(&ledger->change, code)) {
        return;
    }
    search_base(check, code, run);
    comparison->lacks_rows = engine_descriptor_of(check->generator->settings.sink)->is_hosted &&
                             !base_rows_compare(check);
    if (comparison->peer.is_gone && !interrupt_is_pending()) {
        ask_about_lost_base(comparison, check->generator);
    }
}

static void compare(struct comparison *comparison, struct generator *generator, json_t *digests)
{
    struct session *session = generator->session;
    if (steers(session->options)) {
        pilot_continue(generator, NULL, pilot_size(generator), digests);
    }
    if (session->hosted_or_null != NULL) {
        comparison->first_code =
            line_coverage_since_reset(session->hosted_or_null, &session->texts);
    }
    json_t *base = peer_reply(&comparison->peer);
    if (base == NULL) {
        comparison->problem_or_null = peer_problem(&comparison->peer, &session->texts);
    } else if (steers(session->options)) {
        steer(comparison, generator, digests, json_object_get(base, "digests"));
    }
    comparison->is_base_stateless = json_is_true(json_object_get(base, "is_stateless"));
    generator->are_rows_valid = json_is_true(json_object_get(base, "takes_rows"));
    follow_guard(generator, base);
    comparison->base_code = code_read(&session->texts, base);
    comparison_see_code(comparison, &comparison->first_code);
    json_decref(base);
}

void comparison_run(struct comparison *comparison,
                    struct generator *generator,
                    const struct accepted *accepted)
{
    comparison->accepted = accepted;
    json_t *digests = json_array();
    if (may_be_elsewhere(comparison->ledger)) {
        comparison->why_ends_or_null = why_ends(comparison, generator, digests);
        if (comparison->why_ends_or_null == NULL) {
            peer_ask_build(&comparison->peer, steers(generator->session->options));
        }
    }
    if (comparison->why_ends_or_null == NULL) {
        comparison->ledger->has_searched = true;
        compare(comparison, generator, digests);
    }
    json_decref(digests);
}
