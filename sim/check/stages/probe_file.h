/* Generated scenarios that are no failures. They lie in a folder below --out, so that the next check
 * does not replay them. */
#ifndef SIM_CHECK_STAGES_PROBE_FILE_H
#define SIM_CHECK_STAGES_PROBE_FILE_H

#include "sim/check/generator/generator.h"

/* Write FOLDER/SINK-NAME.json, and release the JSON. Returns the path, or NULL after a warning. */
const char *
probe_file_write(struct generator *generator, json_t *json, const char *folder, const char *name);

#endif
