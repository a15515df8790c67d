#include "reports/dead_tasks.h"

#include "reports/screen.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define ID_START  "stall/"
#define ID_END    "/task-dies"
#define LINE_SIZE 2048u
#define NO_CALL   "(no request)"

bool dead_tasks_include(const struct report_violation *violation)
{
    const char *id = violation->cause_or_null;
    return id != NULL && strncmp(id, ID_START, strlen(ID_START)) == 0 &&
           strcmp(strrchr(id, '/'), ID_END) == 0;
}

size_t dead_tasks_count(const struct report_violation *violations, size_t count)
{
    size_t dead = 0;
    while (dead < count && dead_tasks_include(&violations[dead]) &&
           violations[dead].summary.title != NULL) {
        dead++;
    }
    return dead;
}

struct table {
    void *context;
    failure_line *take;
    int call_columns;
    struct report_checklist checklist;
};

/* The middle of an id. */
static int call_size(const struct report_violation *violation)
{
    return (int)strlen(violation->cause_or_null) - (int)strlen(ID_START ID_END);
}

/* A line below the first of a row, in the last column. */
static void
put_detail(const struct table *table, const char *label, const char *text, uint32_t lines_max)
{
    char line[LINE_SIZE];
    const uint32_t indent = (uint32_t)table->call_columns + 14;
    (void)snprintf(line, sizeof line, "%s%s", label, text);
    screen_wrap(line,
                (struct screen_layout){indent, indent + 2, lines_max, FAILURE_PART_PLAIN},
                table->context,
                table->take);
}

/* Of a chain of exceptions, the root cause tells one death from another. */
static const char *exception_or_null(const struct report_violation *violation)
{
    static const char cause[] = "caused by ";
    const struct report_outline *outline = violation->outline_or_null;
    const char *found = NULL;
    for (size_t i = 0; outline != NULL && i < outline->stack_count; i++) {
        const char *line = outline->stack[i];
        if (strncmp(line, cause, strlen(cause)) == 0) {
            found = line + strlen(cause);
        } else if (i == 0) {
            found = line;
        }
    }
    return found;
}

/* The first cell at the site of `like` with this finding and, if it is given, this failure; or NULL. */
static const struct report_cell *find_death(const struct table *table,
                                            const char *id,
                                            const struct report_cell *like,
                                            const char *failure_or_null)
{
    for (size_t i = 0; i < table->checklist.cell_count; i++) {
        const struct report_cell *cell = &table->checklist.cells[i];
        if (strcmp(cell->finding, id) == 0 && strcmp(cell->site, like->site) == 0 &&
            (failure_or_null == NULL || strcmp(cell->failure, failure_or_null) == 0)) {
            return cell;
        }
    }
    return NULL;
}

/* Whether one site of the call survives a failure that kills the task only at another. */
static bool sites_differ(const struct table *table, const char *id)
{
    const struct report_cell *cells = table->checklist.cells;
    for (size_t i = 0; i < table->checklist.cell_count; i++) {
        for (size_t k = 0; k < table->checklist.cell_count && strcmp(cells[i].finding, id) == 0;
             k++) {
            if ((cells[k].reaction == REACTION_RETRIED || cells[k].reaction == REACTION_WENT_ON) &&
                strcmp(cells[k].call, cells[i].call) == 0 &&
                strcmp(cells[k].failure, cells[i].failure) == 0 &&
                find_death(table, id, &cells[k], cells[k].failure) == NULL) {
                return true;
            }
        }
    }
    return false;
}

static void put_site(const struct table *table, const struct report_cell *first)
{
    char line[LINE_SIZE] = "";
    for (const struct report_cell *cell = first;
         cell < table->checklist.cells + table->checklist.cell_count;
         cell++) {
        if (find_death(table, first->finding, first, cell->failure) == cell) {
            (void)snprintf(line + strlen(line),
                           sizeof line - strlen(line),
                           "%s%s",
                           cell == first ? "" : ", ",
                           cell->failure);
        }
    }
    put_detail(table, "site: ", first->site[0] != '\0' ? first->site : "unknown", 2);
    put_detail(table, "dies there of: ", line, UINT32_MAX);
}

/* A fix at one site changes neither the id nor the triggers while another site has the same bug. */
static void put_sites(const struct table *table, const char *id)
{
    const size_t count = sites_differ(table, id) ? table->checklist.cell_count : 0;
    for (size_t i = 0; i < count; i++) {
        const struct report_cell *cell = &table->checklist.cells[i];
        if (find_death(table, id, cell, NULL) == cell) {
            put_site(table, cell);
        }
    }
}

