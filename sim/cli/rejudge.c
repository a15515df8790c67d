/* rejudge: every kept tape again, after a change of the oracles or of anything else. */
#include "reports/text.h"
#include "sim/os/files.h"
#include "sim/sweep/command.h"
#include "sim/sweep/entry.h"
#include "sim/sweep/output.h"

#include <stdlib.h>
#include <string.h>

struct tape_list {
    const char **files;
    size_t count;
};

static void add_file(struct tape_list *list, const char *file)
{
    list->files = memory_resize(list->files, (list->count + 1) * sizeof *list->files);
    list->files[list->count++] = file;
}

static enum status add_folder(struct text_pool *texts, struct tape_list *list, const char *folder)
{
    const char *const *names = NULL;
    const size_t count = folder_names(texts, folder, &names);
    const size_t before = list->count;
    for (size_t i = 0; i < count; i++) {
        const size_t size = strlen(names[i]);
        if (size > 5 && strcmp(names[i] + size - 5, ".tape") == 0) {
            add_file(list, text_format(texts, "%s/%s", folder, names[i]));
        }
    }
    if (list->count == before) {
        complain("rejudge: \"%s\": is a directory without any .tape file", folder);
        return STATUS_USAGE;
    }
    return STATUS_OK;
}

/* The files and folders that are named, or scenarios/regress. */
static enum status choose_files(struct session *session, struct tape_list *list)
{
    const struct options *options = session->options;
    struct text_pool *texts = &session->texts;
    enum status status = STATUS_OK;
    if (options->argument_count == 0) {
        const char *root = scenarios_folder(texts);
        return add_folder(
            texts, list, text_format(texts, "%s/regress", root != NULL ? root : "scenarios"));
    }
    for (size_t i = 0; i < options->argument_count && status == STATUS_OK; i++) {
        if (folder_is_readable(options->arguments[i])) {
            status = add_folder(texts, list, options->arguments[i]);
        } else {
            add_file(list, options->arguments[i]);
        }
    }
    return status;
}

/* Judge one file; *done tells whether there is a record. */
static enum status
rejudge(struct session *session, const char *file, struct report_entry *record, bool *done)
{
    const struct options *options = session->options;
    struct entry *entry = text_memory(&session->texts, 1, sizeof *entry);
    struct scenario *scenario = NULL;
    enum status status = entry_read(session, file, entry);
    if (status == STATUS_OK) {
        status = entry_scenario(session, entry, &scenario);
    }
    if (status != STATUS_OK) {
        return status;
    }
    status = entry_judge(session, entry, scenario, record);
    scenario_destroy(scenario);
    if (status != STATUS_OK) {
        return status;
    }
    *done = true;
    if (option_is_given(options, OPTION_UPDATE) && record->tape[0] != '\0') {
        record->command = "";
        report_text_entry(stdout, record);
        (void)printf("  written over\n");
        return entry_update(session, entry, record);
    }
    if (record->state != REPORT_ENTRY_SAME) {
        report_text_entry(stdout, record);
    }
    return entry_status(options, record);
}

enum status command_rejudge(const struct options *options)
{
    struct session session;
    struct tape_list list = {0};
    enum status status = session_open(&session, options);
    if (status == STATUS_OK) {
        status = output_check(options->json);
    }
    if (status == STATUS_OK) {
        status = choose_files(&session, &list);
    }
    if (status == STATUS_OK) {
        const size_t count = list.count;
        struct report_entry *records = text_memory(&session.texts, count + 1, sizeof *records);
        size_t record_count = 0;
        for (size_t i = 0; i < count; i++) {
            bool done = false;
            const enum status one = rejudge(&session, list.files[i], &records[record_count], &done);
            status = status_worse(status, one);
            record_count += done ? 1 : 0;
        }
        report_text_entries(stdout, records, record_count);
        status = status_worse(status, output_entries(options->json, records, record_count));
    }
    free(list.files);
    session_close(&session);
    return status;
}
