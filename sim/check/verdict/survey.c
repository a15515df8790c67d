#include "sim/check/verdict/survey.h"

#include "sim/check/hosted.h"
#include "sim/check/plan/plan.h"
#include "sim/os/words.h"

#include <assert.h>
#include <inttypes.h>
#include <string.h>

#define COLUMNS 98

/* Stops that no rule allows follow from the failure policy, as this general rule says. */
#define POLICY_CONDITION "bad-records"

/* Where each count begins among the tallies of a summary. */
enum {
    TALLY_APPLIED = 0,
    TALLY_STOPPED = TALLY_APPLIED + CONDITION_MAX,
    TALLY_OUTSIDE = TALLY_STOPPED + CONDITION_MAX,
    TALLY_JUDGED = TALLY_OUTSIDE + CONDITION_MAX,
};
static_assert(TALLY_JUDGED + ORACLE_MAX <= SUMMARY_TALLY_MAX, "each count has a tally");

/* --- conditions -------------------------------------------------------------------------------- */

static void print_conditions(const struct ruleset *rules, bool exceptions, FILE *file)
{
    const char *heading = exceptions ? "and with these exceptions\n" : "";
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        const struct condition *condition = &rules->conditions[i];
        const char *remark = condition->is_lifted ? " (LIFTED by --without)"
                             : condition_is_waived(rules, condition)
                                 ? " (LIFTED by your settings or records)"
                                 : "";
        if (condition->is_exception == exceptions &&
            !plan_rules_out(rules->settings, condition->name)) {
            (void)fprintf(
                file, "%s  %s: %s%s\n", heading, condition->name, condition->sentence, remark);
            heading = "";
        }
    }
}

void survey_print_scope(const struct generator *generator, FILE *file)
{
    const struct settings *settings = &generator->settings;
    (void)fprintf(file,
                  "%s declares %s, provided that\n",
                  settings->sink->name,
                  settings_at(settings, "guarantee")->initial.text);
    print_conditions(&generator->rules, false, file);
    print_conditions(&generator->rules, true, file);
    (void)fputs(generator->remarks, file);
    if (generator->records.file.count > 0) {
        (void)fprintf(file,
                      "Each run takes up to %" PRIu32 " consecutive records of the %" PRIu32
                      " in the file.\n",
                      generator->records.window_max,
                      generator->records.file.count);
    }
}

/* --- counting ---------------------------------------------------------------------------------- */

static void count_bits(uint64_t bits, uint64_t *tallies)
{
    for (; bits != 0; bits &= bits - 1) {
        tallies[highest_bit(bits & (~bits + 1))]++;
    }
}

void survey_tally(struct generator *generator, const struct result *result, uint64_t *tallies)
{
    const struct generated *current = &generator->current;
    count_bits(current->applied & ~current->left, tallies + TALLY_APPLIED);
    count_bits(current->left, tallies + TALLY_OUTSIDE);
    count_bits(current->judged, tallies + TALLY_JUDGED);
    const uint64_t declared = current->scenario_or_null->config.facts.stop_reasons;
    if (result->end == RUN_END_FAILED && (declared >> result->failed_reason & 1) != 0) {
        condition_set excusing = current->allowing[result->failed_reason];
        const struct condition *policy =
            ruleset_condition(&generator->rules, BYTES_LITERAL(POLICY_CONDITION));
        if (excusing == 0 && policy != NULL) {
            excusing = condition_bit(&generator->rules, policy);
        }
        count_bits(excusing, tallies + TALLY_STOPPED);
    }
}

uint64_t survey_runs_outside(const struct summary *summary, uint32_t condition_index)
{
    return summary->tallies[TALLY_OUTSIDE + condition_index];
}

/* Why an oracle that some scenario names judged no run, or NULL. */
static const char *obstacle_of(struct generator *generator, const struct oracle_type *oracle)
{
    const char *obstacle = hosted_not_judged(generator, oracle);
    for (uint64_t seed = 0; seed < 64 && obstacle == NULL; seed++) {
        const struct run_config *config =
            seed == 0
                ? &generator->simplest->config
                : &generator_scenario_of(generator, seed * GENERATOR_SEEDS_PER_SCENARIO)->config;
        for (uint32_t i = 0; i < config->oracle_count; i++) {
            if (config->oracles[i] == oracle) {
                obstacle = oracle_not_judged(oracle, &config->facts, config->job.log);
            }
        }
    }
    return obstacle;
}

static void
fill_oracles(struct generator *generator, const struct summary *summary, struct report_run *run)
{
    struct text_pool *texts = &generator->session->texts;
    const char **names = text_memory(texts, ORACLE_MAX, sizeof *names);
    const char **others = text_memory(texts, ORACLE_MAX, sizeof *others);
    run->oracles = names;
    run->oracle_count = 0;
    run->not_judged = others;
    run->not_judged_count = 0;
    for (size_t k = 0; k < oracle_type_count; k++) {
        if (summary->tallies[TALLY_JUDGED + k] > 0) {
            names[run->oracle_count++] = oracle_types[k]->name;
        } else if (ruleset_names_oracle(&generator->rules, oracle_types[k]->name)) {
            const char *obstacle = obstacle_of(generator, oracle_types[k]);
            if (obstacle != NULL) {
                others[run->not_judged_count++] =
                    text_format(texts, "%s: %s", oracle_types[k]->name, obstacle);
            }
        }
    }
}

