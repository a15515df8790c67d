/* Tells the syntaxes of users' files apart, and reads JSON as people write it: with comments, trailing
 * commas, and several values in one file. document.c reads YAML. */
#ifndef SCENARIOS_READ_WORKERS_DESCRIPTIONS_DOCUMENT_SYNTAX_H
#define SCENARIOS_READ_WORKERS_DESCRIPTIONS_DOCUMENT_SYNTAX_H

#include "scenarios/read/workers/descriptions/document.h"

#define DOCUMENT_DEPTH_MAX 64u
#define DOCUMENT_TOO_LARGE                                                                         \
    "the file has more than 64 levels, or takes more than 64 MiB once it is read"

/* Whether the name ends in .yaml or .yml, perhaps before .gz. */
bool document_is_named_yaml(const char *path);

/* For a file that might also be CSV or SQL: whether its name or its first line says that it is YAML. */
bool document_is_yaml(const char *path, struct bytes text);

/* If the text begins like a JSON object or array, a copy with spaces in place of its comments and trailing
 * commas. Otherwise empty. */
struct bytes document_plain_json(struct text_pool *texts, struct bytes text);

/* Add the values of such a copy to the list `all`. If it is not JSON, add none and return the place and
 * cause; otherwise NULL. Any other problem becomes the document's. */
const char *
document_parse_json(struct document *document, struct bytes plain, struct document_node *all);

#endif
