/* Finds scenarios by path or name and resolves "extends" and "variants" (docs/advanced/scenario-files.md). */
#ifndef SCENARIOS_READ_LOAD_SCENARIO_FILE_H
#define SCENARIOS_READ_LOAD_SCENARIO_FILE_H

#include "scenarios/read/load/scenario.h"

#include <jansson.h>

#define SCENARIO_PATH_SIZE 1024

struct scenario_resolved {
    json_t *settings;                /* self-contained; the caller releases it */
    char folder[SCENARIO_PATH_SIZE]; /* where its relative paths start */
    bool inherits;                   /* some settings come from a parent */
    bool is_abstract;
};

/* Resolve a scenario without validating its settings.
 * ERR_OK, ERR_NOT_FOUND, ERR_SYSTEM, ERR_INVALID, ERR_TRUNCATED, ERR_LIMIT; *fault says why. */
MUST_USE enum err scenario_resolve(const char *path_or_name,
                                   struct scenario_resolved *resolved,
                                   struct scenario_fault *fault);

/* scenario_create without the parser. `json` is the text of `root`, or empty if nobody will read the
 * scenario's copy of it. */
MUST_USE enum err scenario_create_parsed(json_t *root,
                                         struct bytes json,
                                         const struct scenario_options *options,
                                         struct scenario **scenario,
                                         struct scenario_fault *fault);

/* Call visit for each runnable scenario of a file, with what its name adds to the file's: "" for
 * the file itself, "-small" for a variant. Errors as above. */
typedef void scenario_visitor(void *context, const char *suffix);
MUST_USE enum err scenario_file_list(const char *path,
                                     struct scenario_fault *fault,
                                     void *context,
                                     scenario_visitor *visit);

#endif