static void put_row(const struct table *table, const struct report_violation *violation)
{
    char line[LINE_SIZE];
    const int size = call_size(violation);
    (void)snprintf(line,
                   sizeof line,
                   "%-*.*s %5" PRIu64 "  ",
                   table->call_columns,
                   size > 0 ? size : (int)strlen(NO_CALL),
                   size > 0 ? violation->cause_or_null + strlen(ID_START) : NO_CALL,
                   violation->runs);
    for (const char *at = violation->triggers_or_null; at != NULL && *at != '\0'; at++) {
        (void)snprintf(
            line + strlen(line), sizeof line - strlen(line), *at == ',' ? "%c " : "%c", *at);
    }
    screen_wrap(line,
                (struct screen_layout){
                    6, (uint32_t)table->call_columns + 14, UINT32_MAX, FAILURE_PART_PLAIN},
                table->context,
                table->take);
    if (violation->novelty != REPORT_NOVELTY_NONE) {
        put_detail(table, "baseline: ", report_novelty_name(violation->novelty), 1);
    }
    if (violation->is_unconfirmed) {
        put_detail(table, "unconfirmed: ", "the check was interrupted", 1);
    }
    if (exception_or_null(violation) != NULL) {
        put_detail(table, "exception: ", exception_or_null(violation), 2);
    }
    if (violation->source_or_null != NULL) {
        put_detail(table, "look at: ", violation->source_or_null->words, 2);
    }
    put_sites(table, violation->cause_or_null);
    for (size_t i = 0; i < violation->assumption_count; i++) {
        put_detail(table, "it needs: ", violation->assumptions[i].text, UINT32_MAX);
    }
    for (size_t i = 0; i < violation->known_count; i++) {
        put_detail(table, "", violation->known[i], UINT32_MAX);
    }
}

/* Lines that can simply be added to the accept file stand together, under one heading. */
static void
put_copy_lines(const struct table *table, const struct report_violation *violations, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct report_violation one = violations[i];
        one.accept_or_null = one.replaces_or_null == NULL ? NULL : one.accept_or_null;
        failure_copy_lines(&one, table->context, table->take);
    }
    bool has_heading = false;
    for (size_t i = 0; i < count; i++) {
        if (violations[i].accept_or_null == NULL || violations[i].replaces_or_null != NULL) {
            continue;
        }
        if (!has_heading) {
            table->take(table->context,
                        FAILURE_PART_PLAIN,
                        "    to accept them, add these lines to the file that --accept names:");
            has_heading = true;
        }
        failure_accept_line(&violations[i], table->context, table->take);
    }
}

void dead_tasks_lines(const struct report_violation *violations,
                      size_t count,
                      const struct report_checklist *checklist_or_null,
                      void *context,
                      failure_line *take)
{
    struct table table = {context,
                          take,
                          (int)strlen(NO_CALL),
                          checklist_or_null != NULL ? *checklist_or_null
                                                    : (struct report_checklist){0}};
    char line[LINE_SIZE];
    for (size_t i = 0; i < count; i++) {
        const int size = call_size(&violations[i]);
        table.call_columns =
            size > table.call_columns && size < (int)SCREEN_COLUMNS / 2 ? size : table.call_columns;
    }
    take(context,
         FAILURE_PART_BROKEN,
         "  Passing errors kill the task, and it stays down until someone restarts it.");
    if (violations[0].summary.remedy != NULL) {
        (void)snprintf(line, sizeof line, "remedy: %s", violations[0].summary.remedy);
        screen_wrap(
            line, (struct screen_layout){4, 6, UINT32_MAX, FAILURE_PART_PLAIN}, context, take);
    }
    (void)snprintf(line, sizeof line, "      %-*s  runs  failures", table.call_columns, "call");
    take(context, FAILURE_PART_PLAIN, line);
    for (size_t i = 0; i < count; i++) {
        put_row(&table, &violations[i]);
    }
    if (violations[0].outline_or_null != NULL) {
        take(context,
             FAILURE_PART_PLAIN,
             "    This is a run of the first call; --verbose shows one of each.");
        screen_run_lines(&violations[0], context, take);
    }
    put_copy_lines(&table, violations, count);
}
