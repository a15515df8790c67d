/* Writes the scenario files of failures under --out. */
#ifndef SIM_CHECK_FINDINGS_FAILURE_FILE_H
#define SIM_CHECK_FINDINGS_FAILURE_FILE_H

#include "sim/check/generator/generator.h"
#include "sim/sweep/summary.h"

/* The path of a file, without its ending. */
const char *failure_file_stem(struct generator *generator, const char *what, uint64_t seed);

/* Takes over the JSON. */
bool failure_file_write(struct text_pool *texts, const char *path, json_t *json);

/* The same under the usual name, or in a temporary folder if --out cannot be written, which is said on
 * standard error. Returns the path, or NULL if neither works. */
const char *
failure_file_save(struct generator *generator, json_t *json, const char *what, uint64_t seed);

/* The user's settings, and those in which a recipe differs from the simplest one. */
const char *failure_file_settings(struct generator *generator, const struct pick *recipe);

#endif
