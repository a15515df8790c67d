#include "sim/check/plan/plan.h"

#include "reports/findings.h"
#include "reports/story/cause/cause.h"
#include "scenarios/read/contracts/type.h"
#include "sim/os/words.h"
#include "sim/sweep/run_reports.h"

#include <inttypes.h>
#include <string.h>

#define TABLE_NAME_MAX 48 /* in an id, which has CAUSE_ID_SIZE */

static const struct plan_rule {
    const char *name;
    enum severity severity;
    const char *title;
} rules[] = {
#define X(name, severity, title) {name, severity, title},
#include "sim/check/plan/rules.def"
#undef X
    {"other", SEVERITY_OTHER, "the job's plan has a fault"}, /* from another release of the host */
};

static const struct plan_rule *rule_of(const struct sql_finding *finding)
{
    size_t i = 0;
    while (i + 1 < ARRAY_COUNT(rules) && strcmp(rules[i].name, finding->rule) != 0) {
        i++;
    }
    return &rules[i];
}

static const struct sql_table *table_of(const struct settings *settings)
{
    static const struct sql_table none = {0};
    const struct hosted_type *type = hosted_type_of(settings->sink);
    return type != NULL && type->sql_or_null != NULL ? type->sql_or_null : &none;
}

/* One accept file serves all tables of a job, so the id names the table. */
static const char *id_of(const struct settings *settings, const struct sql_finding *finding)
{
    const struct plan_rule *rule = rule_of(finding);
    return text_format(settings->texts,
                       "%s/plan.%.*s/%s",
                       severity_name(rule->severity),
                       TABLE_NAME_MAX,
                       settings->sink->name,
                       rule->name);
}

bool plan_pin_accepted(struct settings *settings, const struct options *options)
{
    const struct sql_table *table = table_of(settings);
    if (table->finding_count == 0 || options->accept == NULL) {
        return true;
    }
    struct accepted *accepted = text_memory(settings->texts, 1, sizeof *accepted);
    if (accepted_read(settings->texts, options->accept, accepted) != STATUS_OK) {
        return false;
    }
    for (size_t i = 0; i < table->finding_count; i++) {
        const struct sql_finding *finding = &table->findings[i];
        if (finding->pin_if_accepted[0] != '\0' &&
            accepted_find(accepted, id_of(settings, finding)) < accepted->count) {
            /* A table that gets only inserts in the runs lacks the option, and needs no pin. */
            (void)!settings_pin(settings, finding->pin_if_accepted);
        }
    }
    return true;
}

/* KafkaSink has a committer whatever its guarantee, so the generator's rules cannot tell. */
bool plan_rules_out(const struct settings *settings, const char *condition)
{
    const struct sql_table *table = table_of(settings);
    if (strcmp(condition, "materializer-barriers") == 0) {
        const struct setting *key = settings_at(settings, "option.upsert_key");
        return key->pinned &&
               strcmp(setting_format(settings->texts, key, &key->initial), "other") != 0;
    }
    return table->is_published && !table->is_transactional &&
           words_contain("transaction-timeout ordered-inits durable-prepare",
                         bytes_of_text(condition));
}

static const struct report_source *source_of(struct session *session, struct sql_place place)
{
    struct report_source *source = text_memory(&session->texts, 1, sizeof *source);
    const char *file = place.file[0] != '\0' ? place.file : session->options->sink;
    *source = (struct report_source){
        .file = run_reports_path(&session->texts, file),
        .first = place.line,
        .last = place.line,
        .words = text_format(&session->texts, "%s:%" PRIu32, file, place.line),
    };
    return source;
}

void plan_announce(struct generator *generator, const struct accepted *accepted)
{
    const struct sql_table *table = table_of(&generator->settings);
    for (size_t i = 0; i < table->finding_count; i++) {
        const struct sql_finding *finding = &table->findings[i];
        if (accepted_find(accepted, id_of(&generator->settings, finding)) == accepted->count) {
            complain("%s: %s. The report follows after the runs.",
                     source_of(generator->session, finding->place)->words,
                     rule_of(finding)->title);
        }
    }
}

