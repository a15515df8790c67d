#include "sim/check/verdict/merged_scope.h"

#include "sim/check/checklist/merged.h"
#include "sim/check/windows/report.h"
#include "sim/hosted/observers/code.h"
#include "sim/hosted/observers/code_share.h"
#include "sim/sweep/run_records.h"

#include <string.h>

/* Append the texts under a key that the list lacks. */
static void add_texts(struct json_input *input,
                      json_t *check,
                      const char *key,
                      const char *const **list,
                      size_t *count)
{
    size_t more_count = 0;
    const char *const *more = json_input_texts(input, check, key, &more_count);
    const char **all = text_memory(input->texts, *count + more_count + 1, sizeof *all);
    for (size_t i = 0; i < *count; i++) {
        all[i] = (*list)[i];
    }
    for (size_t i = 0; i < more_count; i++) {
        size_t at = 0;
        while (at < *count && strcmp(all[at], more[i]) != 0) {
            at++;
        }
        all[at] = more[i];
        *count += at == *count ? 1 : 0;
    }
    *list = all;
}

/* Sum by name. A new name follows the one that precedes it in its shard, which lists by importance. */
static void
add_counts(struct json_input *input, json_t *more, const struct report_count **list, size_t *count)
{
    struct report_count *all =
        text_memory(input->texts, *count + json_array_size(more) + 1, sizeof *all);
    for (size_t i = 0; i < *count; i++) {
        all[i] = (*list)[i];
    }
    for (size_t i = 0, next = 0; i < json_array_size(more); i++) {
        json_t *item = json_array_get(more, i);
        const char *name = json_input_text(input, item, "name");
        size_t at = 0;
        while (at < *count && strcmp(all[at].name, name) != 0) {
            at++;
        }
        if (at == *count) {
            at = next;
            memmove(all + at + 1, all + at, (*count - at) * sizeof *all);
            all[at] = (struct report_count){.name = name};
            ++*count;
        }
        all[at].count += json_input_number(input, item, "count");
        next = at + 1;
    }
    *list = all;
}

/* A result of 0.10 passed with assumptions. It keeps them and its verdict, and a report shows them as limits. */
static void add_limits(struct report_scope *scope, struct json_input *input, json_t *check)
{
    const char *key = json_object_get(check, "cautions") != NULL ? "cautions" : "limits";
    json_t *assumptions = json_object_get(check, "assumptions") == NULL
                              ? NULL
                              : json_input_list(input, check, "assumptions");
    for (size_t i = 0; i < json_array_size(assumptions); i++) {
        json_t *item = json_array_get(assumptions, i);
        (void)json_array_append_new(json_object_get(check, key),
                                    json_sprintf("whether %s; %s",
                                                 json_input_text(input, item, "that"),
                                                 json_input_text(input, item, "remedy")));
    }
    add_texts(input, check, key, &scope->limits, &scope->limit_count);
    key = json_object_get(check, "notes") != NULL ? "notes" : "not_judged";
    add_counts(input, json_input_list(input, check, key), &scope->notes, &scope->note_count);
}

static void add_assumptions(struct merged_scope *merged, json_t *list_or_null)
{
    if (merged->assumptions_or_null == NULL) {
        merged->assumptions_or_null = list_or_null;
    }
    for (size_t i = 0; i < json_array_size(list_or_null); i++) {
        json_t *item = json_array_get(list_or_null, i);
        bool is_known = false;
        for (size_t k = 0; k < json_array_size(merged->assumptions_or_null); k++) {
            is_known |= json_equal(item, json_array_get(merged->assumptions_or_null, k)) != 0;
        }
        if (!is_known) {
            (void)json_array_append(merged->assumptions_or_null, item);
        }
    }
}

static void read_tried(struct json_input *input, json_t *object, struct report_tried *tried)
{
    tried->rows = json_input_number(input, object, "rows");
    tried->subtasks = json_input_number(input, object, "subtasks");
    tried->outage_ns = MS(json_input_number(input, object, "outage_ms"));
    tried->crashes = json_input_number(input, object, "crashes");
    tried->rescales = json_input_number(input, object, "rescales");
    tried->rejections = json_input_number(input, object, "rejections");
}

static void add_upgrade(struct report_scope *scope, struct json_input *input, json_t *check)
{
    if (json_object_get(check, "upgrade") == NULL) {
        return;
    }
    json_t *part = json_input_object(input, check, "upgrade");
    struct report_upgrade *sum = text_memory(input->texts, 1, sizeof *sum);
    if (scope->upgrade_or_null != NULL) {
        *sum = *scope->upgrade_or_null;
    }
    sum->upgraded += json_input_number(input, part, "upgraded");
    sum->at_savepoint += json_input_number(input, part, "at_savepoint");
    sum->state += json_input_number(input, part, "state");
    sum->committables += json_input_number(input, part, "committables");
    sum->pending += json_input_number(input, part, "pending");
    if (json_object_get(part, "rolled_back") != NULL) {
        sum->rolls_back = true;
        sum->rolled_back += json_input_number(input, part, "rolled_back");
        sum->state_back += json_input_number(input, part, "state_back");
    }
    scope->upgrade_or_null = sum;
}

