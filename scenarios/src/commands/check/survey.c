/* Describes the scenarios of a generator as a whole. */
#include "scenarios/src/commands/check/survey.h"

#include <inttypes.h>
#include <string.h>

#define COLUMNS        98
#define SEEDS_SURVEYED 1024u

static bool is_waived(const struct ruleset *rules, const char *scope)
{
    for (const struct rule *rule = rules->first; rule != NULL; rule = rule->next) {
        if (rule->waived && rule->scope_or_null != NULL &&
            strcmp(rule->scope_or_null, scope) == 0) {
            return true;
        }
    }
    return false;
}

void survey_print_scope(const struct generator *generator, FILE *file)
{
    const struct settings *settings = &generator->settings;
    (void)fprintf(file,
                  "%s declares %s, provided that\n",
                  settings->sink->name,
                  settings_at(settings, "guarantee")->initial.text);
    for (const struct rule *rule = generator->rules.first; rule != NULL; rule = rule->next) {
        if (rule->scope_or_null != NULL && rule->condition_or_null != NULL) {
            (void)fprintf(file,
                          "  %s: %s%s\n",
                          rule->scope_or_null,
                          rule->condition_or_null,
                          is_waived(&generator->rules, rule->scope_or_null)
                              ? " (NOT ENSURED with your settings or records)"
                              : "");
        }
    }
    if (generator->records.file.count > 0) {
        (void)fprintf(file,
                      "Each run takes up to %" PRIu32 " consecutive records of the %" PRIu32
                      " in the file.\n",
                      generator->records.window_max,
                      generator->records.file.count);
    }
    (void)fflush(file);
}

/* Note for each oracle of a scenario that it judges, or else why it cannot. */
static void note_oracles(const struct run_config *config, bool *judged, const char **obstacles)
{
    for (uint32_t i = 0; i < config->oracle_count; i++) {
        size_t k = 0;
        while (oracle_types[k] != config->oracles[i]) {
            k++;
        }
        obstacles[k] = oracle_not_judged(oracle_types[k], &config->facts, config->job.log);
        judged[k] = judged[k] || obstacles[k] == NULL;
    }
}

void survey_oracles(struct generator *generator, struct seed_range seeds, struct report_run *run)
{
    struct text_pool *texts = &generator->session->texts;
    bool judged[ORACLE_MAX] = {false};
    const char *obstacles[ORACLE_MAX] = {NULL};
    for (uint64_t i = 0; i < seed_range_count(seeds) && i < SEEDS_SURVEYED; i++) {
        note_oracles(&generator_scenario_of(generator, seeds.first + i)->config, judged, obstacles);
    }
    const char **names = text_memory(texts, ORACLE_MAX, sizeof *names);
    const char **others = text_memory(texts, ORACLE_MAX, sizeof *others);
    run->oracles = names;
    run->oracle_count = 0;
    run->not_judged = others;
    run->not_judged_count = 0;
    for (size_t k = 0; k < oracle_type_count; k++) {
        if (judged[k]) {
            names[run->oracle_count++] = oracle_types[k]->name;
        } else if (obstacles[k] != NULL) {
            others[run->not_judged_count++] =
                text_format(texts, "%s: %s", oracle_types[k]->name, obstacles[k]);
        }
    }
}

void survey_print_judged(const struct report_run *run, FILE *file)
{
    int column = fprintf(file, "  judged:");
    for (size_t i = 0; i < run->oracle_count; i++) {
        if (column + (int)strlen(run->oracles[i]) > COLUMNS) {
            column = fprintf(file, "\n   ");
        }
        column += fprintf(file, " %s%s", run->oracles[i], i + 1 < run->oracle_count ? "," : "");
    }
    (void)fputc('\n', file);
}