static struct report_violation
violation_of(struct generator *generator, const struct sql_finding *finding, bool has_others)
{
    static const char *const oracles[] = {REPORT_ORACLE_PLAN};
    static const char *const notes[] = {
        "the runs send what this plan sends, so the findings below may follow from it"};
    struct text_pool *texts = &generator->session->texts;
    const char *id = id_of(&generator->settings, finding);
    return (struct report_violation){
        .is_of_plan = true,
        .oracles = oracles,
        .oracle_count = 1,
        .subject = "job",
        .tape = "",
        .decisive = "",
        .command = "",
        .run_or_null = "the plan",
        .message = finding->message,
        .cause_or_null = id,
        .severity = rule_of(finding)->severity,
        .summary = {.title = rule_of(finding)->title, .remedy = finding->remedy},
        .source_or_null = source_of(generator->session, finding->place),
        .notes = notes,
        .note_count = has_others && finding->pin_if_accepted[0] != '\0' ? 1 : 0,
        .accept_or_null = text_format(texts, "%s  %s", id, ACCEPTED_NO_REASON),
    };
}

static bool mark_accepted(struct text_pool *texts, struct report_run *run, const char *id)
{
    struct report_accepted *all = text_memory(texts, run->accepted_count + 1, sizeof *all);
    bool is_accepted = false;
    for (size_t i = 0; i < run->accepted_count; i++) {
        all[i] = run->accepted[i];
        if (strcmp(all[i].cause, id) == 0) {
            all[i].is_of_plan = true;
            is_accepted = true;
        }
    }
    run->accepted = all;
    return is_accepted;
}

void plan_add_finding(struct text_pool *texts,
                      struct report_run *run,
                      const struct report_violation *finding)
{
    if (mark_accepted(texts, run, finding->cause_or_null)) {
        return;
    }
    struct report_violation *all = text_memory(texts, run->violation_count + 1, sizeof *all);
    all[0] = *finding;
    for (size_t i = 0; i < run->violation_count; i++) {
        all[i + 1] = run->violations[i];
    }
    run->violations = all;
    run->violation_count++;
    report_judge_plan(run);
}

/* The runs take checkpoints unless a setting says otherwise, but a cluster takes none by default. */
static void ask_about_checkpoints(struct generator *generator, const struct sql_table *table)
{
    struct text_pool *texts = &generator->session->texts;
    if (!table->reads_source ||
        ruleset_condition(&generator->rules, BYTES_LITERAL("checkpoints-enabled")) == NULL) {
        return;
    }
    questions_add(
        texts,
        &generator->questions,
        (struct report_question){
            .id = "setting/checkpoints",
            .text = text_format(texts,
                                "The script sets no execution.checkpointing.interval, and Flink "
                                "takes no checkpoints by default. Without them, %s. Does your "
                                "cluster set that interval?",
                                table->without_checkpoints),
            .remedy = "if so, you can also give its settings with --flink-config; if not, SET the "
                      "interval in the script"});
}

void plan_report(struct generator *generator, struct report_run *run)
{
    struct text_pool *texts = &generator->session->texts;
    const struct sql_table *table = table_of(&generator->settings);
    struct report_violation *all =
        text_memory(texts, run->violation_count + table->finding_count + 1, sizeof *all);
    size_t count = 0;
    for (size_t i = 0; i < table->finding_count; i++) {
        const struct report_violation one =
            violation_of(generator, &table->findings[i], run->violation_count > 0);
        size_t at = 0;
        while (at < count && strcmp(all[at].cause_or_null, one.cause_or_null) != 0) {
            at++;
        }
        if (at < count) {
            all[at].message = text_format(texts, "%s. Also, %s", all[at].message, one.message);
        } else if (!mark_accepted(texts, run, one.cause_or_null)) {
            all[count++] = one;
        }
    }
    report_findings_sort(all, count);
    for (size_t i = 0; i < run->violation_count; i++) {
        all[count++] = run->violations[i];
    }
    run->violations = all;
    run->violation_count = count;
    ask_about_checkpoints(generator, table);
    if (table->doubt_or_null != NULL && run->verdict != REPORT_FAILS) {
        summary_doubt(run, texts, table->doubt_or_null);
    }
    report_judge_plan(run);
}
