#include "sim/project/checks.h"

#include "scenarios/read/project/config.h"
#include "sim/check/base/ledger.h"
#include "sim/os/buffer.h"
#include "sim/os/complain.h"
#include "sim/os/files.h"
#include "sim/os/interrupt.h"
#include "sim/os/out_folder.h"
#include "sim/os/words.h"
#include "sim/process/child/spares.h"

#include <string.h>

/* With --config, a check's target names it too. JUnit knows only the class. */
static bool
is_named(const struct request *request, const struct project_check *check, const char *name)
{
    return strcmp(name, check->name) == 0 ||
           (project_check_value(&request->given, OPTION_CONFIG) != NULL && !check->is_worker &&
            strcmp(name, check->words[0]) == 0);
}

static bool is_selected(const struct request *request, const struct project_check *check)
{
    bool is = request->name_count == 0;
    for (size_t i = 0; i < request->name_count; i++) {
        is |= is_named(request, check, request->names[i]);
    }
    return is;
}

/* The first argument that is not the name of a check, or NULL. */
static const char *unknown_name(const struct request *request)
{
    for (size_t i = 0; i < request->name_count; i++) {
        const struct project_check *check = request->checks;
        while (check != NULL && !is_named(request, check, request->names[i])) {
            check = check->next;
        }
        if (check == NULL) {
            return request->names[i];
        }
    }
    return NULL;
}

/* Files up to 0.10 may require latest and progress. A check always judges those, and only the replay of a failure
 * that was saved with them needs them. */
static const char *without_defaults(struct text_pool *texts, const char *requirements)
{
    const char *kept = "";
    for (struct bytes rest = bytes_of_text(requirements); rest.size > 0;) {
        const struct bytes word = words_trim(words_split(&rest, ','));
        if (!words_contain("latest progress", word)) {
            kept = text_format(texts, "%s,%s", kept, text_copy(texts, word));
        }
    }
    return kept + (kept[0] == ',');
}

static void add_flag(const struct request *request,
                     const struct project_check *check,
                     struct project_flag flag,
                     struct buffer *words)
{
    const bool is_of_one_check = words_contain(
        "--json --junit --sarif --html --baseline --coverage", bytes_of_text(option_name(flag.id)));
    if (is_of_one_check && flag.is_shared && request->checks->next != NULL) {
        flag.value_or_null = path_with_infix(request->texts, flag.value_or_null, check->name);
    }
    if (flag.id == OPTION_REQUIRE) {
        flag.value_or_null = without_defaults(request->texts, flag.value_or_null);
    }
    if (flag.id != OPTION_REQUIRE || flag.value_or_null[0] != '\0') {
        request_add_flag(request, flag, words);
    }
}

static bool
has_flag(const struct request *request, const struct project_check *check, enum option_id id)
{
    return project_check_value(check, id) != NULL ||
           project_check_value(&request->given, id) != NULL;
}

/* Each check has its own saved failures, page and accepted findings. */
static void
add_defaults(const struct request *request, const struct project_check *check, struct buffer *words)
{
    struct text_pool *texts = request->texts;
    const char *out = project_check_value(&request->given, OPTION_OUT);
    out = out != NULL ? out : project_check_value(check, OPTION_OUT);
    if (out == NULL) {
        out = text_format(texts, "%s/%s", OUT_FOLDER_DEFAULT, check->name);
        *BUFFER_ADD(words, const char *) = text_format(texts, "--out=%s", out);
    }
    const char *page = text_format(texts, "%s/%s.html", out, check->name);
    /* A read-only project gets no page. */
    if (!has_flag(request, check, OPTION_HTML) && out_folder_make(out) == ERR_OK &&
        file_is_writable(page)) {
        *BUFFER_ADD(words, const char *) = text_format(texts, "--html=%s", page);
    }
    const char *accepted = project_accept_file(texts, check->name);
    if (!has_flag(request, check, OPTION_ACCEPT) && file_exists(accepted)) {
        *BUFFER_ADD(words, const char *) = text_format(texts, "--accept=%s", accepted);
    }
}

static void
list_words(const struct request *request, const struct project_check *check, struct buffer *words)
{
    for (const struct project_flag *flag = check->flags; flag != NULL; flag = flag->next) {
        if (request_keeps(request, flag)) {
            add_flag(request, check, *flag, words);
        }
    }
    for (const struct project_flag *flag = request->given.flags; flag != NULL; flag = flag->next) {
        struct project_flag given = *flag;
        given.is_shared = request->name_count != 1;
        add_flag(request, check, given, words);
    }
    add_defaults(request, check, words);
    if (check->is_worker) {
        *BUFFER_ADD(words, const char *) = "--";
    }
    for (const char *const *word = check->words; *word != NULL; word++) {
        *BUFFER_ADD(words, const char *) = *word;
    }
}

