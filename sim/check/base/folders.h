/* Lists and compares the files of two builds. */
#ifndef SIM_CHECK_BASE_FOLDERS_H
#define SIM_CHECK_BASE_FOLDERS_H

#include "sim/check/base/build.h"

#include <jansson.h>

/* The relative paths of the files that either folder has, as the keys of an object that the caller owns. It leaves
 * out only git's and sinkproof's own. */
json_t *
folders_list(struct text_pool *texts, const struct options *given, struct base_pair folders);

/* The paths of one such file. */
struct base_pair folders_pair(struct text_pool *texts, struct base_pair folders, const char *file);

/* Whether both files exist and have the same bytes. */
bool folders_have_same_file(struct base_pair paths);

#endif