/* A result that is no shard has the counts, but not the lines from which they follow. */
static void read_code_run(struct report_scope *scope, struct json_input *input, json_t *check)
{
    const json_t *list = json_input_list(input, check, "code_run");
    struct report_code_share *files =
        text_memory(input->texts, json_array_size(list) + 1, sizeof *files);
    scope->code_files = files;
    scope->code_file_count = json_array_size(list);
    scope->code_run = (struct report_code_share){0};
    for (size_t i = 0; i < scope->code_file_count; i++) {
        json_t *item = json_array_get(list, i);
        files[i].file = json_input_text(input, item, "file");
        files[i].lines = (uint32_t)json_input_number(input, item, "lines");
        files[i].lines_run = (uint32_t)json_input_number(input, item, "lines_run");
        files[i].handlers = (uint32_t)json_input_number(input, item, "handlers");
        files[i].handlers_run = (uint32_t)json_input_number(input, item, "handlers_run");
        scope->code_run.lines += files[i].lines;
        scope->code_run.lines_run += files[i].lines_run;
        scope->code_run.handlers += files[i].handlers;
        scope->code_run.handlers_run += files[i].handlers_run;
    }
}

static void add_code(struct merged_scope *merged, struct json_input *input, json_t *check)
{
    if (json_object_get(check, "methods") == NULL) {
        if (json_object_get(check, "coverage_remark") != NULL) {
            merged->scope.coverage_remark_or_null =
                json_input_text(input, check, "coverage_remark");
        }
        if (json_object_get(check, "code_run") != NULL) {
            read_code_run(&merged->scope, input, check);
        }
        return;
    }
    json_t *methods = json_input_list(input, check, "methods");
    merged->shards_with_code++;
    if (merged->code_or_null == NULL) {
        merged->code_or_null = check;
    } else if (!input->failed) {
        code_join(json_object_get(merged->code_or_null, "methods"), methods);
    }
}

void merged_scope_add(struct merged_scope *merged,
                      struct json_input *input,
                      json_t *evidence,
                      struct summary *part)
{
    if (json_object_get(evidence, "check") == NULL) {
        return;
    }
    json_t *check = json_input_object(input, evidence, "check");
    struct report_scope *scope = &merged->scope;
    merged->shards++;
    scope->guarantee = json_input_text(input, check, "guarantee");
    read_tried(input, json_input_object(input, check, "tried"), &part->tried);
    add_texts(input, check, "not_tested", &scope->untested, &scope->untested_count);
    if (json_object_get(check, "gaps") != NULL) {
        add_texts(input, check, "gaps", &scope->gaps, &scope->gap_count);
    }
    scope->is_shortened |= json_is_true(json_object_get(check, "shortened"));
    if (json_object_get(check, "oracles") != NULL) {
        add_texts(input, check, "oracles", &merged->oracles, &merged->oracle_count);
    }
    if (json_object_get(check, "judged") != NULL) {
        scope->places_or_null = json_input_text(input, check, "judged");
    }
    if (json_object_get(check, "covers") != NULL) {
        scope->covers_or_null = json_input_text(input, check, "covers");
    }
    if (json_object_get(check, "change") != NULL) {
        scope->change_or_null = json_input_text(input, check, "change");
    }
    add_limits(scope, input, check);
    add_assumptions(merged, json_object_get(check, "assumptions"));
    add_counts(
        input, json_input_list(input, check, "restarts"), &scope->restarts, &scope->restart_count);
    scope->repeated += (uint32_t)json_input_number(input, check, "repeated");
    scope->agreed += (uint32_t)json_input_number(input, check, "agreed");
    scope->never_ran = run_record_sources(input, check, "never_ran", &scope->never_ran_count);
    if (json_object_get(check, "checklist") != NULL) {
        scope->checklist_or_null = merged_checklist(
            scope->checklist_or_null, input, json_input_object(input, check, "checklist"));
        merged->shards_with_checklist++;
    }
    if (merged->shards_with_checklist % merged->shards != 0) {
        json_input_complain(input, "checklist", "a checklist in all shards or in none");
    }
    if (json_is_object(json_object_get(check, "windows"))) {
        scope->windows_or_null = window_report_read(input, json_object_get(check, "windows"));
    }
    add_upgrade(scope, input, check);
    add_code(merged, input, check);
}

void merged_scope_finish(struct merged_scope *merged,
                         struct text_pool *texts,
                         const struct summary *whole,
                         struct report_run *run)
{
    if (merged->shards != run->shard_count) {
        return;
    }
    struct report_scope *scope = &merged->scope;
    scope->tried = whole->tried;
    if (json_array_size(merged->assumptions_or_null) > 0) {
        const size_t size = json_dumpb(merged->assumptions_or_null, NULL, 0, 0);
        char *text = text_memory(texts, size + 1, 1);
        (void)json_dumpb(merged->assumptions_or_null, text, size, 0);
        scope->assumptions_or_null = text;
    }
    if (merged->shards_with_code == merged->shards) {
        const struct code code = code_read(texts, merged->code_or_null);
        code_report(texts, &code, scope);
        if (json_object_get(merged->code_or_null, "code_run") != NULL) {
            code_share_report(texts, &code, scope);
        }
    } else if (merged->shards > 1) {
        scope->never_ran = NULL;
        scope->never_ran_count = 0;
        scope->code_run = (struct report_code_share){0};
        scope->code_file_count = 0;
    }
    run->scope_or_null = scope;
    run->oracles = merged->oracles;
    run->oracle_count = merged->oracle_count;
}
