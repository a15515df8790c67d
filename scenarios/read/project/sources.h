/* The files that the people of a project wrote, below the current folder.
 *
 * Paths are relative. A folder's path ends in a slash, except that of the current folder, which is empty. */
#ifndef SCENARIOS_READ_PROJECT_SOURCES_H
#define SCENARIOS_READ_PROJECT_SOURCES_H

#include "sim/os/text.h"

#include <jansson.h>

/* Parts of regular expressions. */
#define IDENTIFIER "[A-Za-z_][A-Za-z0-9_]*"
#define SPACE      "[[:space:]]"

struct source {
    struct text_pool *texts;
    const char *path;
    const char *text;
};

struct project {
    struct text_pool *texts;
    const char *const *paths; /* read: the shallowest first and then by name; NULL last */
    bool is_whole;            /* read: false if there were too many files to list all */
    const char *problems;     /* a line for each file that a reader could not use */
    json_t *known_texts;      /* private */
};

/* Lists the files. Those of a folder stand together. Hidden folders, links to folders, assets such as
 * images, and what builds make are left out. */
void project_init(struct project *project, struct text_pool *texts);
void project_fini(struct project *project);

/* A file that is absent, very large or not text has an empty text. */
struct source project_source(struct project *project, const char *path);
struct source project_source_in(struct project *project, const char *folder, const char *name);

/* Add a line to `problems`, once. */
void project_note_problem(struct project *project, const char *problem);

/* Whether a folder has one of these files, whose names are separated by spaces. */
bool project_has(struct project *project, const char *folder, const char *names);

/* The nearest folder around a path that has one of these files, or else the current one. */
const char *project_module(struct project *project, const char *path, const char *names);

/* The first group of the first match of an extended regular expression, which may be empty; NULL without
 * a match. source_take also moves the text past the match. */
const char *source_find(const struct source *source, const char *pattern);
const char *source_take(struct source *source, const char *pattern);
bool source_has(const struct source *source, const char *pattern);

/* Whether the text contains one of these parts, which are separated by bars. */
bool source_mentions(const struct source *source, const char *parts);

const char *path_folder(struct text_pool *texts, const char *path);
const char *path_name(const char *path);
/* The last part of a file's or folder's path, up to its first dot. */
const char *path_stem(struct text_pool *texts, const char *path);
/* Without "." and ".."; it ends in a slash if `path` does. */
const char *path_join(struct text_pool *texts, const char *folder, const char *path);
/* How to reach a path from a folder. */
const char *path_from(struct text_pool *texts, const char *folder, const char *path);
bool path_is_in(const char *path, const char *folder);
/* The endings are separated by spaces. */
bool path_ends_in(const char *path, const char *endings);
bool path_is_test(struct text_pool *texts, const char *path);

#endif
