/* Where a check looks for saved failures. */
#ifndef SIM_CHECK_FINDINGS_SAVED_PATHS_H
#define SIM_CHECK_FINDINGS_SAVED_PATHS_H

#include "scenarios/read/options.h"
#include "sim/os/buffer.h"

/* Below --out. Its runs show questions, and each check writes them again. */
#define QUESTIONS_FOLDER "questions"
#include "sim/os/text.h"

/* List the .json files in the folder of --out, as `const char *`. The default folder is read with all its
 * subfolders, except those of the other checks of sinkproof.yaml, so that no file is lost to `init` or to a
 * new name of the check. A folder that cannot be read is listed itself. The caller frees the list. */
struct buffer saved_paths_list(struct text_pool *texts, const struct options *options);

#endif