static enum status
run_check(const struct request *request, const struct project_check *check, command_runner *run)
{
    if (check->is_worker && strchr(check->words[0], '/') != NULL && !file_exists(check->words[0])) {
        complain("check: %s: there is no program %s; build or install it first",
                 check->name,
                 words_printable(request->texts, bytes_of_text(check->words[0])));
        return STATUS_USAGE;
    }
    struct buffer words = {0};
    list_words(request, check, &words);
    const enum status status = request_run(request, check, &words, run);
    buffer_fini(&words);
    return status;
}

/* With --base, each check first says which part of the change it can reach. */
static enum status plan_checks(const struct request *request, command_runner *run)
{
    enum status status = STATUS_OK;
    request->ledger_or_null->is_planning = true;
    for (const struct project_check *check = request->checks; check != NULL && status == STATUS_OK;
         check = check->next) {
        if (is_selected(request, check) && has_flag(request, check, OPTION_BASE)) {
            status = run_check(request, check, run);
        }
    }
    request->ledger_or_null->is_planning = false;
    return status;
}

/* The checks of a change are one search. */
static bool has_enough(const struct request *request)
{
    const char *stop_at = project_check_value(&request->given, OPTION_STOP_AT);
    return request->ledger_or_null->has_failed && stop_at != NULL && strcmp(stop_at, "any") == 0;
}

static bool are_several(const struct request *request)
{
    return request->name_count != 1 && request->checks->next != NULL;
}

static enum status run_selected(const struct request *request, command_runner *run)
{
    enum status all = STATUS_OK;
    const char *summary = "";
    for (const struct project_check *check = request->checks; check != NULL; check = check->next) {
        if (!is_selected(request, check)) {
            continue;
        }
        const char *result = "not run";
        if (!interrupt_is_pending() && !has_enough(request)) {
            if (are_several(request)) {
                (void)printf("%s== %s ==\n", summary[0] == '\0' ? "" : "\n", check->name);
                (void)fflush(stdout);
            }
            request->ledger_or_null->has_searched = !has_flag(request, check, OPTION_BASE);
            const enum status status = run_check(request, check, run);
            all = status_worse(all, status);
            result = status == STATUS_OK && !request->ledger_or_null->has_searched ? "not affected"
                     : status == STATUS_OK                                         ? "no finding"
                     : status == STATUS_BROKEN                                     ? "fails"
                                                                                   : "no verdict";
        }
        summary = text_format(request->texts, "%s  %s: %s\n", summary, check->name, result);
    }
    if (are_several(request)) {
        (void)printf("\nChecks:\n%s", summary);
    }
    return all;
}

static enum status run_request(struct request *request, command_runner *run)
{
    const char *path = project_check_value(&request->given, OPTION_CONFIG);
    const bool needs_file = path != NULL || request->name_count == 0;
    if (path == NULL && !file_exists(PROJECT_CONFIG_DEFAULT)) {
        if (needs_file) {
            complain("check: there is no " PROJECT_CONFIG_DEFAULT " here, and 0 arguments were "
                     "given; run sinkproof init, or see sinkproof check --help");
        }
        return needs_file ? STATUS_USAGE : run(request->line);
    }
    struct document file;
    request->checks = project_config_open(request->texts, path, &file);
    if (request->checks == NULL) {
        complain("%s", file.problem_or_null);
        return needs_file ? STATUS_USAGE : run(request->line);
    }
    const char *unknown = unknown_name(request);
    if (unknown != NULL && needs_file) {
        complain("check: %s has no check \"%s\"", file.path, unknown);
        return STATUS_USAGE;
    }
    if (unknown != NULL) {
        return run(request->line);
    }
    request->ledger_or_null = text_memory(request->texts, 1, sizeof *request->ledger_or_null);
    change_ledger_init(request->ledger_or_null);
    request->spares_or_null = are_several(request) ? spares_create() : NULL;
    enum status status = plan_checks(request, run);
    status = status == STATUS_OK ? run_selected(request, run) : status;
    spares_destroy(request->spares_or_null);
    change_ledger_fini(request->ledger_or_null);
    return status;
}

enum status project_checks_run(const struct command_line *line, command_runner *run)
{
    struct text_pool texts = {0};
    struct request request = {.texts = &texts, .line = line};
    const enum status status = request_read(&request) && request.own_count == line->count &&
                                       project_check_value(&request.given, OPTION_CHECK) == NULL
                                   ? run_request(&request, run)
                                   : run(line);
    text_pool_fini(&texts);
    return status;
}