const char *
survey_fill(struct generator *generator, const struct summary *summary, struct report_run *run)
{
    const struct ruleset *rules = &generator->rules;
    struct report_condition *conditions =
        text_memory(&generator->session->texts, CONDITION_MAX, sizeof *conditions);
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        const struct condition *condition = &rules->conditions[i];
        conditions[i] = (struct report_condition){
            .name = condition->name,
            .sentence = condition->sentence,
            .state = condition->is_lifted                    ? "lifted"
                     : condition_is_waived(rules, condition) ? "not ensured"
                                                             : "assumed",
            .runs = summary->tallies[TALLY_APPLIED + i],
            .stops = summary->tallies[TALLY_STOPPED + i],
            .is_exception = condition->is_exception,
        };
    }
    const char *breaches = hosted_weigh_breaches(generator, conditions, rules->condition_count);
    run->conditions = conditions;
    run->condition_count = 0;
    for (uint32_t i = 0; i < rules->condition_count; i++) { /* each_lift goes by the index */
        if (generator_lifts_each(generator) ||
            !plan_rules_out(rules->settings, conditions[i].name)) {
            conditions[run->condition_count++] = conditions[i];
        }
    }
    fill_oracles(generator, summary, run);
    return breaches;
}

/* --- after the runs ---------------------------------------------------------------------------- */

/* A heading and its items, wrapped. Nothing is printed without items. */
struct paragraph {
    FILE *file;
    const char *heading;
    int column;
    const char *separator;
};

static void paragraph_add(struct paragraph *paragraph, const char *name, uint64_t count_or_zero)
{
    char count[32] = "";
    if (count_or_zero > 0) {
        (void)snprintf(count, sizeof count, " %" PRIu64, count_or_zero);
    }
    paragraph->column += paragraph->column == 0
                             ? fprintf(paragraph->file, "  %s:", paragraph->heading)
                             : fprintf(paragraph->file, "%s", paragraph->separator);
    if (paragraph->column + (int)(strlen(name) + strlen(count)) > COLUMNS) {
        paragraph->column = fprintf(paragraph->file, "\n   ");
    }
    paragraph->column += fprintf(paragraph->file, " %s%s", name, count);
}

static void paragraph_end(const struct paragraph *paragraph)
{
    (void)fputs(paragraph->column > 0 ? "\n" : "", paragraph->file);
}

static void
print_tallies(const struct ruleset *rules, const uint64_t *tallies, const char *heading, FILE *file)
{
    struct paragraph paragraph = {file, heading, 0, ","};
    for (uint32_t i = 0; i < rules->condition_count; i++) {
        if (tallies[i] > 0) {
            paragraph_add(&paragraph, rules->conditions[i].name, tallies[i]);
        }
    }
    paragraph_end(&paragraph);
}

void survey_print_counts(const struct generator *generator,
                         const struct summary *summary,
                         const struct report_run *run,
                         FILE *file)
{
    const struct ruleset *rules = &generator->rules;
    if (run->verdict != REPORT_HOLDS) {
        return;
    }
    struct paragraph always = {file, "judged", 0, ","};
    struct paragraph partly = {file, "judged in some runs", 0, ","};
    for (size_t k = 0; k < oracle_type_count; k++) {
        if (summary->tallies[TALLY_JUDGED + k] == summary->runs) {
            paragraph_add(&always, oracle_types[k]->name, 0);
        }
    }
    paragraph_end(&always);
    for (size_t k = 0; k < oracle_type_count; k++) {
        const uint64_t runs = summary->tallies[TALLY_JUDGED + k];
        if (runs > 0 && runs < summary->runs) {
            paragraph_add(&partly, oracle_types[k]->name, runs);
        }
    }
    paragraph_end(&partly);
    struct paragraph applied = {file, "runs under each condition", 0, ","};
    for (size_t i = 0; i < run->condition_count; i++) {
        if (run->conditions[i].runs > 0) {
            paragraph_add(&applied, run->conditions[i].name, run->conditions[i].runs);
        }
    }
    paragraph_end(&applied);
    print_tallies(
        rules, summary->tallies + TALLY_STOPPED, "runs in which the job stopped for good", file);
    print_tallies(rules, summary->tallies + TALLY_OUTSIDE, "runs outside a condition", file);
    struct paragraph untested = {file, "not tested", 0, ";"};
    for (struct bytes rest = bytes_of_text(hosted_untested(generator)); rest.size > 0;) {
        paragraph_add(&untested, text_copy(rules->settings->texts, words_split(&rest, '\n')), 0);
    }
    paragraph_end(&untested);
}
