#include "sim/check/base/choice.h"

#include "reports/pass.h"
#include "reports/text.h"
#include "sim/check/base/listing.h"
#include "sim/check/findings/last_findings.h"
#include "sim/check/stages/stage.h"
#include "sim/check/verdict/open_questions.h"
#include "sim/os/out_folder.h"
#include "sim/process/child/spares.h"
#include "sim/sweep/command.h"
#include "sim/sweep/output.h"
#include "sim/sweep/result_page.h"
#include "sim/sweep/run_reports.h"
#include "sim/sweep/summary.h"

#include <stdlib.h>
#include <string.h>

static void print_idle(const struct report_run *run, bool has_effect)
{
    const struct report_scope *scope = run->scope_or_null;
    if (run->question_count > 0) {
        report_text_check(
            stdout, run, (struct report_view){output_style(), .detail = REPORT_DETAIL_BRIEF});
        return;
    }
    (void)printf("%s: no finding: %s\n",
                 report_title(run),
                 has_effect ? "this check adds nothing to the search"
                            : "the change has no effect on this check");
    report_pass_line(stdout, "change", "%s", scope->change_or_null);
    for (size_t i = 0; i < scope->limit_count; i++) {
        report_pass_line(stdout, "not tested", "%s", scope->limits[i]);
    }
}

enum status choice_report_idle(const struct options *options, const char *name, const char *why)
{
    struct change_ledger *ledger = options->ledger_or_null;
    struct options own = *options;
    own.out = options->out != NULL ? options->out : OUT_FOLDER_DEFAULT;
    struct session session = {.options = &own};
    struct text_pool *texts = &session.texts;
    const char *check = options->check_name_or_null;
    const char *uncompared = ledger->change.uncompared_or_null;
    const struct report_scope scope = {
        .title_or_null = check == NULL ? NULL : text_format(texts, "check/%s", check),
        .guarantee = "the change",
        .is_shortened = true,
        .limits = &uncompared,
        .limit_count = uncompared != NULL ? 1 : 0,
        .change_or_null = why,
    };
    struct report_run run = {
        .scenario = name,
        .profile = profile_name(PROFILE_OBSERVED),
        .seeds = "none",
        .expected = REPORT_HOLDS,
        .verdict = REPORT_HOLDS,
        .as_expected = true,
        .expected_oracle = "",
        .shard_index = 1,
        .shard_count = 1,
        .refusal = "",
        .limit = "",
        .file = "",
        .crashes.name = "",
        .scope_or_null = &scope,
    };
    struct accepted *accepted = text_memory(texts, 1, sizeof *accepted);
    enum status status =
        options->accept == NULL ? STATUS_OK : accepted_read(texts, options->accept, accepted);
    open_questions_list(texts, change_ledger_questions(ledger, texts, check), accepted, &run);
    if (status == STATUS_OK) {
        print_idle(&run, ledger->has_searched);
        last_findings_keep(&session, &run);
        status = status_worse(summary_status(&run), result_page_write(&session, &run));
        status = status_worse(status, run_reports_write(&session, &run, 1, NULL));
    }
    text_pool_fini(texts);
    return status;
}

static const char *misuse(struct text_pool *texts, const struct options *options)
{
    static const enum option_id flags[] = {OPTION_SHARD,
                                           OPTION_BASELINE,
                                           OPTION_NO_COVERAGE,
                                           OPTION_UPGRADE_FROM,
                                           OPTION_UPGRADE_CLASSPATH,
                                           OPTION_UPGRADE_FLINK};
    for (size_t i = 0; i < ARRAY_COUNT(flags); i++) {
        if (options->given[flags[i]]) {
            return text_format(texts, "not allowed with %s", option_name(flags[i]));
        }
    }
    return options->base[0] == '\0' ? "it is empty" : NULL;
}

static enum status run_chosen(struct text_pool *texts, struct options *options)
{
    const struct change *change = &options->ledger_or_null->change;
    if (change_is_empty(change) && !listing_is_in_doubt(options->ledger_or_null)) {
        const char *target = options->arguments[0];
        return choice_report_idle(
            options,
            text_format(texts,
                        "check/%s",
                        strrchr(target, '/') == NULL ? target : strrchr(target, '/') + 1),
            change->unreached_count == 0 ? "none in its code"
                                         : "only in code that this check cannot reach");
    }
    const char *problem = options->ledger_or_null->adjust(texts, options);
    if (problem != NULL) {
        complain("check: %s", problem);
        return STATUS_USAGE;
    }
    /* A few seeds do not spare a later check its search. */
    struct change_ledger *ledger = options->ledger_or_null;
    json_t *searched = ledger->searched;
    const bool is_search = stages_include_all(options) || options->given[OPTION_CHECKLIST];
    ledger->searched = is_search ? json_incref(searched) : json_deep_copy(searched);
    const enum status status = command_check(options);
    json_decref(ledger->searched);
    ledger->searched = searched;
    return status;
}

/* JVMs outlive their checks, and do not open a file again. So their lists are kept. */
static const char *watch_files(struct change_ledger *ledger)
{
    if (!opened_init(&ledger->opened)) {
        return "there is no System V shared memory for the list of opened files";
    }
    if (base_build_is_told_by_runs(&ledger->build)) {
        opened_forget(&ledger->opened);
    }
    opened_announce(&ledger->opened, OPENED_BY_NEW);
    return NULL;
}

enum status choice_run(struct options *options, options_adjuster *adjust)
{
    struct text_pool texts = {0};
    const bool is_alone = options->ledger_or_null == NULL;
    if (is_alone) {
        options->ledger_or_null = text_memory(&texts, 1, sizeof *options->ledger_or_null);
        change_ledger_init(options->ledger_or_null);
    }
    struct spares *spares = options->spares_or_null == NULL ? spares_create() : NULL;
    options->spares_or_null = spares != NULL ? spares : options->spares_or_null;
    struct change_ledger *ledger = options->ledger_or_null;
    ledger->adjust = adjust;
    ledger->texts = &texts;
    ledger->given = *options;
    ledger->has_more_tables = false;
    const char *problem = misuse(&texts, options);
    problem = problem != NULL ? problem : base_build_find(&texts, options, &ledger->build);
    problem = problem != NULL ? problem : watch_files(ledger);
    problem = problem != NULL ? problem : listing_compare(ledger, &(struct code){0});
    enum status status = problem == NULL ? STATUS_OK : STATUS_USAGE;
    if (problem != NULL) {
        complain("check: --base \"%s\": %s", options->base, problem);
    } else if (is_alone || ledger->is_planning) {
        change_ledger_plan(ledger, options->check_name_or_null, listing_is_in_doubt(ledger));
    }
    if (status == STATUS_OK && !ledger->is_planning) {
        status = run_chosen(&texts, options);
    }
    change_fini(&ledger->change);
    change_fini(&ledger->removals_or_null->change);
    spares_destroy(spares);
    if (is_alone) {
        change_ledger_fini(ledger);
    }
    text_pool_fini(&texts);
    return status;
}
